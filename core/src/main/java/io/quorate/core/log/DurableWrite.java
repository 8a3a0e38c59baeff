// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An atomic change to a replica's durable state. The components take effect in declaration order.
 *
 * @param token an increasing number that is reported back when the write is durable
 * @param hardState the protocol's encoded hard state, such as term and vote, or null if unchanged
 * @param repair replacements for damaged entries; each must be for a slot in the current log and
 *     match the hash in that slot's header
 * @param truncateFrom the first slot to remove from the end of the log, or 0 for none
 * @param base the new base, or null if unchanged; entries up to it are dropped, and its epoch and
 *     hash are kept
 * @param append the entries to append
 * @param committed the last slot known to be committed, or 0 if unspecified. This commit marker
 *     survives a process crash, but survives a power loss only once it has been synced.
 */
public record DurableWrite(
    long token,
    byte @Nullable [] hardState,
    List<Entry> repair,
    long truncateFrom,
    @Nullable LogBase base,
    List<Entry> append,
    long committed) {

  /** Creates a write that neither repairs entries nor updates the persisted commit position. */
  public DurableWrite(
      long token,
      byte @Nullable [] hardState,
      long truncateFrom,
      @Nullable LogBase base,
      List<Entry> append) {
    this(token, hardState, List.of(), truncateFrom, base, append, 0);
  }

  /** Returns a write that only repairs entries. */
  public static DurableWrite repairing(long token, List<Entry> repair) {
    return new DurableWrite(token, null, repair, 0, null, List.of(), 0);
  }

  /**
   * Returns true if this write changes nothing except the persisted commit position. Such a write
   * does not need an fsync.
   */
  public boolean isNote() {
    return hardState == null
        && repair.isEmpty()
        && truncateFrom == 0
        && base == null
        && append.isEmpty();
  }
}
