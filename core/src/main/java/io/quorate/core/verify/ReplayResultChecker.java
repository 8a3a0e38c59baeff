// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.core.log.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that replaying the log after a restart produces the same command results as before the
 * restart. A mismatch is final only once the replay reaches the last saved position, where the
 * chain hash proves that both runs applied the same log. Confined to the apply loop; the accessors
 * are thread-safe.
 */
public final class ReplayResultChecker {
  private final ResultHashHistory history;
  private final int version;
  private volatile @Nullable ResultHashCheckpoint checkpoint;
  private volatile @Nullable Divergence difference;
  private volatile long verifiedIndex;
  private int nextSample;

  /**
   * Starts a check.
   *
   * @param checkpoint the results saved by the previous run, or null if there are none
   * @param version the highest version that the running state machine supports
   */
  public ReplayResultChecker(
      ResultHashHistory history, @Nullable ResultHashCheckpoint checkpoint, int version) {
    this.history = history;
    this.version = version;
    this.checkpoint = checkpoint;
    afterSnapshot();
  }

  /** Returns the saved results while the check is pending, otherwise null. */
  public @Nullable ResultHashCheckpoint expected() {
    return checkpoint;
  }

  /** Returns true if the log has not yet been replayed up to the last saved result. */
  public boolean isPending() {
    return checkpoint != null;
  }

  /**
   * Returns the first mismatch between the replayed and the saved results, or null if none has been
   * found.
   */
  public @Nullable Divergence difference() {
    return difference;
  }

  /**
   * Returns the index up to which the replay has reproduced the saved results, or 0 while the check
   * is pending.
   */
  public long verifiedIndex() {
    return verifiedIndex;
  }

  /** Ends the check if the restored snapshot is newer than the saved results. */
  public void afterSnapshot() {
    ResultHashCheckpoint expected = checkpoint;
    difference = null;
    AppliedPosition restored = history.last();
    if (expected != null
        && (restored.slot() >= expected.end().slot()
            || restored.epoch() > expected.end().epoch())) {
      checkpoint = null;
    }
  }

  /**
   * Abandons the check if the entry about to be applied shows that the saved results came from a
   * different log, as can happen after a disaster recovery.
   */
  public void beforeApply(Entry entry) {
    ResultHashCheckpoint expected = checkpoint;
    if (expected == null) {
      return;
    }
    AppliedPosition end = expected.end();
    if (entry.epoch() > end.epoch()
        || entry.lastIndex() > end.index()
        || (entry.slot() == end.slot() && !entry.hash().equals(end.hash()))) {
      abandon();
    }
  }

  /** Ends the check without confirming any results. */
  public void abandon() {
    difference = null;
    checkpoint = null;
  }

  /**
   * Compares the results of the entry that was just replayed with the saved results.
   *
   * @return the first mismatch if the replay has reached the last saved position, otherwise null
   */
  public @Nullable Divergence afterApply(Entry entry) {
    ResultHashCheckpoint expected = checkpoint;
    if (expected == null) {
      return null;
    }
    List<ResultHashSample> samples = expected.samples();
    int passed = nextSample;
    while (nextSample < samples.size() && samples.get(nextSample).index() <= entry.lastIndex()) {
      nextSample++;
    }
    boolean atEnd = entry.slot() == expected.end().slot();
    if (difference == null && (atEnd || nextSample > passed)) {
      difference = expected.differenceFrom(history, version);
    }
    if (atEnd && difference == null) {
      verifiedIndex = expected.coveredIndex();
      checkpoint = null;
    }
    return atEnd ? difference : null;
  }
}
