// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.core.check.Check;
import java.util.Arrays;

/**
 * Caches the outcomes of a session's commands until the client acknowledges them. It is a ring of
 * parallel arrays indexed by sequence number, which avoids an object per command.
 *
 * <p>Invariants: all outcomes are in {@code acknowledgedBelow..highest}; {@code highest −
 * acknowledgedBelow < capacity}; {@code cachedBytes} is the sum of their charged sizes.
 */
final class ResultCache {
  /** The cached state of one sequence number. */
  enum EntryState {
    /**
     * No command with this sequence number has been executed, or its result was already
     * acknowledged.
     */
    NOTHING(0),
    /** The command was executed, and its result is cached. */
    RESULT(1),
    /** The command failed, and its error message is cached. */
    FAILURE(2),
    /** The command was executed, but its result did not fit in the cache. */
    RESULT_DROPPED(3);

    private final int number;

    EntryState(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }
  }

  /**
   * The fixed number of bytes that a failed command counts towards the cache limit. The actual
   * message length is not used, because exception messages can differ between JVMs and replicas
   * would diverge.
   */
  static final int FAILURE_CHARGE_BYTES = 512;

  private static final int CAPACITY_MIN = 4;
  private static final byte[] NONE = {};

  private EntryState[] states;
  private long[] indexes;
  private long[] epochs;
  private byte[][] results;
  private long acknowledgedBelow;
  private long highest;
  private long cachedBytes;

  /**
   * Creates an empty cache.
   *
   * @param highest the highest sequence number executed so far
   */
  ResultCache(long acknowledgedBelow, long highest) {
    this(acknowledgedBelow, highest, CAPACITY_MIN);
  }

  private ResultCache(long acknowledgedBelow, long highest, int capacity) {
    this.acknowledgedBelow = acknowledgedBelow;
    this.highest = highest;
    states = new EntryState[capacity];
    Arrays.fill(states, EntryState.NOTHING);
    indexes = new long[capacity];
    epochs = new long[capacity];
    results = new byte[capacity][];
    Arrays.fill(results, NONE);
  }

  /** Returns an independent copy with the smallest sufficient capacity. */
  ResultCache copy() {
    ResultCache copy = new ResultCache(acknowledgedBelow, highest, capacityFor(highest));
    for (long sequence = acknowledgedBelow; sequence <= highest; sequence++) {
      copy.move(sequence, this);
    }
    copy.cachedBytes = cachedBytes;
    return copy;
  }

  long acknowledgedBelow() {
    return acknowledgedBelow;
  }

  long highest() {
    return highest;
  }

  EntryState stateOf(long sequence) {
    return sequence < acknowledgedBelow || sequence > highest
        ? EntryState.NOTHING
        : states[at(sequence)];
  }

  long index(long sequence) {
    return indexes[at(sequence)];
  }

  long epoch(long sequence) {
    return epochs[at(sequence)];
  }

  byte[] result(long sequence) {
    return results[at(sequence)];
  }

  /** Discards the outcomes of all sequence numbers less than {@code below}. */
  void acknowledge(long below) {
    long end = Math.min(below, highest + 1);
    for (long sequence = acknowledgedBelow; sequence < end; sequence++) {
      int at = at(sequence);
      cachedBytes -= accountedBytes(states[at], results[at]);
      states[at] = EntryState.NOTHING;
      results[at] = NONE;
    }
    acknowledgedBelow = Math.max(acknowledgedBelow, below);
  }

  /**
   * Records that a command was executed. Its result is cached only if it fits within {@code
   * keptBytesMax}.
   */
  void put(
      long sequence, EntryState state, long index, long epoch, byte[] result, long cachedBytesMax) {
    Check.that(
        sequence >= acknowledgedBelow,
        "sequence number %s is below the session's deduplication window",
        sequence);
    if (sequence - acknowledgedBelow >= states.length) {
      grow(sequence);
    }
    highest = Math.max(highest, sequence);
    int at = at(sequence);
    Check.that(
        states[at] == EntryState.NOTHING,
        "the command with sequence number %s was executed twice",
        sequence);
    indexes[at] = index;
    epochs[at] = epoch;
    int charge = accountedBytes(state, result);
    if (cachedBytes + charge <= cachedBytesMax) {
      states[at] = state;
      results[at] = result;
      cachedBytes += charge;
    } else {
      states[at] = EntryState.RESULT_DROPPED;
    }
  }

  private static int accountedBytes(EntryState state, byte[] result) {
    return switch (state) {
      case NOTHING, RESULT_DROPPED -> 0;
      case RESULT -> result.length;
      case FAILURE -> FAILURE_CHARGE_BYTES;
    };
  }

  private int at(long sequence) {
    return (int) (sequence & (states.length - 1));
  }

  private int capacityFor(long sequence) {
    long needed = Math.max(CAPACITY_MIN, sequence - acknowledgedBelow + 1);
    Check.that(needed <= 1 << 30, "session window is too large: %s sequence numbers", needed);
    int floor = Integer.highestOneBit((int) needed);
    return floor == needed ? floor : floor << 1;
  }

  private void grow(long sequence) {
    ResultCache larger = new ResultCache(acknowledgedBelow, highest, capacityFor(sequence));
    for (long old = acknowledgedBelow; old <= highest; old++) {
      larger.move(old, this);
    }
    states = larger.states;
    indexes = larger.indexes;
    epochs = larger.epochs;
    results = larger.results;
  }

  private void move(long sequence, ResultCache from) {
    int source = from.at(sequence);
    int target = at(sequence);
    states[target] = from.states[source];
    indexes[target] = from.indexes[source];
    epochs[target] = from.epochs[source];
    results[target] = from.results[source];
  }
}
