// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.statetransfer;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.Defects;
import io.quorate.vsr.message.VsrMessage.GetPrepares;
import io.quorate.vsr.protocol.group.Group;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.List;

/**
 * Repairs ops that are damaged on the local disk. It asks the other members in turn, regardless of
 * role, and accepts only an entry with the expected hash. Ops covered by a local snapshot are
 * compacted instead. Damage never causes an op to be nacked or truncated.
 */
public final class OpRepair {
  private static final int AT_ONCE = 64;

  private final VsrLog log;
  private final Group group;
  private final long repeatNanos;
  private long askAtNanos = Long.MAX_VALUE;
  private int asked;
  private int inVain;

  /** Creates an instance with no repair in progress. */
  public OpRepair(VsrLog log, Group group, long repeatNanos) {
    this.log = log;
    this.group = group;
    this.repeatNanos = repeatNanos;
  }

  /** Returns when {@link #tick} is due, or {@link Long#MAX_VALUE} if no ops are damaged. */
  public long deadlineNanos() {
    return askAtNanos;
  }

  /**
   * Halts the replica and returns true if ops are damaged and there is no peer to repair them from.
   */
  public boolean haltsAlone(List<FaultySlot> slots, Effects out) {
    boolean alone = group.votes(group.self()) && group.others().isEmpty();
    return Defects.haltsAlone(slots, alone, out);
  }

  /** Marks the slots as damaged and schedules their repair. */
  public void wake(List<FaultySlot> slots, Now now, Effects out) {
    for (FaultySlot slot : slots) {
      log.markFaulty(slot);
    }
    if (!log.faulty().isEmpty()) {
      askAtNanos = now.monotonicNanos();
      out.trace(new Trace.Noted("vsr damage", log.faulty().size() + " ops are corrupt on disk"));
    }
  }

  /** Requests damaged ops from the next peer if a request is due. */
  public void tick(Now now, Effects out) {
    if (now.monotonicNanos() < askAtNanos) {
      return;
    }
    dropCovered();
    List<FaultySlot> wanted = log.faulty().toMend(AT_ONCE);
    if (wanted.isEmpty()) {
      askAtNanos = log.faulty().isEmpty() ? Long.MAX_VALUE : now.monotonicNanos() + repeatNanos;
      return;
    }
    askAtNanos = now.monotonicNanos() + repeatNanos;
    if (group.others().isEmpty()) {
      return;
    }
    long first = wanted.get(0).slot();
    long last = first;
    while (last - first + 1 < wanted.size()
        && wanted.get((int) (last - first + 1)).slot() == last + 1) {
      last++;
    }
    inVain++;
    NodeId from = group.others().get(asked++ % group.others().size());
    log.send(new Outgoing(from, new GetPrepares(log.view(), first, last)), out);
  }

  /**
   * Returns true if repeated requests to all peers have failed to repair an op that this replica or
   * one of its backups still needs. Only a snapshot from another primary can help then.
   *
   * @param applied the op up to which the log is no longer needed
   */
  public boolean stuck(long applied) {
    return inVain > 4 * group.others().size()
        && log.faulty().firstFrom(applied + 1) != Long.MAX_VALUE;
  }

  /** Compacts the log if the local snapshot covers a damaged op. */
  private void dropCovered() {
    SnapshotRef snapshot = log.snapshot();
    if (snapshot != null
        && snapshot.slot() > log.base().slot()
        && snapshot.slot() <= log.commit()
        && log.faulty().firstFrom(0) <= snapshot.slot()) {
      log.compactThrough(snapshot);
    }
  }

  /**
   * Replaces damaged ops with matching received entries.
   *
   * @return true if any op was repaired
   */
  public boolean take(List<Entry> entries, Now now) {
    if (log.faulty().isEmpty()) {
      inVain = 0;
      return false;
    }
    boolean mended = false;
    for (Entry entry : entries) {
      mended |= log.repair(entry);
    }
    if (mended) {
      inVain = 0;
      askAtNanos = now.monotonicNanos();
    }
    return mended;
  }
}
