// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.S3Config;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.election.GroupBootstrap;
import io.quorate.s3.protocol.election.TakeoverAttempt;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.members.MemberRegistry;
import io.quorate.s3.protocol.members.MembershipView;
import io.quorate.s3.protocol.replication.LogFetcher;
import io.quorate.s3.protocol.replication.SnapshotDownloader;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.TimerQueue;
import org.jspecify.annotations.Nullable;

/**
 * Implements the follower and candidate roles (phases {@code COLD} through {@code CASING}). It
 * reads the log, serves follower reads and takes over when the leader fails.
 *
 * <p>Invariant: a {@link TakeoverAttempt} exists only in SEALING or CASING, and all data that it
 * depends on was read after the root manifest on which it is based.
 */
final class FollowerState implements TakeoverAttempt.Listener {
  private final StoreContext store;
  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final RootReader reader;
  private final TimerQueue timers;
  private final S3Log log;
  private final MemberRegistry registry;
  private final MembershipView memberView;
  private final SoftState state;
  private final RoleTransitionHandler roles;
  private final LeaderFailureDetector detector;
  private final LogReceiver receiver;
  private final FollowerReadHandler reads;
  private final LeadershipTransferNotifier transferNotifier;
  private final PushFlowControl flowControl;
  private final PeerCommitPoll peerPoll;
  private final BucketSignal bucketHeartbeat;
  private final BucketSignal bucketPing;
  private long round;
  private @Nullable LeaderLivenessCheck livenessCheck;
  private @Nullable TakeoverAttempt takeover;
  private boolean readingRoot;

  /** The last epoch whose leader has fenced it and reported its end. */
  private long transferredEpoch;

  FollowerState(
      StoreContext store,
      S3Log log,
      MemberRegistry registry,
      MembershipView memberView,
      SoftState state,
      RoleTransitionHandler roles) {
    this.store = store;
    this.registry = registry;
    this.memberView = memberView;
    this.context = store.context();
    this.rootCache = store.rootCache();
    this.reader = store.reader();
    this.timers = store.timers();
    this.log = log;
    this.state = state;
    this.roles = roles;
    this.detector = new LeaderFailureDetector(store, memberView, registry, log);
    this.receiver = new LogReceiver(store, log, state, detector, roles, this::onEndOfLog);
    this.reads = new FollowerReadHandler(context, rootCache, state);
    this.peerPoll = new PeerCommitPoll(store, registry, memberView);
    this.bucketHeartbeat = BucketSignal.heartbeat(store);
    this.bucketPing = BucketSignal.ping(store);
    this.transferNotifier = new LeadershipTransferNotifier(timers);
    this.flowControl = new PushFlowControl(context.config().requests().getBytesInFlightMax());
  }

  /** Starts the replica by reading the root manifest, which identifies the current leader. */
  void start(Now now, Effects out) {
    state.transitionTo(ReplicaPhase.COLD, 0, null, "reading the root", out);
    reader.read((sentNanos, then, effects) -> onFirstRoot(then, effects), now, out);
  }

  private void onFirstRoot(Now now, Effects out) {
    peerPoll.begin(now);
    if (rootCache.root() != null) {
      followOrTakeOver("found an existing group", now, out);
      return;
    }
    state.transitionTo(ReplicaPhase.BOOTSTRAP, 0, null, "no root found, creating the group", out);
    new GroupBootstrap(store, this::onGroupCreated, now).start(now, out);
  }

  private void onGroupCreated(Now now, Effects out) {
    RootManifest root = rootCache.requireRoot();
    boolean createdByThisReplica = root.leader().runId().equals(context.runId());
    if (createdByThisReplica && root.version() == 1) {
      becomeLeader(0, now, out);
    } else {
      followOrTakeOver("another replica created the group", now, out);
    }
  }

  /**
   * Follows the leader named in the latest known root manifest. If that leader is this node, claims
   * a new epoch instead.
   */
  private void followOrTakeOver(String reason, Now now, Effects out) {
    RootManifest root = rootCache.requireRoot();
    if (root.leader().node().equals(context.self())) {
      // Do not resume the old epoch, because writes that this node sent before its restart may
      // still be in flight. Rule: Claim a new epoch after every restart.
      startTakeover("epoch " + root.epoch() + " was previously led by this node", now, out);
    } else {
      becomeFollower(reason, now, out);
    }
  }

  private void becomeFollower(String reason, Now now, Effects out) {
    cancelPending();
    takeover = null;
    RootManifest root = rootCache.requireRoot();
    NodeId node = root.leader().node();
    detector.reset(node, now);
    state.transitionTo(
        ReplicaPhase.FOLLOWER,
        root.epoch(),
        node.equals(context.self()) ? null : node,
        reason,
        out);
    receiver.begin(now, out);
  }

  /** Returns to the follower role after the epoch that this replica led has ended. */
  void resume(long epoch, @Nullable PendingTransfer handover, String reason, Now now, Effects out) {
    RootManifest root = rootCache.requireRoot();
    if (handover != null) {
      long end = log.committed().slot() + 1;
      becomeFollower("transferred leadership to " + handover.successor(), now, out);
      long timeoutNanos = context.config().timing().failureTimeout().toNanos();
      transferNotifier.begin(handover, epoch, end, timeoutNanos, now);
    } else if (root.epoch() > epoch && !root.leader().runId().equals(context.runId())) {
      // Follow even a process with this replica's name. Otherwise the two would depose each other
      // forever.
      becomeFollower(reason, now, out);
    } else if (root.epoch() > epoch) {
      followOrTakeOver(reason, now, out);
    } else {
      becomeFollower(reason, now, out);
      // Schedule a takeover, because the fenced epoch accepts no more writes and the replica that
      // wrote the fence marker may have crashed.
      scheduleWhileFollowing(
          context.jitterNanos(context.config().timing().rankStagger().toNanos()),
          now,
          (then, effects) ->
              startTakeover(
                  "epoch " + epoch + " is fenced and no replica has taken over", then, effects));
    }
  }

  /** Invalidates the pending callbacks and ends any leader liveness check in progress. */
  private void cancelPending() {
    round++;
    LeaderLivenessCheck running = livenessCheck;
    if (running != null) {
      running.stop();
      livenessCheck = null;
    }
  }

  /** Schedules an action that runs only if this replica still follows the same leader. */
  private void scheduleWhileFollowing(long nanos, Now now, TimerQueue.Action action) {
    long expectedRound = round;
    timers.scheduleAt(
        now.monotonicNanos() + nanos,
        (then, out) -> {
          if (round == expectedRound && state.phase() == ReplicaPhase.FOLLOWER) {
            action.run(then, out);
          }
        });
  }

  /**
   * Starts checking whether the leader has failed as soon as the connection to it breaks. If its
   * process has died, there is no need to wait for the failure timeout; if it is alive, it responds
   * within one or two heartbeat intervals.
   */
  void onDisconnected(NodeId peer, Now now) {
    RootManifest root = rootCache.root();
    if (root != null
        && state.phase() == ReplicaPhase.FOLLOWER
        && peer.equals(root.leader().node())
        && detector.onDisconnect(now)) {
      S3Config.Timing timing = context.config().timing();
      long rank = memberView.rank(root.leader().node());
      long wait = timing.heartbeatInterval().toNanos() + rank * timing.rankStagger().toNanos();
      scheduleWhileFollowing(wait, now, this::suspectIfDisconnected);
    }
  }

  private void suspectIfDisconnected(Now now, Effects out) {
    if (detector.isDisconnected()) {
      startLivenessCheck("lost the connection to the leader and received no heartbeat", now, out);
    }
  }

  private void startLivenessCheck(String reason, Now now, Effects out) {
    cancelPending();
    receiver.stop();
    state.setPhase(ReplicaPhase.SUSPECT, reason);
    LeaderLivenessCheck check = new LeaderLivenessCheck(store, log, receiver);
    livenessCheck = check;
    check.start(memberView, now, out);
  }

  /**
   * Resets the failure timeout after the leader, or a peer that is in contact with it, has shown
   * that the leader is alive.
   */
  private void onLeaderAlive(String reason, Now now) {
    detector.markAlive(now);
    endSuspicion(reason);
  }

  private void endSuspicion(String reason) {
    if (state.phase() == ReplicaPhase.SUSPECT) {
      cancelPending();
      state.setPhase(ReplicaPhase.FOLLOWER, reason);
    }
  }

  private void onLeaderMessage(String reason, Now now) {
    detector.onLeaderMessage(now);
    onLeaderAlive(reason, now);
  }

  private boolean isFollowing() {
    return state.phase() == ReplicaPhase.FOLLOWER || state.phase() == ReplicaPhase.SUSPECT;
  }

  private void onBucketHeartbeat(long epoch, long clientRequests, Now now, Effects out) {
    if (!isFollowing() || epoch != state.epoch()) {
      return;
    }
    if (detector.hasRecentRedirect(now)) {
      // The replies show whether a majority is cut off from the leader.
      memberView.others().forEach(peer -> out.send(new Outgoing(peer, new S3Message.Ping(epoch))));
    }
    if (detector.onBucketHeartbeat(clientRequests, rootCache.requireRoot(), now)) {
      endSuspicion("found a heartbeat of the leader in the bucket");
    }
  }

  /** Records a client's request that only a leader can serve. */
  void onClientRequest(Now now) {
    detector.onClientRedirected(now);
  }

  /** Returns the leader if it is alive but cannot reach this replica, or null otherwise. */
  @Nullable NodeId unreachableLeader() {
    return isFollowing() && detector.isLeaderUnreachable() ? state.leader() : null;
  }

  void startTakeover(String reason, Now now, Effects out) {
    cancelPending();
    long expectedRound = round;
    long epoch = rootCache.requireRoot().epoch();
    takeover = null;
    receiver.stop();
    state.transitionTo(ReplicaPhase.SEALING, epoch, null, reason, out);
    if (epoch == transferredEpoch) {
      beginAttempt(epoch, expectedRound, now, out);
    } else {
      peerPoll.await(
          (then, effects) -> beginAttempt(epoch, expectedRound, then, effects), now, out);
    }
  }

  private void beginAttempt(long epoch, long expectedRound, Now now, Effects out) {
    reader.read(
        (sentNanos, then, effects) -> {
          if (round != expectedRound) {
            return;
          }
          if (rootCache.requireRoot().epoch() != epoch) {
            followOrTakeOver(
                "epoch " + rootCache.requireRoot().epoch() + " has started", then, effects);
            return;
          }
          takeover = new TakeoverAttempt(store, log, this);
          if (epoch != transferredEpoch) {
            takeover.audit(then, effects);
          }
          receiver.readToEnd(then, effects);
        },
        now,
        out);
  }

  @Override
  public void onLogIncomplete(Now now, Effects out) {
    receiver.readToEnd(now, out);
  }

  @Override
  public void onReplacingRoot(Now now, Effects out) {
    state.setPhase(ReplicaPhase.CASING, state.reason());
  }

  @Override
  public void onWon(long leaseMillis, Now now, Effects out) {
    becomeLeader(leaseMillis, now, out);
  }

  private void becomeLeader(long leaseMillis, Now now, Effects out) {
    cancelPending();
    takeover = null;
    receiver.stop();
    reads.rejectAll(Refusal.notLeader(null), out);
    transferNotifier.end(
        Refusal.of(
            RefusalCode.NOT_READY,
            "leadership transfer failed: this replica became the leader again"),
        out);
    roles.onEpochWon(leaseMillis, now, out);
  }

  @Override
  public void onLost(String reason, Now now, Effects out) {
    takeover = null;
    receiver.stop();
    followOrTakeOver(reason, now, out);
  }

  /**
   * Handles a newer root manifest. This does not count as contact with the leader, because the
   * manifest may have been written long before it was read, and the leader may have failed since.
   */
  void onNewRoot(Now now, Effects out) {
    RootManifest root = rootCache.requireRoot();
    transferNotifier.onEpoch(root.epoch(), out);
    TakeoverAttempt running = takeover;
    if (running != null) {
      running.onNewRoot(now, out);
      return;
    }
    if (!isFollowing()) {
      // In the other phases, the code that requested the root manifest handles the change.
      return;
    }
    if (root.epoch() > state.epoch()) {
      followOrTakeOver("epoch " + root.epoch() + " is led by " + root.leader().node(), now, out);
    }
  }

  /** Called when the log has been read to its end; see {@link LogFetcher.Listener#onEndOfLog}. */
  private void onEndOfLog(boolean fenced, long sentNanos, Now now, Effects out) {
    reads.onEndOfLog(sentNanos, log.committed().slot(), now, out);
    TakeoverAttempt running = takeover;
    LeaderLivenessCheck check = livenessCheck;
    if (running != null) {
      running.onEndOfLog(fenced, now, out);
    } else if (check == null) {
      receiver.schedulePoll(now);
    } else if (check.hasStartedSecondRead()) {
      completeLivenessCheck(check, now, out);
    }
  }

  private void completeLivenessCheck(LeaderLivenessCheck check, Now now, Effects out) {
    boolean quiet = detector.isDisconnected() || detector.isLogIdle(now);
    if (detector.clientsLackLeader() || (quiet && !check.logHasGrown())) {
      startTakeover(state.reason(), now, out);
      return;
    }
    cancelPending();
    state.setPhase(
        ReplicaPhase.FOLLOWER, "no heartbeat from the leader, but it is still writing to the log");
    out.trace(new Trace.Noted("s3 no takeover", state.reason()));
    if (detector.isDisconnected()) {
      // The leader may have died just after its last write. Check again soon whether the log is
      // still growing.
      long delayNanos = context.config().timing().heartbeatInterval().toNanos() / 5;
      scheduleWhileFollowing(delayNanos, now, this::suspectIfDisconnected);
    }
  }

  SnapshotDownloader download() {
    return receiver.download();
  }

  /** Called when the state machine has applied more entries. */
  void onApplied(Now now, Effects out) {
    receiver.resumeFetching(now, out);
  }

  void onMessage(NodeId from, S3Message message, Now now, Effects out) {
    peerPoll.onMessage(from, message);
    if (state.phase() == ReplicaPhase.COLD || state.phase() == ReplicaPhase.BOOTSTRAP) {
      // Ignore messages until the root manifest has been read.
      return;
    }
    long epoch = rootCache.requireRoot().epoch();
    if (message.epoch() > epoch) {
      refreshRoot(now, out);
    }
    switch (message) {
      case S3Message.Push push -> onPush(from, push, now, out);
      case S3Message.Heartbeat heartbeat -> onHeartbeat(from, heartbeat, now, out);
      case S3Message.HandOver request -> onHandOver(from, request, now, out);
      case S3Message.Ping ping -> {
        boolean heard =
            ping.epoch() == epoch
                && state.phase() == ReplicaPhase.FOLLOWER
                && !detector.isDisconnected()
                && detector.hasRecentDirectContact(now);
        out.send(
            new Outgoing(
                from,
                new S3Message.Pong(epoch, heard, rootCache.knownCommitSlot(), rootCache.logTag())));
      }
      case S3Message.Pong pong -> {
        if (pong.heard() && pong.epoch() == epoch) {
          onLeaderAlive(from + " is still in contact with the leader", now);
        } else if (pong.epoch() == epoch) {
          detector.onPeerWithoutLeader(from, now);
        }
      }
      case S3Message.ReadIndexReply reply -> reads.onReply(from, reply, now, out);
      case S3Message.PushCredit _ -> ignore(from, message, out);
      case S3Message.ReadIndex _ -> ignore(from, message, out);
    }
  }

  private static void ignore(NodeId from, S3Message message, Effects out) {
    out.trace(new Trace.Ignored(from, message.name(), "this replica is not the leader"));
  }

  private void refreshRoot(Now now, Effects out) {
    if (!readingRoot) {
      readingRoot = true;
      reader.read((sentNanos, then, effects) -> readingRoot = false, now, out);
    }
  }

  private boolean isLeader(NodeId from, long epoch) {
    RootManifest root = rootCache.requireRoot();
    return epoch == root.epoch() && from.equals(root.leader().node());
  }

  private void onPush(NodeId from, S3Message.Push push, Now now, Effects out) {
    if (isLeader(from, push.epoch())) {
      onLeaderMessage("received a message from the leader", now);
    }
    if (receiver.appendPushed(from, push, now, out)) {
      if (flowControl.recordReceived(push.entry().sizeBytes())) {
        sendCredit(from, out);
      }
      receiver.resumeFetching(now, out);
    }
  }

  private void sendCredit(NodeId to, Effects out) {
    out.send(new Outgoing(to, flowControl.renew(rootCache.requireRoot().epoch(), log)));
  }

  private void onHeartbeat(NodeId from, S3Message.Heartbeat heartbeat, Now now, Effects out) {
    // The reply contains this replica's epoch, so it also notifies a stale leader of the newer
    // epoch.
    sendCredit(from, out);
    if (!isLeader(from, heartbeat.epoch())) {
      return;
    }
    onLeaderMessage("received a message from the leader", now);
    memberView.silence().adopt(heartbeat.silentMillis(), now);
    registry.onLeaderFingerprint(heartbeat.members(), now, out);
    receiver.onHeartbeat(heartbeat.committed(), now, out);
  }

  private void onHandOver(NodeId from, S3Message.HandOver request, Now now, Effects out) {
    if (!isLeader(from, request.epoch())) {
      return;
    }
    onLeaderMessage("the leader is transferring leadership", now);
    if (request.successor().equals(context.self()) && state.phase() == ReplicaPhase.FOLLOWER) {
      transferredEpoch = request.epoch();
      startTakeover("leadership transfer from " + from, now, out);
    }
  }

  void onRead(long readId, ReadConsistency consistency, Now now, Effects out) {
    NodeId unreachable = unreachableLeader();
    if (unreachable != null && !(consistency instanceof ReadConsistency.Bounded)) {
      out.rejectRead(readId, Refusal.notLeader(unreachable));
      return;
    }
    boolean waits = reads.add(readId, consistency, log.committed().slot(), now, out);
    if (waits && state.phase() == ReplicaPhase.FOLLOWER && !receiver.download().isActive()) {
      receiver.readToEnd(now, out);
    }
  }

  /** Runs periodic tasks, once per heartbeat interval. */
  void onHeartbeatTick(Now now, Effects out) {
    reads.tick(now, out);
    if (rootCache.root() == null) {
      return;
    }
    S3Config.Timing timing = context.config().timing();
    long nowNanos = now.monotonicNanos();
    if (nowNanos - reader.lastSuccessNanos() >= timing.rootPollInterval().toNanos()) {
      refreshRoot(now, out);
    }
    updateKnownLeader(now, out);
    if (isFollowing() && detector.needsBucketHeartbeats(now)) {
      bucketPing.writeIfDue(state.epoch(), 0, now, out);
      bucketHeartbeat.poll(this::onBucketHeartbeat, now, out);
    }
    if (state.phase() != ReplicaPhase.FOLLOWER) {
      return;
    }
    if (receiver.isIdle()
        && (detector.hasMissedHeartbeats(now) || reads.hasReadsAwaitingCatchUp())) {
      receiver.readToEnd(now, out);
    }
    RootManifest root = rootCache.requireRoot();
    boolean noRecentContact = !detector.hasRecentDirectContact(now);
    if (noRecentContact) {
      registry.onLeaderUnresponsive(now, out);
    }
    if (!context.address().isEmpty() && (noRecentContact || registry.isLeaderViewStale())) {
      out.send(new Outgoing(root.leader().node(), new S3Message.Ping(root.epoch())));
    }
    checkLeaderTimeout(now, out);
  }

  /**
   * Reports no leader while the leader is silent, and the store fails or a snapshot download blocks
   * the log. The replica cannot learn of new entries then, and must not appear to be up to date.
   */
  private void updateKnownLeader(Now now, Effects out) {
    NodeId leader = rootCache.requireRoot().leader().node();
    if (state.phase().role() != Role.FOLLOWER || leader.equals(context.self())) {
      return;
    }
    long timeoutNanos = context.config().timing().stepDownAfter().toNanos();
    // Heartbeats in the bucket do not report the commit slot.
    boolean silent = state.phase() == ReplicaPhase.SUSPECT || detector.isLeaderUnreachable();
    boolean cutOff =
        silent
            && (download().isActive()
                || reader.failingSinceNanos() <= now.monotonicNanos() - timeoutNanos);
    if (cutOff != (state.leader() == null)) {
      String reason =
          cutOff ? "receives no entries from the leader or the store" : "regained contact";
      state.transitionTo(state.phase(), state.epoch(), cutOff ? null : leader, reason, out);
    }
  }

  /** Starts checking whether the leader has failed as soon as the failure timeout expires. */
  private void checkLeaderTimeout(Now now, Effects out) {
    long remainingNanos = detector.remainingNanos(rootCache.requireRoot(), now);
    if (remainingNanos <= 0) {
      startLivenessCheck("no heartbeat from the leader within the failure timeout", now, out);
    } else if (remainingNanos < context.config().timing().heartbeatInterval().toNanos()) {
      scheduleWhileFollowing(remainingNanos, now, this::checkLeaderTimeout);
    }
  }

  boolean isIdle() {
    return reads.isEmpty() && !detector.isDisconnected() && !detector.isLeaderUnreachable();
  }

  void onSleepingLeaderAlive(long atNanos) {
    detector.onSleepingLeaderAlive(atNanos);
  }
}
