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
import io.quorate.core.quorum.FatalLogErrorDetector;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.protocol.group.GroupConfiguration;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.List;

/**
 * Repairs ops that are damaged on the local disk. It requests copies from the other members in
 * round-robin order, regardless of their role, and accepts only an entry with the expected hash.
 * Ops covered by a local snapshot are compacted instead. A damaged op is never reported as missing
 * or truncated because of the damage, since this replica may have acknowledged it.
 *
 * <p>VSR cannot use the shared {@code LogRepair}, which needs to know that a peer has compacted an
 * entry. A response to GetState cannot report that.
 */
public final class OpRepair {
  private static final int BATCH_SIZE = 64;

  private final VsrLog log;
  private final GroupConfiguration group;
  private final long retryNanos;
  private long nextRequestNanos = Long.MAX_VALUE;
  private int nextPeerIndex;
  private int failedRequests;

  /** Creates an instance with no repair in progress. */
  public OpRepair(VsrLog log, GroupConfiguration group, long retryNanos) {
    this.log = log;
    this.group = group;
    this.retryNanos = retryNanos;
  }

  /**
   * Returns the time at which {@link #tick} must next be called, or {@link Long#MAX_VALUE} if no
   * ops are damaged.
   */
  public long deadlineNanos() {
    return nextRequestNanos;
  }

  /**
   * Halts the replica and returns true if ops are damaged and there is no peer to repair them from.
   */
  public boolean haltIfUnrepairable(List<FaultySlot> slots, Effects out) {
    boolean alone = group.isVoter(group.self()) && group.others().isEmpty();
    return FatalLogErrorDetector.haltIfUnrepairable(slots, alone, out);
  }

  /** Marks the slots as damaged and schedules their repair. */
  public void start(List<FaultySlot> slots, Now now, Effects out) {
    for (FaultySlot slot : slots) {
      log.markFaulty(slot);
    }
    if (!log.faulty().isEmpty()) {
      nextRequestNanos = now.monotonicNanos();
      out.trace(
          new Trace.Noted("vsr damage", "found " + log.faulty().size() + " corrupt op(s) on disk"));
    }
  }

  /** Requests damaged ops from the next peer if a request is due. */
  public void tick(Now now, Effects out) {
    if (now.monotonicNanos() < nextRequestNanos) {
      return;
    }
    compactCoveredOps();
    List<FaultySlot> damaged = log.faulty().toRepair(BATCH_SIZE);
    if (damaged.isEmpty()) {
      nextRequestNanos =
          log.faulty().isEmpty() ? Long.MAX_VALUE : now.monotonicNanos() + retryNanos;
      return;
    }
    nextRequestNanos = now.monotonicNanos() + retryNanos;
    if (group.others().isEmpty()) {
      return;
    }
    long first = damaged.get(0).slot();
    long last = first;
    while (last - first + 1 < damaged.size()
        && damaged.get((int) (last - first + 1)).slot() == last + 1) {
      last++;
    }
    failedRequests++;
    NodeId from = group.others().get(nextPeerIndex++ % group.others().size());
    log.send(new Outgoing(from, new GetState(log.view(), first, last)), out);
  }

  /**
   * Returns true if repeated requests to all peers have failed to repair an op that this replica or
   * one of its backups still needs. A primary must then step down, so that it can receive a
   * snapshot from its successor.
   *
   * @param applied the op up to which the log is no longer needed
   */
  public boolean isStuck(long applied) {
    return failedRequests > 4 * group.others().size()
        && log.faulty().firstFrom(applied + 1) != Long.MAX_VALUE;
  }

  /** Compacts the log if the local snapshot covers a damaged op. */
  private void compactCoveredOps() {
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
  public boolean onEntries(List<Entry> entries, Now now) {
    if (log.faulty().isEmpty()) {
      failedRequests = 0;
      return false;
    }
    boolean repaired = false;
    for (Entry entry : entries) {
      repaired |= log.repair(entry);
    }
    if (repaired) {
      failedRequests = 0;
      nextRequestNanos = now.monotonicNanos();
    }
    return repaired;
  }
}
