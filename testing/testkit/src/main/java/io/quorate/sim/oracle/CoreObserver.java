// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Part;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Clock;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Trace;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.Violation;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Observes each step of a replica's protocol core. It checks the invariants of that replica, and
 * reports to the {@link Oracle}, which checks the global invariants.
 */
public final class CoreObserver {
  private static final int STATUS_EVERY = 32;
  private static final Pattern NAMES = Pattern.compile("\\bn?[0-9]+\\b");

  private final World world;
  private Oracle oracle;
  private final ConsensusTimeChecker time;
  private final Clock clock;
  private final NodeId node;
  private final NodeId name;
  private final List<ProtocolInvariant> invariants;
  private final Runnable beforeRestore;
  private final List<RoleChange> roles = new ArrayList<>();
  private final List<Long> truncationTokens = new ArrayList<>();
  private final TreeMap<Long, Entry> proposed = new TreeMap<>();
  private long committed;
  private long committedBefore;
  private long applied;
  private long epoch;
  private boolean isLeader;
  private long steps;
  private long readNanos;
  private boolean stepped;
  private Configuration members = Configuration.UNKNOWN;
  private @Nullable Configuration configured;
  private @Nullable ReplicaStatus lastStatus;

  /** Creates an observer for the replica that has just started on a machine. */
  public CoreObserver(
      World world,
      Oracle oracle,
      ConsensusTimeChecker time,
      Clock clock,
      NodeId node,
      List<ProtocolInvariant> invariants,
      Runnable beforeRestore) {
    this.world = world;
    this.oracle = oracle;
    this.time = time;
    this.clock = clock;
    this.node = node;
    this.name = oracle.nameOf(node);
    this.invariants = invariants;
    this.beforeRestore = beforeRestore;
  }

  void onRestore(DurableState state) {
    SnapshotRef snapshot = state.snapshot();
    if (snapshot != null) {
      oracle.onSnapshot(node, snapshot);
      committed = snapshot.slot();
      committedBefore = committed;
      applied = committed;
    }
    if (!state.faulty().isEmpty()) {
      world.coverage().hit("disk.restart with faulty slots");
    }
    if (!state.headCertain()) {
      world.coverage().hit("disk.restart with uncertain head");
    }
  }

  void onConfiguration(Configuration active) {
    if (active.isJoint()) {
      world.coverage().hit("members.joint");
    }
    if (!stepped && isChanging(active)) {
      world.coverage().hit("members.restart in a change");
    }
    world.trace(TraceKind.LIFE, node.value(), "members: " + active, 0);
    time.onConfiguration(active, oracle.traits());
    configured = active;
    members = active;
  }

  private static boolean isChanging(Configuration active) {
    return isJoining(active) || active.voters().stream().anyMatch(n -> !active.staysVoter(n));
  }

  private static boolean isJoining(Configuration active) {
    return active.members().stream()
        .anyMatch(member -> member.part() == Part.JOINING || member.part() == Part.ENTERING);
  }

  private void onConfigurationProposed(Configuration next) {
    world.coverage().hit("members.proposed");
    if (next.firstEpoch() > members.firstEpoch()) {
      world.coverage().hit("members.other voters proposed");
    }
  }

  private void onStepDown() {
    if (members.isVoter(name) && !members.staysVoter(name)) {
      world.coverage().hit("members.leader leaves");
    }
    if (isJoining(members)) {
      world.coverage().hit("members.promotion cut short");
    }
  }

  void beforeStep(Event event, Now now) {
    readNanos = now.monotonicNanos();
    stepped = true;
    for (ProtocolInvariant invariant : invariants) {
      invariant.onEvent(name, event);
    }
    switch (event) {
      case Event.Applied done -> {
        if (done.slot() > committed) {
          world.fail(
              node + " applied slot " + done.slot() + " beyond its commit slot " + committed);
        }
        if (done.slot() < applied) {
          world.fail(
              node + " applied slot " + done.slot() + " out of order, after slot " + applied);
        }
        applied = Math.max(applied, done.slot());
        proposed.headMap(applied, true).clear();
      }
      case Event.SnapshotSaved saved -> {
        world.coverage().hit("snapshot.saved");
        world.trace(TraceKind.SNAPSHOT, node.value(), saved, saved.snapshot().slot());
        oracle.onSnapshot(node, saved.snapshot());
      }
      case Event.SnapshotReceived received -> {
        if (received.complete()) {
          world.coverage().hit("snapshot.received");
          oracle.onSnapshot(node, received.snapshot());
        }
      }
      case Event.Tick tick -> count("core.tick");
      case Event.Received received -> {}
      case Event.Submitted submitted -> {}
      case Event.ReadRequested requested -> {}
      case Event.Persisted persisted -> {}
      case Event.Loaded loaded -> {}
      case Event.Damaged damaged -> count("log.damage met");
      case Event.SnapshotChunk chunk -> {}
      case Event.ObjectDone done -> {}
      case Event.Room room -> count(room.enough() ? "disk.has room again" : "disk.full met");
      case Event.Admin admin -> count("admin.asked");
      case Event.Disconnected gone -> count("net.disconnected");
    }
  }

  void onCommit(long slot) {
    if (slot < committed) {
      world.fail(node + " decreased its commit slot from " + committed + " to " + slot);
    }
    committed = Math.max(committed, slot);
  }

  void onSnapshotInstall(SnapshotRef snapshot) {
    world.coverage().hit("snapshot.installed");
    world.trace(TraceKind.SNAPSHOT, node.value(), "installs " + snapshot, snapshot.slot());
    beforeRestore.run();
    oracle.onSnapshot(node, snapshot);
    committed = Math.max(committed, snapshot.slot());
    committedBefore = Math.max(committedBefore, snapshot.slot());
  }

  void onPersist(DurableWrite write) {
    for (Entry entry : write.append()) {
      if (entry.kind() == EntryKind.CONFIGURATION && isLeader && entry.epoch() == epoch) {
        onConfigurationProposed(Configuration.decode(entry.body()));
      }
    }
    if (write.truncateFrom() > 0) {
      truncationTokens.add(write.token());
    }
    // Check the truncation against the commit slot from before this step. A single step may
    // truncate the log, append new entries and commit them.
    long kept = committedBefore;
    LogBase base = write.base();
    // Committed entries may be truncated if a snapshot replaces them.
    boolean replaced = base != null && base.slot() >= kept;
    if (write.truncateFrom() > 0 && write.truncateFrom() <= kept && !replaced) {
      world.fail(
          Violation.Kind.NOT_DURABLE,
          node
              + " truncated its log from slot "
              + write.truncateFrom()
              + ", but has committed through slot "
              + kept);
    }
  }

  void onRoleChange(RoleChange change) {
    if (change.epoch() < epoch) {
      world.fail(
          Violation.Kind.EPOCH_DECREASED,
          node + " decreased its epoch from " + epoch + " to " + change.epoch());
    }
    epoch = change.epoch();
    if (isLeader && change.role() != Role.LEADER) {
      onStepDown();
    }
    isLeader = change.role() == Role.LEADER;
    // Mask terms and node names. Otherwise, every role change would get its own coverage counter.
    String reason = NAMES.matcher(change.reason()).replaceAll("#");
    world.coverage().hit("role." + change.role() + " " + reason);
    roles.add(change);
  }

  void onHalt(String reason) {
    world.trace(TraceKind.LIFE, node.value(), "halts: " + reason, 0);
  }

  void onTrace(Trace trace) {
    if (trace instanceof Trace.Noted noted) {
      world.coverage().hit("note." + noted.rule());
      world.trace(TraceKind.NOTE, node.value(), trace, 0);
    } else {
      world.trace(TraceKind.IGNORED, node.value(), trace, 0);
    }
  }

  void onPropose(Entry entry) {
    if (entry.kind() == EntryKind.COMMANDS) {
      time.onPropose(node, entry, clock.monotonicNanos() - readNanos);
      proposed.put(entry.slot(), entry);
    }
  }

  void onNotCommitted(long fromSlot) {
    for (Entry entry : proposed.tailMap(fromSlot, true).values()) {
      oracle.onNotCommitted(node, entry);
      invariants.forEach(invariant -> invariant.onDenied(name, entry));
    }
    proposed.tailMap(fromSlot, true).clear();
  }

  void count(String what) {
    world.coverage().hit(what);
  }

  /**
   * Checks the role changes and commits that the core has just reported. Called after {@code
   * restore} and after every step, once the core's log is up to date.
   */
  void afterStep(ReplicaCore core) {
    if (oracle.traits().sharedStore() && !oracle.forEpoch(Long.MAX_VALUE).equals(oracle)) {
      // Look up the oracle by epoch, because a replica with an empty disk joins whichever
      // generation of the log is in the bucket.
      oracle = oracle.forEpoch(core.status().epoch());
    }
    for (RoleChange change : roles) {
      oracle.onRole(node, change, core.log());
    }
    roles.clear();
    for (long token : truncationTokens) {
      oracle.onTruncation(node, token, epoch);
    }
    truncationTokens.clear();
    while (committedBefore < committed) {
      committedBefore++;
      oracle.onCommit(node, committedBefore, epoch, core.log());
      Entry entry = oracle.entry(committedBefore);
      if (entry != null) {
        invariants.forEach(invariant -> invariant.onCommitted(name, entry));
      }
    }
    // Report the new configuration last, because the commits above used the previous one.
    if (configured != null) {
      oracle.onConfigured(node, configured);
      configured = null;
    }
    if (++steps % STATUS_EVERY == 0) {
      checkStatus(core);
    }
  }

  private void checkStatus(ReplicaCore core) {
    ReplicaStatus status = core.status();
    ReplicaStatus before = lastStatus;
    lastStatus = status;
    boolean ordered =
        status.commitSlot() <= status.lastSlot()
            && status.durableSlot() <= status.lastSlot()
            && status.firstSlot() <= status.lastSlot() + 1;
    if (!ordered) {
      world.fail(
          node + " has a first, commit or durable slot beyond the end of its log: " + status);
    }
    if (before != null && status.epoch() < before.epoch()) {
      world.fail(
          Violation.Kind.EPOCH_DECREASED,
          node
              + " reports a lower epoch than before: "
              + status
              + "; the previous status was "
              + before);
    }
    if (before != null && status.commitSlot() < before.commitSlot()) {
      world.fail(
          node
              + " reports a lower commit slot than before: "
              + status
              + "; the previous status was "
              + before);
    }
  }
}
