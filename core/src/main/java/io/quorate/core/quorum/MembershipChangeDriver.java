// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.quorum;

import io.quorate.api.NodeId;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.ConfigurationHistory;
import io.quorate.core.group.MembershipChangeRules;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Drives membership changes on the leader: validates requests and decides when to append the next
 * configuration. Each protocol decides which quorum is needed to commit a configuration.
 *
 * <p>Rule: Allow only one membership change at a time. The log therefore has at most one
 * uncommitted configuration.
 */
final class MembershipChangeDriver {
  private static final long NO_REQUEST = -1;

  /** The leader's view of its log and its followers. */
  interface LeaderContext {
    /** Returns the configurations in the leader's log. */
    ConfigurationHistory configurations();

    /** Returns the last slot known to be committed. */
    long commit();

    /** Returns the last slot of the log. */
    long lastSlot();

    /** Returns the last slot that is durable on a replica, or 0 if the replica is unknown. */
    long match(NodeId node);

    /** Returns true if the replica is the leader or has responded recently. */
    boolean isAlive(NodeId node, Now now);

    /** Returns true unless the replica has reported that it cannot serve. */
    boolean canServe(NodeId node);

    /** Returns true if the replica has applied the slot, can serve, and has free disk space. */
    boolean servesAt(NodeId node, long slot);
  }

  private final LeaderContext leader;
  private final long lagMax;
  private long pendingRequestId = NO_REQUEST;

  /**
   * Creates an instance for a newly elected leader.
   *
   * @param lagMax how many slots a healthy follower may lag under load
   */
  MembershipChangeDriver(LeaderContext leader, long lagMax) {
    this.leader = leader;
    this.lagMax = lagMax;
  }

  /**
   * Returns the reason for rejecting a change, or null if it can start.
   *
   * @param ready false if the leader was just elected, is transferring leadership or cannot append
   *     entries
   */
  @Nullable Refusal refusal(ChangeRequest request, boolean ready, Now now) {
    if (!ready) {
      return Refusal.of(
          RefusalCode.OVERLOADED, "the leader was just elected or is stepping down; try again");
    }
    Configuration current = leader.configurations().current();
    if (!isCommitted()) {
      return Refusal.of(
          RefusalCode.OVERLOADED, "the previous membership change is not committed yet; try again");
    }
    if (request.from() != null && !current.equals(request.from())) {
      return Refusal.of(
          RefusalCode.UNSUPPORTED,
          "the membership changed concurrently and is now "
              + current
              + ". Review the new membership and try again");
    }
    String objection =
        MembershipChangeRules.rejectionReason(
            current,
            request.change(),
            request.forced(),
            node -> leader.isAlive(node, now) && leader.canServe(node));
    return objection == null ? null : Refusal.of(RefusalCode.UNSUPPORTED, objection);
  }

  /**
   * Starts a membership change and returns the first configuration to append. The admin request
   * completes once that configuration is committed.
   */
  Configuration begin(long requestId, ChangeRequest request) {
    pendingRequestId = requestId;
    return MembershipChangeRules.firstStep(leader.configurations().current(), request.change());
  }

  private boolean isCommitted() {
    return leader.configurations().slot() <= leader.commit();
  }

  /** Returns the configuration that enters or leaves joint consensus, or null if no step is due. */
  @Nullable Configuration next(Now now) {
    if (!isCommitted()) {
      return null;
    }
    Configuration current = leader.configurations().current();
    return current.isJoint()
        ? MembershipChangeRules.leaveJoint(current)
        : MembershipChangeRules.next(current, node -> hasCaughtUp(node, now));
  }

  /**
   * Returns true if the replica is alive, has applied the current configuration and is within the
   * lag limit. Rule: Promote only a member that can serve.
   */
  private boolean hasCaughtUp(NodeId node, Now now) {
    long slot = leader.configurations().slot();
    long match = leader.match(node);
    return leader.isAlive(node, now)
        && match >= slot
        && leader.lastSlot() - match <= lagMax
        && leader.servesAt(node, slot);
  }

  /** Completes the pending admin request if its membership change has been committed. */
  void completeIfCommitted(Effects out) {
    if (pendingRequestId != NO_REQUEST && isCommitted()) {
      out.adminDone(pendingRequestId, null);
      pendingRequestId = NO_REQUEST;
    }
  }

  /**
   * Reports a pending change as indeterminate when the leader steps down. The next leader may still
   * commit it.
   */
  void onStepDown(Effects out) {
    if (pendingRequestId != NO_REQUEST) {
      out.adminDone(
          pendingRequestId,
          Refusal.of(
              RefusalCode.INDETERMINATE,
              "leadership was lost before the change was committed. Run"
                  + " 'quorate admin members' to check the current membership"));
      pendingRequestId = NO_REQUEST;
    }
  }

  /** Returns true if no change can advance until an unreachable member returns. */
  boolean isIdle(Predicate<NodeId> reachable) {
    Configuration current = leader.configurations().current();
    return !current.isJoint() && MembershipChangeRules.next(current, reachable) == null;
  }
}
