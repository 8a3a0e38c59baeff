// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import static io.quorate.vsr.scenario.VsrTestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Scripted scenarios for restarts and disk loss (VRR §4.3). */
public final class RecoveryScenariosTest {

  @Test
  public void survivesPowerLossOfAllReplicas() {
    VsrTestCluster t = VsrTestCluster.start(3, 7);
    Scenario s = t.scenario();
    List<Pending> writes = new ArrayList<>();
    for (int round = 1; round <= 6; round++) {
      for (int client = 1; client <= 3; client++) {
        writes.add(s.client(client).add(7, 1));
      }
      s.run(Duration.ofNanos(round * 700_000L));
      s.cluster().nodes().forEach(s::crash);
      s.run(Duration.ofMillis(10));
      s.cluster().nodes().forEach(s::restart);
      s.until(() -> s.cluster().leader() != null, TIMEOUT, "a primary is elected");
    }
    writes.forEach(s::await);
    Pending read = s.client(4).get(7);
    s.await(read);
    assertThat(read.value()).isEqualTo(writes.size());
    s.check();
  }

  @Test // The power fails repeatedly while the group recovers.
  public void survivesPowerLossDuringViewChange() {
    for (long seed = 1; seed <= 10; seed++) {
      VsrTestCluster t = VsrTestCluster.start(3, seed);
      Scenario s = t.scenario();
      Pending write = s.client(1).add(7, 1);
      s.run(Duration.ofMillis(2));
      for (int round = 1; round <= 5; round++) {
        s.cluster().nodes().forEach(s::crash);
        s.cluster().nodes().forEach(s::restart);
        s.run(Duration.ofMillis(60L * seed + 20));
      }
      s.await(write);
      s.check();
    }
  }

  @Test // A restarted backup has commit-number 0, but its log may contain committed ops.
  public void selectsLogOfBackupWithCommitNumberZero() {
    VsrTestCluster t = VsrTestCluster.start(3, 7);
    Scenario s = t.scenario();
    SimNode old = t.primary(0);
    SimNode second = t.primary(1);
    SimNode third = t.primary(2);
    t.cut(old, second);
    s.puts(1, 10, 0);
    final long op = t.committed();
    s.crash(old);
    s.crash(third);
    s.restart(third);
    assertThat(third.commitSlot()).isZero();
    SimNode successor = t.awaitNewLeader(old);
    assertThat(successor.disk().lastSlot()).isGreaterThanOrEqualTo(op);
    s.until(() -> second.commitSlot() >= op, TIMEOUT, "the ops are committed again");
    s.check();
  }

  @Test // A restarted primary proposes the next view instead of resuming its own.
  public void restartedPrimaryDoesNotResumeItsView() {
    VsrTestCluster t = VsrTestCluster.start(3, 7);
    Scenario s = t.scenario();
    SimNode old = t.primary(0);
    s.client(1).put(1, 11);
    s.run(Duration.ofNanos(300_000));
    s.crash(old);
    s.restart(old);
    s.until(() -> s.cluster().leader() != null, TIMEOUT, "a primary is elected");
    assertThat(VsrTestCluster.viewOf(s.leader())).isGreaterThan(t.view());
    s.check();
  }

  @Test // The backup crashes during an fsync, or while it sends messages after the fsync.
  public void backupCrashDuringSyncSendsNoAck() {
    VsrTestCluster t = VsrTestCluster.start(3, 7);
    Scenario s = t.scenario();
    SimNode primary = t.primary(0);
    SimNode backup = t.primary(2);
    s.crash(t.primary(1));
    List<Pending> writes = new ArrayList<>();
    for (int effects = 1; effects <= 6; effects++) {
      s.until(
          () -> primary.isLeader() && role(backup) == Role.FOLLOWER,
          TIMEOUT,
          "the primary and the backup are ready");
      writes.add(s.client(effects).add(7, 1));
      s.crashWithin(backup, effects);
      s.until(() -> !backup.isUp(), TIMEOUT, "the power fails");
      s.run(Duration.ofMillis(20));
      s.restart(backup);
      writes.forEach(s::await);
    }
    s.restart(t.primary(1));
    s.check();
  }

  // A replica that may have lost ops is excluded from quorums, even if no view can start without
  // it.
  @Test
  public void excludesReplicaUntilLostOpsAreRecovered() {
    VsrTestCluster t = VsrTestCluster.start(3, 7);
    Scenario s = t.scenario();
    SimNode old = t.primary(0);
    SimNode second = t.primary(1);
    SimNode third = t.primary(2);
    t.cut(old, second);
    s.puts(1, 10, 0);
    s.crash(old);
    s.happens("lose-tail " + third.id() + " by 3 for 1ms");
    s.run(Duration.ofSeconds(5));
    assertThat(s.cluster().leader()).as("only the crashed primary has the lost ops").isNull();
    t.healNetwork();
    s.restart(old);
    t.awaitNewLeader(third);
    s.await(s.client(2).put(2, 21));
    s.check();
    assertThat(s.count("note.vsr repair")).isPositive();
  }

  @Test
  public void groupContinuesWithoutWipedReplica() {
    VsrTestCluster t = VsrTestCluster.start(3, 7);
    Scenario s = t.scenario();
    SimNode wiped = t.primary(0);
    s.puts(1, 10, 0);
    wiped.wipe();
    SimNode successor = t.awaitNewLeader(wiped);
    s.puts(1, 10, 0);
    s.crash(successor);
    s.run(Duration.ofSeconds(3));
    assertThat(s.cluster().leader()).as("one of three is not a quorum").isNull();
    s.restart(successor);
    s.puts(2, 3, 0);
    s.run(Duration.ofSeconds(1));
    assertThat(wiped.isUp()).isFalse();
  }

  @Test // VRR §4.3: after the operator starts recovery, the replica rejoins without data loss.
  public void recoversFromPeersAfterDiskLoss() {
    VsrTestCluster t = VsrTestCluster.start(3, 7);
    Scenario s = t.scenario();
    SimNode old = t.primary(0);
    SimNode second = t.primary(1);
    SimNode third = t.primary(2);
    t.cut(old, second);
    s.puts(1, 10, 0);
    third.loseDisk();
    t.cut(old, third);
    s.restart(third);
    s.run(Duration.ofSeconds(3));
    assertThat(s.cluster().leader())
        .as("one backup lacks ops and the other is recovering")
        .isNull();
    assertThat(third.isLive()).isTrue();
    assertThat(role(third)).isEqualTo(Role.RECOVERING);
    assertThat(reason(third)).contains("the disk was lost", "replies so far: none");
    t.healNetwork();
    s.until(() -> role(third) == Role.FOLLOWER, TIMEOUT, "the replica has recovered");
    s.crash(old);
    t.awaitNewLeader(old);
    s.puts(2, 5, 0);
    s.restart(old);
    s.check();
    assertThat(s.count("note.vsr §4.3 recovery")).isEqualTo(1);
  }

  // If the primary crashes while a replica is recovering, the one remaining healthy replica cannot
  // form a quorum (VRR §4.3).
  @Test
  public void recoveryWaitsWhilePrimaryIsDown() {
    for (long seed = 1; seed <= 8; seed++) {
      VsrTestCluster t = VsrTestCluster.start(3, seed);
      Scenario s = t.scenario();
      SimNode old = t.primary(0);
      SimNode second = t.primary(1);
      SimNode wiped = t.primary(2);
      t.cut(old, second);
      s.puts(1, 5, 0);
      t.healNetwork();
      wiped.loseDisk();
      s.restart(wiped);
      s.run(Duration.ofMillis(3 * seed));
      s.crash(old);
      s.run(Duration.ofSeconds(3));
      if (role(wiped) == Role.RECOVERING) {
        assertThat(s.cluster().leader()).as("one healthy replica of three").isNull();
      }
      wiped.crash();
      s.restart(wiped);
      s.run(Duration.ofSeconds(1));
      s.restart(old);
      s.until(
          () -> role(wiped) == Role.FOLLOWER || wiped.isLeader(),
          TIMEOUT,
          "the replica has recovered");
      s.puts(2, 3, 0);
      s.check();
    }
  }

  @Test // VRR §4.3: if all disks are lost, the group must not restart with an empty log.
  public void groupStaysRecoveringIfAllDisksAreLost() {
    VsrTestCluster t = VsrTestCluster.start(3, 7);
    Scenario s = t.scenario();
    s.cluster().nodes().forEach(SimNode::loseDisk);
    s.cluster().nodes().forEach(s::restart);
    s.run(Duration.ofSeconds(10));
    for (SimNode node : s.cluster().nodes()) {
      assertThat(role(node)).isEqualTo(Role.RECOVERING);
      assertThat(node.commitSlot()).isZero();
      assertThat(reason(node)).contains("the disk was lost", "replies so far: none");
    }
  }

  // No acknowledged op is lost if the replicas lose their disks one at a time under load (VRR
  // §4.3).
  @Test
  public void survivesSuccessiveDiskLosses() {
    VsrTestCluster t = VsrTestCluster.start(5, 3);
    Scenario s = t.scenario();
    List<Pending> writes = new ArrayList<>();
    for (int round = 0; round < 6; round++) {
      writes.add(s.client(1).add(7, 1));
      SimNode wiped = s.node(1 + round % 5);
      wiped.loseDisk();
      writes.add(s.client(2).add(7, 1));
      s.restart(wiped);
      s.until(
          () -> role(wiped) == Role.FOLLOWER || wiped.isLeader(),
          Duration.ofSeconds(20),
          wiped.id() + " has recovered");
    }
    writes.forEach(s::await);
    Pending read = s.client(4).get(7);
    s.await(read);
    assertThat(read.value()).isEqualTo(writes.size());
    s.check();
  }

  private static Role role(SimNode node) {
    ReplicaStatus status = node.status();
    return status == null ? Role.HALTED : status.role();
  }

  private static String reason(SimNode node) {
    ReplicaStatus status = node.status();
    return status == null ? "down" : status.roleReason();
  }

  // A replica with an empty or outdated disk is excluded from quorums, because it would report ops
  // that it has acknowledged as absent.
  @Test
  public void excludesReplicaWithStaleDiskUntilRecovered() {
    for (int empty = 0; empty < 2; empty++) {
      VsrTestCluster t = VsrTestCluster.start(3, 7);
      Scenario s = t.scenario();
      SimNode old = t.primary(0);
      SimNode second = t.primary(1);
      SimNode third = t.primary(2);
      SimDisk.Copy copy = third.disk().copy();
      s.crash(third);
      s.restart(third);
      s.until(third::isKnownToAll, TIMEOUT, "all peers have completed the handshake");
      t.cut(old, second);
      s.puts(1, 10, 0);
      s.crash(old);
      if (empty == 1) {
        third.wipe();
      } else {
        third.putBack(copy);
      }
      s.restart(third);
      s.until(third::isAside, TIMEOUT, "the replica detects its data loss");
      s.crash(third);
      s.restart(third);
      s.run(Duration.ofSeconds(3));
      assertThat(third.isAside()).as("still excluded after a restart").isTrue();
      assertThat(s.cluster().leader()).as("one of three is not a quorum").isNull();
      t.healNetwork();
      s.restart(old);
      s.puts(2, 5, 0);
      third.recoverOnceAside();
      s.until(() -> role(third) == Role.FOLLOWER, TIMEOUT, "the replica has recovered");
      s.check();
    }
  }
}
