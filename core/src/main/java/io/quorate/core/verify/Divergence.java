// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

/**
 * The first place at which another run of the log differs from this one.
 *
 * @param inDigest true if the digests differ, false if results do
 * @param after the results are equal up to this index
 * @param through they differ at or before this index
 * @param theirs the other run's hash of that range, or its digest
 */
public record Divergence(boolean inDigest, long after, long through, int theirs) {
  static Divergence ofDigest(Digest own, int theirs) {
    return new Divergence(true, own.index() - 1, own.index(), theirs);
  }

  long width() {
    return through - after;
  }

  /**
   * Returns true if two other replicas appear to agree with each other here. They may remember
   * different samples, and then overlapping ranges are all that can be established.
   */
  boolean matches(Divergence other) {
    if (after == other.after && through == other.through) {
      return equals(other);
    }
    return inDigest == other.inDigest && after < other.through && other.after < through;
  }

  /** Returns the subject of a sentence, such as "the result of command 17". */
  public String describe() {
    if (inDigest) {
      return "the state digest after command " + through;
    }
    return width() == 1
        ? "the result of command " + through
        : "a result between command " + (after + 1) + " and command " + through;
  }
}
