// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.greeting;

/**
 * The part of a handshake that states whether the sender considers the receiver a member.
 *
 * @param slot the slot of the last membership change that the sender knows to be committed, or 0
 * @param line the sender's lineage, which identifies the branch of the group's history that it
 *     belongs to: 0 for the original group, and a new random number after each forced recovery
 */
public record Admission(long slot, Word word, long line) {
  /**
   * The value assumed for a peer that runs an earlier release without support for membership
   * changes.
   */
  public static final Admission UNTOLD = new Admission(0, Word.UNTOLD, 0);

  /** The receiver's membership status, according to the sender. */
  public enum Word {
    /** The sender does not report a status. */
    UNTOLD,
    /**
     * The sender cannot tell whether the receiver is a member, because its own membership is not
     * confirmed yet.
     */
    UNDECIDED,
    /** The receiver is not a member. */
    STRANGER,
    /** The receiver is a member only in a configuration that is not yet committed. */
    EXPECTED,
    /** The receiver is a member. */
    MEMBER
  }

  /** Returns true unless the sender reports that the receiver is not a member. */
  public boolean admits() {
    return word != Word.STRANGER;
  }
}
