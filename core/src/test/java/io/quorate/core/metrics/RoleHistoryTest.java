// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.RoleChange;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RoleHistoryTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");

  private final RoleHistory history = new RoleHistory();
  private long time = 1_000;

  private void be(Role role, long epoch, @Nullable NodeId leader, String reason) {
    history.changed(new RoleChange(role, epoch, leader, reason), time++);
  }

  private List<String> told() {
    return history.moments().stream()
        .map(moment -> moment.wallMillis() + " " + moment.change())
        .toList();
  }

  @Test
  void changesAreKeptInOrderWithTimeAndCause() {
    be(Role.FOLLOWER, 1, N2, "heard the leader of term 1");
    be(Role.CANDIDATE, 2, null, "an election can be won");
    be(Role.LEADER, 2, N1, "elected");

    assertThat(told())
        .containsExactly(
            "1000 FOLLOWER of n2, epoch 1: heard the leader of term 1",
            "1001 CANDIDATE, epoch 2: an election can be won",
            "1002 LEADER, epoch 2: elected");
  }

  @Test
  void aReplicaWithoutAMajorityDoesNotForgetHowItLostItsLeader() {
    be(Role.FOLLOWER, 1, N2, "heard the leader of term 1");
    for (int i = 0; i < 100; i++) {
      be(Role.CANDIDATE, 1, null, "heard no leader for the election timeout");
      be(Role.FOLLOWER, 1, null, "a majority would not vote for it");
    }

    assertThat(told())
        .startsWith(
            "1000 FOLLOWER of n2, epoch 1: heard the leader of term 1",
            "1001 CANDIDATE, epoch 1: heard no leader for the election timeout")
        .hasSizeLessThanOrEqualTo(3);
  }

  @Test
  void onlyTheLastOnesAreKept() {
    for (int epoch = 1; epoch <= 100; epoch++) {
      be(Role.FOLLOWER, epoch, N2, "heard the leader");
    }

    assertThat(history.moments()).hasSize(RoleHistory.CHANGES_MAX);
    assertThat(told()).last().isEqualTo("1099 FOLLOWER of n2, epoch 100: heard the leader");
  }

  @Test
  void nothingComesAfterTheEnd() {
    be(Role.LEADER, 4, N1, "elected");
    history.ended(Role.HALTED, "the disk failed", time++);
    be(Role.FOLLOWER, 5, N2, "heard the leader of term 5");

    assertThat(told()).last().isEqualTo("1001 HALTED, epoch 4: the disk failed");
  }

  @Test
  void electionsAreCountedByWhatTheirReasonsHaveInCommon() {
    be(Role.FOLLOWER, 1, N2, "heard the leader of term 1");
    be(Role.FOLLOWER, 2, null, "n3 is in term 2: at once");
    be(Role.LEADER, 3, N1, "elected");
    be(Role.FOLLOWER, 4, null, "n2 is in term 4: too late");
    be(Role.FOLLOWER, 5, null, "n2 is in term 5");

    assertThat(history.elections()).hasToString("{# is in term #=2}");
  }

  @Test
  void reasonsWithoutEndAreCountedTogether() {
    for (char letter = 'a'; letter <= 'z'; letter++) {
      be(Role.FOLLOWER, 1, N2, "heard the leader");
      be(Role.FOLLOWER, 1, null, "store error " + letter);
    }

    assertThat(history.elections())
        .hasSize(RoleHistory.REASONS_MAX + 1)
        .containsEntry(RoleHistory.OTHER, 26L - RoleHistory.REASONS_MAX);
  }
}
