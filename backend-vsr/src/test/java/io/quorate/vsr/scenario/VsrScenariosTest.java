// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.FailoverContract;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.world.VsrSimPlugin;
import io.quorate.vsr.world.VsrWorlds;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs the backend-independent failure scenarios against the VSR backend, along with some
 * VSR-specific ones.
 */
public final class VsrScenariosTest implements FailoverContract {
  @Override
  public SimBackend backend() {
    return new VsrSimPlugin().backend();
  }

  @Override
  public SimBackend withDefaults() {
    return VsrWorlds.with(VsrConfig.defaults());
  }

  @Override
  public SimBackend withLeases() {
    return VsrWorlds.with(
        VsrConfig.defaults()
            .with(new VsrConfig.Safeguards(true, 0.01, Duration.ofMillis(500), 0, 0)));
  }

  @Override
  public SimBackend withSingleEntries() {
    return VsrWorlds.with(
        VsrConfig.defaults().with(new VsrConfig.Pipeline(1, 0, 32, 16 << 20, 64 << 20)));
  }

  @Override
  public boolean redirectsDuringElection() {
    return false;
  }

  @Test
  public void onlyVoterDoesNotWaitForAPeerToConnect() {
    var timing = new VsrConfig.Timing(Duration.ofSeconds(2), Duration.ofMillis(50), SOON);
    Scenario s =
        Scenario.of(VsrWorlds.with(VsrConfig.defaults().with(timing))).nodes(1).startCold();
    var _ = new SimMachines(List.of(s.cluster()));
    s.puts(1, 1, 0);
    SimNode only = s.leader();
    // One of these crashes interrupts the view change that follows a restart.
    for (int ioCalls = 1; ioCalls <= 12; ioCalls++) {
      s.crash(only);
      s.restart(only);
      s.crashWithin(only, ioCalls);
      s.run(Duration.ofSeconds(1));
      s.heal();
      s.until(only::isLeader, Duration.ofSeconds(4), "the only voter leads");
    }
  }

  @Test // VRR §7: ops that only the old voters store would be lost when the new voters take over.
  public void oldVotersPrepareNoOpsAfterReconfiguration() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode old = s.leader();
    SimNode replaced = s.follower(1);
    SimNode stays = s.follower(2);
    SimNode joining = proposeReplacement(replaced, s);
    // Stop replicating to the new voters, and delay their replies until after the next write.
    for (SimNode node : List.of(stays, joining)) {
      s.cutOneWay(old, node);
      s.link(node, old).clog();
    }
    Pending write = s.client(1).put(1, 11);
    s.run(Duration.ofMillis(20));
    s.cluster().network().heal();
    long view = VsrTestCluster.viewOf(old);
    s.until(() -> VsrTestCluster.viewOf(old) > view, SOON, "the new voters take over");
    s.crash(old);
    s.await(write);
    s.check();
  }

  @Test
  public void primaryStaysInItsViewUntilTheNewVotersHaveTheOp() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode old = s.leader();
    SimNode replaced = s.follower(1);
    s.crash(s.follower(2));
    long view = VsrTestCluster.viewOf(old);
    s.crash(proposeReplacement(replaced, s));

    s.run(Duration.ofSeconds(1));

    assertThat(VsrTestCluster.viewOf(old)).as("the primary's view").isEqualTo(view);
  }

  @Test // VRR §7.1: the old voters are needed until the new voters start their first view.
  void unannouncedReconfigurationNeedsOldQuorum() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode old = s.leader();
    SimNode replaced = s.follower(1);
    SimNode stays = s.follower(2);
    SimNode joining = proposeReplacement(replaced, s);
    List.of(replaced, stays, joining).forEach(node -> s.cutOneWay(old, node));
    long view = VsrTestCluster.viewOf(old);
    s.until(
        () -> VsrTestCluster.viewOf(old) > view, SOON, "only the primary knows of the decision");
    s.crash(old);
    s.crash(replaced);
    s.run(SOON);
    assertThat(s.cluster().leader()).isNull();

    s.restart(replaced);
    s.until(replaced::isGone, SOON, "the old voter completes the change and stops");
    s.await(s.client(2).put(1, 11));
    s.check();
  }

  /** Runs until the op that replaces the given voter with a new replica is prepared. */
  private static SimNode proposeReplacement(SimNode replaced, Scenario s) {
    s.happens("replace " + replaced.id() + " n4");
    SimNode joining = s.cluster().node(NodeId.of("n4"));
    long before = s.count("members.other voters proposed");
    s.until(
        () -> s.count("members.other voters proposed") > before, SOON, "n4 is proposed as a voter");
    return joining;
  }

  @Test
  public void probeForASuccessorAcceptsSlowReplies() {
    Scenario s = Scenario.of(withDefaults()).nodes(7).seed(7).start();
    s.puts(1, 5, 0);
    SimNode old = s.leader();
    for (int i = 4; i < 7; i++) {
      s.cutOneWay(s.follower(i), old);
      s.happens("slow " + s.follower(i).id() + " by 600ms");
    }
    s.stallDisk(s.follower(1), Duration.ofSeconds(60));
    s.client(2).put(1, 2);

    s.until(() -> !old.isLeader(), Duration.ofSeconds(20), "the primary hands over");
  }
}
