// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.story;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.RaftConfig;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Tests that a member that has lost acknowledged writes is excluded from quorums. */
public final class ForgetfulMemberStoriesTest {
  private static final Duration SOON = Duration.ofSeconds(5);

  @Test
  public void aMemberOnAnOlderCopyOfItsDiskTakesNoPart() {
    tell(SimNode::putBack);
  }

  @Test
  public void aMemberOnAnEmptyDiskTakesNoPart() {
    tell((node, copy) -> node.wipe());
  }

  /** Two replicas store the latest write. One of them loses it while the other is down. */
  private static void tell(BiConsumer<SimNode, SimDisk.Copy> forget) {
    Scenario s = Scenario.of(RaftWorlds.with(RaftConfig.defaults())).nodes(3).seed(7).start();
    s.await(s.client(1).put(1, 10));
    s.untilEqual();
    SimNode leader = s.leader();
    SimNode forgetful = s.follower(1);
    SimNode lagging = s.follower(2);
    SimDisk.Copy copy = forgetful.disk().copy();
    s.crash(forgetful);
    s.restart(forgetful);
    s.until(forgetful::isKnownToAll, SOON, "all peers have completed the handshake");
    s.crash(lagging);
    s.await(s.client(1).put(1, 11));
    s.crash(leader);

    forget.accept(forgetful, copy);
    s.restart(forgetful);
    s.restart(lagging);
    s.until(forgetful::isAside, SOON, "the replica detects its data loss");
    s.crash(forgetful);
    s.restart(forgetful);
    s.run(Duration.ofSeconds(3));
    assertThat(forgetful.isAside()).as("still excluded after a restart").isTrue();
    assertThat(s.cluster().leader()).as("one of three is not a quorum").isNull();

    s.restart(leader);
    Pending read = s.client(2).get(1);
    s.await(read);
    assertThat(read.value()).isEqualTo(11);
  }
}
