// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.ChangeRules;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.ConfigurationHistory;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import org.jspecify.annotations.Nullable;

/**
 * How one leadership changes the members of its group: what is granted, which configuration comes
 * next, and when. The protocol says what that configuration needs to be committed.
 *
 * <p>Rule: Finish one change before the next. So there is at most one configuration in the log that
 * is not committed.
 */
final class MembershipChange {
  private static final long NOBODY = -1;

  /** The leader's view of its log and its followers. */
  interface LeaderContext {
    /** The configurations in its log. */
    ConfigurationHistory configurations();

    /** Last slot known to be committed. */
    long commit();

    /** Last slot of the log. */
    long lastSlot();

    /** Last slot that a replica has durably; 0 for one that is not known. */
    long match(NodeId node);

    /** Whether a replica was heard just now, the leader itself included. */
    boolean isAlive(NodeId node, Now now);
  }

  private final LeaderContext leader;
  private final long lagMax;
  private long asked = NOBODY;

  /**
   * Of one leadership.
   *
   * @param lagMax how many slots any follower may lag under load
   */
  MembershipChange(LeaderContext leader, long lagMax) {
    this.leader = leader;
    this.lagMax = lagMax;
  }

  /**
   * Why a change is not granted now; null if it is.
   *
   * @param ready whether the leader may begin one, as far as its leadership goes
   */
  @Nullable Refusal refusal(ChangeRequest wanted, boolean ready, Now now) {
    if (!ready) {
      return Refusal.of(
          RefusalCode.OVERLOADED, "the leader has just begun, or is about to end; try again");
    }
    Configuration current = leader.configurations().current();
    if (!isCommitted()) {
      return Refusal.of(
          RefusalCode.OVERLOADED, "the last change of the members is not committed yet; try again");
    }
    if (wanted.from() != null && !current.equals(wanted.from())) {
      return Refusal.of(
          RefusalCode.UNSUPPORTED,
          "the members have changed meanwhile, they are " + current + "; look again");
    }
    String objection =
        ChangeRules.objection(
            current, wanted.change(), wanted.forced(), node -> leader.isAlive(node, now));
    return objection == null ? null : Refusal.of(RefusalCode.UNSUPPORTED, objection);
  }

  /** What is to be in force first; the operator is answered once that is committed. */
  Configuration begin(long requestId, ChangeRequest wanted) {
    asked = requestId;
    return ChangeRules.begun(leader.configurations().current(), wanted.change());
  }

  private boolean isCommitted() {
    return leader.configurations().slot() <= leader.commit();
  }

  /**
   * What follows by itself on the configuration in force, old and new voters deciding together;
   * null if nothing does, or not yet.
   */
  @Nullable Configuration next(Now now) {
    if (!isCommitted()) {
      return null;
    }
    Configuration current = leader.configurations().current();
    return current.isJoint()
        ? ChangeRules.settled(current)
        : ChangeRules.next(current, node -> hasCaughtUp(node, now));
  }

  /** It has the log up to where it was taken in, and lags no more than any follower may. */
  private boolean hasCaughtUp(NodeId node, Now now) {
    long match = leader.match(node);
    return leader.isAlive(node, now)
        && match >= leader.configurations().slot()
        && leader.lastSlot() - match <= lagMax;
  }

  /** Answers the operator once the change stands in the log for good. */
  void answer(Effects out) {
    if (asked != NOBODY && isCommitted()) {
      out.adminDone(asked, null);
      asked = NOBODY;
    }
  }

  /** The leadership ends: whether the change survives, the next one knows. */
  void end(Effects out) {
    if (asked != NOBODY) {
      out.adminDone(
          asked,
          Refusal.of(
              RefusalCode.INDETERMINATE,
              "leadership was lost before the change was committed; see quorate admin members"));
      asked = NOBODY;
    }
  }
}
