// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

/**
 * A hash of the whole state after a slot. Unlike a {@link StateDigest}, it is expensive and is
 * computed only on demand.
 *
 * <p>It covers what decides later behavior: the snapshot bytes, the digest, and the identity of
 * pending timers and effects. It omits outputs: cached results, events and payloads.
 *
 * @param index the index of the last command that the state includes
 */
public record StateHash(long slot, long index, long value) {
  /** The value of a hash that is still being computed. */
  public static final long PENDING = 0;

  /** The value of a hash that could not be computed. It matches no state. */
  static final long FAILED = -1;

  /** The placeholder for a missing hash. */
  public static final StateHash NONE = new StateHash(0, 0, FAILED);

  static boolean match(long one, long other) {
    return one == other && one != PENDING && one != FAILED;
  }
}
