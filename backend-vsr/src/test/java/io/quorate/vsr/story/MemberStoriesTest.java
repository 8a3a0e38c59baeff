// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.story;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.MemberStories;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.world.VsrWorlds;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who decides while the members of a group change. */
public final class MemberStoriesTest implements MemberStories {
  @Override
  public Scenario group() {
    return Scenario.of(VsrWorlds.with(VsrConfig.defaults())).seed(7).start();
  }

  @Test // VRR §7: what only the old voters have when the new ones take over would be lost
  public void nothingFollowsTheLastOpOfTheOldVoters() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode old = s.leader();
    SimNode gone = s.follower(1);
    SimNode stays = s.follower(2);
    SimNode joins = proposeInPlaceOf(gone, s);
    // Those who stay get no more than that, and are heard only when something could follow it.
    for (SimNode node : List.of(stays, joins)) {
      s.cutOneWay(old, node);
      s.cluster().network().link(node.id().value(), old.id().value()).clog();
    }
    Pending write = s.client(1).put(1, 11);
    s.run(Duration.ofMillis(20));
    s.cluster().network().heal();
    long view = Turns.viewOf(old);
    s.until(() -> Turns.viewOf(old) > view, SOON, "the new voters take over");
    s.crash(old);
    s.await(write);
    s.check();
  }

  @Test // VRR §7.1: a change is over when the first view of the new voters has begun
  void whoNeverHeardOfTheCommitWaitsForAQuorumOfTheOldVoters() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode old = s.leader();
    SimNode gone = s.follower(1);
    SimNode stays = s.follower(2);
    SimNode joins = proposeInPlaceOf(gone, s);
    List.of(gone, stays, joins).forEach(node -> s.cutOneWay(old, node));
    long view = Turns.viewOf(old);
    s.until(() -> Turns.viewOf(old) > view, SOON, "the primary alone knows of the commit");
    s.crash(old);
    s.crash(gone);
    s.run(SOON);
    assertThat(s.cluster().leader()).isNull();

    s.restart(gone);
    s.until(gone::isGone, SOON, "it has helped to finish the change");
    s.await(s.client(2).put(1, 11));
    s.check();
  }

  /** Runs until the op is prepared by which a new replica votes for an old one. */
  private static SimNode proposeInPlaceOf(SimNode gone, Scenario s) {
    s.happens("replace " + gone.id() + " n4");
    SimNode joins = s.cluster().node(NodeId.of("n4"));
    long before = s.count("members.other voters proposed");
    s.until(() -> s.count("members.other voters proposed") > before, SOON, "n4 is to vote");
    return joins;
  }
}
