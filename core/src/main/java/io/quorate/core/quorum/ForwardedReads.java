// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.Trace;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Handles reads on a follower. A bounded-staleness read is served locally if the known commit slot
 * is recent enough, and rejected otherwise. For other reads, the follower asks the leader which
 * slot it must apply first (Raft's ReadIndex).
 *
 * <p>A reply serves the reads that arrived before its request was sent. Later reads wait for the
 * next request, which is sent after the reply or as a retry. Each retry has the next id, and a
 * reply to an earlier id still counts, because a round trip can take longer than the retry
 * interval.
 */
public final class ForwardedReads {
  /** Sends the protocol's read index request. */
  public interface RequestSender {
    /** Sends a request to the leader. */
    void sendRequest(NodeId leader, long requestId, Effects out);
  }

  /** The minimum timeout after a reply has arrived too late for its reads. */
  private static final long SLOW_TIMEOUT_NANOS = 3_000_000_000L;

  private record PendingRead(long readId, long arrivedNanos, long firstRequestId) {}

  private final RequestSender sender;
  private final long timeoutNanos;
  private final long retryIntervalNanos;
  private final ArrayDeque<PendingRead> pending = new ArrayDeque<>();
  private long requestId;
  private long nextRetryNanos;

  /** Whether a read has timed out since one was last served. */
  private boolean timedOut;

  private boolean slow;

  /**
   * Creates an empty queue.
   *
   * @param sender sends requests to the leader
   * @param timeoutNanos the timeout of a read
   * @param retryIntervalNanos the retry interval
   * @param firstRequestId a random id, so that replies to requests from before a restart do not
   *     match
   */
  public ForwardedReads(
      RequestSender sender, long timeoutNanos, long retryIntervalNanos, long firstRequestId) {
    this.sender = sender;
    this.timeoutNanos = timeoutNanos;
    this.retryIntervalNanos = retryIntervalNanos;
    this.requestId = firstRequestId;
  }

  /**
   * Answers or rejects a read, or queues it for the next request to the leader.
   *
   * @param commit the last slot that this replica knows to be committed
   * @param staleNanos an upper bound for the age of {@code commit}
   */
  public void onRead(
      long readId,
      ReadConsistency consistency,
      @Nullable NodeId leader,
      long commit,
      long staleNanos,
      Now now,
      Effects out) {
    if (consistency instanceof ReadConsistency.Bounded bounded) {
      long left = bounded.maxStaleness().toNanos() - staleNanos;
      if (left >= 0) {
        out.answer(readId, commit, now.monotonicNanos() + left);
      } else {
        String late =
            "this replica has not heard from the leader within the requested maximum"
                + " staleness of "
                + bounded.maxStaleness();
        out.rejectRead(readId, new Refusal(RefusalCode.NOT_READY, leader, late));
      }
    } else if (leader == null) {
      out.rejectRead(readId, Refusal.notLeader(null));
    } else {
      add(readId, leader, now, out);
    }
  }

  /** Queues a read for confirmation by the leader. */
  public void add(long readId, NodeId leader, Now now, Effects out) {
    pending.add(new PendingRead(readId, now.monotonicNanos(), requestId + 1));
    sendUnlessInFlight(leader, now, out);
  }

  private void sendUnlessInFlight(NodeId leader, Now now, Effects out) {
    if (!pending.isEmpty() && pending.element().firstRequestId > requestId) {
      sendRequest(leader, now, out);
    }
  }

  private void sendRequest(NodeId leader, Now now, Effects out) {
    requestId++;
    nextRetryNanos = now.monotonicNanos() + retryIntervalNanos;
    sender.sendRequest(leader, requestId, out);
  }

  /** Completes the reads that the leader's reply serves. If there are none, traces the reply. */
  public void onReply(
      NodeId from, String messageName, long replyId, long slot, Now now, Effects out) {
    PendingRead oldest = pending.peek();
    if (oldest == null || replyId < oldest.firstRequestId || replyId > requestId) {
      slow |= timedOut;
      out.trace(
          new Trace.Ignored(
              from, messageName, "the read request was already answered or abandoned"));
      return;
    }
    timedOut = false;
    slow &= now.monotonicNanos() - oldest.arrivedNanos > timeoutNanos / 2;
    while (!pending.isEmpty() && pending.element().firstRequestId <= replyId) {
      out.answer(pending.remove().readId, slot);
    }
    sendUnlessInFlight(from, now, out);
  }

  /**
   * Rejects reads that have timed out, and resends the read index request if the retry interval has
   * passed.
   */
  public void tick(@Nullable NodeId leader, Now now, Effects out) {
    while (!pending.isEmpty() && expiryNanos() <= now.monotonicNanos()) {
      timedOut = true;
      out.rejectRead(
          pending.remove().readId,
          Refusal.of(RefusalCode.NOT_READY, "the leader did not confirm the read in time"));
    }
    if (now.monotonicNanos() >= nextRetryNanos) {
      nextRetryNanos = now.monotonicNanos() + retryIntervalNanos;
      if (leader != null && !pending.isEmpty()) {
        sendRequest(leader, now, out);
      }
    }
  }

  private long expiryNanos() {
    return pending.element().arrivedNanos + Math.max(timeoutNanos, slow ? SLOW_TIMEOUT_NANOS : 0);
  }

  /**
   * Returns the time at which {@link #tick} is due, or {@link Long#MAX_VALUE} if no read is
   * waiting.
   */
  public long deadlineNanos() {
    return pending.isEmpty() ? Long.MAX_VALUE : Math.min(nextRetryNanos, expiryNanos());
  }

  /** Rejects all waiting reads. */
  public void rejectAll(Refusal reason, Effects out) {
    while (!pending.isEmpty()) {
      out.rejectRead(pending.remove().readId, reason);
    }
  }
}
