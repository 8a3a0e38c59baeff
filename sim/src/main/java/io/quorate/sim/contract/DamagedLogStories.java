// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;

/**
 * Damaged entries in a group of three whose replicas take snapshots each by itself, only when they
 * are told to, and keep next to nothing of the log in memory or before a snapshot.
 */
public final class DamagedLogStories {
  private static final Duration SOON = Duration.ofSeconds(5);
  private static final long ROTTEN = 5;

  private DamagedLogStories() {}

  /**
   * The leader has applied an entry that rots, and the others have only snapshots of it. A quiet
   * group may take weeks until the leader's next snapshot, which a newcomer must not wait for.
   */
  public static void aLeaderThatCannotFeedLetsAnotherLead(Scenario s) {
    SimNode old = s.leader();
    List<SimNode> followers = List.of(s.follower(1), s.follower(2));
    for (int round = 0; round < 2; round++) {
      s.puts(1, 30, 100);
      followers.forEach(node -> node.order(new AdminCommand.TakeSnapshot()));
    }
    s.until(
        () -> followers.stream().allMatch(node -> node.disk().base().slot() > ROTTEN),
        SOON,
        "the others keep a snapshot in the place of the entry");
    assertThat(old.disk().rotEntry(ROTTEN, 900)).isTrue();

    s.happens("add-learner n4");

    SimNode newcomer = s.cluster().node(NodeId.of("n4"));
    long committed = old.commitSlot();
    s.until(() -> newcomer.commitSlot() >= committed, SOON, "the newcomer is fed");
    assertThat(s.leader()).isNotSameAs(old);
    s.check();
  }
}
