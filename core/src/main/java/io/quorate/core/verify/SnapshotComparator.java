// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.api.NodeId;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.verify.VerificationMessage.NewestSnapshot;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds a state that differs from the leader's although all results agree. Replicas exchange the
 * checksums of their snapshots, which is all that a healthy group pays if it takes them at the same
 * slots. Otherwise a follower compares its state with the leader's, because a checksum also covers
 * cached results and ignores {@code writeForComparison}.
 *
 * <p>A difference is only reported, because an equal state may serialize in another order. Not
 * thread-safe, except for {@link #differsFrom}.
 */
public final class SnapshotComparator {
  /**
   * The minimum time between two comparisons of the states. It is also how long a follower waits
   * for a snapshot at a common slot, which S3 replicas have only by chance.
   */
  private static final long INTERVAL_NANOS = 600_000_000_000L;

  /** Limits the announcements on new connections, because a message can cause another handshake. */
  private static final long ANNOUNCE_EVERY_NANOS = 1_000_000_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final NodeId self;
  private final int version;
  private final BiConsumer<NodeId, VerificationMessage> send;
  private final StateComparator states;
  private final TreeSet<NodeId> connected = new TreeSet<>();
  private final TreeSet<NodeId> uninformed = new TreeSet<>();
  private final TreeMap<NodeId, NewestSnapshot> reported = new TreeMap<>();
  private @Nullable NewestSnapshot own;
  private @Nullable NodeId leader;
  private volatile @Nullable NodeId differsFrom;

  /** The slot of the leader's last snapshot that needs no further check. */
  private long checkedSlot;

  /** The slot of the leader's newest snapshot at the time of the last comparison of the states. */
  private long comparedAfterSlot;

  private long uncheckedSinceNanos = NEVER;
  private long notBeforeNanos = Long.MIN_VALUE;
  private long announceNanos = Long.MIN_VALUE;
  private boolean comparing;

  /**
   * Creates the comparator of one replica.
   *
   * @param version the highest version that the replica's state machine supports
   */
  public SnapshotComparator(
      NodeId self, int version, StateHasher hasher, BiConsumer<NodeId, VerificationMessage> send) {
    this.self = self;
    this.version = version;
    this.send = send;
    this.states = new StateComparator(hasher, send);
  }

  /** Returns the leader whose state differed in the last comparison, or null. */
  public @Nullable NodeId differsFrom() {
    return differsFrom;
  }

  /** Handles a snapshot that this replica has written, installed or restored. */
  public void onSnapshot(SnapshotRef snapshot) {
    var newest = new NewestSnapshot(snapshot.slot(), Bytes.getLong(snapshot.sha256(), 0), version);
    own = newest;
    connected.forEach(peer -> send.accept(peer, newest));
  }

  public void onConnected(NodeId peer) {
    connected.add(peer);
    reported.remove(peer);
    if (peer.equals(leader)) {
      // The leader may have restarted with other code or a repaired state.
      startOver();
    }
    if (own != null) {
      uninformed.add(peer);
    }
  }

  public void onDisconnected(NodeId peer) {
    connected.remove(peer);
    uninformed.remove(peer);
    reported.remove(peer);
  }

  public void receive(NodeId from, VerificationMessage message, long nowNanos) {
    if (message instanceof NewestSnapshot snapshot) {
      connected.add(from);
      reported.put(from, snapshot);
    } else {
      states.receive(from, message, false, nowNanos);
    }
  }

  /**
   * Continues the comparison, and returns when to call again.
   *
   * @param current the leader that this replica knows, which may be itself
   */
  public long turn(@Nullable NodeId current, long nowNanos) {
    return Math.min(announce(nowNanos), compare(current, nowNanos));
  }

  private long announce(long nowNanos) {
    NewestSnapshot newest = own;
    if (newest != null && !uninformed.isEmpty() && nowNanos >= announceNanos) {
      announceNanos = nowNanos + ANNOUNCE_EVERY_NANOS;
      uninformed.forEach(peer -> send.accept(peer, newest));
      uninformed.clear();
    }
    return uninformed.isEmpty() ? NEVER : announceNanos;
  }

  private long compare(@Nullable NodeId current, long nowNanos) {
    if (current != null && !current.equals(leader)) {
      leader = current;
      startOver();
    }
    if (self.equals(current)) {
      // The followers now compare themselves with this replica.
      differsFrom = null;
    }
    NewestSnapshot theirs = current == null ? null : reported.get(current);
    // Another version of the state machine may write the same state in another format.
    if (current == null || theirs == null || theirs.version() != version) {
      stopComparing();
      return NEVER;
    }
    if (!comparing) {
      long dueNanos = dueNanos(theirs, nowNanos);
      if (dueNanos > nowNanos) {
        return dueNanos;
      }
      comparing = true;
    }
    StateComparator.Outcome outcome = states.compare(current, nowNanos);
    if (outcome == StateComparator.Outcome.PENDING || outcome == StateComparator.Outcome.OVERDUE) {
      return states.turn(false, nowNanos);
    }
    if (states.hasBothHashes(current)) {
      differsFrom = outcome == StateComparator.Outcome.EQUAL ? null : current;
      comparedAfterSlot = theirs.slot();
    }
    notBeforeNanos = nowNanos + INTERVAL_NANOS;
    markChecked(theirs);
    stopComparing();
    return NEVER;
  }

  /** Returns when the states must be compared because of the leader's snapshot. */
  private long dueNanos(NewestSnapshot theirs, long nowNanos) {
    if (theirs.slot() <= checkedSlot) {
      return NEVER;
    }
    // Equal snapshots do not refute a difference that was found later.
    if (theirs.equals(own) && (differsFrom == null || theirs.slot() > comparedAfterSlot)) {
      differsFrom = null;
      markChecked(theirs);
      return NEVER;
    }
    uncheckedSinceNanos = Math.min(uncheckedSinceNanos, nowNanos);
    boolean suspected = differsFrom != null || (own != null && own.slot() == theirs.slot());
    return suspected ? notBeforeNanos : uncheckedSinceNanos + INTERVAL_NANOS;
  }

  private void markChecked(NewestSnapshot theirs) {
    checkedSlot = theirs.slot();
    uncheckedSinceNanos = NEVER;
  }

  /** Checks the leader's newest snapshot again, or the state itself after a difference. */
  private void startOver() {
    stopComparing();
    checkedSlot = 0;
    if (differsFrom != null) {
      notBeforeNanos = Long.MIN_VALUE;
    }
  }

  private void stopComparing() {
    if (comparing) {
      comparing = false;
      states.reset();
    }
  }
}
