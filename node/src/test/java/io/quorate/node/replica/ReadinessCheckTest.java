// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.error.ReadRefused;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ReadinessCheckTest {
  private static final NodeId LEADER = NodeId.of("n2");

  private final List<CompletableFuture<Boolean>> barriers = new ArrayList<>();
  private final ReadinessCheck check =
      new ReadinessCheck(consistency -> {
        barriers.add(new CompletableFuture<>());
        return barriers.getLast();
      });

  /** Runs the readiness check for a replica that has applied every entry in its log. */
  private boolean isReady(Role role, @Nullable NodeId leader) {
    ReplicaStatus status =
        new ReplicaStatus(NodeId.of("n1"), role, "", 1, leader, "", 1, 9, 9, 9, List.of());
    return check.isReady(
        new ReplicaReport(
            GroupId.of("orders"),
            "raft",
            status,
            9,
            9,
            0,
            null,
            0,
            true,
            "ok",
            new TreeMap<>(),
            List.of()));
  }

  private void catchUp() {
    assertThat(isReady(Role.FOLLOWER, LEADER)).isFalse();
    barriers.getLast().complete(true);
    assertThat(isReady(Role.FOLLOWER, LEADER)).isTrue();
  }

  @Test
  void repeatedProbesShareOneBarrier() {
    assertThat(isReady(Role.FOLLOWER, LEADER)).isFalse();
    catchUp();

    assertThat(barriers).hasSize(1);
  }

  @Test
  void retriesAFailedBarrier() {
    assertThat(isReady(Role.FOLLOWER, LEADER)).isFalse();
    barriers.getLast().completeExceptionally(new ReadRefused("timed out"));
    catchUp();

    assertThat(barriers).hasSize(2);
  }

  @Test
  void catchesUpAgainAfterLosingTheLeader() {
    catchUp();
    assertThat(isReady(Role.FOLLOWER, null)).isFalse();
    catchUp();

    assertThat(barriers).hasSize(2);
  }

  @Test
  void recoveringReplicaIsNotReady() {
    catchUp();

    assertThat(isReady(Role.RECOVERING, LEADER)).isFalse();
  }
}
