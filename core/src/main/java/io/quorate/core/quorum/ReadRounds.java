// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.check.Check;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Refusal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Confirms reads with the heartbeat rounds of one leader in one epoch (Raft dissertation §6.4). A
 * round that a majority echoes proves that this replica was still the leader when the round
 * started. All reads that had arrived by then are served at the commit slot of that time. Only one
 * round carries reads at a time. Rule: Serve a read by a later round.
 *
 * <p>Invariants: confirmed ≤ round; reads in flight arrived before their round started.
 */
final class ReadRounds {
  /** The number of rounds whose send time is kept. The age of older rounds is unknown. */
  private static final int REMEMBERED = 128;

  /** Sends the protocol's reply to a forwarded read. */
  interface Answers {
    /**
     * Notifies a follower that its read may be served from any state that has applied {@code slot}.
     */
    void answer(NodeId asker, long requestId, long slot, Effects out);
  }

  /** A forwarded read, or a local one if {@code asker} is null. */
  private record Waiting(@Nullable NodeId asker, long id) {}

  private final long[] sentNanos = new long[REMEMBERED];
  private List<Waiting> queued = new ArrayList<>();
  private List<Waiting> flying = new ArrayList<>();
  private long flyingRound;
  private long flyingSlot;
  private long round;
  private long confirmed;
  private boolean servable;
  private final Answers answers;
  private long leaseNanos;

  /**
   * Creates an instance with no rounds.
   *
   * @param leaseNanos how long no other replica can lead after the start of a confirmed round, or 0
   *     to disable leases
   */
  ReadRounds(Answers answers, long leaseNanos) {
    this.answers = answers;
    this.leaseNanos = leaseNanos;
  }

  /** Returns the number of the last round that was started. */
  long round() {
    return round;
  }

  /** Answers or queues a local read. The caller must then check whether a round is needed. */
  void onRead(long readId, ReadConsistency consistency, long commit, long nowNanos, Effects out) {
    if (servable && servesAtOnce(consistency, nowNanos)) {
      answerNow(readId, consistency, commit, nowNanos, out);
    } else {
      queued.add(new Waiting(null, readId));
    }
  }

  private boolean servesAtOnce(ReadConsistency consistency, long nowNanos) {
    return switch (consistency) {
      case ReadConsistency.Linearizable linearizable -> false;
      case ReadConsistency.Lease lease -> confirmedAgeNanos(nowNanos) < leaseNanos;
      case ReadConsistency.Bounded bounded ->
          confirmedAgeNanos(nowNanos) <= bounded.maxStaleness().toNanos();
      case ReadConsistency.Local local -> true;
    };
  }

  /**
   * Disables the lease for the rest of this epoch. Call this when telling another replica to take
   * over, because that message may arrive arbitrarily late.
   */
  void forfeitLease() {
    leaseNanos = 0;
  }

  /** Queues a read that a follower has forwarded. */
  void addAsked(NodeId asker, long requestId) {
    queued.add(new Waiting(asker, requestId));
  }

  /** Returns true if reads are enabled, some are queued, and none are in flight. */
  boolean wantsRound() {
    return servable && flying.isEmpty() && !queued.isEmpty();
  }

  /** Returns true if {@link #becomeServable} has been called. */
  boolean isServable() {
    return servable;
  }

  /**
   * Enables reads. Call this once the commit slot covers everything that earlier leaders may have
   * acknowledged.
   */
  void becomeServable() {
    servable = true;
  }

  /** Begins a round; the caller sends heartbeats with its number. */
  void begin(long commit, long nowNanos) {
    round++;
    sentNanos[(int) (round % REMEMBERED)] = nowNanos;
    if (wantsRound()) {
      List<Waiting> empty = flying;
      flying = queued;
      queued = empty;
      flyingRound = round;
      flyingSlot = commit;
    }
  }

  /**
   * Records that a majority has echoed round {@code reached}, and answers the reads waiting for it.
   */
  void confirm(long reached, Effects out) {
    Check.that(
        reached <= round,
        "heartbeat round %s was acknowledged, but the last round sent is %s",
        reached,
        round);
    confirmed = Math.max(confirmed, reached);
    if (flying.isEmpty() || confirmed < flyingRound) {
      return;
    }
    for (Waiting read : flying) {
      NodeId asker = read.asker;
      if (asker == null) {
        out.answer(read.id, flyingSlot);
      } else {
        answers.answer(asker, read.id, flyingSlot, out);
      }
    }
    flying.clear();
  }

  /**
   * Returns an upper bound for the time since a majority confirmed this leader, or {@link
   * Long#MAX_VALUE} if it is unknown.
   */
  long confirmedAgeNanos(long nowNanos) {
    return !servable || confirmed == 0 || round - confirmed >= REMEMBERED
        ? Long.MAX_VALUE
        : nowNanos - sentNanos[(int) (confirmed % REMEMBERED)];
  }

  /**
   * Answers a read without a new round. For bounded staleness, the answer expires when the last
   * confirmed round becomes too old.
   */
  private void answerNow(
      long readId, ReadConsistency consistency, long slot, long nowNanos, Effects out) {
    if (consistency instanceof ReadConsistency.Bounded bounded) {
      long left = bounded.maxStaleness().toNanos() - confirmedAgeNanos(nowNanos);
      out.answer(readId, slot, nowNanos + left);
    } else {
      out.answer(readId, slot);
    }
  }

  /**
   * Rejects local reads when the leader steps down. Forwarded reads are dropped, since followers
   * retry them.
   */
  void refuseAll(Refusal why, Effects out) {
    for (List<Waiting> reads : List.of(flying, queued)) {
      for (Waiting read : reads) {
        if (read.asker == null) {
          out.rejectRead(read.id, why);
        }
      }
      reads.clear();
    }
  }
}
