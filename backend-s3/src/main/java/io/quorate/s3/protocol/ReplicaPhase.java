// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.Role;

/**
 * The phases of a replica. {@code docs/protocol/s3.md} explains the protocol.
 *
 * <pre>
 * from        to          when
 * COLD        FOLLOWER    the root names another node
 * COLD        SEALING     the root names an earlier process of this node
 * COLD        BOOTSTRAP   there is no root
 * BOOTSTRAP   LEADING     this replica created the group
 * BOOTSTRAP   FOLLOWER    another replica created the group
 * FOLLOWER    SUSPECT     the leader is silent, or the connection to it broke
 * FOLLOWER    SEALING     the leader hands over to this replica
 * SUSPECT     FOLLOWER    the leader is alive, or there is a new leader
 * SUSPECT     SEALING     there is no evidence that the leader is alive
 * SEALING     CASING      the end of the old epoch is fixed
 * SEALING     FOLLOWER    the root has changed
 * CASING      WAIT_LEASE  the claim succeeded, and the previous leader had a lease
 * CASING      LEADING     the claim succeeded
 * CASING      FOLLOWER    the root has changed
 * WAIT_LEASE  LEADING     the lease has expired
 * LEADING     DRAINING    an operator requests a leadership transfer
 * LEADING     STALLED     the store is unresponsive
 * STALLED     SEALING     the store accepts writes, and all in-flight slots are durable
 * STALLED     LEADING     all in-flight slots are durable, but the store is full or slow
 * LEADING     SEALING     after that, the store accepts a write in time
 * DRAINING    LEADING     the in-flight commands did not complete in time
 * DRAINING    FOLLOWER    the epoch is fenced for the successor
 * DRAINING    STALLED     the store is unresponsive
 * any owner   RESOLVING   a fence marker or a later epoch is found
 * RESOLVING   FOLLOWER    the end of the epoch is known
 * </pre>
 *
 * <p>If the root names an earlier process of this node, the next phase is SEALING instead of
 * FOLLOWER.
 */
enum ReplicaPhase {
  /** The replica has started but has not read the root manifest yet. */
  COLD(Role.RECOVERING),
  /** The replica is creating the group. */
  BOOTSTRAP(Role.CANDIDATE),
  /** Another replica is believed to be the leader. */
  FOLLOWER(Role.FOLLOWER),
  /** The replica has lost contact with the leader and is checking whether the leader has failed. */
  SUSPECT(Role.FOLLOWER),
  /**
   * The replica is taking over, and is writing a fence marker at the end of the log to stop the old
   * leader.
   */
  SEALING(Role.CANDIDATE),
  /**
   * The replica is recording itself as the new leader with a compare-and-set (CAS) of the root
   * manifest.
   */
  CASING(Role.CANDIDATE),
  /**
   * The replica has won the leadership and is waiting for the previous leader's lease to expire.
   */
  WAIT_LEASE(Role.CANDIDATE),
  /** The replica is the leader and orders commands. */
  LEADING(Role.LEADER),
  /**
   * The replica is still recorded as the leader, but rejects requests because the store is
   * unresponsive.
   */
  STALLED(Role.FOLLOWER),
  /**
   * The leader is transferring leadership. It waits for its in-flight writes to complete and then
   * fences the next slot.
   */
  DRAINING(Role.LEADER),
  /**
   * The leader has been fenced or deposed, and is determining which of its in-flight entries were
   * committed.
   */
  RESOLVING(Role.LEADER);

  private final Role role;

  ReplicaPhase(Role role) {
    this.role = role;
  }

  Role role() {
    return role;
  }

  /** Returns true if the replica owns an epoch or is determining where its epoch ended. */
  boolean ownsEpoch() {
    return compareTo(WAIT_LEASE) >= 0;
  }
}
