// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LeaseCheckerTest {
  private static final NodeId LEADER = NodeId.of("n1");
  private static final NodeId VOTER = NodeId.of("n2");

  private long nowNanos;
  private final LeaseChecker leases = new LeaseChecker(100_000, node -> nowNanos);

  @BeforeEach
  void grantALease() {
    leases.onHeartbeat(LEADER, 1, 7);
    nowNanos = 40_000;
    leases.onHeartbeat(LEADER, 1, 7);
    leases.onHeartbeatResponse(VOTER, 1, 7);
  }

  @Test
  void leaseStartsAtFirstHeartbeatOfRound() {
    nowNanos = 99_000;
    assertThatThrownBy(() -> leases.onVote(VOTER, 2))
        .hasMessageContaining("n2 votes in epoch 2")
        .hasMessageContaining("another 1 us");
    nowNanos = 100_000;
    assertThatCode(() -> leases.onVote(VOTER, 2)).doesNotThrowAnyException();
  }

  @Test
  void replicaThatGrantedNoLeaseMayVote() {
    assertThatCode(() -> leases.onVote(NodeId.of("n3"), 2)).doesNotThrowAnyException();
  }

  @Test
  void onlyLeaderCanReleaseLease() {
    leases.onRelease(VOTER, 1);
    assertThatThrownBy(() -> leases.onVote(VOTER, 2)).hasMessageContaining("vote during a lease");
    leases.onRelease(LEADER, 1);
    assertThatCode(() -> leases.onVote(VOTER, 2)).doesNotThrowAnyException();
  }
}
