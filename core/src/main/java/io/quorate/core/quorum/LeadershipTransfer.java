// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.Trace;
import org.jspecify.annotations.Nullable;

/**
 * The state of a leadership transfer (Raft dissertation §3.10). The leader stops proposing, waits
 * until the target has the whole log, and asks it to take over with a protocol-specific message.
 * Only one transfer runs at a time, and it is abandoned after a timeout.
 */
final class LeadershipTransfer {
  /**
   * The placeholder request id for a leadership transfer that the leader starts itself, because its
   * disk is full or stalled or its log cannot be repaired. No operator is waiting for a response.
   */
  static final long AUTOMATIC = -1;

  /**
   * The placeholder request id for a leadership transfer that starts because the leader is being
   * removed from the group. Such a transfer is retried if it fails.
   */
  static final long LEAVING = -2;

  private final String rule;
  private final long timeoutNanos;
  private @Nullable NodeId target;
  private long requestId;
  private long untilNanos;
  private boolean notified;

  /**
   * Creates an instance with no transfer in progress.
   *
   * @param rule the protocol's name for leadership transfer in traces
   * @param timeoutNanos the timeout of a transfer
   */
  LeadershipTransfer(String rule, long timeoutNanos) {
    this.rule = rule;
    this.timeoutNanos = timeoutNanos;
  }

  /**
   * Returns true if a leadership transfer is in progress. The leader must not propose entries
   * during a transfer.
   */
  boolean isRunning() {
    return target != null;
  }

  /**
   * Returns the error with which proposals are rejected during a leadership transfer, or null if no
   * transfer is in progress.
   */
  @Nullable Refusal refusal() {
    NodeId next = target;
    return next == null
        ? null
        : new Refusal(RefusalCode.NOT_LEADER, next, "leadership is being transferred to " + next);
  }

  /**
   * Checks an operator's transfer request.
   *
   * @param requestedTarget the target, or null for the best successor
   * @return true if the transfer should start; otherwise the request has been answered
   */
  boolean validateRequest(
      long request, NodeId self, @Nullable NodeId requestedTarget, Effects out) {
    if (self.equals(requestedTarget)) {
      out.adminDone(request, null);
      return false;
    }
    if (isRunning()) {
      out.adminDone(
          request,
          Refusal.of(RefusalCode.OVERLOADED, "a leadership transfer is already in progress"));
      return false;
    }
    return true;
  }

  /**
   * Rejects a request because there is no eligible target.
   *
   * @param requestedTarget the requested target, or null if none was specified
   */
  static void reject(long request, @Nullable NodeId requestedTarget, Effects out) {
    out.adminDone(
        request,
        Refusal.of(
            RefusalCode.UNSUPPORTED,
            requestedTarget == null
                ? "cannot transfer leadership: no other voter is available"
                : "cannot transfer leadership to "
                    + requestedTarget
                    + ": the target must be a voter other than the current leader"));
  }

  /**
   * Starts a transfer.
   *
   * @param request the operator's request id, {@link #AUTOMATIC} or {@link #LEAVING}
   */
  void begin(NodeId to, long request, Now now, Effects out) {
    Check.that(target == null, "a leadership transfer is already in progress");
    target = to;
    requestId = request;
    untilNanos = now.monotonicNanos() + timeoutNanos;
    notified = false;
    out.trace(new Trace.Noted(rule, "transferring leadership to " + to));
  }

  /**
   * Returns the transfer target while the leader is waiting for it to catch up, or null otherwise.
   */
  @Nullable NodeId pendingTarget() {
    return notified ? null : target;
  }

  /** Records that the target has caught up and is being asked to take over. */
  void markNotified() {
    Check.that(
        target != null && !notified,
        "the leadership transfer has no target, or the target was already notified");
    notified = true;
  }

  /**
   * Returns the transfer target once it has been asked to take over leadership, or null otherwise.
   */
  @Nullable NodeId successor() {
    return notified ? target : null;
  }

  /**
   * Aborts the transfer if it has timed out.
   *
   * @return true if this call aborted a transfer that had been started because the leader's disk is
   *     full, stalled or damaged
   */
  boolean abortIfTimedOut(Now now, Effects out) {
    NodeId late = target;
    if (late == null || now.monotonicNanos() < untilNanos) {
      return false;
    }
    // If the target was already notified, it may still become the leader, so the outcome is
    // unknown.
    RefusalCode code = notified ? RefusalCode.INDETERMINATE : RefusalCode.NOT_READY;
    target = null;
    notified = false;
    out.trace(new Trace.Noted(rule, "leadership transfer to " + late + " timed out"));
    if (requestId >= 0) {
      out.adminDone(requestId, Refusal.of(code, "leadership transfer to " + late + " timed out"));
    }
    return requestId == AUTOMATIC;
  }

  /**
   * Ends the transfer when the leader steps down, and completes the admin request if there is one.
   */
  void onStepDown(Effects out) {
    if (target != null && requestId >= 0) {
      out.adminDone(
          requestId,
          notified
              ? null
              : Refusal.of(
                  RefusalCode.NOT_READY, "leadership was lost before the transfer completed"));
    }
    target = null;
    notified = false;
  }
}
