// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.util.Arrays;

/**
 * Records one client's calls in order, and counts its writes by outcome. Not thread-safe.
 *
 * <p>A run can last for hours, so the number of retained calls is bounded. When the limit is
 * reached, the recorder halves the range of tracked keys and discards the calls on the other keys.
 * The history of each remaining key stays complete.
 */
final class ClientCallRecorder {
  /** The outcome of a call. */
  enum CallOutcome {
    OPEN,
    ANSWERED,
    NOT_APPLIED,
    INDETERMINATE
  }

  private static final CallOutcome[] OUTCOMES = CallOutcome.values();

  private final int callsMax;
  private int keysKept;
  private long writesPossible;
  private long writesAcknowledged;
  private boolean lastIsRead;
  private boolean lastIsKept;
  private int size;
  private int[] keys = new int[256];
  private boolean[] reads = new boolean[256];
  private long[] startTimes = new long[256];
  private long[] endTimes = new long[256];
  private long[] values = new long[256];
  private byte[] outcomes = new byte[256];

  /**
   * Creates an empty recorder.
   *
   * @param keys the number of keys
   * @param callsMax the maximum number of retained calls, unless a single key has more
   */
  ClientCallRecorder(int keys, int callsMax) {
    this.keysKept = keys;
    this.callsMax = callsMax;
  }

  void begin(int key, boolean read, long nanos) {
    writesPossible += read ? 0 : 1;
    lastIsRead = read;
    lastIsKept = key < keysKept;
    if (!lastIsKept) {
      return;
    }
    if (size == keys.length) {
      grow();
    }
    keys[size] = key;
    reads[size] = read;
    startTimes[size] = nanos;
    endTimes[size] = Long.MAX_VALUE;
    values[size] = 0;
    outcomes[size] = (byte) CallOutcome.OPEN.ordinal();
    size++;
  }

  void end(long nanos, long value) {
    writesAcknowledged += lastIsRead ? 0 : 1;
    if (lastIsKept) {
      values[size - 1] = value;
    }
    recordOutcome(nanos, CallOutcome.ANSWERED);
  }

  void fail(long nanos, boolean notApplied) {
    writesPossible -= notApplied && !lastIsRead ? 1 : 0;
    recordOutcome(nanos, notApplied ? CallOutcome.NOT_APPLIED : CallOutcome.INDETERMINATE);
  }

  private void recordOutcome(long nanos, CallOutcome outcome) {
    if (lastIsKept) {
      endTimes[size - 1] = nanos;
      outcomes[size - 1] = (byte) outcome.ordinal();
      while (size > callsMax && keysKept > 1) {
        keepLowerHalf();
      }
    }
  }

  private void keepLowerHalf() {
    keysKept = (keysKept + 1) / 2;
    int kept = 0;
    for (int call = 0; call < size; call++) {
      if (keys[call] < keysKept) {
        keys[kept] = keys[call];
        reads[kept] = reads[call];
        startTimes[kept] = startTimes[call];
        endTimes[kept] = endTimes[call];
        values[kept] = values[call];
        outcomes[kept] = outcomes[call];
        kept++;
      }
    }
    size = kept;
  }

  private void grow() {
    int larger = size * 2;
    keys = Arrays.copyOf(keys, larger);
    reads = Arrays.copyOf(reads, larger);
    startTimes = Arrays.copyOf(startTimes, larger);
    endTimes = Arrays.copyOf(endTimes, larger);
    values = Arrays.copyOf(values, larger);
    outcomes = Arrays.copyOf(outcomes, larger);
  }

  /** Returns the number of writes that were or may have been applied. */
  long writesPossible() {
    return writesPossible;
  }

  /** Returns the number of acknowledged writes. */
  long writesAcknowledged() {
    return writesAcknowledged;
  }

  /** Returns the exclusive upper bound of the keys whose calls are retained. */
  int keysKept() {
    return keysKept;
  }

  /**
   * Returns the number of retained calls. Valid call indexes range from 0 to {@code size() - 1}.
   */
  int size() {
    return size;
  }

  int key(int call) {
    return keys[call];
  }

  boolean isRead(int call) {
    return reads[call];
  }

  long startNanos(int call) {
    return startTimes[call];
  }

  long endNanos(int call) {
    return endTimes[call];
  }

  /** Returns the counter value in a call's response. */
  long value(int call) {
    return values[call];
  }

  CallOutcome outcome(int call) {
    return OUTCOMES[outcomes[call]];
  }
}
