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
 * Heartbeat rounds of one leader in one epoch. A round that a majority echoes proves that the
 * leader still led when the round began: all reads that had arrived by then are served at the
 * commit slot of that moment, by one round at a time (Raft dissertation §6.4). Rule: Serve a read
 * by a later round.
 *
 * <p>Invariants: confirmed ≤ round; reads in flight arrived before their round began.
 */
final class ReadRounds {
  /** Rounds whose time of sending is remembered; older ones count as too long ago to tell. */
  private static final int REMEMBERED = 128;

  /** How another replica is answered. */
  interface Answers {
    /**
     * Tells {@code asker} that its question may be served from any state that has applied {@code
     * slot}.
     */
    void answer(NodeId asker, long requestId, long slot, Effects out);
  }

  /** A read of this replica, or a question of another one. */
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
   * No round yet.
   *
   * @param leaseNanos how long nobody else can lead after a round that a majority echoed; 0 if that
   *     is not to be relied on
   */
  ReadRounds(Answers answers, long leaseNanos) {
    this.answers = answers;
    this.leaseNanos = leaseNanos;
  }

  /** Number of the last round that was begun. */
  long round() {
    return round;
  }

  /** Answers a read of this replica, or lets it wait for a round, which may be wanted then. */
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
   * Another replica was asked to take over. That message may arrive late, so there is no lease any
   * more in this epoch.
   */
  void forfeitLease() {
    leaseNanos = 0;
  }

  /** Queues the question of another replica. */
  void addAsked(NodeId asker, long requestId) {
    queued.add(new Waiting(asker, requestId));
  }

  /** Whether reads wait that can be served, and no round is under way for others. */
  boolean wantsRound() {
    return servable && flying.isEmpty() && !queued.isEmpty();
  }

  /** Whether {@link #becomeServable} was called. */
  boolean isServable() {
    return servable;
  }

  /**
   * Everything that earlier leaders may have acknowledged is committed: from now on the commit slot
   * is not behind what earlier leaders acknowledged.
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

  /** A majority has echoed {@code reached}: answers the reads that waited for it. */
  void confirm(long reached, Effects out) {
    Check.that(reached <= round, "round %s was echoed, the last is %s", reached, round);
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
   * At most how long ago a majority confirmed that the leader's commit slot was the latest; {@link
   * Long#MAX_VALUE} if that is not known.
   */
  long confirmedAgeNanos(long nowNanos) {
    return !servable || confirmed == 0 || round - confirmed >= REMEMBERED
        ? Long.MAX_VALUE
        : nowNanos - sentNanos[(int) (confirmed % REMEMBERED)];
  }

  /**
   * Answers a read that needs no round of its own. One of bounded staleness only for as long as the
   * last round is recent enough for it.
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

  /** The leader steps down: its own reads are refused, others will ask again. */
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
