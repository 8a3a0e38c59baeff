// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.log.ChainHash;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Log corruption scenarios for the quorum protocols. */
public final class DamagedLogStories {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long CORRUPT_SLOT = 5;

  private DamagedLogStories() {}

  /**
   * Checks that a leader transfers leadership if a new member needs an entry that is corrupt on the
   * leader and compacted on the followers. The new member cannot wait for the leader's next
   * snapshot, which may take weeks in an idle group.
   *
   * @param s a group whose replicas take snapshots independently and only on request, and keep
   *     almost none of the log in memory or before a snapshot
   */
  public static void aLeaderThatCannotFeedLetsAnotherLead(Scenario s) {
    SimNode old = s.leader();
    List<SimNode> followers = List.of(s.follower(1), s.follower(2));
    for (int round = 0; round < 2; round++) {
      s.puts(1, 30, 100);
      followers.forEach(node -> node.order(new AdminCommand.TakeSnapshot()));
    }
    s.until(
        () -> followers.stream().allMatch(node -> node.disk().base().slot() > CORRUPT_SLOT),
        TIMEOUT,
        "the followers have compacted the entry");
    assertThat(old.disk().rotEntry(CORRUPT_SLOT, 900)).isTrue();

    s.happens("add-learner n4");

    SimNode learner = s.cluster().node(NodeId.of("n4"));
    long committed = old.commitSlot();
    s.until(() -> learner.commitSlot() >= committed, TIMEOUT, "the new member has caught up");
    assertThat(s.leader()).isNotSameAs(old);
    s.check();
  }

  /**
   * The leader reaches only the followers that need its damaged entry, and only one of them reaches
   * those with a copy.
   */
  static void leaderCannotHearTheIntactCopy(Scenario s) {
    s.untilEqual();
    SimNode damaged = s.leader();
    List<SimNode> behind = new ArrayList<>();
    List<SimNode> intact = new ArrayList<>();
    for (int i = 1; i < s.cluster().nodes().size(); i += 2) {
      behind.add(s.follower(i));
      intact.add(s.follower(i + 1));
    }
    SimNode bridge = behind.getLast();
    behind.forEach(s::crash);
    s.puts(1, 5, 100);
    s.run(TIMEOUT);
    intact.forEach(s::crash);
    s.crash(damaged);
    long slot = bridge.disk().lastSlot() + 3;
    corrupt(damaged, slot);
    s.restart(damaged);
    behind.forEach(s::restart);
    s.run(TIMEOUT);

    for (SimNode node : s.cluster().nodes()) {
      if (!intact.contains(node) && !node.equals(bridge)) {
        intact.forEach(other -> s.cutOneWay(node, other));
        intact.forEach(other -> s.cutOneWay(other, node));
      }
    }
    intact.forEach(s::restart);

    s.until(() -> bridge.commitSlot() > slot, Duration.ofSeconds(15), "a new leader");
    s.puts(2, 3, 0);
    s.heal();
    checkRepaired(s);
  }

  /** A damaged leader that was elected after a long backoff loses its quorum for a moment. */
  public static void onlyElectableReplicaCampaignsPromptly(Scenario s) {
    SimNode damaged = s.leader();
    SimNode behind = s.follower(1);
    s.crash(behind);
    s.puts(1, 8, 100);
    s.run(Duration.ofSeconds(1));
    s.cluster().nodes().forEach(s::crash);
    corrupt(damaged, 6);
    s.restart(damaged);
    s.run(TIMEOUT.multipliedBy(3));
    s.restart(behind);
    s.until(damaged::isLeader, TIMEOUT, "the damaged replica leads");
    s.pause(behind);
    s.until(() -> !damaged.isLeader(), TIMEOUT, "it steps down");

    s.resume(behind);

    s.until(damaged::isLeader, Duration.ofMillis(1_700), "it leads again");
  }

  /**
   * Checks recovery from a lost truncation. A former leader overwrites its uncommitted entries. Its
   * disk then loses that truncation and all later log writes, so the truncated entries reappear.
   * The replica must recover from its peers without applying any of them. The scenario covers a log
   * that is longer than the lost one, a log that is shorter, and a snapshot that is newer than the
   * truncated entries.
   *
   * @param backend returns the backend for each new group
   */
  public static void aLostTruncationIsRepairedFromPeers(Supplier<SimBackend> backend) {
    for (int starts = 1; starts <= 2; starts++) {
      Scenario longer = Scenario.of(backend.get()).start();
      recover(longer, loseTruncation(longer, 8, 1), starts);
      Scenario shorter = Scenario.of(backend.get()).start();
      recover(shorter, loseTruncation(shorter, 2, 10), starts);
    }
    RuntimeLimits frequentSnapshots = limits(3_000, 2, RuntimeLimits.DEFAULT.tailBytesMax());
    Scenario s = Scenario.of(backend.get()).limits(frequentSnapshots).start();
    SimNode node = loseTruncation(s, 2, 40);
    assertThat(node.disk().snapshotSlots().getLast()).isGreaterThan(node.disk().lastSlot());
    recover(s, node, 1);
  }

  /** Damages entries on the disk of a replica. */
  public static void corrupt(SimNode node, long... slots) {
    for (long slot : slots) {
      assertThat(node.disk().rotEntry(slot, 900)).isTrue();
    }
  }

  /** Waits until no disk is damaged, and checks that no replica had to stop. */
  public static void checkRepaired(Scenario s) {
    s.until(
        () -> s.cluster().nodes().stream().allMatch(node -> node.disk().damaged().isEmpty()),
        TIMEOUT,
        "all disks are repaired");
    s.check();
    assertThat(s.count("node.halted by storage")).isZero();
    assertThat(s.count("disk.start refused")).isZero();
  }

  /** Returns the default limits with custom settings for snapshots and the log cache. */
  public static RuntimeLimits limits(long snapshotEveryLogBytes, int kept, long tailBytesMax) {
    RuntimeLimits d = RuntimeLimits.DEFAULT;
    return new RuntimeLimits(
        d.commandBytesMax(),
        d.inFlightBytesMax(),
        d.batchBytesMax(),
        d.batchCommandsMax(),
        d.readsWaitingMax(),
        d.readTimeout(),
        d.inboxMessagesMax(),
        d.applyBacklogBytesMax(),
        snapshotEveryLogBytes,
        kept,
        tailBytesMax,
        d.sessionsMax(),
        d.sessionExpireAfter(),
        d.scrubEvery());
  }

  /**
   * Makes a former leader truncate its uncommitted entries, then crashes it and undoes the
   * truncation on its disk. Returns that replica.
   */
  private static SimNode loseTruncation(Scenario s, int uncommitted, int committed) {
    s.puts(1, 3, 10);
    s.untilEqual();
    SimNode old = s.leader();
    s.isolate(old);
    long slot = old.disk().lastSlot() + 1;
    for (int i = 0; i < uncommitted; i++) {
      s.client(1).put(1, 100 + i);
      s.run(Duration.ofMillis(10));
    }
    ChainHash neverCommitted = old.disk().hashAt(slot);
    assertThat(neverCommitted).as("uncommitted entry on the old leader").isNotNull();
    s.crash(old);
    s.untilAnotherLeads(TIMEOUT, old);
    s.puts(2, committed, 10);
    s.check();
    s.run(Duration.ofMillis(200)); // Wait until the commit marker is written.
    s.crash(old);
    long lostEnd = old.disk().lastSlot();
    assertThat(old.disk().undoLastTruncation()).isTrue();
    assertThat(old.disk().lastSlot() > lostEnd)
        .as("the restarted replica has the longer log")
        .isEqualTo(uncommitted > committed);
    assertThat(old.disk().hashAt(slot)).isEqualTo(neverCommitted);
    return old;
  }

  /**
   * Restarts the replica the given number of times and checks that it recovers. The store reports
   * lost log writes only on the first start, so later starts must learn of the loss from the hard
   * state.
   */
  private static void recover(Scenario s, SimNode node, int starts) {
    s.isolate(node);
    for (int i = 0; i < starts; i++) {
      s.crash(node);
      s.restart(node);
      s.run(Duration.ofMillis(100));
      assertThat(roleOf(node)).isEqualTo(Role.RECOVERING);
    }
    s.heal();
    s.until(
        () -> roleOf(node) == Role.FOLLOWER, TIMEOUT, "the replica has recovered from its peers");
    s.puts(2, 1, 10);
    s.check();

    // Restart once more. The replica trusts its persisted commit marker again after recovery, so
    // the marker must match the repaired log.
    s.crash(node);
    s.check();
    assertThat(roleOf(node)).isEqualTo(Role.FOLLOWER);
  }

  private static @Nullable Role roleOf(SimNode node) {
    ReplicaStatus status = node.status();
    return status == null ? null : status.role();
  }
}
