// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.spring;

import io.quorate.api.NodeId;
import io.quorate.api.ReplicaSummary;
import io.quorate.node.QuorateNode;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.stereotype.Component;

/** Reports the replica's status as the {@code quorate} component of the health endpoint. */
@Component
final class QuorateHealthIndicator implements HealthIndicator {
  private final QuorateNode node;

  QuorateHealthIndicator(QuorateNode node) {
    this.node = node;
  }

  @Override
  public Health health() {
    ReplicaSummary status = node.status();
    return Health.status(status.healthy() && node.isReady() ? "UP" : "DOWN")
        .withDetail("health", status.health())
        .withDetail("role", status.role())
        .withDetail("leader", status.leader().map(NodeId::value).orElse("none"))
        .build();
  }
}
