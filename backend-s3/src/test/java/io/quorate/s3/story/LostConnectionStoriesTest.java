// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.story;

import io.quorate.s3.S3Config;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.LostConnectionStories;
import io.quorate.sim.objectstore.StoreOptions;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Connections that break tell of deaths, mostly. */
public final class LostConnectionStoriesTest {
  private static Scenario group() {
    return Bucketful.start(3, S3Config.defaults(), StoreOptions.CALM).scenario();
  }

  @Test
  public void aDeadLeaderIsMissedAtOnce() {
    LostConnectionStories.aDeadLeaderIsMissedAtOnce(group(), Duration.ofMillis(1_000));
  }

  @Test // followers first see the new root when they suspect its writer
  public void aSnapshotDoesNotKeepADeadLeaderAlive() {
    Bucketful group = Bucketful.start(3, S3Config.defaults(), StoreOptions.CALM);
    Scenario s = group.scenario();
    s.await(s.client(1).put(1, 10));
    s.run(Duration.ofSeconds(5));
    group.publish();
    SimNode old = s.leader();
    List<SimNode> followers = List.of(s.follower(1), s.follower(2));

    s.crash(old);
    followers.forEach(node -> node.loseConnection(old.id()));

    s.untilAnotherLeads(Duration.ofSeconds(1), old);
    s.check();
  }

  @Test
  public void whoIsHeardStays() {
    LostConnectionStories.whoIsHeardStays(group());
  }

  @Test
  public void breakingConnectionsLeaveALeader() {
    LostConnectionStories.breakingConnectionsLeaveALeader(group());
  }
}
