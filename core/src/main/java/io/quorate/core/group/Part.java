// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

/** The voting status of a member. */
public enum Part {
  /** A voting member. */
  VOTER(true, true, "voter"),
  /** A member that replicates the log but does not vote. */
  LEARNER(false, false, "learner"),
  /** A learner that is promoted to voter once it has caught up. */
  JOINING(false, false, "joining"),
  /** A voter that is about to be removed. */
  LEAVING(true, true, "leaving"),
  /**
   * A member that is being promoted. During joint consensus, it votes only in the new
   * configuration.
   */
  ENTERING(true, false, "joining"),
  /**
   * A member that is being removed. During joint consensus, it votes only in the old configuration.
   */
  OUTGOING(false, true, "leaving");

  private final boolean next;
  private final boolean last;
  private final String label;

  Part(boolean next, boolean last, String label) {
    this.next = next;
    this.last = last;
    this.label = label;
  }

  /** Returns true if the member votes in the new configuration. */
  boolean votesNext() {
    return next;
  }

  /** Returns true if the member votes in the old configuration. */
  boolean votedLast() {
    return last;
  }

  /** Returns true if the member votes in either configuration. */
  public boolean votes() {
    return next || last;
  }

  /** Returns the name shown to operators. */
  public String word() {
    return label;
  }
}
