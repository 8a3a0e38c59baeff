// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.replication;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.quorum.Follower;
import io.quorate.core.quorum.InFlight;
import io.quorate.raft.RaftConfig;
import java.util.Locale;

/**
 * The leader's nextIndex and matchIndex for one follower (Figure 2), with flow control.
 *
 * <p>Invariants: match &lt; next; match never decreases unless the follower says that its disk lost
 * entries; a transfer exists exactly in mode {@code SNAPSHOT}.
 */
public final class Progress extends Follower {
  /**
   * How a follower is fed.
   *
   * <pre>
   * from       to         when
   * PROBE      REPLICATE  it voted for this leader, or acknowledges all before the next slot
   * REPLICATE  PROBE      it rejects, or its disk has lost entries
   * any        SNAPSHOT   the next slot is no longer in the log
   * SNAPSHOT   PROBE      it has the snapshot
   * </pre>
   */
  public enum Mode {
    /** Where its log agrees is not known: one message at a time. */
    PROBE,
    /** Its log agrees, as far as is known: messages follow each other without waiting. */
    REPLICATE,
    /** What it needs is no longer in the log. */
    SNAPSHOT
  }

  private final InFlight inFlight;
  private Mode mode = Mode.PROBE;
  private long match;
  private long countedMatch;
  private boolean votesLost;
  private long next;
  private boolean probing;
  private long probeBytes;
  private long loadId;

  Progress(NodeId node, long next, Now now, RaftConfig.Pipeline config) {
    super(node, now);
    this.next = next;
    this.inFlight = new InFlight(config.appendsInFlightMax(), config.appendBytesInFlightMax());
  }

  /** How it is fed. */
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

  /** Returns the part of {@link #match} that counts for a commit. */
  public long countedMatch() {
    return countedMatch;
  }

  @Override
  protected boolean counts() {
    return !votesLost;
  }

  /** Next slot to be sent. */
  public long next() {
    return next;
  }

  /** Its log is taken to agree until it says otherwise; before anything was sent. */
  void expectAgreement() {
    mode = Mode.REPLICATE;
  }

  /** Whether entries may be sent to it now. */
  boolean maySend() {
    return switch (mode) {
      case PROBE -> !probing && loadId == 0;
      case REPLICATE -> !inFlight.full() && loadId == 0;
      case SNAPSHOT -> false;
    };
  }

  /** Whether entries are on their way behind which a sign of life must not wait. */
  boolean isCrowded() {
    return probing ? inFlight.isCrowd(probeBytes) : inFlight.isCrowd();
  }

  /** A message with entries up to {@code lastSlot} left. */
  void sent(long lastSlot, long sizeBytes) {
    Check.that(lastSlot >= next, "sent up to %s, next is %s", lastSlot, next);
    if (mode == Mode.PROBE) {
      probing = true;
      probeBytes = sizeBytes;
    } else {
      inFlight.add(lastSlot, sizeBytes);
      next = lastSlot + 1;
    }
  }

  /** Entries for it are being read back from the log. */
  void loading(long id) {
    loadId = id;
  }

  boolean isLoading(long id) {
    return loadId == id;
  }

  /** Its log is durable up to {@code slot} and agrees with ours. */
  void acknowledge(long slot) {
    match = Math.max(match, slot);
    inFlight.acknowledge(slot);
    if (mode == Mode.PROBE) {
      if (slot >= next - 1) {
        probing = false;
        loadId = 0;
        mode = Mode.REPLICATE;
      }
    }
    next = Math.max(next, match + 1);
  }

  /**
   * Counts an acknowledgement for commits, unless its sender may have lost its votes. This is
   * decided per message, because one from before the loss can arrive after later ones.
   */
  void count(long slot, boolean senderLostVotes) {
    votesLost = senderLostVotes;
    if (!senderLostVotes) {
      countedMatch = Math.max(countedMatch, slot);
    }
  }

  /** Looks for the place where the logs agree, beginning before {@code probeNext}. */
  void probe(long probeNext) {
    mode = Mode.PROBE;
    probing = false;
    loadId = 0;
    endSnapshot();
    inFlight.clear();
    next = Math.max(probeNext, match + 1);
  }

  /** Sends it a snapshot. */
  void sendSnapshot(SnapshotRef snapshot, int chunkBytes, Now now, Effects out) {
    mode = Mode.SNAPSHOT;
    probing = false;
    loadId = 0;
    inFlight.clear();
    startSnapshot(snapshot, chunkBytes, now, out);
  }

  /** It lost entries that it had acknowledged. */
  public void forgetMatch() {
    match = 0;
    countedMatch = 0;
    if (mode == Mode.REPLICATE) {
      probe(next);
    }
  }
}
