// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.Role;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Scripted scenarios for restarts and disk loss (VRR §4.3). */
public final class RecoveryScenariosTest extends VsrTestCluster {

  @Test
  public void survivesPowerLossOfAllReplicas() {
    start(3, 7);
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
    assertThat(s.read(4, 7)).isEqualTo(writes.size());
    s.check();
  }

  @Test // The power fails repeatedly while the group recovers.
  public void survivesPowerLossDuringViewChange() {
    for (long seed = 1; seed <= 10; seed++) {
      start(3, seed);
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
    start(3, 7);
    s.cut(old, second);
    s.puts(1, 10, 0);
    final long op = committed();
    s.crash(old);
    s.crash(third);
    s.restart(third);
    assertThat(third.commitSlot()).isZero();
    SimNode successor = awaitNewLeader(old);
    assertThat(successor.disk().lastSlot()).isGreaterThanOrEqualTo(op);
    s.until(() -> second.commitSlot() >= op, TIMEOUT, "the ops are committed again");
    s.check();
  }

  @Test // A restarted primary proposes the next view instead of resuming its own.
  public void restartedPrimaryDoesNotResumeItsView() {
    start(3, 7);
    s.client(1).put(1, 11);
    s.run(Duration.ofNanos(300_000));
    s.crash(old);
    s.restart(old);
    s.until(() -> s.cluster().leader() != null, TIMEOUT, "a primary is elected");
    assertThat(viewOf(s.leader())).isGreaterThan(view());
    s.check();
  }

  @Test // The backup crashes during an fsync, or while it sends messages after the fsync.
  public void backupCrashDuringSyncSendsNoAck() {
    start(3, 7);
    SimNode primary = primary(0);
    SimNode backup = primary(2);
    s.crash(primary(1));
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
    s.restart(primary(1));
    s.check();
  }

  // A replica that may have lost ops is excluded from quorums, even if no view can start without
  // it.
  @Test
  public void excludesReplicaUntilLostOpsAreRecovered() {
    start(3, 7);
    s.cut(old, second);
    s.puts(1, 10, 0);
    s.crash(old);
    s.happens("lose-tail " + third.id() + " by 3 for 1ms");
    s.run(Duration.ofSeconds(5));
    assertThat(s.cluster().leader()).as("only the crashed primary has the lost ops").isNull();
    healNetwork();
    s.restart(old);
    awaitNewLeader(third);
    s.await(s.client(2).put(2, 21));
    s.check();
    assertThat(s.count("note.vsr repair")).isPositive();
  }

  @Test
  public void groupContinuesWithoutWipedReplica() {
    start(3, 7);
    SimNode wiped = primary(0);
    s.puts(1, 10, 0);
    wiped.wipe();
    SimNode successor = awaitNewLeader(wiped);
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
    start(3, 7);
    s.cut(old, second);
    s.puts(1, 10, 0);
    third.loseDisk();
    s.cut(old, third);
    s.restart(third);
    s.run(Duration.ofSeconds(3));
    assertThat(s.cluster().leader())
        .as("one backup lacks ops and the other is recovering")
        .isNull();
    assertThat(third.isLive()).isTrue();
    assertThat(role(third)).isEqualTo(Role.RECOVERING);
    assertThat(reason(third)).contains("the disk was lost", "replies so far: none");
    healNetwork();
    s.until(() -> role(third) == Role.FOLLOWER, TIMEOUT, "the replica has recovered");
    s.crash(old);
    awaitNewLeader(old);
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
      start(3, seed);
      SimNode wiped = primary(2);
      s.cut(old, second);
      s.puts(1, 5, 0);
      healNetwork();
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
    start(3, 7);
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
    start(5, 3);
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
    assertThat(s.read(4, 7)).isEqualTo(writes.size());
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
}
