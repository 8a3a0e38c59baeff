// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles reads on a follower. A bounded-staleness read is served locally if the known commit slot
 * is recent enough, and rejected otherwise. For other reads, the follower asks the leader which
 * slot it must apply first (Raft's ReadIndex).
 *
 * <p>At most one request is in flight. It covers the reads that arrived before it was sent, and
 * later reads wait for the next one. A request is retried with a new id until it is answered or its
 * reads time out.
 */
public final class ForwardedReads {
  /** Sends the protocol's read index request. */
  public interface RequestSender {
    /** Sends a request to the leader. */
    void sendRequest(NodeId leader, long requestId, Effects out);
  }

  private record PendingRead(long readId, long untilNanos) {}

  private final RequestSender sender;
  private final long timeoutNanos;
  private final long retryIntervalNanos;
  private List<PendingRead> queued = new ArrayList<>();
  private List<PendingRead> inFlight = new ArrayList<>();
  private long requestId;
  private long nextRetryNanos;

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

  private void add(long readId, NodeId leader, Now now, Effects out) {
    queued.add(new PendingRead(readId, now.monotonicNanos() + timeoutNanos));
    if (inFlight.isEmpty()) {
      sendNextRequest(leader, now, out);
    }
  }

  private void sendNextRequest(NodeId leader, Now now, Effects out) {
    List<PendingRead> empty = inFlight;
    inFlight = queued;
    queued = empty;
    sendRequest(leader, now, out);
  }

  private void sendRequest(NodeId leader, Now now, Effects out) {
    requestId++;
    nextRetryNanos = now.monotonicNanos() + retryIntervalNanos;
    sender.sendRequest(leader, requestId, out);
  }

  /**
   * Handles the leader's reply to a read index request, and completes the reads that were waiting
   * for it.
   *
   * @return false if the reply belongs to a request that has since been retried or abandoned
   */
  public boolean onReply(NodeId from, long replyRequestId, long slot, Now now, Effects out) {
    if (inFlight.isEmpty() || replyRequestId != requestId) {
      return false;
    }
    for (PendingRead read : inFlight) {
      out.answer(read.readId, slot);
    }
    inFlight.clear();
    if (!queued.isEmpty()) {
      sendNextRequest(from, now, out);
    }
    return true;
  }

  /**
   * Rejects reads that have timed out, and resends the read index request if the retry interval has
   * passed.
   */
  public void tick(@Nullable NodeId leader, Now now, Effects out) {
    rejectExpired(inFlight, now, out);
    rejectExpired(queued, now, out);
    if (now.monotonicNanos() < nextRetryNanos) {
      return;
    }
    nextRetryNanos = now.monotonicNanos() + retryIntervalNanos;
    if (leader == null) {
      return;
    }
    if (!inFlight.isEmpty()) {
      sendRequest(leader, now, out);
    } else if (!queued.isEmpty()) {
      sendNextRequest(leader, now, out);
    }
  }

  private static void rejectExpired(List<PendingRead> reads, Now now, Effects out) {
    int expired = 0;
    while (expired < reads.size() && reads.get(expired).untilNanos <= now.monotonicNanos()) {
      out.rejectRead(
          reads.get(expired).readId,
          Refusal.of(RefusalCode.NOT_READY, "the leader did not confirm the read in time"));
      expired++;
    }
    reads.subList(0, expired).clear();
  }

  /**
   * Returns the time at which {@link #tick} is due, or {@link Long#MAX_VALUE} if no read is
   * waiting.
   */
  public long deadlineNanos() {
    if (inFlight.isEmpty() && queued.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long first = nextRetryNanos;
    if (!inFlight.isEmpty()) {
      first = Math.min(first, inFlight.get(0).untilNanos);
    }
    if (!queued.isEmpty()) {
      first = Math.min(first, queued.get(0).untilNanos);
    }
    return first;
  }

  /** Rejects all waiting reads because this replica is becoming the leader. */
  public void rejectAll(Effects out) {
    Refusal refusal =
        Refusal.of(
            RefusalCode.NOT_READY, "this replica has just become the leader; retry the read");
    for (List<PendingRead> reads : List.of(inFlight, queued)) {
      for (PendingRead read : reads) {
        out.rejectRead(read.readId, refusal);
      }
      reads.clear();
    }
  }
}
