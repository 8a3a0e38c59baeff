// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.model;

import org.jspecify.annotations.Nullable;

/** The volatile state of one replica in the model. A crash erases all of it. */
final class ReplicaModel implements Cloneable {
  private static final int MASK = 7;

  /** The protocol phases that the model distinguishes. */
  enum Role {
    FOLLOWER,
    /** The candidate is fencing the current epoch and reading the log to its end. */
    FENCING,
    /** The candidate is replacing the root manifest with a compare-and-set. */
    CASING,
    LEADING
  }

  /**
   * A linearizable read.
   *
   * @param requiredSlot the highest slot that any client had observed when the read started
   * @param leader the replica that received the request
   * @param epoch that leader's epoch
   * @param barrier the slot that the leader must apply before it replies
   * @param slot the read index returned by the leader, or 0 before the reply
   */
  record Read(int requiredSlot, int leader, int epoch, int barrier, int slot) {
    Read withReadIndex(int at) {
      return new Read(requiredSlot, leader, epoch, barrier, at);
    }
  }

  Role role = Role.FOLLOWER;
  int runNumber = 1;
  int applied;
  @Nullable RootManifestModel view;
  @Nullable Read read;

  /**
   * The version of the root manifest that this replica is trying to write, or 0 if no update is in
   * flight.
   */
  int replacement;

  // Candidate state.
  int markersSentThrough;

  // Leader state.
  int epoch;
  int next;
  int durable;
  int markerSeen;
  boolean transferring;
  int leaseEnd;
  int leaseWaitEnd;
  private int[] commands = new int[MASK + 1];
  private int[] firstSent = new int[MASK + 1];

  ReplicaModel copy() {
    try {
      ReplicaModel copy = (ReplicaModel) clone();
      copy.commands = commands.clone();
      copy.firstSent = firstSent.clone();
      return copy;
    } catch (CloneNotSupportedException e) {
      throw new AssertionError(e);
    }
  }

  /** Becomes a follower and clears all candidate and leader state. */
  void becomeFollower() {
    role = Role.FOLLOWER;
    read = null;
    replacement = 0;
    markersSentThrough = 0;
    epoch = 0;
    next = 0;
    durable = 0;
    markerSeen = 0;
    transferring = false;
    leaseEnd = 0;
    leaseWaitEnd = 0;
  }

  void becomeLeader(RootManifestModel won) {
    becomeFollower();
    role = Role.LEADING;
    view = won;
    epoch = won.epoch;
    next = applied + 1;
  }

  void crash() {
    becomeFollower();
    runNumber++;
    applied = 0;
    view = null;
  }

  /**
   * Models a restarted leader that continues its old epoch at the end of the log instead of
   * starting a new epoch.
   */
  void resume(int logEnd) {
    RootManifestModel own = view;
    runNumber++;
    applied = logEnd;
    becomeLeader(own);
  }

  boolean isLeaderOf(int wanted) {
    return role == Role.LEADING && epoch == wanted;
  }

  /** Returns true if the write to this slot is still in flight. */
  boolean isInFlight(int slot) {
    return slot > applied && slot < next && !isDurable(slot);
  }

  boolean isDurable(int slot) {
    return (durable >> (slot - applied - 1) & 1) != 0;
  }

  void setDurable(int slot) {
    durable |= 1 << (slot - applied - 1);
  }

  int command(int slot) {
    return commands[slot & MASK];
  }

  int firstSent(int slot) {
    return firstSent[slot & MASK];
  }

  void recordSent(int slot, int command, int now) {
    commands[slot & MASK] = command;
    firstSent[slot & MASK] = now;
  }

  void addTo(StateFingerprint all, int now) {
    all.add(role.ordinal() | runNumber << 8 | applied << 16 | replacement << 24)
        .add(view == null ? 0 : view.fingerprint())
        .add(markersSentThrough | epoch << 8 | next << 16 | durable << 24)
        .add(markerSeen | (transferring ? 1 << 8 : 0))
        .add(Math.max(0, leaseEnd - now) | Math.max(0, leaseWaitEnd - now) << 8);
    for (int slot = applied + 1; slot < next; slot++) {
      all.add(command(slot) | firstSent(slot) << 8);
    }
    Read open = read;
    if (open != null) {
      all.add(open.requiredSlot | open.leader << 8 | open.epoch << 16 | open.barrier << 24)
          .add(open.slot);
    }
  }
}
