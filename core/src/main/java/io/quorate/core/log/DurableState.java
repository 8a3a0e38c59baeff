// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The verified state that a replica recovers from disk at startup. Each entry has either passed its
 * checksum and hash chain checks, or is listed as faulty and identified by its header.
 *
 * @param hardState the protocol's hard state, or null if none was ever written
 * @param base the position before the first entry
 * @param head the end of the log, which is known even if the last entry is faulty
 * @param epochs the epochs of all slots from the base to the head, including faulty ones
 * @param tail consecutive entries up to the head, limited to the requested size; it starts after
 *     the last faulty slot, so it may be empty even if the log is not
 * @param faulty the damaged entries in slot order, all in (base, head]
 * @param configurations all intact configuration entries, in slot order
 * @param snapshot the newest complete snapshot, if any; it is at or after the base
 * @param memory whether synced data may have been lost, in which case the replica must not vote or
 *     campaign until it has recovered. The store reports a loss at every start until the protocol
 *     writes a hard state, so that hard state must record the loss.
 * @param committed the last slot recorded as committed. The group may have committed more, and this
 *     log may lack that slot or have different entries up to it; see {@link #headCertain}.
 */
public record DurableState(
    byte @Nullable [] hardState,
    LogBase base,
    LogHead head,
    EpochRuns epochs,
    List<Entry> tail,
    List<FaultySlot> faulty,
    List<Entry> configurations,
    @Nullable SnapshotRef snapshot,
    Memory memory,
    long committed) {

  /**
   * Creates the state of an undamaged log without a recorded commit position. The last position of
   * the log is computed from the given entries.
   */
  public DurableState(
      byte @Nullable [] hardState,
      LogBase base,
      EpochRuns epochs,
      List<Entry> tail,
      List<Entry> configurations,
      @Nullable SnapshotRef snapshot,
      boolean headCertain) {
    this(
        hardState,
        base,
        tail.isEmpty() ? LogHead.behind(base, snapshot) : LogHead.of(tail.getLast()),
        epochs,
        tail,
        List.of(),
        configurations,
        snapshot,
        headCertain ? Memory.WHOLE : Memory.END_LOST,
        0);
  }

  /**
   * Returns false if synced writes to the log may have been lost.
   *
   * <p>The log is then in some earlier state, while {@link #hardState}, {@link #committed} and
   * {@link #snapshot} may be up to date. That state need not be a prefix of the lost log: if a
   * truncation was among the lost writes, the truncated entries reappear, and the log may be as
   * long as before or longer. Only the entries that the snapshot covers are known to be committed.
   *
   * <p>A protocol must not apply {@link #committed}, or any part of its hard state that describes
   * entries, to the entries that it finds. It must stay out of all quorums until it has compared
   * its log with a leader's and fetched what is missing. The store reports the loss only until the
   * next hard state is written, so the protocol must record it there and follow the same rules
   * after each restart until it has recovered.
   */
  public boolean headCertain() {
    return memory.isWhole();
  }

  /** Returns the state of a replica that starts for the first time. */
  public static DurableState empty() {
    return new DurableState(
        null, LogBase.EMPTY, new EpochRuns(LogBase.EMPTY), List.of(), List.of(), null, true);
  }

  /**
   * Returns the snapshot that supersedes the whole log, or null if there is none. Such a snapshot
   * exists if the replica crashed after receiving it but before discarding the log.
   */
  public @Nullable SnapshotRef supersedingSnapshot() {
    boolean continued =
        snapshot == null
            || (epochs.has(snapshot.slot()) && epochs.epochAt(snapshot.slot()) == snapshot.epoch());
    return continued ? null : snapshot;
  }
}
