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
import io.quorate.core.quorum.LoadIds;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.message.VsrMessage;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StartViewChange;
import io.quorate.vsr.protocol.group.Group;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Votes for another view, enters it, and takes its log (VRR §4.2). Says when this replica may serve
 * as primary; what a primary then does is not its business.
 *
 * <p>A vote changes nothing at the voter: only a quorum of votes moves a replica on, or a message
 * of a view to which such a quorum has moved others. So a replica that hears nothing cannot drag
 * the group from view to view.
 */
public final class ViewChange {
  private final VsrLog log;
  private final Group group;
  private final SoftState state;
  private final Votes votes;
  private final LeasePromise promise;
  private final PrimaryWatch watch;
  private final LogInstaller installer;
  private final LogGathering gathering;
  private final long heartbeatNanos;
  private long resendNanos = Long.MAX_VALUE;

  /** The view that this replica asks for; 0: none. */
  private long campaign;

  /** Works on the given log and state. */
  public ViewChange(
      VsrConfig config,
      VsrLog log,
      Group group,
      SoftState state,
      LoadIds loads,
      AdaptiveTimeout patience,
      RandomGenerator random) {
    this.log = log;
    this.group = group;
    this.state = state;
    this.votes = new Votes(config.patienceMinNanos());
    this.promise = new LeasePromise(config);
    this.watch = new PrimaryWatch(config, patience, random);
    this.installer = new LogInstaller(log, loads);
    this.gathering = new LogGathering(log, group, state, installer);
    this.heartbeatNanos = config.timing().heartbeatInterval().toNanos();
  }

  /** Takes its place after a restart. */
  public void start(Now now, Effects out) {
    // With leases, a promise may have been made just before the restart.
    promise.renew(now);
    watch.start(now);
    if (log.muted()) {
      state.become(
          mutedStatus(),
          null,
          log.incarnations().diskLost()
              ? "its disk was lost; it takes part in nothing until enough others have told it where"
                  + " the group is"
              : "entries at the end of the log may be lost; it takes part"
                  + " in nothing until a primary has told it the end");
      announce(out);
    } else if (log.lastNormalView() < log.view()) {
      state.become(Status.VIEW_CHANGE, null, "restarted during a view change");
      announce(out);
      sendLog(now);
    } else if (group.leads(log.view())) {
      // What it had prepared may be lost, and others may have it.
      // Rule: Never lead a view twice.
      abdicate("restarted as the primary of view " + log.view(), now, out);
    } else {
      state.become(Status.BACKUP, null, "restarted as a backup");
      announce(out);
    }
  }

  private Status mutedStatus() {
    return log.incarnations().diskLost() ? Status.RECOVERING : Status.RECOVERING_HEAD;
  }

  /** Says anew why a replica that takes part in nothing waits. */
  public void explain(String why, Effects out) {
    if (!why.equals(state.reason()) || state.status() != mutedStatus()) {
      state.become(mutedStatus(), state.primary(), why);
      announce(out);
    }
  }

  /** When {@link #onTick} is due. */
  public long deadlineNanos() {
    long due = Math.min(resendNanos, promise.deadlineNanos());
    return state.status() == Status.PRIMARY ? due : Math.min(due, watch.deadlineNanos());
  }

  /** Whether patience has ended, or something must be said again. */
  public void onTick(Now now, Effects out) {
    long nowNanos = now.monotonicNanos();
    long later = promise.viewToEnter(now);
    if (later != 0) {
      enter(later, "others are in view " + later, now, out);
    }
    if (state.status() == Status.BACKUP) {
      watch.allowForOversleeping(now);
    }
    if (nowNanos >= watch.deadlineNanos() && state.status() != Status.PRIMARY) {
      watch.restart(now);
      if (!log.muted() && group.votes(group.self())) {
        out.trace(
            new Trace.Noted(
                "vsr §4.2 view change", "heard no primary of view " + log.view() + " in time"));
        propose(Math.max(campaign, log.view() + 1), now, out);
      }
    }
    if (nowNanos >= resendNanos) {
      resendNanos = Long.MAX_VALUE;
      if (campaign > log.view()) {
        propose(campaign, now, out);
      }
      if (state.status() == Status.VIEW_CHANGE && log.lastNormalView() < log.view()) {
        sendLogAgain(now, out);
      }
    }
  }

  /** The connection to another replica broke. */
  public void onDisconnected(NodeId peer, Now now) {
    if (state.status() == Status.BACKUP && peer.equals(state.primary())) {
      watch.onDisconnected(now);
    }
  }

  /** Whether a later view, of which a message tells, has to wait: a lease may rest on this one. */
  public boolean postpones(NodeId from, VsrMessage message, Now now) {
    return state.status() != Status.PRIMARY
        && promise.postpones(from, message, group.primaryOf(log.view()), now);
  }

  /** Whether it waits only for the end of a lease to enter a later view. */
  public boolean isLeaving() {
    return promise.hasViewWaiting();
  }

  /** Asks for a later view, and counts who does, too (VRR §4.2 step 1). */
  public void propose(long view, Now now, Effects out) {
    Check.that(view > log.view(), "view %s is proposed in view %s", view, log.view());
    campaign = view;
    resendNanos = Math.min(resendNanos, now.monotonicNanos() + heartbeatNanos);
    // A primary with a lease yields only once it has forfeited that.
    boolean yields =
        group.leads(log.view()) && (gathering.gaveUp() || state.status() == Status.PRIMARY);
    StartViewChange vote = new StartViewChange(log.view(), view, yields);
    for (NodeId other : group.otherVoters()) {
      log.send(new Outgoing(other, vote), out);
    }
    enterIfAgreed(now, out);
  }

  /** Whether this replica asks for another view. */
  public boolean campaigns() {
    return campaign != 0;
  }

  /** No longer asks for another view. */
  public void withdraw() {
    campaign = 0;
    votes.clear();
  }

  /** Another replica asks for a later view. Rule: Vote without changing the view. */
  public void onStartViewChange(NodeId from, StartViewChange vote, Now now, Effects out) {
    if (log.muted()) {
      out.trace(new Trace.Ignored(from, vote.name(), "the end of its own log is not certain"));
      return;
    }
    if (!group.votes(from) || !group.votes(group.self())) {
      out.trace(new Trace.Ignored(from, vote.name(), "a learner has no vote"));
      return;
    }
    votes.record(from, vote.proposed(), now.monotonicNanos());
    boolean willing =
        (vote.yields() && from.equals(group.primaryOf(log.view())))
            || (state.status() != Status.PRIMARY && watch.isQuiet(now));
    if (willing && campaign != vote.proposed() && vote.proposed() > campaign) {
      propose(vote.proposed(), now, out);
    } else {
      enterIfAgreed(now, out);
    }
  }

  private void enterIfAgreed(Now now, Effects out) {
    if (campaign > log.view()
        && 1 + votes.count(campaign, now.monotonicNanos()) >= group.quorums().viewChange()) {
      enter(campaign, "a quorum asked for view " + campaign, now, out);
    }
  }

  /** Enters a later view, whose log is not known yet (VRR §4.2 step 2). */
  public void enter(long view, String why, Now now, Effects out) {
    log.enterView(view);
    promise.end(now);
    withdraw();
    installer.reset();
    gathering.reset();
    watch.onView(now);
    state.become(log.muted() ? mutedStatus() : Status.VIEW_CHANGE, null, why);
    announce(out);
    if (!log.muted()) {
      sendLog(now);
    }
  }

  /** The replica was primary of its view and no longer is; nobody else can be, in this view. */
  public void abdicate(String why, Now now, Effects out) {
    state.become(Status.VIEW_CHANGE, null, why);
    announce(out);
    watch.restart(now);
    gathering.giveUp();
    propose(log.view() + 1, now, out);
  }

  /**
   * The primary of the current view spoke.
   *
   * @param pauseNanos how much later than usual it will speak again
   */
  public void hearPrimary(NodeId from, long pauseNanos, Now now, Effects out) {
    Check.that(
        from.equals(group.primaryOf(log.view())), "%s is not primary of view %s", from, log.view());
    withdraw();
    promise.renew(now);
    if (state.status() == Status.BACKUP) {
      watch.succeed();
    }
    watch.hear(log.view(), pauseNanos, now);
    if (!from.equals(state.primary())) {
      state.become(state.status(), from, "heard the primary of view " + log.view());
      announce(out);
    }
  }

  /** Sends, once all it says is durable, what this replica's log is. */
  private void sendLog(Now now) {
    resendNanos = Math.min(resendNanos, now.monotonicNanos() + heartbeatNanos);
    NodeId primary = group.primaryOf(log.view());
    if (primary.equals(group.self())) {
      return;
    }
    log.release(new Outgoing(primary, offer()));
  }

  /** The log of a learner counts for nothing: it only wants to know that of the view. */
  private VsrMessage offer() {
    return group.votes(group.self()) ? gathering.ownLog() : new RequestStartView(log.view(), 0);
  }

  private void sendLogAgain(Now now, Effects out) {
    resendNanos = Math.min(resendNanos, now.monotonicNanos() + heartbeatNanos);
    NodeId primary = group.primaryOf(log.view());
    if (log.settled() && !primary.equals(group.self())) {
      out.send(new Outgoing(primary, offer()));
    }
  }

  /** The log of another replica, for this one as the new primary (VRR §4.2 step 3). */
  public void onDoViewChange(NodeId from, DoViewChange change, Now now, Effects out) {
    if (gathering.add(from, change, out)) {
      choose(now, out);
    }
  }

  /** Something became durable; perhaps what this replica's own log says. */
  public void onDurable(Now now, Effects out) {
    if (gathering.addOwn()) {
      choose(now, out);
    }
  }

  /** Takes an entry that was read back; false if the load was not for this. */
  public boolean onLoaded(long id, List<Entry> entries, Now now, Effects out) {
    if (!installer.onLoaded(id, entries)) {
      return false;
    }
    choose(now, out);
    return true;
  }

  private void choose(Now now, Effects out) {
    if (!gathering.choose(out)) {
      propose(log.view() + 1, now, out);
    }
  }

  /** Whether the log of the view was chosen here and is being completed. */
  public boolean completing() {
    return gathering.completing();
  }

  /** Whether this replica has, durably, the whole log of the view that it is to lead. */
  public boolean mayLead() {
    return gathering.mayLead();
  }

  /** Last op known to be committed by those who gave their logs. */
  public long commit() {
    return gathering.commit();
  }

  /** Who can give an op of the log being completed; another one than {@code before}, if any. */
  public @Nullable NodeId holderOf(long op, @Nullable NodeId before) {
    return gathering.holderOf(op, before);
  }

  /** Becomes primary. */
  public void lead(Now now, Effects out) {
    Check.that(mayLead(), "view %s may not be led yet", log.view());
    resendNanos = Long.MAX_VALUE;
    withdraw();
    watch.succeed();
    gathering.end();
    state.become(Status.PRIMARY, group.self(), "has the log of view " + log.view());
    announce(out);
  }

  /**
   * Takes the log of the view from its primary (VRR §4.2 step 5).
   *
   * @return whether it is this replica's log now; if not, a part of it must come first
   */
  public boolean onStartView(StartView start, Effects out) {
    NodeId primary = group.primaryOf(log.view());
    return installer.install(start.log(), primary, out) == LogInstaller.Outcome.INSTALLED;
  }

  /** Has the log of the view, or the beginning of it, and follows its primary. */
  public void follow(NodeId primary, String why, Now now, Effects out) {
    resendNanos = Long.MAX_VALUE;
    state.become(Status.BACKUP, primary, why);
    watch.follow(now);
    announce(out);
  }

  /** Tells the runtime where this replica stands. */
  public void announce(Effects out) {
    out.role(new RoleChange(state.status().role(), log.view(), state.primary(), state.reason()));
  }
}
