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
 * How one leader lets a certain other replica lead (Raft dissertation §3.10): it proposes nothing
 * more, waits until that one has the whole log, and tells it to take over. How it is told is the
 * protocol's. One attempt at a time; what comes to nothing ends after a while.
 */
final class LeadershipTransfer {
  /** The leader itself is not fit to lead, because of its disk: no operator waits. */
  static final long UNASKED = -1;

  /** The leader leaves the group; tried again if it comes to nothing. */
  static final long LEAVING = -2;

  private final String rule;
  private final long patienceNanos;
  private @Nullable NodeId target;
  private long requestId;
  private long untilNanos;
  private boolean told;

  /**
   * Nothing is handed over yet.
   *
   * @param rule what the protocol calls it, for traces
   * @param patienceNanos how long the target may take
   */
  LeadershipTransfer(String rule, long patienceNanos) {
    this.rule = rule;
    this.patienceNanos = patienceNanos;
  }

  /** Whether somebody is to take over, so that nothing may be proposed. */
  boolean isRunning() {
    return target != null;
  }

  /** What callers are told meanwhile; null if nothing is handed over. */
  @Nullable Refusal refusal() {
    NodeId next = target;
    return next == null
        ? null
        : new Refusal(RefusalCode.NOT_LEADER, next, "leadership is being handed over to " + next);
  }

  /**
   * An operator asks for a handover.
   *
   * @param wanted null: to whoever is fit
   * @return whether it is to be begun; if not, the operator is answered
   */
  boolean isGranted(long request, NodeId self, @Nullable NodeId wanted, Effects out) {
    if (self.equals(wanted)) {
      out.adminDone(request, null);
      return false;
    }
    if (isRunning()) {
      out.adminDone(
          request, Refusal.of(RefusalCode.OVERLOADED, "leadership is being handed over already"));
      return false;
    }
    return true;
  }

  /**
   * There is no voter to take over.
   *
   * @param wanted whom the operator asked for; null: whoever is fit
   */
  static void refuse(long request, @Nullable NodeId wanted, Effects out) {
    out.adminDone(
        request,
        Refusal.of(
            RefusalCode.UNSUPPORTED,
            wanted == null
                ? "no other voter is alive to take over"
                : wanted + " is not another voter of the group"));
  }

  /**
   * Begins.
   *
   * @param request of the operator who asked; else {@link #UNASKED} or {@link #LEAVING}
   */
  void begin(NodeId to, long request, Now now, Effects out) {
    Check.that(target == null, "a second handover is begun");
    target = to;
    requestId = request;
    untilNanos = now.monotonicNanos() + patienceNanos;
    told = false;
    out.trace(new Trace.Noted(rule, "handing leadership over to " + to));
  }

  /** Who is to be told to take over, once it has the whole log; null if nobody is. */
  @Nullable NodeId awaited() {
    return told ? null : target;
  }

  /** It has the whole log, and is told. */
  void tell() {
    Check.that(target != null && !told, "the target of a handover is told once");
    told = true;
  }

  /** Who was told to take over; null if nobody was. */
  @Nullable NodeId successor() {
    return told ? target : null;
  }

  /**
   * Gives an attempt up that takes too long.
   *
   * @return whether it was one of a leader that is not fit to lead
   */
  boolean endIfLate(Now now, Effects out) {
    NodeId late = target;
    if (late == null || now.monotonicNanos() < untilNanos) {
      return false;
    }
    // A target that was told to take over may still do so.
    RefusalCode code = told ? RefusalCode.INDETERMINATE : RefusalCode.NOT_READY;
    target = null;
    told = false;
    out.trace(new Trace.Noted(rule, late + " did not take over in time"));
    if (requestId >= 0) {
      out.adminDone(requestId, Refusal.of(code, late + " did not take over in time"));
    }
    return requestId == UNASKED;
  }

  /** The leadership ends, for whatever reason. */
  void end(Effects out) {
    if (target != null && requestId >= 0) {
      out.adminDone(
          requestId,
          told
              ? null
              : Refusal.of(RefusalCode.NOT_READY, "leadership was lost before it was handed over"));
    }
    target = null;
    told = false;
  }
}
