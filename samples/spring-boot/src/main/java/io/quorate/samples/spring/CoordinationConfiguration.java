// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.spring;

import io.quorate.coordination.Candidate;
import io.quorate.coordination.Coordination;
import io.quorate.coordination.CoordinationStateMachine;
import io.quorate.node.QuorateNode;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Elects the instance that runs scheduled jobs. Spring closes these beans in reverse order. */
@Configuration(proxyBeanMethods = false)
@EnableScheduling
class CoordinationConfiguration {
  /** A group runs one state machine, so coordination gets a second group on the same port. */
  @Bean(defaultCandidate = false)
  QuorateNode coordinationNode(Environment environment) {
    return QuorateNode.start(
        QuorateProperties.read(environment, "-jobs"), new CoordinationStateMachine());
  }

  @Bean
  Coordination coordination(@Qualifier("coordinationNode") QuorateNode node) {
    return Coordination.of(node.log());
  }

  @Bean
  Candidate scheduler(Coordination coordination, Environment environment) {
    return coordination.election("scheduler").join(environment.getRequiredProperty("quorate.node"));
  }
}
