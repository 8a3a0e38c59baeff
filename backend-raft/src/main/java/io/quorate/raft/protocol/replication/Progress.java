// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.replication;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.quorum.FollowerProgress;
import io.quorate.core.quorum.InFlightWindow;
import io.quorate.raft.RaftConfig;
import java.util.Locale;

/**
 * The leader's nextIndex and matchIndex for one follower (Figure 2), with flow control.
 *
 * <p>Invariants: {@code match < next}; match never decreases unless the follower reports lost
 * entries; a snapshot transfer exists if and only if the mode is {@code SNAPSHOT}.
 */
public final class Progress extends FollowerProgress {
  /**
   * The replication mode of a follower.
   *
   * <pre>
   * from       to         when
   * PROBE      REPLICATE  it voted for this leader, or acknowledges all slots before nextIndex
   * REPLICATE  PROBE      it rejects an append, or its disk has lost entries
   * any        SNAPSHOT   the next slot is no longer in the log
   * SNAPSHOT   PROBE      it has the snapshot
   * </pre>
   */
  public enum Mode {
    /** The last matching slot is unknown, so the leader sends one message at a time. */
    PROBE,
    /** The logs are believed to match, so the leader pipelines messages. */
    REPLICATE,
    /** The follower needs entries that have been compacted. */
    SNAPSHOT
  }

  private final InFlightWindow inFlight;
  private Mode mode = Mode.PROBE;
  private long match;
  private long countedMatch;
  private boolean votesLost;
  private long next;
  private boolean probeSent;
  private long probeBytes;
  private long loadId;

  Progress(NodeId node, long next, Now now, RaftConfig.Pipeline config) {
    super(node, now);
    this.next = next;
    this.inFlight =
        new InFlightWindow(config.appendsInFlightMax(), config.appendBytesInFlightMax());
  }

  /** Returns the replication mode. */
  public Mode mode() {
    return mode;
  }

  @Override
  public long match() {
    return match;
  }

  @Override
  protected String status(long lastSlot) {
    return mode.name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the match index to use when advancing the commit slot. Unlike {@link #match}, it
   * excludes acknowledgements that the follower sent while recovering from a lost disk.
   */
  public long countedMatch() {
    return countedMatch;
  }

  @Override
  protected boolean countsTowardsQuorum() {
    return !votesLost;
  }

  /** Returns the next slot to send (nextIndex). */
  public long next() {
    return next;
  }

  /**
   * Switches to replicate mode without probing, on the assumption that the follower's log matches
   * the leader's. Call this before sending any entries.
   */
  void skipProbing() {
    mode = Mode.REPLICATE;
  }

  /** Returns true if flow control allows sending more entries. */
  boolean canSend() {
    return switch (mode) {
      case PROBE -> !probeSent && loadId == 0;
      case REPLICATE -> !inFlight.isFull() && loadId == 0;
      case SNAPSHOT -> false;
    };
  }

  /**
   * Returns true if so much data is in flight to this follower that a heartbeat would be delayed
   * behind it.
   */
  boolean isCongested() {
    return probeSent ? inFlight.isCongested(probeBytes) : inFlight.isCongested();
  }

  /** Records that entries up to {@code lastSlot} were sent. */
  void recordSent(long lastSlot, long sizeBytes) {
    Check.that(
        lastSlot >= next,
        "the last slot sent to the follower (%s) is less than its next index (%s)",
        lastSlot,
        next);
    if (mode == Mode.PROBE) {
      probeSent = true;
      probeBytes = sizeBytes;
    } else {
      inFlight.add(lastSlot, sizeBytes);
      next = lastSlot + 1;
    }
  }

  /** Records the ID of the disk read in progress for this follower, or 0 for none. */
  void setPendingLoad(long id) {
    loadId = id;
  }

  boolean isLoading(long id) {
    return loadId == id;
  }

  /** Records that the follower's log is durable and matches the leader's up to {@code slot}. */
  void acknowledge(long slot) {
    match = Math.max(match, slot);
    inFlight.acknowledge(slot);
    if (mode == Mode.PROBE) {
      if (slot >= next - 1) {
        probeSent = false;
        loadId = 0;
        mode = Mode.REPLICATE;
      }
    }
    next = Math.max(next, match + 1);
  }

  /**
   * Counts an acknowledgement toward the commit quorum, unless the follower sent it while
   * recovering from a lost disk. The recovery state is taken from each message rather than tracked
   * per follower, because acknowledgements from before and after the loss can be reordered.
   */
  void countAckTowardsQuorum(long slot, boolean senderLostVotes) {
    votesLost = senderLostVotes;
    if (!senderLostVotes) {
      countedMatch = Math.max(countedMatch, slot);
    }
  }

  /** Starts probing for the last matching slot, beginning just before {@code probeNext}. */
  void becomeProbe(long probeNext) {
    mode = Mode.PROBE;
    probeSent = false;
    loadId = 0;
    endSnapshot();
    inFlight.clear();
    next = Math.max(probeNext, match + 1);
  }

  void sendSnapshot(SnapshotRef snapshot, int chunkBytes, Now now, Effects out) {
    mode = Mode.SNAPSHOT;
    probeSent = false;
    loadId = 0;
    inFlight.clear();
    startSnapshot(snapshot, chunkBytes, now, out);
  }

  /** Resets matchIndex after the follower has lost acknowledged entries. */
  public void resetMatch() {
    match = 0;
    countedMatch = 0;
    if (mode == Mode.REPLICATE) {
      becomeProbe(next);
    }
  }
}
