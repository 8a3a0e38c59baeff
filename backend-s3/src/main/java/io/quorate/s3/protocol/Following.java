// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.S3Config;
import io.quorate.s3.layout.Root;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.claim.Claim;
import io.quorate.s3.protocol.claim.Founding;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.members.Registry;
import io.quorate.s3.protocol.members.Roster;
import io.quorate.s3.protocol.store.Agenda;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.RootView;
import io.quorate.s3.protocol.store.Site;
import io.quorate.s3.protocol.store.Store;
import io.quorate.s3.protocol.tail.Puller;
import io.quorate.s3.protocol.tail.SnapshotDownload;
import org.jspecify.annotations.Nullable;

/**
 * The behaviour of a replica that owns no epoch (phases COLD to CASING). It reads the log, serves
 * follower reads and takes over when the leader fails.
 *
 * <p>Invariant: a {@link Claim} exists only in SEALING or CASING, and everything it depends on was
 * read after its root.
 */
final class Following implements Claim.Candidate {
  private final Store store;
  private final Site site;
  private final RootView view;
  private final RootReader reader;
  private final Agenda agenda;
  private final S3Log log;
  private final Registry registry;
  private final Roster roster;
  private final SoftState state;
  private final RoleSwitch roles;
  private final LeaderContact contact;
  private final LogIntake intake;
  private final FollowerReads reads;
  private final HandoverNotice notice;
  private final Credit credit;
  private long round;
  private @Nullable Suspicion suspicion;
  private @Nullable Claim claim;
  private boolean asking;

  Following(
      Store store, S3Log log, Registry registry, Roster roster, SoftState state, RoleSwitch roles) {
    this.store = store;
    this.registry = registry;
    this.roster = roster;
    this.site = store.site();
    this.view = store.view();
    this.reader = store.reader();
    this.agenda = store.agenda();
    this.log = log;
    this.state = state;
    this.roles = roles;
    this.contact = new LeaderContact(site, roster, registry, log);
    this.intake = new LogIntake(store, log, state, contact, roles, this::onEnd);
    this.reads = new FollowerReads(site, view, state);
    this.notice = new HandoverNotice(agenda);
    this.credit = new Credit(site.config().requests().getBytesInFlightMax());
  }

  /** Reads the root at process startup. */
  void start(Now now, Effects out) {
    state.become(Phase.COLD, 0, null, "reading the root", out);
    reader.ask((sentNanos, then, effects) -> onFirstRoot(then, effects), now, out);
  }

  private void onFirstRoot(Now now, Effects out) {
    if (view.root() != null) {
      settle("found an existing group", now, out);
      return;
    }
    state.become(Phase.BOOTSTRAP, 0, null, "no root found, creating the group", out);
    new Founding(store, this::onFounded, now).send(now, out);
  }

  private void onFounded(Now now, Effects out) {
    Root root = view.known();
    boolean mine = root.leader().incarnation().equals(site.incarnation());
    if (mine && root.version() == 1) {
      win(0, now, out);
    } else {
      settle("another replica created the group", now, out);
    }
  }

  /** Follows the leader in the latest known root, or claims a new epoch if it names this node. */
  private void settle(String why, Now now, Effects out) {
    Root root = view.known();
    if (root.leader().node().equals(site.self())) {
      // Requests still in flight from that process must be treated as those of another writer.
      // Rule: Take a new epoch at each start.
      claim("epoch " + root.epoch() + " was previously led by this node", now, out);
    } else {
      follow(why, now, out);
    }
  }

  private void follow(String why, Now now, Effects out) {
    moveOn();
    claim = null;
    Root root = view.known();
    NodeId node = root.leader().node();
    contact.begin(now);
    state.become(Phase.FOLLOWER, root.epoch(), node.equals(site.self()) ? null : node, why, out);
    intake.begin(now, out);
  }

  /** Resumes following after this replica's own epoch has ended. */
  void resume(long epoch, @Nullable Handover handover, String why, Now now, Effects out) {
    Root root = view.known();
    if (handover != null) {
      long end = log.committed().slot() + 1;
      follow("transferred leadership to " + handover.successor(), now, out);
      long patience = site.config().timing().failureTimeout().toNanos();
      notice.begin(handover, epoch, end, patience, now);
    } else if (root.epoch() > epoch) {
      settle(why, now, out);
    } else {
      follow(why, now, out);
      // The replica that wrote the seal may have crashed, and the epoch accepts no more writes.
      later(
          site.jitterNanos(site.config().timing().rankStagger().toNanos()),
          now,
          (then, more) ->
              claim("epoch " + epoch + " is sealed and no replica has taken over", then, more));
    }
  }

  /** Invalidates the pending callbacks and ends any suspicion in progress. */
  private void moveOn() {
    round++;
    Suspicion running = suspicion;
    if (running != null) {
      running.end();
      suspicion = null;
    }
  }

  /** Schedules an action that runs only if this replica still follows the same leader. */
  private void later(long nanos, Now now, Agenda.Action what) {
    long asked = round;
    agenda.at(
        now.monotonicNanos() + nanos,
        (then, out) -> {
          if (round == asked && state.phase() == Phase.FOLLOWER) {
            what.run(then, out);
          }
        });
  }

  /**
   * Suspects the leader early when its connection breaks. If its process has died, there is no need
   * to wait for the failure timeout; a live leader is heard again within a heartbeat or two.
   */
  void onDisconnected(NodeId peer, Now now) {
    Root root = view.root();
    if (root != null
        && state.phase() == Phase.FOLLOWER
        && peer.equals(root.leader().node())
        && contact.breaks(now)) {
      S3Config.Timing timing = site.config().timing();
      long rank = roster.rank(root.leader().node());
      long wait = timing.heartbeatInterval().toNanos() + rank * timing.rankStagger().toNanos();
      later(wait, now, this::suspectMissing);
    }
  }

  private void suspectMissing(Now now, Effects out) {
    if (contact.isMissing()) {
      suspect("lost the connection to the leader and received no heartbeat", now, out);
    }
  }

  private void suspect(String why, Now now, Effects out) {
    moveOn();
    intake.stop();
    state.enter(Phase.SUSPECT, why);
    Suspicion begun = new Suspicion(store, log, intake);
    suspicion = begun;
    begun.begin(roster, now, out);
  }

  /** Records direct or indirect evidence that the leader is alive. */
  private void trust(String why, Now now) {
    contact.lives(now);
    if (state.phase() == Phase.SUSPECT) {
      moveOn();
      state.enter(Phase.FOLLOWER, why);
    }
  }

  private void hear(String why, Now now) {
    contact.heard(now);
    trust(why, now);
  }

  private void claim(String why, Now now, Effects out) {
    moveOn();
    long asked = round;
    long epoch = view.known().epoch();
    claim = null;
    intake.stop();
    state.become(Phase.SEALING, epoch, null, why, out);
    reader.ask(
        (sentNanos, then, effects) -> {
          if (round != asked) {
            return;
          }
          if (view.known().epoch() != epoch) {
            settle("epoch " + view.known().epoch() + " has started", then, effects);
            return;
          }
          claim = new Claim(store, log, this);
          intake.readToEnd(then, effects);
        },
        now,
        out);
  }

  @Override
  public void onCasing(Now now, Effects out) {
    state.enter(Phase.CASING, state.reason());
  }

  @Override
  public void onWon(long leaseMillis, Now now, Effects out) {
    win(leaseMillis, now, out);
  }

  private void win(long leaseMillis, Now now, Effects out) {
    moveOn();
    claim = null;
    intake.stop();
    reads.refuseAll(Refusal.notLeader(null), out);
    notice.end(
        Refusal.of(
            RefusalCode.NOT_READY,
            "leadership transfer failed: this replica became the leader again"),
        out);
    roles.onWon(leaseMillis, now, out);
  }

  @Override
  public void onLost(String why, Now now, Effects out) {
    claim = null;
    intake.stop();
    settle(why, now, out);
  }

  /**
   * Handles a newer root. This is no evidence that the leader is alive: the root is read so rarely
   * that its writer may have died long ago.
   */
  void onNewRoot(Now now, Effects out) {
    Root root = view.known();
    notice.onEpoch(root.epoch(), out);
    Claim running = claim;
    if (running != null) {
      running.onNewRoot(now, out);
      return;
    }
    if (state.phase() != Phase.FOLLOWER && state.phase() != Phase.SUSPECT) {
      return; // the callback of the pending root read handles it
    }
    if (root.epoch() > state.epoch()) {
      settle("epoch " + root.epoch() + " is led by " + root.leader().node(), now, out);
    }
  }

  /** Called when the log has been read to its end; see {@link Puller.Follower#onEnd}. */
  private void onEnd(boolean sealed, long sentNanos, Now now, Effects out) {
    reads.onEnd(sentNanos, log.committed().slot(), now, out);
    Claim running = claim;
    Suspicion doubt = suspicion;
    if (running != null) {
      running.onEnd(sealed, now, out);
    } else if (doubt == null) {
      intake.pollLater(now);
    } else if (doubt.isDeciding()) {
      decide(doubt, now, out);
    }
  }

  private void decide(Suspicion doubt, Now now, Effects out) {
    boolean quiet = contact.isMissing() || contact.isQuiet(now);
    if (quiet && !doubt.logHasGrown()) {
      claim(state.reason(), now, out);
      return;
    }
    moveOn();
    state.enter(Phase.FOLLOWER, "no heartbeat from the leader, but the log is growing");
    out.trace(new Trace.Noted("s3 no takeover", state.reason()));
    if (contact.isMissing()) {
      // That may have been the leader's last write. Check again soon: a live leader keeps writing.
      long soon = site.config().timing().heartbeatInterval().toNanos() / 5;
      later(soon, now, this::suspectMissing);
    }
  }

  SnapshotDownload download() {
    return intake.download();
  }

  /** Called when the state machine has applied more entries. */
  void onApplied(Now now, Effects out) {
    intake.onLogMoved(now, out);
  }

  void onMessage(NodeId from, S3Message message, Now now, Effects out) {
    if (state.phase() == Phase.COLD || state.phase() == Phase.BOOTSTRAP) {
      return; // the root must be read first
    }
    long epoch = view.known().epoch();
    if (message.epoch() > epoch) {
      askRoot(now, out);
    }
    switch (message) {
      case S3Message.Push push -> onPush(from, push, now, out);
      case S3Message.Heartbeat beat -> onHeartbeat(from, beat, now, out);
      case S3Message.HandOver order -> onHandOver(from, order, now, out);
      case S3Message.Ping ping -> {
        boolean heard =
            ping.epoch() == epoch
                && state.phase() == Phase.FOLLOWER
                && !contact.isMissing()
                && contact.isHeard(now);
        out.send(new Outgoing(from, new S3Message.Pong(epoch, heard)));
      }
      case S3Message.Pong pong -> {
        if (pong.heard() && pong.epoch() == epoch) {
          trust(from + " is still in contact with the leader", now);
        }
      }
      case S3Message.ReadIndexReply reply -> reads.onReply(from, reply, now, out);
      case S3Message.PushCredit ignored -> ignore(from, message, out);
      case S3Message.ReadIndex ignored -> ignore(from, message, out);
    }
  }

  private static void ignore(NodeId from, S3Message message, Effects out) {
    out.trace(new Trace.Ignored(from, message.name(), "this replica is not the leader"));
  }

  private void askRoot(Now now, Effects out) {
    if (!asking) {
      asking = true;
      reader.ask((sentNanos, then, effects) -> asking = false, now, out);
    }
  }

  private boolean isLeader(NodeId from, long epoch) {
    Root root = view.known();
    return epoch == root.epoch() && from.equals(root.leader().node());
  }

  private void onPush(NodeId from, S3Message.Push push, Now now, Effects out) {
    if (isLeader(from, push.epoch())) {
      hear("received a message from the leader", now);
    }
    if (intake.take(from, push, now, out)) {
      if (credit.take(push.entry().sizeBytes())) {
        sendCredit(from, out);
      }
      intake.onLogMoved(now, out);
    }
  }

  private void sendCredit(NodeId to, Effects out) {
    out.send(new Outgoing(to, credit.renew(view.known().epoch(), log, registry.registers())));
  }

  private void onHeartbeat(NodeId from, S3Message.Heartbeat beat, Now now, Effects out) {
    sendCredit(from, out); // also notifies a stale leader of the newer epoch
    if (!isLeader(from, beat.epoch())) {
      return;
    }
    hear("received a message from the leader", now);
    registry.compare(beat.members(), now, out);
    intake.onHeartbeat(beat.committed(), now, out);
  }

  private void onHandOver(NodeId from, S3Message.HandOver order, Now now, Effects out) {
    if (!isLeader(from, order.epoch())) {
      return;
    }
    hear("the leader is transferring leadership", now);
    if (order.successor().equals(site.self()) && state.phase() == Phase.FOLLOWER) {
      claim("leadership transfer from " + from, now, out);
    }
  }

  void onRead(long readId, ReadConsistency consistency, Now now, Effects out) {
    boolean waits = reads.add(readId, consistency, log.committed().slot(), now, out);
    if (waits && state.phase() == Phase.FOLLOWER && !intake.download().active()) {
      intake.readToEnd(now, out);
    }
  }

  /** Runs periodic work, once per heartbeat interval. */
  void pulse(Now now, Effects out) {
    reads.tick(now, out);
    if (view.root() == null) {
      return;
    }
    S3Config.Timing timing = site.config().timing();
    long nowNanos = now.monotonicNanos();
    if (nowNanos - reader.answeredNanos() >= timing.rootPollInterval().toNanos()) {
      askRoot(now, out);
    }
    if (state.phase() != Phase.FOLLOWER) {
      return;
    }
    if (intake.isIdle() && (contact.isSilent(now) || reads.waitForEnd())) {
      intake.readToEnd(now, out);
    }
    Root root = view.known();
    boolean unheard = !contact.isHeard(now);
    if (unheard) {
      registry.missLeader(now, out);
    }
    if (!site.address().isEmpty() && (unheard || registry.leaderLags())) {
      out.send(new Outgoing(root.leader().node(), new S3Message.Ping(root.epoch())));
    }
    watch(now, out);
  }

  /** Suspects the leader as soon as its timeout expires. */
  private void watch(Now now, Effects out) {
    long left = contact.leftNanos(view.known(), now);
    if (left <= 0) {
      suspect("no heartbeat from the leader within the failure timeout", now, out);
    } else if (left < site.config().timing().heartbeatInterval().toNanos()) {
      later(left, now, this::watch);
    }
  }
}
