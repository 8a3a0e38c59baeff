// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

/**
 * The first mismatch between this replica's results and those of a peer or an earlier run.
 *
 * @param inDigest true if the digests differ, false if results do
 * @param after the last index up to which the results are known to match
 * @param through the index at or before which the first mismatch occurs
 * @param otherHash the other run's hash of that range, or its digest
 */
public record Divergence(boolean inDigest, long after, long through, int otherHash) {
  static Divergence ofDigest(StateDigest own, int otherHash) {
    return new Divergence(true, own.index() - 1, own.index(), otherHash);
  }

  long width() {
    return through - after;
  }

  /**
   * Returns true if two peers appear to differ from this replica in the same way. If they reported
   * different index ranges, their hashes cannot be compared, so this only checks that the ranges
   * overlap.
   */
  boolean matches(Divergence other) {
    if (after == other.after && through == other.through) {
      return equals(other);
    }
    return inDigest == other.inDigest && after < other.through && other.after < through;
  }

  /** Describes the mismatched value for error messages, such as "the result of command 17". */
  public String describe() {
    if (inDigest) {
      return "the state digest after command " + through;
    }
    return width() == 1
        ? "the result of command " + through
        : "a result between command " + (after + 1) + " and command " + through;
  }
}
