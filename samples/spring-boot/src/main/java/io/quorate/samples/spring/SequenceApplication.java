// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.spring;

import io.quorate.api.typed.TypedLog;
import io.quorate.micrometer.ReplicaMetrics;
import io.quorate.node.QuorateNode;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** A web service that generates unique, increasing numbers. Each instance hosts one replica. */
@SpringBootApplication(proxyBeanMethods = false)
public class SequenceApplication {
  public static void main(String[] arguments) {
    SpringApplication.run(SequenceApplication.class, arguments);
  }

  /** Starts the replica. Spring closes it after the web server has completed its requests. */
  @Bean
  QuorateNode node(Environment environment) {
    return QuorateNode.start(QuorateProperties.read(environment), new SequenceStateMachine());
  }

  @Bean
  TypedLog<String, Long, String> sequenceLog(QuorateNode node) {
    return TypedLog.of(node.log(), new SequenceStateMachine());
  }

  /** Spring Boot binds every {@code MeterBinder} bean to its meter registries. */
  @Bean
  ReplicaMetrics replicaMetrics(QuorateNode node) {
    return new ReplicaMetrics(node);
  }
}
