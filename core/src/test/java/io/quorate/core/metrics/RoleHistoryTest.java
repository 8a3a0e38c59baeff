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

  private void changeRole(Role role, long epoch, @Nullable NodeId leader, String reason) {
    history.changed(new RoleChange(role, epoch, leader, reason), time++);
  }

  private List<String> entries() {
    return history.moments().stream()
        .map(moment -> moment.wallMillis() + " " + moment.change())
        .toList();
  }

  @Test
  void changesAreKeptInOrderWithTimeAndCause() {
    changeRole(Role.FOLLOWER, 1, N2, "heard the leader of term 1");
    changeRole(Role.CANDIDATE, 2, null, "an election can be won");
    changeRole(Role.LEADER, 2, N1, "elected");

    assertThat(entries())
        .containsExactly(
            "1000 FOLLOWER of n2, epoch 1: heard the leader of term 1",
            "1001 CANDIDATE, epoch 2: an election can be won",
            "1002 LEADER, epoch 2: elected");
  }

  @Test
  void repeatedElectionsDoNotEvictOriginalCause() {
    changeRole(Role.FOLLOWER, 1, N2, "heard the leader of term 1");
    for (int i = 0; i < 100; i++) {
      changeRole(Role.CANDIDATE, 1, null, "heard no leader for the election timeout");
      changeRole(Role.FOLLOWER, 1, null, "a majority would not vote for it");
    }

    assertThat(entries())
        .startsWith(
            "1000 FOLLOWER of n2, epoch 1: heard the leader of term 1",
            "1001 CANDIDATE, epoch 1: heard no leader for the election timeout")
        .hasSizeLessThanOrEqualTo(3);
  }

  @Test
  void keepsOnlyRecentChanges() {
    for (int epoch = 1; epoch <= 100; epoch++) {
      changeRole(Role.FOLLOWER, epoch, N2, "heard the leader");
    }

    assertThat(history.moments()).hasSize(RoleHistory.CHANGES_MAX);
    assertThat(entries()).last().isEqualTo("1099 FOLLOWER of n2, epoch 100: heard the leader");
  }

  @Test
  void ignoresChangesAfterStop() {
    changeRole(Role.LEADER, 4, N1, "elected");
    history.ended(Role.HALTED, "the disk failed", time++);
    changeRole(Role.FOLLOWER, 5, N2, "heard the leader of term 5");

    assertThat(entries()).last().isEqualTo("1001 HALTED, epoch 4: the disk failed");
  }

  @Test
  void countsElectionsByNormalizedReason() {
    changeRole(Role.FOLLOWER, 1, N2, "heard the leader of term 1");
    changeRole(Role.FOLLOWER, 2, null, "n3 is in term 2: at once");
    changeRole(Role.LEADER, 3, N1, "elected");
    changeRole(Role.FOLLOWER, 4, null, "n2 is in term 4: too late");
    changeRole(Role.FOLLOWER, 5, null, "n2 is in term 5");

    assertThat(history.elections()).hasToString("{# is in term #=2}");
  }

  @Test
  void excessReasonsShareOneCounter() {
    for (char letter = 'a'; letter <= 'z'; letter++) {
      changeRole(Role.FOLLOWER, 1, N2, "heard the leader");
      changeRole(Role.FOLLOWER, 1, null, "store error " + letter);
    }

    assertThat(history.elections())
        .hasSize(RoleHistory.REASONS_MAX + 1)
        .containsEntry(RoleHistory.OTHER, 26L - RoleHistory.REASONS_MAX);
  }
}
