// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.core.group.GroupIdentity;

/**
 * A replica's own data directory, and how it came to hold the replica's name.
 *
 * @param id the directory's random id, or 0 before its first startup
 * @param slot the slot since which it has held the name. While it is waiting, the last slot at
 *     which another directory is known to have held the name, or -1
 * @param reportedIn the history of the peer that reported the slot to a waiting directory
 */
record LocalDirectory(long id, Status status, long slot, GroupIdentity reportedIn) {
  static final LocalDirectory INITIAL = new LocalDirectory(0, Status.INITIAL, 0);
  static final LocalDirectory WAITING = new LocalDirectory(0, Status.WAITING, -1);

  /** The names are stored, and the ordinals are sent to peers. */
  enum Status {
    /** The directory belongs to an initial member. */
    INITIAL,
    /** The directory is joining or replaces a lost disk, and no member has admitted it yet. */
    WAITING,
    /** A member has admitted the directory. */
    ADMITTED,
    /** The log records the directory. */
    RECORDED
  }

  LocalDirectory(long id, Status status, long slot) {
    this(id, status, slot, GroupIdentity.UNKNOWN);
  }

  /** Returns the directory of a new replica, or of one that an earlier release has run. */
  static LocalDirectory of(MembershipState state) {
    if (!state.isConfirmed()) {
      return WAITING;
    }
    return state.joinSlot() == 0
        ? INITIAL
        : new LocalDirectory(0, Status.ADMITTED, state.joinSlot());
  }

  boolean isWaiting() {
    return status == Status.WAITING;
  }

  /**
   * Returns true if this directory is waiting for a name that another one is known to have held.
   */
  boolean isDisplaced() {
    return isWaiting() && slot >= 0;
  }

  /**
   * Returns this directory after a snapshot has shown another one under its name. An admission
   * still holds.
   */
  LocalDirectory displaced() {
    return status == Status.INITIAL || isWaiting() ? as(Status.WAITING, 0) : this;
  }

  /** Returns this waiting directory after a peer has reported another holder of its name. */
  LocalDirectory nameHeldAt(long at, GroupIdentity history) {
    return reportedIn.conflictsWith(history)
        ? this
        : new LocalDirectory(
            id, status, Math.max(slot, at), history.isKnown() ? history : reportedIn);
  }

  LocalDirectory as(Status next, long at) {
    return new LocalDirectory(id, next, Math.max(slot, at));
  }
}
