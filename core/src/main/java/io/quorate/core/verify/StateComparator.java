// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.api.NodeId;
import io.quorate.core.verify.VerificationMessage.StateRequest;
import io.quorate.core.verify.VerificationMessage.StateResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Compares this replica's state with that of a peer. Both must capture it at the same slot, so this
 * replica pauses its apply loop for one round trip, in which the peer chooses a slot that neither
 * has passed. The comparison needs no leader and no log entry. Not thread-safe.
 */
public final class StateComparator {
  /** How long a replica keeps serving while it waits for the two hashes. */
  private static final long HASH_TIMEOUT_NANOS = 60_000_000_000L;

  /** The outcome of a comparison so far. */
  public enum Outcome {
    PENDING,
    /** The comparison continues, but the peer is unreachable or too slow. */
    OVERDUE,
    EQUAL,
    /** The states differ, or one of the replicas cannot hash its state. */
    DIFFERENT
  }

  private static final class Exchange {
    Outcome outcome = Outcome.PENDING;
    long slot;
    boolean slotAgreed;
    long theirs = StateHash.PENDING;
    long sendNanos;
    long responseDueNanos;
    long hashDueNanos;

    boolean isOpen() {
      return outcome == Outcome.PENDING || outcome == Outcome.OVERDUE;
    }
  }

  private final StateHasher hasher;
  private final BiConsumer<NodeId, VerificationMessage> send;
  private final TreeMap<NodeId, Exchange> exchanges = new TreeMap<>();

  /** When each comparison is overdue. A new connection restarts the exchange, but not this time. */
  private final TreeMap<NodeId, Long> deadlines = new TreeMap<>();

  /** The slot whose hash each peer is waiting for. */
  private final TreeMap<NodeId, Long> requested = new TreeMap<>();

  public StateComparator(StateHasher hasher, BiConsumer<NodeId, VerificationMessage> send) {
    this.hasher = hasher;
    this.send = send;
  }

  public void onConnected(NodeId peer) {
    exchanges.remove(peer);
  }

  public void onDisconnected(NodeId peer) {
    Exchange exchange = exchanges.get(peer);
    if (exchange != null) {
      exchange.responseDueNanos = Long.MIN_VALUE;
    }
  }

  /** Discards all comparisons and their outcomes. */
  public void reset() {
    exchanges.clear();
    deadlines.clear();
    hasher.resume(this);
  }

  /** Starts a comparison with a peer unless there is one, and returns its outcome. */
  public Outcome compare(NodeId peer, long nowNanos) {
    Exchange exchange = exchanges.get(peer);
    if (exchange == null
        || (exchange.isOpen() && exchange.slotAgreed && !hasher.scheduleAt(exchange.slot))) {
      exchange = new Exchange();
      exchange.slot = hasher.pause(this);
      exchange.sendNanos = nowNanos;
      exchange.responseDueNanos = nowNanos + PeerVerificationState.TIMEOUT_NANOS;
      exchange.hashDueNanos = deadlines.computeIfAbsent(peer, key -> nowNanos + HASH_TIMEOUT_NANOS);
      exchanges.put(peer, exchange);
    }
    if (exchange.isOpen()) {
      long own = hasher.valueAt(exchange.slot);
      if (own == StateHash.PENDING || exchange.theirs == StateHash.PENDING) {
        exchange.outcome = isOverdue(exchange, nowNanos) ? Outcome.OVERDUE : Outcome.PENDING;
      } else {
        exchange.outcome =
            StateHash.match(own, exchange.theirs) ? Outcome.EQUAL : Outcome.DIFFERENT;
      }
    }
    return exchange.outcome;
  }

  /** Returns true if a comparison has ended without a failure to hash either state. */
  boolean hasBothHashes(NodeId peer) {
    Exchange exchange = exchanges.get(peer);
    return exchange != null
        && exchange.theirs != StateHash.FAILED
        && hasher.valueAt(exchange.slot) != StateHash.FAILED;
  }

  private static boolean isOverdue(Exchange exchange, long nowNanos) {
    return nowNanos >= exchange.hashDueNanos
        || (exchange.theirs == StateHash.PENDING && nowNanos >= exchange.responseDueNanos);
  }

  /** Returns true if a comparison is in progress and not overdue. */
  public boolean isBusy(long nowNanos) {
    return exchanges.values().stream()
        .anyMatch(each -> each.isOpen() && !isOverdue(each, nowNanos));
  }

  /**
   * Handles a message from a peer.
   *
   * @param trusted whether this replica's state may be used to confirm that of another
   */
  public void receive(NodeId from, VerificationMessage message, boolean trusted, long nowNanos) {
    Exchange exchange = exchanges.get(from);
    if (message instanceof StateRequest request && trusted) {
      long slot = hasher.scheduleFrom(request.minSlot());
      requested.put(from, slot);
      send.accept(from, new StateResponse(slot, StateHash.PENDING));
    } else if (message instanceof StateResponse response
        && exchange != null
        && exchange.theirs == StateHash.PENDING
        && response.slot() >= exchange.slot) {
      exchange.slot = response.slot();
      exchange.slotAgreed = true;
      exchange.theirs = response.hash();
      exchange.responseDueNanos = nowNanos + PeerVerificationState.TIMEOUT_NANOS;
    }
  }

  /**
   * Sends the messages that are due, and returns when to call again.
   *
   * @param trusted see {@link #receive}
   */
  public long turn(boolean trusted, long nowNanos) {
    for (NodeId peer : List.copyOf(requested.keySet())) {
      long slot = Objects.requireNonNull(requested.get(peer));
      long hash = hasher.valueAt(slot);
      if (hash != StateHash.PENDING) {
        requested.remove(peer);
        // If the slot was skipped, the peer's next request schedules another one.
        if (trusted && hasher.scheduleAt(slot)) {
          send.accept(peer, new StateResponse(slot, hasher.valueAt(slot)));
        }
      }
    }
    long due = Long.MAX_VALUE;
    boolean pause = false;
    for (Map.Entry<NodeId, Exchange> each : exchanges.entrySet()) {
      Exchange exchange = each.getValue();
      if (exchange.isOpen()) {
        if (nowNanos >= exchange.sendNanos) {
          exchange.sendNanos = nowNanos + PeerVerificationState.RETRY_NANOS;
          send.accept(each.getKey(), new StateRequest(exchange.slot));
        }
        due = Math.min(due, exchange.sendNanos);
        pause |= !exchange.slotAgreed && nowNanos < exchange.responseDueNanos;
      }
    }
    if (!pause) {
      hasher.resume(this);
    }
    return due;
  }
}
