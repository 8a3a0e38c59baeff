// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

/**
 * The protocol-specific properties that the oracle may assume.
 *
 * @param quorumOfDisks whether an entry is durable on a quorum of disks when it is first reported
 *     as committed
 * @param leaderComplete whether a new leader holds all previously committed entries
 * @param sharedStore whether the log is in an object store, so that losing a disk is safe
 * @param shownIsKnown whether linearizable reads must see everything that any earlier read
 *     returned; otherwise, only acknowledged writes and the results of linearizable reads
 * @param repairs whether replicas repair corrupt log entries
 * @param committedOnDisks the number of disks in a quorum, or 0 for a majority
 */
public record Traits(
    boolean quorumOfDisks,
    boolean leaderComplete,
    boolean sharedStore,
    boolean shownIsKnown,
    boolean repairs,
    int committedOnDisks) {

  /** Creates traits with majority quorums. */
  public Traits(
      boolean quorumOfDisks,
      boolean leaderComplete,
      boolean sharedStore,
      boolean shownIsKnown,
      boolean repairs) {
    this(quorumOfDisks, leaderComplete, sharedStore, shownIsKnown, repairs, 0);
  }

  /** The traits of a protocol that replicates its log to the disks of its members. */
  public static final Traits REPLICATED_DISKS = new Traits(true, true, false, true, false);

  /**
   * The traits of a protocol that replicates its log to disks and repairs corrupt entries from
   * other replicas.
   */
  public static final Traits REPAIRED_DISKS = new Traits(true, true, false, true, true);

  /** Returns a copy with the given quorum size. */
  public Traits withQuorum(int disks) {
    return new Traits(quorumOfDisks, leaderComplete, sharedStore, shownIsKnown, repairs, disks);
  }

  /**
   * The traits of a protocol that keeps its log in an object store, where a follower may read an
   * entry before the leader knows that it is stored.
   */
  public static final Traits SHARED_STORE = new Traits(false, false, true, false, false);

  /**
   * The traits of an object store protocol whose leader waits for its in-flight writes before it
   * serves a read.
   */
  public static final Traits SHARED_STORE_WITH_BARRIER =
      new Traits(false, false, true, true, false);
}
