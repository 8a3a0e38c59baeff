// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests when {@code serve} prints that its replica is ready. */
class ReadinessCheckTest {
  private final ReadinessCheck readiness = new ReadinessCheck();

  private static ReplicaReport report(Role role, long lastSlot, long appliedSlot) {
    ReplicaStatus status =
        new ReplicaStatus(
            NodeId.of("n1"),
            role,
            "",
            1,
            NodeId.of("n2"),
            "",
            1,
            lastSlot,
            lastSlot,
            appliedSlot,
            List.of(),
            new TreeMap<>());
    return new ReplicaReport(
        GroupId.of("orders"),
        "raft",
        status,
        appliedSlot,
        appliedSlot,
        0,
        null,
        0,
        true,
        "ok",
        new TreeMap<>());
  }

  @Test
  void waitsForTheReplayButNotForLaterEntries() {
    assertThat(readiness.isReady(report(Role.FOLLOWER, 10, 9))).isFalse();
    assertThat(readiness.isReady(report(Role.FOLLOWER, 20, 10))).isTrue();
  }

  @Test
  void doesNotWaitForTruncatedEntries() {
    assertThat(readiness.isReady(report(Role.FOLLOWER, 10, 5))).isFalse();
    assertThat(readiness.isReady(report(Role.FOLLOWER, 7, 7))).isTrue();
  }

  @Test
  void haltedReplicaIsNotReady() {
    assertThat(readiness.isReady(report(Role.HALTED, 10, 10))).isFalse();
  }
}
