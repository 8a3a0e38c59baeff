// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import org.jspecify.annotations.Nullable;

/**
 * Confirms a fatal fault, such as a missing required object, before the replica halts. The fault
 * must persist for some time, because a store that has just started or been replaced may briefly
 * report existing objects as missing. Rule: Confirm a fault before halting.
 */
public final class FatalErrorVerifier {
  /** The end of each message that reports a lost object. */
  public static final String RECOVERY_HINT =
      ". Restore the object from the bucket's version history and restart, or run"
          + " 'quorate admin rebuild'";

  /** How long a fault must persist. */
  public static final long CONFIRMATION_NANOS = 5_000_000_000L;

  private @Nullable String suspectedFault;
  private long firstObservedNanos;
  private int observationCount;

  /**
   * Records one observation of a fault.
   *
   * @param fault a description of the fault; a different description restarts the confirmation
   *     period
   * @param sentNanos when the request was sent
   * @return true if the fault is confirmed
   */
  public boolean isConfirmed(String fault, long sentNanos) {
    if (!fault.equals(suspectedFault)) {
      suspectedFault = fault;
      firstObservedNanos = sentNanos;
      observationCount = 0;
    }
    observationCount++;
    return observationCount > 1 && sentNanos - firstObservedNanos >= CONFIRMATION_NANOS;
  }

  /** Returns how many times the suspected fault was observed, or 0 if no fault is suspected. */
  public int observationCount() {
    return observationCount;
  }

  /** Clears the suspected fault. */
  public void reset() {
    suspectedFault = null;
    observationCount = 0;
  }
}
