// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.EpochRuns;
import io.quorate.core.log.LogBase;
import io.quorate.vsr.protocol.log.Superblock;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupConfigurationViewRangeTest {
  private static final NodeId SELF = NodeId.of("a");
  private static final Configuration INITIAL_VOTERS =
      Configuration.ofVoters(List.of(SELF, NodeId.of("b"), NodeId.of("c")));

  // Large view-numbers must be accepted. An earlier release produced the view-number in this test
  // when it restored a group from a two-day-old backup.
  @Test
  void restoredGroupAcceptsViewsInLaterRange() {
    VsrLog log = new VsrLog(INITIAL_VOTERS, 1 << 20);
    LogBase base = LogBase.EMPTY;
    byte[] superblock = new Superblock(1_764_002, 0, false, null).encode();
    log.restore(
        new DurableState(superblock, base, new EpochRuns(base), List.of(), List.of(), null, true));
    GroupConfiguration group =
        new GroupConfiguration(SELF, log.members().configuration(), n -> Quorums.of(n, 0, 0));

    assertThat(group.compareViewRange(1_764_003)).isZero();
    assertThat(group.compareViewRange(2_000_000)).isPositive();
    assertThat(log.members().slot())
        .as("the configuration can be sent to new replicas")
        .isPositive();
  }

  @Test
  void keepsViewRangeOfGroupThatWasNotRestored() {
    GroupView initialMembers = new GroupView(0, INITIAL_VOTERS);
    GroupView changed = new GroupView(9, INITIAL_VOTERS.from(1_000_002));

    assertThat(GroupConfiguration.withViewRangeOf(999_999, initialMembers))
        .isEqualTo(initialMembers);
    assertThat(GroupConfiguration.withViewRangeOf(2_000_000, changed)).isEqualTo(changed);
  }
}
