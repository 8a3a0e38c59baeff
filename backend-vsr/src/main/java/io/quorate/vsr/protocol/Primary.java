// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.check.Check;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.ChangeRules;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.CheckQuorum;
import io.quorate.core.quorum.LeadershipTransfer;
import io.quorate.core.quorum.MembershipChange;
import io.quorate.core.quorum.Quiescence;
import io.quorate.core.quorum.ReadRounds;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.message.VsrMessage.CommitOk;
import io.quorate.vsr.message.VsrMessage.GetPrepares;
import io.quorate.vsr.message.VsrMessage.Prepare;
import io.quorate.vsr.message.VsrMessage.PrepareOk;
import io.quorate.vsr.message.VsrMessage.ReadIndex;
import io.quorate.vsr.message.VsrMessage.ReadIndexReply;
import io.quorate.vsr.message.VsrMessage.RequestStartView;
import io.quorate.vsr.message.VsrMessage.StartView;
import io.quorate.vsr.message.VsrMessage.StateAck;
import io.quorate.vsr.protocol.clock.GroupClock;
import io.quorate.vsr.protocol.group.Group;
import io.quorate.vsr.protocol.log.VsrLog;
import io.quorate.vsr.protocol.statetransfer.Checkpoints;
import io.quorate.vsr.protocol.statetransfer.SnapshotSupplier;
import io.quorate.vsr.protocol.statetransfer.Supplier;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a replica does while it is primary of one view (VRR §4.1): orders proposals, counts what is
 * durable, serves reads, gives backups what they lack, and hands over. A new one is made for each
 * view that it leads; it says by {@link #resignation()} when it should end. Rule: Yield if you
 * cannot lead.
 *
 * <p>Invariants: its log only grows; the log that the view began with was durable here before the
 * first message of the view left; while a handover runs nothing is prepared.
 */
final class Primary {
  private final VsrConfig config;
  private final VsrLog log;
  private final Group group;
  private final GroupClock clock;
  private final MembershipChange members;
  private final Supplier supplier;
  private final SnapshotSupplier snapshots;
  private final Checkpoints checkpoints;
  private final ReadRounds rounds;
  private final LeadershipTransfer handover;
  private final Peers peers;
  private final long inherited;
  private final long heartbeatNanos;
  private final long patienceNanos;
  private final CheckQuorum silence;
  private final Quiescence rest;
  private final SignsOfLife signs;
  private final long openAtNanos;

  private boolean open;
  private long heartbeatAtNanos;
  private long uncommittedBytes;
  private @Nullable String resignation;

  /**
   * Begins the view: tells all backups its log (VRR §4.2 step 4).
   *
   * @param commit last op known to be committed
   */
  Primary(
      VsrConfig config,
      VsrLog log,
      Group group,
      Supplier supplier,
      Checkpoints checkpoints,
      AdaptiveTimeout patience,
      long commit,
      Now now,
      Effects out) {
    this.silence = new CheckQuorum(patience, now);
    this.config = config;
    this.log = log;
    this.group = group;
    this.supplier = supplier;
    this.checkpoints = checkpoints;
    this.clock =
        new GroupClock(group.members().size(), config.safeguards().clockToleranceMax().toNanos());
    this.heartbeatNanos = config.timing().heartbeatInterval().toNanos();
    this.patienceNanos = config.patienceMaxNanos();
    this.handover = new LeadershipTransfer("vsr §4.2 handover", patienceNanos);
    this.snapshots = new SnapshotSupplier(log, config.snapshots().chunkBytes(), patienceNanos);
    this.rounds =
        new ReadRounds(
            (asker, requestId, op, effects) ->
                effects.send(new Outgoing(asker, new ReadIndexReply(log.view(), requestId, op))),
            config.safeguards().leaseReads() ? config.leaseNanos() : 0);
    this.rest =
        new Quiescence(
            config.safeguards().leaseReads() ? 0 : config.timing().rest().toNanos(),
            heartbeatNanos,
            now);
    this.peers =
        new Peers(
            log, group, patienceNanos, 2 * config.pipeline().uncommittedBytesMax(), rest, now);
    this.signs = new SignsOfLife(log, peers, rounds, checkpoints);
    this.members = new MembershipChange(peers, 2L * config.pipeline().batchesInFlightMax());
    this.inherited = log.last();
    this.openAtNanos = now.monotonicNanos() + patienceNanos;
    for (long op = log.commit() + 1; op <= log.last(); op++) {
      uncommittedBytes += sizeOf(op);
    }
    for (NodeId other : group.others()) {
      startView(other, 0, out);
    }
    if (commit > log.commit()) {
      commitTo(commit, out);
    }
    advanceCommit(now, out);
    heartbeatAtNanos = now.monotonicNanos() + heartbeatNanos;
    beginRound(0, now, out);
    openIfReady(now, out);
  }

  private void startView(NodeId to, long nonce, Effects out) {
    out.send(new Outgoing(to, new StartView(log.view(), log.commit(), log.shape(), nonce)));
  }

  /**
   * Begins to prepare, once consensus time can be told. The first op carries no command: VSR needs
   * none to commit what it inherited, but sessions get a new lease of life with it, so that an
   * outage expires nobody.
   */
  private void openIfReady(Now now, Effects out) {
    if (log.nextVoters() != null) {
      return; // this view is to end, nothing may follow the other voters' configuration in it
    }
    if (!open && (clock.synchronised(now) || now.monotonicNanos() >= openAtNanos)) {
      open = true;
      prepareControl(EntryKind.TAKEOVER, new byte[0], now, out);
    }
  }

  /** An op of the protocol itself, without commands. */
  private void prepareControl(EntryKind kind, byte[] payload, Now now, Effects out) {
    long time = clock.stamp(log.timeFloorNanos(), now);
    prepare(log.seal(kind, payload, time), out);
    advanceCommit(now, out);
  }

  private void prepare(Entry entry, Effects out) {
    Check.that(log.nextVoters() == null, "op %s follows other voters", entry.slot());
    log.append(entry);
    uncommittedBytes += entry.sizeBytes();
    Prepare message = new Prepare(log.view(), log.commit(), entry);
    for (Peer peer : peers.all()) {
      if (!peers.spares(peer.node()) && peer.takes(entry)) {
        out.send(new Outgoing(peer.node(), message));
      }
    }
  }

  private long sizeOf(long op) {
    Entry entry = log.window().get(op);
    return entry == null ? 0 : entry.sizeBytes();
  }

  /** Why this should end; null while it should not. */
  @Nullable String resignation() {
    return resignation;
  }

  /** When {@link #tick} is due. */
  long deadlineNanos() {
    return open || log.nextVoters() != null
        ? heartbeatAtNanos
        : Math.min(heartbeatAtNanos, openAtNanos);
  }

  /** Whether proposals had better wait. */
  boolean saturated() {
    return handover.isRunning()
        || !open
        || log.nextVoters() != null
        || log.last() - log.commit() >= config.pipeline().batchesInFlightMax()
        || uncommittedBytes >= config.pipeline().uncommittedBytesMax();
  }

  /** Gives a batch its place in the log, and sends it before it is durable here (VRR §4.1). */
  void onSubmitted(Proposal proposal, Now now, Effects out) {
    Refusal refused = handover.refusal();
    if (refused != null) {
      out.reject(proposal, refused);
      return;
    }
    if (!open
        || log.nextVoters() != null
        || log.last() - log.commit() >= 2L * config.pipeline().batchesInFlightMax()) {
      out.reject(
          proposal,
          Refusal.of(RefusalCode.OVERLOADED, "too many batches wait for a quorum of disks"));
      return;
    }
    Entry entry = log.seal(proposal, clock.stamp(log.timeFloorNanos(), now));
    out.proposed(proposal, entry);
    prepare(entry, out);
  }

  /** A backup reports ops durable in our view (VRR §4.1 step 5). */
  void onPrepareOk(NodeId from, PrepareOk ok, Now now, Effects out) {
    Peer peer = peers.get(from);
    peer.heard(now.monotonicNanos());
    acknowledge(peer, ok.op(), ok.hash(), ok.checkpoint(), now, out);
    if (!clock.knows(from, now)) {
      signs.sendTo(peer, 0, now, out);
    }
  }

  /** A backup answers a sign of life. */
  void onCommitOk(NodeId from, CommitOk ok, Now now, Effects out) {
    Peer peer = peers.get(from);
    peer.heard(now.monotonicNanos());
    peer.echoed(ok.round());
    peers.hearOfDisk(from, ok.diskFull(), now);
    if (group.votes(from)) {
      clock.observe(from, ok.sentNanos(), ok.wallNanos(), now);
    }
    acknowledge(peer, ok.op(), ok.hash(), ok.checkpoint(), now, out);
    advanceRound(now, out);
    openIfReady(now, out);
  }

  private void acknowledge(
      Peer peer, long op, @Nullable ChainHash hash, long checkpoint, Now now, Effects out) {
    // In our view nobody can hold an op that we have not prepared, or a different one.
    Check.that(op <= log.last(), "op %s acknowledged beyond the last, %s", op, log.last());
    ChainHash own = hash == null || op < log.base().slot() ? null : log.hashAt(op);
    Check.that(
        own == null || own.equals(hash),
        "%s acknowledges another log than the view's, up to op %s",
        peer.node(),
        op);
    peer.acknowledge(op, checkpoint);
    if (op == log.last()) {
      peer.keepsUp();
    }
    snapshots.onProgress(peer.node(), op, checkpoint);
    advanceCommit(now, out);
    advanceHandover();
  }

  /** Its own disk moved on. */
  void onDurable(Now now, Effects out) {
    advanceCommit(now, out);
  }

  /** Counts what is durable on a quorum. Rule: Count acknowledgements in their own view. */
  private void advanceCommit(Now now, Effects out) {
    long reached = replicated();
    if (reached > log.commit()) {
      commitTo(reached, out);
    }
    if (!rounds.isServable() && log.commit() >= inherited) {
      // From now on commit is not behind what earlier primaries acknowledged.
      // Rule: Commit what was inherited before reading.
      rounds.becomeServable();
      beginRoundIfWanted(now, out);
    }
  }

  /**
   * What is committed as far as disks tell. Other voters take over only once a quorum of them, too,
   * has the whole log up to their configuration. Rule: Let the old voters end with the change.
   */
  private long replicated() {
    long reached = group.replicated(peers::match);
    Configuration next = log.nextVoters();
    long at = log.configurations().slot();
    return next == null || reached < at || group.isReplicated(next, at, peers::match)
        ? reached
        : at - 1;
  }

  /** An operator wants other members (VRR §7). */
  void onChangeMembers(long requestId, ChangeRequest wanted, Now now, Effects out) {
    peers.look(now);
    Refusal refused = members.refusal(wanted, mayChangeMembers());
    if (refused == null) {
      refused = misfit(ChangeRules.begun(group.configuration(), wanted.change()));
    }
    if (refused != null) {
      out.adminDone(requestId, refused);
      return;
    }
    configure(members.begin(requestId, wanted), now, out);
  }

  private boolean mayChangeMembers() {
    return !handover.isRunning() && open && rounds.isServable() && log.nextVoters() == null;
  }

  /** Quorums that are set by hand fit groups of one size only. */
  private @Nullable Refusal misfit(Configuration begun) {
    for (Configuration step : ChangeRules.course(begun)) {
      String why = group.misfit(step.voters().size());
      if (!why.isEmpty()) {
        return Refusal.of(RefusalCode.UNSUPPORTED, why);
      }
    }
    return null;
  }

  /** Takes a change of the members further, if it may go on. */
  private void advanceMembers(Now now, Effects out) {
    peers.look(now);
    Configuration joint = mayChangeMembers() ? members.next() : null;
    if (joint == null) {
      return;
    }
    Configuration next = ChangeRules.settled(joint);
    if (next.isVoter(group.self())) {
      configure(next.from(Group.firstViewOf(next, group.self(), log.view())), now, out);
      return;
    }
    // Whom the change takes out lets another one finish it.
    NodeId successor = peers.mostSuitable(now);
    if (successor != null) {
      beginHandover(successor, LeadershipTransfer.LEAVING, now, out);
    }
  }

  private void configure(Configuration next, Now now, Effects out) {
    out.trace(new Trace.Noted("vsr §7 members", "to be: " + next));
    prepareControl(EntryKind.CONFIGURATION, next.encode(), now, out);
  }

  /** Learners have come or gone, while the voters are the same. */
  void meetMembers(Now now, Effects out) {
    for (Peer peer : peers.all()) {
      if (!group.has(peer.node())) {
        snapshots.remove(peer.node());
      }
    }
    for (NodeId newcomer : peers.meet(now)) {
      startView(newcomer, 0, out);
    }
  }

  /** A learner, or a replica that lags, has heard who belongs to the group. */
  void onGetMembers(NodeId from, Effects out) {
    if (peers.has(from)) {
      startView(from, 0, out);
    }
  }

  private void commitTo(long op, Effects out) {
    for (long each = log.commit() + 1; each <= op; each++) {
      uncommittedBytes -= sizeOf(each);
    }
    log.commitTo(op);
    out.commit(op);
    members.answer(out);
  }

  /** Something happened that may lead to more: a group that rests is awake again. */
  void wake(Now now) {
    rest.end(now);
    heartbeatAtNanos = Math.min(heartbeatAtNanos, now.monotonicNanos() + heartbeatNanos);
  }

  /** Whether everybody who lives has the whole log, and knows that it is committed. */
  private boolean isSettled(Now now) {
    return open
        && log.commit() == log.last()
        && !handover.isRunning()
        && rounds.isServable()
        && !rounds.wantsRound()
        && log.nextVoters() == null
        && members.next() == null
        && peers.roundReached(rounds.round()) == rounds.round()
        && peers.areCurrent(rounds.round(), now);
  }

  private void beginRoundIfWanted(Now now, Effects out) {
    if (rounds.wantsRound()) {
      beginRound(0, now, out);
    }
  }

  private void beginRound(long pauseNanos, Now now, Effects out) {
    rounds.begin(log.commit(), now.monotonicNanos());
    signs.send(pauseNanos, now, out);
    advanceRound(now, out);
  }

  private void advanceRound(Now now, Effects out) {
    rounds.confirm(peers.roundReached(rounds.round()), out);
    beginRoundIfWanted(now, out);
  }

  void onRead(long readId, ReadConsistency consistency, Now now, Effects out) {
    rounds.onRead(readId, consistency, log.commit(), now.monotonicNanos(), out);
    beginRoundIfWanted(now, out);
  }

  void onReadIndex(NodeId from, ReadIndex question, Now now, Effects out) {
    peers.get(from).heard(now.monotonicNanos());
    rounds.addAsked(from, question.requestId());
    beginRoundIfWanted(now, out);
  }

  /** A backup lacks ops. */
  void onGetPrepares(NodeId from, GetPrepares question, Now now, Effects out) {
    peers.get(from).heard(now.monotonicNanos());
    if (peers.spares(from)) {
      return;
    }
    if (supplier.has(question.fromOp())) {
      snapshots.forget(from);
      if (supplier.give(from, question.fromOp(), question.throughOp(), out) == log.last()) {
        peers.get(from).keepsUp();
      }
    } else {
      snapshots.give(from, question.fromOp(), now, out);
    }
  }

  /** A replica knows of the view, not of its log. */
  void onRequestStartView(NodeId from, RequestStartView question, Now now, Effects out) {
    Peer peer = peers.get(from);
    peer.heard(now.monotonicNanos());
    if (question.nonce() != 0) {
      peer.forgetAcknowledged();
      peers.hearOfDisk(from, false, now);
      out.trace(
          new Trace.Noted("vsr repair", from + " may have lost the end of its log, is told ours"));
    }
    startView(from, question.nonce(), out);
  }

  /** A replica still gathers, or gives, logs for this view. */
  void onLateViewChange(NodeId from, Effects out) {
    startView(from, 0, out);
  }

  /**
   * Returns true if a replica that has lost its disk may recover in this view. While a change of
   * the voters is open here, an earlier primary may have committed it, and the replica may have
   * taken part in views of the new voters. That is ruled out once half of them have answered a
   * round that began after its first request. Rule: Recover in no configuration that may have
   * ended.
   *
   * @param nonce identifies the start of the recovering replica
   */
  boolean admitsRecovery(NodeId from, long nonce) {
    long asked = peers.get(from).recoveryRound(nonce, rounds.round());
    Configuration next = log.nextVoters();
    return next == null || peers.halfHaveEchoed(next.voters(), asked + 1);
  }

  /** It has lost its disk. */
  void onRecovery(NodeId from, Now now) {
    Peer peer = peers.get(from);
    peer.heard(now.monotonicNanos());
    peer.forgetAll();
    peers.hearOfDisk(from, false, now);
  }

  void onStateAck(NodeId from, StateAck ack, Now now, Effects out) {
    peers.get(from).heard(now.monotonicNanos());
    snapshots.onAck(from, ack, now, out);
  }

  void onChunkRead(Event.SnapshotChunk chunk, Now now, Effects out) {
    snapshots.onRead(chunk, now, out);
  }

  /** Begins to let {@code wanted} become primary, or whoever is next and alive. */
  void onTransfer(long requestId, @Nullable NodeId wanted, Now now, Effects out) {
    if (!handover.isGranted(requestId, group.self(), wanted, out)) {
      return;
    }
    NodeId target = wanted == null ? peers.mostSuitable(now) : wanted;
    if (target == null || !peers.has(target) || !group.configuration().staysVoter(target)) {
      LeadershipTransfer.refuse(requestId, wanted, out);
      return;
    }
    beginHandover(target, requestId, now, out);
  }

  private void beginHandover(NodeId target, long requestId, Now now, Effects out) {
    handover.begin(target, requestId, now, out);
    advanceHandover();
  }

  /** Which disks must get room before anything can be committed; empty if none. */
  String withoutRoom() {
    return peers.withoutRoom();
  }

  private void advanceHandover() {
    NodeId target = handover.awaited();
    if (target != null && peers.get(target).acknowledged() == log.last()) {
      handover.tell();
      rounds.forfeitLease();
    }
  }

  /** The view that is to be asked for, to hand over; 0 while there is none. */
  long wantedView() {
    NodeId successor = handover.successor();
    return successor == null ? 0 : group.nextViewOf(successor, log.view());
  }

  /** Does what time asks for. */
  void tick(boolean diskStalled, boolean diskFull, Now now, Effects out) {
    long nowNanos = now.monotonicNanos();
    handover.endIfLate(now, out); // and leads on, for reads at least
    peers.hearOfDisk(group.self(), diskFull, now);
    peers.countDisks(now);
    NodeId successor =
        peers.hasMoreRoom() && !handover.isRunning() ? peers.mostSuitable(now) : null;
    if (successor != null) {
      beginHandover(successor, LeadershipTransfer.UNASKED, now, out);
    }
    openIfReady(now, out);
    silence.excuse(rest.pausedUntilNanos());
    if (diskStalled && !peers.all().isEmpty()) {
      resignation = "its disk does not answer";
    } else if (silence.isTooLong(peers.quorumHeardNanos(), heartbeatAtNanos, now)) {
      resignation = "heard no quorum for the view-change timeout";
    }
    if (resignation != null || nowNanos < heartbeatAtNanos) {
      return;
    }
    long pauseNanos = rest.begin(isSettled(now), now);
    heartbeatAtNanos = nowNanos + heartbeatNanos + pauseNanos;
    for (Peer peer : peers.all()) {
      if (nowNanos - peer.contactNanos() > 8 * patienceNanos) {
        snapshots.forget(peer.node());
      }
    }
    checkpoints.compact(signs.quorumCheckpoint(), snapshots.pinned(peers::match, diskFull), out);
    if (wantedView() == 0) {
      // Else backups would take back the votes that were asked of them.
      beginRound(pauseNanos, now, out);
      snapshots.tick(now, out);
      advanceMembers(now, out);
    }
  }

  /** Ends: refuses what waits. What was prepared may or may not survive. */
  void end(Effects out) {
    rounds.refuseAll(Refusal.notLeader(null), out);
    members.end(out);
    handover.end(out);
  }

  /** Last op that every backup has which is alive. */
  long liveBackupsHave(Now now) {
    return peers.liveHave(now);
  }

  /** Whether consensus time follows the clocks of a majority; people are told if not. */
  boolean clocksAgree(Now now) {
    return clock.synchronised(now);
  }

  /** What is known of the backups. */
  List<ReplicaStatus.Peer> peers(long nowNanos) {
    return peers.picture(nowNanos);
  }
}
