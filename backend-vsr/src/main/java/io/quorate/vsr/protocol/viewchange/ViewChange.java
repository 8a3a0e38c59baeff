// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.LogReadIdGenerator;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.message.VsrMessage;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import io.quorate.vsr.protocol.group.GroupConfiguration;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Implements the view change protocol (VRR §4.2), in which a replica votes for a new view, enters
 * that view and installs its log. The caller creates the primary's state once this replica may
 * serve as primary.
 *
 * <p>Voting does not change the voter's view. A replica advances only on a quorum of votes, or when
 * it receives a message from a later view. A replica that cannot receive messages therefore cannot
 * force repeated view changes.
 */
public final class ViewChange {
  private final VsrLog log;
  private final GroupConfiguration group;
  private final SoftState state;
  private final ViewChangeVotes votes;
  private final boolean leaseReads;
  private final BackupLease lease;
  private final ViewChangeTimer timer;
  private final LogInstaller installer;
  private final DoViewChangeCollector collector;
  private final long heartbeatNanos;
  private long resendNanos = Long.MAX_VALUE;

  /** The view that this replica is voting for, or 0 for none. */
  private long proposedView;

  /** Creates the view change state when the replica starts. */
  public ViewChange(
      VsrConfig config,
      VsrLog log,
      GroupConfiguration group,
      SoftState state,
      LogReadIdGenerator readIds,
      AdaptiveTimeout timeout,
      RandomGenerator random) {
    this.log = log;
    this.group = group;
    this.state = state;
    this.votes = new ViewChangeVotes(config.viewChangeTimeoutMinNanos());
    this.leaseReads = config.safeguards().leaseReads();
    this.lease = new BackupLease(config);
    this.timer = new ViewChangeTimer(config, timeout, random);
    this.installer = new LogInstaller(log, readIds);
    this.collector = new DoViewChangeCollector(log, group, state, installer);
    this.heartbeatNanos = config.timing().heartbeatInterval().toNanos();
  }

  /** Determines the initial status from the restored state. */
  public void start(Now now, Effects out) {
    // Assume that a lease is active, because this replica may have granted one just before it
    // restarted.
    lease.renew(now);
    timer.start(now);
    if (log.isRecovering()) {
      state.transitionTo(
          recoveryStatus(),
          null,
          log.recoveryCounts().diskLost()
              ? "the disk was lost; this replica is excluded from quorums until enough peers report"
                  + " the current view"
              : "the log tail may have been lost; this replica is excluded from quorums until a"
                  + " primary sends its log");
      reportRole(out);
    } else if (log.lastNormalView() < log.view()) {
      state.transitionTo(ViewStatus.VIEW_CHANGE, null, "restarted during a view change");
      reportRole(out);
      sendDoViewChange(now);
    } else if (group.isPrimaryOf(log.view())) {
      // A restarted primary may have lost ops that it had already sent to backups.
      // Rule: Never resume as primary in the same view after a restart.
      stepDown("restarted as the primary of view " + log.view(), now, out);
    } else {
      state.transitionTo(ViewStatus.BACKUP, null, "restarted as a backup");
      reportRole(out);
    }
  }

  private ViewStatus recoveryStatus() {
    return log.recoveryCounts().diskLost() ? ViewStatus.RECOVERING : ViewStatus.RECOVERING_HEAD;
  }

  /** Updates the reported status and reason of a recovering replica. */
  public void updateRecoveryStatus(String reason, Effects out) {
    if (!reason.equals(state.reason()) || state.status() != recoveryStatus()) {
      state.transitionTo(recoveryStatus(), state.primary(), reason);
      reportRole(out);
    }
  }

  /** Returns the time at which {@link #onTick} must next be called. */
  public long deadlineNanos() {
    long due = Math.min(resendNanos, lease.deadlineNanos());
    return state.status() == ViewStatus.PRIMARY ? due : Math.min(due, timer.deadlineNanos());
  }

  /** Handles the view-change timeout, lease expiry and retransmissions. */
  public void onTick(Now now, Effects out) {
    long nowNanos = now.monotonicNanos();
    long postponedView = lease.viewToEnter(now);
    if (postponedView != 0) {
      enter(postponedView, "a peer is in view " + postponedView, now, out);
    }
    if (state.status() == ViewStatus.BACKUP) {
      timer.extendAfterProcessPause(now);
    }
    if (nowNanos >= timer.deadlineNanos() && state.status() != ViewStatus.PRIMARY) {
      timer.restart(now);
      if (state.primary() != null && timer.isPrimaryLost(now)) {
        // An isolated replica never leaves its view, and must not appear to be up to date.
        state.transitionTo(state.status(), null, "lost contact with the primary");
        reportRole(out);
      }
      if (!log.isRecovering() && group.isVoter(group.self())) {
        out.trace(
            new Trace.Noted(
                "vsr §4.2 view change", "timed out waiting for the primary of view " + log.view()));
        proposeView(Math.max(proposedView, log.view() + 1), now, out);
      }
    }
    if (nowNanos >= resendNanos) {
      resendNanos = Long.MAX_VALUE;
      if (proposedView > log.view()) {
        proposeView(proposedView, now, out);
      }
      if (state.status() == ViewStatus.VIEW_CHANGE && log.lastNormalView() < log.view()) {
        resendDoViewChange(now, out);
      }
    }
  }

  /** Handles a closed connection, which may indicate that the primary has died. */
  public void onDisconnected(NodeId peer, Now now) {
    if (state.status() == ViewStatus.BACKUP && peer.equals(state.primary())) {
      timer.onDisconnected(now);
    }
  }

  /**
   * Returns true if this replica must delay entering the message's view because the current primary
   * may hold a lease.
   */
  public boolean postponeViewIfLeaseActive(NodeId from, VsrMessage message, Now now) {
    return state.status() != ViewStatus.PRIMARY
        && lease.postponeViewIfActive(from, message, group.primaryOf(log.view()), now);
  }

  /** Returns true if this replica will enter a later view as soon as the lease expires. */
  public boolean hasPostponedView() {
    return lease.hasPostponedView();
  }

  /** Sends StartViewChange, and enters the view if a quorum has voted for it (VRR §4.2 step 1). */
  public void proposeView(long view, Now now, Effects out) {
    Check.that(
        view > log.view(),
        "proposed view %s must be greater than current view %s",
        view,
        log.view());
    proposedView = view;
    resendNanos = Math.min(resendNanos, now.monotonicNanos() + heartbeatNanos);
    // A primary that is stepping down sets this flag, so that backups join the view change without
    // waiting for their timeout. This is safe because the primary has already given up its lease.
    // However, if it has not started the view, it may still do so after a restart.
    boolean mayGetLease = leaseReads && log.lastNormalView() < log.view();
    boolean yields =
        !mayGetLease
            && group.isPrimaryOf(log.view())
            && (collector.isAbandoned() || state.status() == ViewStatus.PRIMARY);
    StartViewChange vote = new StartViewChange(log.view(), view, yields);
    for (NodeId other : group.otherVoters()) {
      log.send(new Outgoing(other, vote), out);
    }
    enterViewIfQuorum(now, out);
  }

  /** Returns true if this replica is voting for a later view. */
  public boolean isProposingView() {
    return proposedView != 0;
  }

  /** Stops voting for a later view and discards the votes received. */
  public void withdrawVote() {
    proposedView = 0;
    votes.clear();
  }

  /**
   * Handles another replica's vote for a later view. Rule: Stay in the current view when voting for
   * a view change.
   */
  public void onStartViewChange(NodeId from, StartViewChange vote, Now now, Effects out) {
    if (log.isRecovering()) {
      out.trace(new Trace.Ignored(from, vote.name(), "the local log tail may have been lost"));
      return;
    }
    if (!group.isVoter(from) || !group.isVoter(group.self())) {
      out.trace(new Trace.Ignored(from, vote.name(), "learners do not vote"));
      return;
    }
    votes.record(from, vote.proposed(), now.monotonicNanos());
    boolean shouldJoin =
        (vote.yields() && from.equals(group.primaryOf(log.view())))
            || (state.status() != ViewStatus.PRIMARY && timer.isPrimaryUnresponsive(now));
    if (shouldJoin && proposedView != vote.proposed() && vote.proposed() > proposedView) {
      proposeView(vote.proposed(), now, out);
    } else {
      enterViewIfQuorum(now, out);
    }
  }

  private void enterViewIfQuorum(Now now, Effects out) {
    if (proposedView > log.view()
        && 1 + votes.count(proposedView, now.monotonicNanos()) >= group.quorums().viewChange()) {
      enter(proposedView, "a quorum voted for view " + proposedView, now, out);
    }
  }

  /** Enters a later view, whose log is not known yet (VRR §4.2 step 2). */
  public void enter(long view, String reason, Now now, Effects out) {
    log.enterView(view);
    lease.end(now);
    withdrawVote();
    installer.reset();
    collector.reset();
    timer.onViewEntered(now);
    state.transitionTo(
        log.isRecovering() ? recoveryStatus() : ViewStatus.VIEW_CHANGE, null, reason);
    reportRole(out);
    if (!log.isRecovering()) {
      sendDoViewChange(now);
    }
  }

  /** Steps down as primary and proposes the next view, so that another replica can take over. */
  public void stepDown(String reason, Now now, Effects out) {
    state.transitionTo(ViewStatus.VIEW_CHANGE, null, reason);
    reportRole(out);
    timer.restart(now);
    collector.abandon();
    proposeView(log.view() + 1, now, out);
  }

  /**
   * Records a message from the primary of the current view.
   *
   * @param pauseNanos the extra delay before the primary's next heartbeat
   */
  public void onPrimaryContact(NodeId from, long pauseNanos, Now now, Effects out) {
    Check.that(
        from.equals(group.primaryOf(log.view())),
        "%s is not the primary of view %s",
        from,
        log.view());
    withdrawVote();
    lease.renew(now);
    if (state.status() == ViewStatus.BACKUP) {
      timer.resetBackoff();
    }
    timer.onPrimaryContact(log.view(), pauseNanos, now);
    if (!from.equals(state.primary())) {
      state.transitionTo(state.status(), from, "discovered the primary of view " + log.view());
      reportRole(out);
    }
  }

  /** Reports this replica's log to the new primary once that log is durable. */
  private void sendDoViewChange(Now now) {
    resendNanos = Math.min(resendNanos, now.monotonicNanos() + heartbeatNanos);
    NodeId primary = group.primaryOf(log.view());
    if (primary.equals(group.self())) {
      return;
    }
    log.release(new Outgoing(primary, messageForNewPrimary()));
  }

  /**
   * Returns the message to send to the new primary: DoViewChange if this replica is a voter, or
   * RequestStartView if it is a learner, whose log does not count toward the quorum.
   */
  private VsrMessage messageForNewPrimary() {
    return group.isVoter(group.self())
        ? collector.buildDoViewChange()
        : new RequestStartView(log.view(), 0);
  }

  private void resendDoViewChange(Now now, Effects out) {
    resendNanos = Math.min(resendNanos, now.monotonicNanos() + heartbeatNanos);
    NodeId primary = group.primaryOf(log.view());
    if (log.isFullyDurable() && !primary.equals(group.self())) {
      out.send(new Outgoing(primary, messageForNewPrimary()));
    } else if (primary.equals(group.self()) && !isProposingView()) {
      // A voter that missed the votes would otherwise learn of this view only when the
      // others leave it. Every release enters the view of this message, and then ignores it.
      for (NodeId other : group.otherVoters()) {
        log.send(new Outgoing(other, new RequestStartView(log.view(), 0)), out);
      }
    }
  }

  /** Handles a DoViewChange as the new primary (VRR §4.2 step 3). */
  public void onDoViewChange(NodeId from, DoViewChange change, Now now, Effects out) {
    if (collector.add(from, change, out)) {
      choose(now, out);
    }
  }

  /** Counts the new primary's own log towards the quorum once it is durable. */
  public void onDurable(Now now, Effects out) {
    if (collector.addLocalLog()) {
      choose(now, out);
    }
  }

  /**
   * Resumes log selection with an entry read from disk. Returns false if the disk read was started
   * by another component.
   */
  public boolean onLoaded(long id, List<Entry> entries, Now now, Effects out) {
    if (!installer.onLoaded(id, entries)) {
      return false;
    }
    choose(now, out);
    return true;
  }

  private void choose(Now now, Effects out) {
    if (!collector.choose(out)) {
      proposeView(log.view() + 1, now, out);
    }
  }

  /**
   * Returns true if this replica, as the new primary, has selected the log for its view but is
   * still fetching or persisting it.
   */
  public boolean isCompletingLog() {
    return collector.isCompletingLog();
  }

  /** Returns true if the entire selected log is durable locally, so the view can start. */
  public boolean canStartView() {
    return collector.canStartView();
  }

  /** Returns the highest commit-number in the DoViewChange messages. */
  public long commit() {
    return collector.commit();
  }

  /**
   * Returns a peer from which the op can be fetched, or null if there is none. Peers are chosen in
   * round-robin order, starting after {@code previousPeer}.
   */
  public @Nullable NodeId findPeerWithOp(long op, @Nullable NodeId previousPeer) {
    return collector.findPeerWithOp(op, previousPeer);
  }

  /** Completes the view change and makes this replica the primary. */
  public void lead(Now now, Effects out) {
    Check.that(
        canStartView(),
        "cannot become the primary of view %s before its log is complete and durable",
        log.view());
    resendNanos = Long.MAX_VALUE;
    withdrawVote();
    timer.resetBackoff();
    collector.clearMessages();
    state.transitionTo(ViewStatus.PRIMARY, group.self(), "installed the log of view " + log.view());
    reportRole(out);
  }

  /**
   * Installs the log from the primary's StartView (VRR §4.2 step 5).
   *
   * @return true if it was installed; false if a snapshot or a disk read is needed first, or the
   *     replica is halting
   */
  public boolean onStartView(StartView start, Effects out) {
    NodeId primary = group.primaryOf(log.view());
    return installer.install(start.log(), primary, out) == LogInstaller.Outcome.INSTALLED;
  }

  /** Becomes a backup. The local log must be a prefix of the view's log. */
  public void becomeBackup(NodeId primary, String reason, Now now, Effects out) {
    resendNanos = Long.MAX_VALUE;
    state.transitionTo(ViewStatus.BACKUP, primary, reason);
    timer.onBecomeBackup(now);
    reportRole(out);
  }

  /** Reports the current role, view and primary to the runtime. */
  public void reportRole(Effects out) {
    out.role(new RoleChange(state.status().role(), log.view(), state.primary(), state.reason()));
  }

  /** Moves the timer as if a sleeping primary had sent a heartbeat at the given time. */
  public void onPrimaryAlive(long atNanos) {
    timer.onPrimaryAlive(atNanos);
  }
}
