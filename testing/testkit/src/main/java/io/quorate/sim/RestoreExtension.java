// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.NodeId;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.MemberChange;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.MinorityOutage;
import io.quorate.sim.trace.TraceKind;
import java.util.List;
import java.util.function.Consumer;

/**
 * Makes the restore of a received snapshot slow, or ends the process during it, as a small heap
 * does. After the faults, it checks that replicas which cannot load the state do not stop a group
 * that has a healthy quorum.
 */
final class RestoreExtension extends SimulationExtension {
  private static final long RESTORE_NANOS_MAX = 3_000_000_000L;
  private static final long SETTLE_NANOS = 5_000_000_000L;
  private static final int COMPACTION_ROUNDS_MAX = 10;
  private static final int LEADER_CHANGES = 3;

  private final ProgressCheck progress;
  private Consumer<SimNode> onRestore = this::disturbAtRandom;

  RestoreExtension(SimRun run) {
    super(run, "restores");
    progress = new ProgressCheck(run);
    cluster.settings().observeRestores(node -> onRestore.accept(node));
    if (mayReplace()) {
      cluster.expectChanges();
    }
  }

  private boolean mayReplace() {
    return !cluster.isOperated() && cluster.bucket() == null && !plan.has(SimFeature.SWITCH);
  }

  private void disturbAtRandom(SimNode node) {
    long nanos = random.between(0, RESTORE_NANOS_MAX);
    // An operator's checks expect that processes do not end by themselves.
    if (!cluster.isOperated() && random.chance(0.2)) {
      failRestore(node, nanos);
      world.after(nanos + random.between(1, RESTORE_NANOS_MAX), () -> restart(node));
    } else {
      delayRestore(node, world.now() + nanos, "is slow");
    }
  }

  private void delayRestore(SimNode node, long untilNanos, String what) {
    world.coverage().hit("restore." + what);
    world.trace(TraceKind.FAULT, node.machine().value(), "the restore " + what, 0);
    node.scheduler().holdApply(untilNanos);
  }

  private void failRestore(SimNode node, long afterNanos) {
    delayRestore(node, world.now() + afterNanos + 1, "fails");
    world.after(
        afterNanos,
        () -> {
          if (node.scheduler().isApplyHeld()) {
            node.crash();
          }
        });
  }

  private static void restart(SimNode node) {
    if (!node.isUp() && !node.isGone()) {
      node.start();
    }
  }

  @Override
  public void stop() {
    onRestore = node -> {};
    cluster.nodes().forEach(node -> node.scheduler().holdApply(0));
  }

  @Override
  public void beforeRecovery() {
    MinorityOutage outage = new MinorityOutage(cluster);
    if (cluster.isOperated() || outage.broken().isEmpty()) {
      return;
    }
    if (mayReplace() && random.coin()) {
      outage.broken().forEach(node -> outage.note(node, "down"));
      outage.broken().forEach(SimNode::crash);
      checkReplacementThatFails(outage);
    } else {
      outage.broken().forEach(node -> outage.note(node, "restoring"));
      outage.broken().forEach(SimNode::crash);
      checkLeaderChanges(outage);
    }
    stop();
    if (world.failure() == null) {
      outage.end();
    }
  }

  /** Replaces a needed voter with a machine that cannot load the state. It must not be promoted. */
  private void checkReplacementThatFails(MinorityOutage outage) {
    SimNode leader = compactLogs(outage, 0) ? cluster.leader() : null;
    Configuration members = leader == null ? null : cluster.oracle().configurationOf(leader.id());
    if (leader == null || members == null) {
      return;
    }
    List<NodeId> needed =
        members.voters().stream().filter(id -> cluster.node(id).isLive()).toList();
    NodeId joiner = cluster.nextName();
    onRestore =
        node -> {
          // A joiner that has applied entries may have been promoted with good reason.
          ReplicaReport report = node.report();
          if (node.id().equals(joiner) && report != null && report.appliedSlot() == 0) {
            failRestore(node, RESTORE_NANOS_MAX);
          }
        };
    cluster.join(joiner);
    var replace = new MemberChange.Replace(random.pick(needed), joiner, joiner + ":1");
    leader.order(new AdminCommand.ChangeMembers(new ChangeRequest(replace, members, false)));
    world.runUntil(world.now() + RESTORE_NANOS_MAX + SETTLE_NANOS);
    var _ = progress.awaitWrites(outage);
  }

  /** Changes the leader while the minority restores. None of those replicas must stay leader. */
  private void checkLeaderChanges(MinorityOutage outage) {
    long lastSlot = cluster.oracle().lastSlot();
    boolean served = compactLogs(outage, lastSlot + 1);
    onRestore =
        node -> {
          if (outage.broken().contains(node)) {
            delayRestore(node, Long.MAX_VALUE, "does not end");
          }
        };
    outage.broken().forEach(RestoreExtension::restart);
    for (int i = 0; i < LEADER_CHANGES && served; i++) {
      world.runUntil(world.now() + random.between(0, SETTLE_NANOS));
      SimNode leader = cluster.leader();
      if (leader != null && random.coin()) {
        leader.order(new AdminCommand.TransferLeadership(null));
      } else if (leader != null) {
        leader.crash();
        world.runUntil(world.now() + random.between(0, SETTLE_NANOS));
        restart(leader);
      }
      served = progress.awaitWrites(outage);
    }
  }

  /**
   * Writes and takes snapshots until the leader has compacted the slot, or it turns out to retain
   * too many entries. Returns false if the writes fail.
   */
  private boolean compactLogs(MinorityOutage outage, long slot) {
    for (int i = 0; i < COMPACTION_ROUNDS_MAX; i++) {
      if (!progress.awaitWrites(outage)) {
        return false;
      }
      SimNode leader = cluster.leader();
      ReplicaStatus status = leader == null ? null : leader.status();
      if (status != null && status.firstSlot() > slot + 1) {
        break;
      }
      cluster.nodes().forEach(node -> node.order(new AdminCommand.TakeSnapshot()));
    }
    return true;
  }
}
