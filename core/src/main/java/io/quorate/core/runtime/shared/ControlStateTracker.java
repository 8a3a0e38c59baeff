// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.Role;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.ControlCommand;
import io.quorate.core.apply.ControlRecord;
import io.quorate.core.apply.ControlState;
import io.quorate.core.batch.Batcher;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import io.quorate.core.identity.MemberDirectory;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.LogView;
import io.quorate.core.log.Slab;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.RoleChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports the applied {@link ControlState} to the {@link Membership}. On the leader, it also
 * records the members' directories. The replica loop is woken only if there is something to
 * propose, so an idle group stays idle.
 */
public final class ControlStateTracker {
  private static final long RETRY_NANOS = 1_000_000_000;

  /** The applied state on which the leader bases a command. */
  private record Base(
      long slot, long epoch, ControlState state, byte[] configuration, Configuration members) {}

  private final Membership membership;
  private final MembershipTracker group;
  private final Configuration initialMembers;
  private final boolean onObjectStore;
  private final StartupReplay replay;
  private final Batcher batcher;
  private final Runnable wakeLoop;
  private final Runnable onDirectories;

  private volatile @Nullable Base applied;
  private volatile long epoch;
  private volatile boolean leader;
  private volatile boolean inFlight;
  private boolean replayed; // Confined to the apply loop.

  // Confined to the replica loop.
  private long proposedAfterSlot = -1;
  private long retryNanos;

  /**
   * Creates the tracker.
   *
   * @param onObjectStore whether the log is in an object store. Directories are then only caches,
   *     so nothing is proposed
   * @param onDirectories called after directories were reported, which may exclude this replica
   */
  public ControlStateTracker(
      Membership membership,
      MembershipTracker group,
      boolean onObjectStore,
      StartupReplay replay,
      Batcher batcher,
      Runnable wakeLoop,
      Runnable onDirectories) {
    this.membership = membership;
    this.group = group;
    this.initialMembers = group.latest();
    this.onObjectStore = onObjectStore;
    this.replay = replay;
    this.batcher = batcher;
    this.wakeLoop = wakeLoop;
    this.onDirectories = onDirectories;
  }

  /** Called by the apply loop after each entry. May block on disk I/O. */
  public void onApplied(Applier applier) {
    Base last = applied;
    ControlState state = applier.control();
    byte[] configuration = applier.configuration();
    if (!replayed && replay.isComplete(applier)) {
      publish(applier, true);
    } else if (last == null
        || last.epoch != applier.appliedEpoch()
        || last.state.changedSlot() != state.changedSlot()
        || !Arrays.equals(last.configuration, configuration)) {
      publish(applier, last == null || last.state.changedSlot() != state.changedSlot());
    }
  }

  /** Called at startup, and by the apply loop after a snapshot. May block on disk I/O. */
  public void onRestored(Applier applier) {
    publish(applier, true);
  }

  private void publish(Applier applier, boolean reportDirectories) {
    ControlState state = applier.control();
    replayed |= replay.isComplete(applier);
    if (reportDirectories && replayed) {
      membership.onDirectoriesApplied(applier.appliedSlot(), state.directories());
      onDirectories.run();
    }
    group.reconnectChangedPeers();
    byte[] configuration = applier.configuration();
    Configuration members =
        configuration.length == 0 ? initialMembers : Configuration.decode(configuration);
    applied =
        new Base(applier.appliedSlot(), applier.appliedEpoch(), state, configuration, members);
    wakeIfDue();
  }

  /** Wakes the leader's loop if it has something to propose. Call this after each handshake. */
  public void wakeIfDue() {
    Base base = applied;
    if (leader && base != null && !missingRecords(base, epoch).isEmpty()) {
      wakeLoop.run();
    }
  }

  /**
   * Proposes the missing records if this replica is the leader. Called by the replica loop.
   *
   * @return the time of the next call
   */
  public long turn(long nowNanos, RoleChange role, LogView log, long appliedSlot) {
    // The loop writes the role and then reads the state; other threads do the reverse. At least one
    // of them sees the other's write.
    epoch = role.epoch();
    leader = role.role() == Role.LEADER && !onObjectStore;
    Base base = applied;
    List<ControlRecord> records = leader && base != null ? missingRecords(base, epoch) : List.of();
    membership.setBlockingChange(records.isEmpty() ? 0 : nextChange(log, appliedSlot));
    if (base == null || records.isEmpty()) {
      return Long.MAX_VALUE;
    }
    // The first record precedes the waiting commands. It is void if the replay finds an earlier
    // one.
    boolean isFirstBatch = batcher.pendingCommands() > 0 && base.state.level() == 0;
    if (base.epoch != role.epoch() && !isFirstBatch) {
      return Long.MAX_VALUE;
    }
    // The reply to a command arrives before its effect is published, so do not repeat it at once.
    if (!inFlight && (base.slot != proposedAfterSlot || nowNanos >= retryNanos)) {
      proposedAfterSlot = base.slot;
      retryNanos = nowNanos + RETRY_NANOS;
      byte[] payload = new ControlCommand(base.slot, base.configuration, records).encode();
      var sink = ReplyUtils.onReply(succeeded -> inFlight = false);
      // If only the group id is waiting, the record can share its entry.
      inFlight =
          isFirstBatch && batcher.pendingCommands() == 1
              ? batcher.tryAppend(CommandKind.CONTROL, payload, sink)
              : batcher.tryPrepend(CommandKind.CONTROL, payload, sink, 0);
    }
    return nowNanos < retryNanos ? retryNanos : nowNanos + RETRY_NANOS;
  }

  private List<ControlRecord> missingRecords(Base base, long leaderEpoch) {
    List<ControlRecord> records = new ArrayList<>();
    for (Member member : base.members.members()) {
      long directory = membership.directoryToRecord(member.node(), leaderEpoch);
      MemberDirectory recorded = base.state.directories().get(member.node());
      if (directory != 0 && (recorded == null || recorded.id() != directory)) {
        records.add(new ControlRecord.AssignDirectory(member.node(), directory));
      }
    }
    if (!records.isEmpty() && base.state.level() < ControlState.LEVEL_MAX) {
      records.addFirst(new ControlRecord.ActivateLevel(ControlState.LEVEL_MAX));
    }
    return records;
  }

  /** Returns the slot of the next membership change, or 0 if there is none before any record. */
  private static long nextChange(LogView log, long appliedSlot) {
    for (long slot = appliedSlot + 1; slot <= log.lastSlot(); slot++) {
      Entry entry = log.get(slot);
      if (entry == null || entry.kind() == EntryKind.CONFIGURATION) {
        return entry == null ? 0 : slot;
      }
      if (!Slab.payloads(entry, CommandKind.CONTROL).isEmpty()) {
        return 0;
      }
    }
    return 0;
  }
}
