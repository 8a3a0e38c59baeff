// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.Role;
import io.quorate.core.apply.Applier.RetryStatus;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.shared.ApplyQueue.Task.Retry;
import io.quorate.core.runtime.shared.ConsensusTimeEstimator;
import io.quorate.core.runtime.shared.SharedState;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.Supplier;

/**
 * Deduplicates retried commands on the leader. A retry gets the cached result if the original was
 * applied, waits if the original is in flight, and is otherwise admitted normally. This only saves
 * log space: the applier still decides whether a command is executed. Confined to the apply loop.
 *
 * <p>A retry waits only while all commands admitted before it are known to be in flight. After any
 * rejection or role change that is no longer known, so all waiting retries are admitted again.
 */
final class RetryDeduplicator {
  /**
   * The maximum number of retries that may wait for their original command to be applied. Further
   * retries are appended to the log, which limits the cost of polling them.
   */
  private static final int WAITING_MAX = 1024;

  private static final long CHECK_INTERVAL_NANOS = 20_000_000;

  private final SharedState shared;
  private final Supplier<RoleChange> role;
  private final ReplyBuffer replies;
  private final ConsensusTimeEstimator time = new ConsensusTimeEstimator();
  private final ArrayDeque<Retry> waiting = new ArrayDeque<>();

  RetryDeduplicator(SharedState shared, Supplier<RoleChange> role, ReplyBuffer replies) {
    this.shared = shared;
    this.role = role;
    this.replies = replies;
  }

  /** Handles a newly arrived retry. */
  void add(Retry retry, Now now) {
    boolean stopWaiting = waiting.size() >= WAITING_MAX;
    if (!tryResolve(retry, shared.batcher.admittedRound(), stopWaiting, now)) {
      waiting.add(retry);
    }
  }

  /** Checks the waiting retries, and returns the time of the next check. */
  long turn(Now now) {
    var _ = logNanos(now); // Called only to keep the consensus time estimate up to date.
    if (waiting.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long round = shared.batcher.admittedRound();
    for (Iterator<Retry> each = waiting.iterator(); each.hasNext(); ) {
      Retry retry = each.next();
      if (tryResolve(retry, round, retry.deadlineNanos() <= now.monotonicNanos(), now)) {
        each.remove();
      }
    }
    return waiting.isEmpty() ? Long.MAX_VALUE : now.monotonicNanos() + CHECK_INTERVAL_NANOS;
  }

  /**
   * Answers a retry from the result cache, or adds it to a batch as a new command. Returns false if
   * it must keep waiting for the original command to be applied.
   */
  private boolean tryResolve(Retry retry, long round, boolean stopWaiting, Now now) {
    ReplySink sink = retry.sink();
    // With S3, another replica may have applied an entry before the leader knows that it is stored.
    // If that replica acknowledged it, a later read on the leader could miss the write.
    RetryStatus status =
        role.get().role() == Role.LEADER
            ? shared.applier.answerRetry(
                retry.command().session(),
                retry.command().sequence(),
                logNanos(now),
                sink,
                retry.tag())
            : RetryStatus.UNKNOWN;
    switch (status) {
      case ANSWERED -> {
        shared.batcher.admission().release(retry.command().sizeBytes());
        shared.metrics.retriesAnswered().increment();
        replies.markForFlush(sink);
      }
      case TO_BE_LOGGED -> readmit(retry);
      case UNKNOWN -> {
        if (!stopWaiting && retry.round() == round) {
          return false;
        }
        readmit(retry);
      }
    }
    return true;
  }

  private long logNanos(Now now) {
    return time.estimate(shared.applier.timeFloorNanos(), now.monotonicNanos());
  }

  private void readmit(Retry retry) {
    RoleChange current = role.get();
    if (current.role() != Role.LEADER) {
      reject(retry, Refusal.notLeader(current.leader()));
      return;
    }
    shared.batcher.append(retry.command(), retry.sink(), retry.tag());
    shared.queue.wake();
  }

  /** Rejects a retry. This attempt was definitely not logged. */
  void reject(Retry retry, Refusal refusal) {
    shared.batcher.admission().release(retry.command().sizeBytes());
    shared.metrics.commandsRefused().increment();
    replies.reject(retry.sink(), retry.tag(), refusal);
  }

  /** Rejects all waiting retries. */
  void rejectAll(Refusal refusal) {
    for (Retry retry = waiting.poll(); retry != null; retry = waiting.poll()) {
      reject(retry, refusal);
    }
  }
}
