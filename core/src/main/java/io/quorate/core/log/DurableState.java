// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a replica finds on its disk when it starts, already proved: every entry was read, checked
 * and linked to the one before it; or it is damaged, but known by its header, and then faulty.
 *
 * @param hardState the protocol's own record; null if it never wrote one
 * @param base what stands before the first entry
 * @param head the end of the log, known even if the last entry is faulty
 * @param epochs epochs of all slots from the base to the last one, faulty ones too
 * @param tail the last entries, dense to the end of the log, as many as were asked for; begins
 *     after the last faulty slot, so it may be empty although the log is not
 * @param faulty entries of the log that are damaged here, ascending, all in (base, head]
 * @param configurations all configuration entries in the log that are not faulty, ascending
 * @param snapshot the newest complete snapshot, if any; at or above the base
 * @param memory whether anything that was synced may be missing at the end: then the replica must
 *     not vote or campaign until it has it back. So at every start, until the protocol has written
 *     a hard state, and with it remembers that itself
 * @param committed last slot that was noted as committed; the others may have got further, and the
 *     log here may have lost it or hold other entries up to it, see {@link #headCertain}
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
   * Creates the state of a log that has no recorded commit position.
   *
   * @param headCertain false if synced entries at the end of the log may be missing
   */
  public DurableState(
      byte @Nullable [] hardState,
      LogBase base,
      LogHead head,
      EpochRuns epochs,
      List<Entry> tail,
      List<FaultySlot> faulty,
      List<Entry> configurations,
      @Nullable SnapshotRef snapshot,
      boolean headCertain) {
    this(
        hardState,
        base,
        head,
        epochs,
        tail,
        faulty,
        configurations,
        snapshot,
        headCertain ? Memory.WHOLE : Memory.END_LOST,
        0);
  }

  /** A log without damage, of which nothing was noted: its head is the last of its tail. */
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
        headCertain);
  }

  /**
   * Returns false if synced writes to the log may have been lost.
   *
   * <p>The log is then in some earlier state, while {@link #hardState}, {@link #committed} and
   * {@link #snapshot} may be the newest. That state need not be a prefix of the lost log: if a
   * truncation was among the lost writes, the truncated entries are back, and the log may be as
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

  /** What the first start of a replica finds. */
  public static DurableState empty() {
    return new DurableState(
        null, LogBase.EMPTY, new EpochRuns(LogBase.EMPTY), List.of(), List.of(), null, true);
  }
}
