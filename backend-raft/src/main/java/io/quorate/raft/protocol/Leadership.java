// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.ChangeRules;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.ConfigurationHistory;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Proposal;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.CheckQuorum;
import io.quorate.core.quorum.FullDisks;
import io.quorate.core.quorum.LeadershipTransfer;
import io.quorate.core.quorum.MembershipChange;
import io.quorate.core.quorum.Quiescence;
import io.quorate.core.quorum.ReadRounds;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.message.RaftMessage.AppendOk;
import io.quorate.raft.message.RaftMessage.AppendReject;
import io.quorate.raft.message.RaftMessage.ReadIndex;
import io.quorate.raft.message.RaftMessage.ReadIndexReply;
import io.quorate.raft.message.RaftMessage.RepairGoal;
import io.quorate.raft.message.RaftMessage.RepairQuery;
import io.quorate.raft.message.RaftMessage.SnapshotAck;
import io.quorate.raft.message.RaftMessage.SnapshotWanted;
import io.quorate.raft.message.RaftMessage.TimeoutNow;
import io.quorate.raft.protocol.log.RaftLog;
import io.quorate.raft.protocol.replication.Progress;
import io.quorate.raft.protocol.replication.Replicator;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a replica does while it leads one term: orders proposals, feeds followers, counts what is
 * durable, serves reads, and hands over. A new one is made for each election that is won; it says
 * by {@link #resignation()} when it should end.
 *
 * <p>Invariants: its log only grows; nothing is counted as committed before an entry of its own
 * term is (§5.4.2); while a handover runs nothing is proposed.
 */
final class Leadership {
  private final RaftConfig config;
  private final RaftLog log;
  private final NodeId self;
  private final Replicator replicator;
  private final ReadRounds rounds;
  private final FullDisks fullDisks;
  private final LeadershipTransfer handover;
  private final long firstSlotOfTerm;
  private final long heartbeatNanos;
  private final long patienceNanos;
  private final CheckQuorum silence;
  private final Quiescence rest;

  private long heartbeatAtNanos;
  private long uncommittedBytes;

  /** Of which it was told that a majority has it, and that it does not count yet. */
  private long uncounted;

  private @Nullable String resignation;
  private final MembershipChange members;
  private long heardNanos;

  /** What changes of the members depend on. */
  private final class Ground implements MembershipChange.Ground {
    @Override
    public ConfigurationHistory configurations() {
      return log.configurations();
    }

    @Override
    public long commit() {
      return log.commit();
    }

    @Override
    public long lastSlot() {
      return log.last();
    }

    @Override
    public long match(NodeId node) {
      Progress follower = replicator.of(node);
      return follower == null ? 0 : follower.match();
    }

    @Override
    public boolean isAlive(NodeId node) {
      Progress follower = replicator.of(node);
      return node.equals(self) || (follower != null && isAliveAt(follower, heardNanos));
    }
  }

  /** Begins to lead: appends the first entries of the term and sends them (§8). */
  Leadership(
      RaftConfig config,
      RaftLog log,
      AdaptiveTimeout patience,
      NodeId self,
      List<NodeId> voted,
      long lastLoadId,
      Now now,
      Effects out) {
    this.config = config;
    this.log = log;
    this.silence = new CheckQuorum(patience, now);
    this.self = self;
    this.heartbeatNanos = config.timing().heartbeatInterval().toNanos();
    this.patienceNanos = config.timing().electionTimeoutMax().toNanos();
    for (long slot = log.commit() + 1; slot <= log.last(); slot++) {
      uncommittedBytes += sizeOf(slot);
    }
    this.rounds =
        new ReadRounds(
            (asker, requestId, slot, effects) ->
                effects.send(new Outgoing(asker, new ReadIndexReply(log.term(), requestId, slot))),
            config.safeguards().leaseReads() ? config.leaseNanos() : 0);
    this.fullDisks = new FullDisks(self);
    this.rest =
        new Quiescence(
            config.safeguards().leaseReads() ? 0 : config.timing().rest().toNanos(),
            heartbeatNanos,
            now);
    this.handover = new LeadershipTransfer("raft §3.10 transfer", patienceNanos);
    this.replicator = new Replicator(config, log, rounds, fullDisks, self, lastLoadId, now);
    replicator.expectAgreement(voted);
    this.members = new MembershipChange(new Ground(), 2L * config.pipeline().batchesInFlightMax());
    this.heardNanos = now.monotonicNanos();
    this.firstSlotOfTerm = log.last() + 1;
    appendControl(EntryKind.TAKEOVER, new byte[0], now);
    if (!log.configurations().isRecorded()) {
      appendControl(EntryKind.CONFIGURATION, configuration().encode(), now);
    }
    this.heartbeatAtNanos = now.monotonicNanos() + heartbeatNanos;
    replicator.replicate(now, out);
  }

  private void appendControl(EntryKind kind, byte[] body, Now now) {
    append(log.seal(kind, body, consensusTime(now)));
  }

  private Configuration configuration() {
    return log.configurations().current();
  }

  private void append(Entry entry) {
    log.append(entry);
    uncommittedBytes += entry.sizeBytes();
  }

  private long consensusTime(Now now) {
    return Math.max(log.timeFloorNanos(), now.wallNanos());
  }

  private long sizeOf(long slot) {
    Entry entry = log.window().get(slot);
    return entry == null ? 0 : entry.sizeBytes();
  }

  /** Why this leadership should end; null while it should not. */
  @Nullable String resignation() {
    return resignation;
  }

  /** When {@link #tick} is due. */
  long deadlineNanos() {
    return heartbeatAtNanos;
  }

  /** Loads are numbered from here by whoever leads next. */
  long lastLoadId() {
    return replicator.lastLoadId();
  }

  /** What feeds the followers. */
  Replicator replicator() {
    return replicator;
  }

  /** Whether proposals had better wait. */
  boolean saturated() {
    return handover.isRunning()
        || log.last() - log.commit() >= config.pipeline().batchesInFlightMax()
        || uncommittedBytes >= config.pipeline().uncommittedBytesMax();
  }

  /** Gives a batch its place in the log, and sends it before it is durable here. */
  void onSubmitted(Proposal proposal, Now now, Effects out) {
    Refusal refused = handover.refusal();
    if (refused != null) {
      out.reject(proposal, refused);
      return;
    }
    if (log.last() - log.commit() >= 2L * config.pipeline().batchesInFlightMax()) {
      out.reject(
          proposal,
          Refusal.of(RefusalCode.OVERLOADED, "too many batches wait for a quorum of disks"));
      return;
    }
    Entry entry = log.seal(proposal, consensusTime(now));
    append(entry);
    out.proposed(proposal, entry);
    replicator.replicate(now, out);
  }

  void onAppendOk(Progress follower, AppendOk ok, Now now, Effects out) {
    if (fullDisks.hear(follower.node(), ok.diskFull())) {
      countDisks(now);
    }
    replicator.onAppendOk(follower, ok, now, out);
    advanceCommit(now, out);
    advanceRound(now, out);
    advanceHandover(out);
  }

  void onAppendReject(Progress follower, AppendReject reject, Now now, Effects out) {
    replicator.onAppendReject(follower, reject, now, out);
    advanceRound(now, out);
  }

  void onSnapshotAck(Progress follower, SnapshotAck ack, Now now, Effects out) {
    replicator.onSnapshotAck(follower, ack, now, out);
  }

  /** Its own disk moved on. */
  void onDurable(Now now, Effects out) {
    advanceCommit(now, out);
  }

  /** Counts what is durable on a majority. Rule: Count only entries of your own term. */
  private void advanceCommit(Now now, Effects out) {
    long reached = configuration().quorumReached(this::durableOn);
    if (reached <= log.commit() || log.termAt(reached) != log.term()) {
      explainUncounted(reached, out);
      return;
    }
    for (long slot = log.commit() + 1; slot <= reached; slot++) {
      uncommittedBytes -= sizeOf(slot);
    }
    log.commitTo(reached);
    out.commit(reached);
    if (!rounds.isServable() && reached >= firstSlotOfTerm) {
      // Now commit covers all earlier terms. Rule: Commit an entry of your term before reading.
      rounds.becomeServable();
      if (rounds.wantsRound()) {
        beginRound(now, out);
      }
    }
    members.answer(out);
    advanceMembers(now, out);
  }

  /** Once for each entry: a majority has it, and that is not enough. */
  private void explainUncounted(long reached, Effects out) {
    if (reached <= log.commit() || reached <= uncounted) {
      return;
    }
    uncounted = reached;
    out.trace(
        new Trace.Noted(
            "raft §5.4.2 commit",
            "slot "
                + reached
                + " is on a majority, but of term "
                + log.termAt(reached)
                + ": not counted until an entry of term "
                + log.term()
                + " is, too"));
  }

  private long durableOn(NodeId voter) {
    Progress follower = replicator.of(voter);
    return follower == null ? log.durable() : follower.countedMatch();
  }

  /** An operator wants other members. */
  void onChangeMembers(long requestId, ChangeRequest wanted, Now now, Effects out) {
    heardNanos = now.monotonicNanos();
    Refusal refused = members.refusal(wanted, !handover.isRunning() && rounds.isServable());
    if (refused != null) {
      out.adminDone(requestId, refused);
      return;
    }
    configure(members.begin(requestId, wanted), now, out);
  }

  /** Takes a change of the members further, if it may go on (dissertation §4.3). */
  private void advanceMembers(Now now, Effects out) {
    heardNanos = now.monotonicNanos();
    Configuration next = !handover.isRunning() && rounds.isServable() ? members.next() : null;
    if (next == null) {
      return;
    }
    if (ChangeRules.settled(next).isVoter(self)) {
      configure(next, now, out);
      return;
    }
    // Whom the change takes out lets another one finish it.
    Progress successor = mostSuitable(now);
    if (successor != null) {
      beginHandover(successor, LeadershipTransfer.LEAVING, now, out);
    }
  }

  private void configure(Configuration next, Now now, Effects out) {
    out.trace(new Trace.Noted("raft §4.3 members", "from now on: " + next));
    appendControl(EntryKind.CONFIGURATION, next.encode(), now);
    replicator.follow(next, now);
    replicator.replicate(now, out);
  }

  /** Something happened that may lead to more: a group that rests is awake again. */
  void wake(Now now) {
    rest.end(now);
    heartbeatAtNanos = Math.min(heartbeatAtNanos, now.monotonicNanos() + heartbeatNanos);
  }

  private void beginRound(Now now, Effects out) {
    beginRound(0, now, out);
  }

  private void beginRound(long pauseNanos, Now now, Effects out) {
    rounds.begin(log.commit(), now.monotonicNanos());
    replicator.heartbeat(pauseNanos, now, out);
    advanceRound(now, out);
  }

  /** Whether everybody who lives has the whole log, and knows that it is committed. */
  private boolean isSettled(Now now) {
    heardNanos = now.monotonicNanos();
    if (log.commit() != log.last()
        || handover.isRunning()
        || !rounds.isServable()
        || rounds.wantsRound()
        || members.next() != null
        || configuration().quorumReached(this::roundOf) < rounds.round()) {
      return false;
    }
    for (Progress follower : replicator.followers()) {
      boolean current = follower.match() == log.last() && follower.round() == rounds.round();
      if (!current && isAlive(follower, now)) {
        return false;
      }
    }
    return true;
  }

  private void advanceRound(Now now, Effects out) {
    long reached = configuration().quorumReached(this::roundOf);
    rounds.confirm(reached, out);
    if (rounds.wantsRound()) {
      beginRound(now, out);
    }
  }

  private long roundOf(NodeId voter) {
    Progress follower = replicator.of(voter);
    return follower == null ? rounds.round() : follower.round();
  }

  void onRead(long readId, ReadConsistency consistency, Now now, Effects out) {
    rounds.onRead(readId, consistency, log.commit(), now.monotonicNanos(), out);
    if (rounds.wantsRound()) {
      beginRound(now, out);
    }
  }

  void onReadIndex(NodeId from, ReadIndex question, Now now, Effects out) {
    rounds.addAsked(from, question.requestId());
    if (rounds.wantsRound()) {
      beginRound(now, out);
    }
  }

  void onRepairQuery(Progress follower, RepairQuery query, Now now, Effects out) {
    replicator.forget(follower);
    out.trace(
        new Trace.Noted(
            "raft repair", follower.node() + " may have lost the end of its log, is fed anew"));
    out.send(new Outgoing(follower.node(), new RepairGoal(log.term(), query.nonce(), log.last())));
  }

  void onSnapshotWanted(Progress follower, SnapshotWanted wanted, Now now, Effects out) {
    replicator.onSnapshotWanted(follower, wanted.slot(), now, out);
  }

  /**
   * Damaged entries of its own log were put back: those who wait for them are fed, and whom a
   * configuration among them names.
   */
  void onMended(Now now, Effects out) {
    replicator.follow(configuration(), now);
    replicator.replicate(now, out);
  }

  /** Its own log needs a snapshot, which only a leader sends: lets another one lead. */
  void yieldTo(NodeId successor, Now now, Effects out) {
    Progress target = replicator.of(successor);
    if (!handover.isRunning() && target != null) {
      beginHandover(target, LeadershipTransfer.UNASKED, now, out);
    }
  }

  /** Begins to hand leadership to {@code wanted}, or to whoever is furthest. */
  void onTransfer(long requestId, @Nullable NodeId wanted, Now now, Effects out) {
    if (!handover.isGranted(requestId, self, wanted, out)) {
      return;
    }
    Progress target =
        wanted == null
            ? mostSuitable(now)
            : configuration().staysVoter(wanted) ? replicator.of(wanted) : null;
    if (target == null) {
      LeadershipTransfer.refuse(requestId, wanted, out);
      return;
    }
    beginHandover(target, requestId, now, out);
  }

  private void beginHandover(Progress target, long requestId, Now now, Effects out) {
    handover.begin(target.node(), requestId, now, out);
    advanceHandover(out);
  }

  /** Whoever lives and has most of the log; rather one whose disk has room. */
  private @Nullable Progress mostSuitable(Now now) {
    Progress best = null;
    for (Progress follower : replicator.followers()) {
      if (configuration().staysVoter(follower.node())
          && isAlive(follower, now)
          && (best == null || isFitter(follower, best))) {
        best = follower;
      }
    }
    return best;
  }

  private boolean isFitter(Progress follower, Progress than) {
    boolean full = fullDisks.has(follower.node());
    return full == fullDisks.has(than.node()) ? follower.match() > than.match() : !full;
  }

  private boolean isAlive(Progress follower, Now now) {
    return isAliveAt(follower, now.monotonicNanos());
  }

  private boolean isAliveAt(Progress follower, long nanos) {
    return nanos - rest.silentSinceNanos(follower.contactNanos()) < patienceNanos;
  }

  private void countDisks(Now now) {
    fullDisks.count(
        voter -> {
          Progress follower = replicator.of(voter);
          return follower != null && !follower.votesLost() && isAlive(follower, now);
        },
        configuration()::quorumHolds);
  }

  /** Which disks must get room before anything can be committed; empty if none. */
  String withoutRoom() {
    return fullDisks.withoutRoom();
  }

  /**
   * Tells the target to campaign once it has the whole log. Rule: Drop the lease with a handover.
   */
  private void advanceHandover(Effects out) {
    NodeId awaited = handover.awaited();
    Progress target = awaited == null ? null : replicator.of(awaited);
    if (target != null && target.match() == log.last()) {
      handover.tell();
      rounds.forfeitLease();
      out.send(new Outgoing(target.node(), new TimeoutNow(log.term())));
    }
  }

  /** Does what time asks for. */
  void tick(boolean diskStalled, boolean diskFull, Now now, Effects out) {
    long nowNanos = now.monotonicNanos();
    if (handover.endIfLate(now, out)) {
      resignation = "its disk does not answer, is full, or is damaged";
    }
    fullDisks.hear(self, diskFull);
    countDisks(now);
    if ((diskStalled || fullDisks.yields()) && !handover.isRunning()) {
      yieldForDisk(now, out);
    }
    if (config.safeguards().checkQuorum() && isQuorumSilent(now)) {
      resignation = "heard no majority for the election timeout";
    }
    if (resignation != null || nowNanos < heartbeatAtNanos) {
      return;
    }
    long pauseNanos = rest.begin(isSettled(now), now);
    heartbeatAtNanos = nowNanos + heartbeatNanos + pauseNanos;
    beginRound(pauseNanos, now, out);
    replicator.tick(now, out);
    advanceMembers(now, out);
  }

  private boolean isQuorumSilent(Now now) {
    long nowNanos = now.monotonicNanos();
    long heard = configuration().quorumReached(voter -> contactOf(voter, nowNanos));
    silence.excuse(rest.pausedUntilNanos());
    return silence.isTooLong(heard, heartbeatAtNanos, now);
  }

  private long contactOf(NodeId voter, long nowNanos) {
    Progress follower = replicator.of(voter);
    return follower == null ? nowNanos : follower.contactNanos();
  }

  private void yieldForDisk(Now now, Effects out) {
    Progress target = mostSuitable(now);
    if (target == null) {
      return; // alone: a group of one, or nobody is there to take over
    }
    beginHandover(target, LeadershipTransfer.UNASKED, now, out);
  }

  /** Ends: refuses what waits. What was proposed may or may not survive. */
  void end(Effects out) {
    rounds.refuseAll(Refusal.notLeader(null), out);
    members.end(out);
    handover.end(out);
  }

  /** What is known of the followers. */
  List<ReplicaStatus.Peer> peers(long nowNanos) {
    List<ReplicaStatus.Peer> peers = new ArrayList<>();
    for (Progress follower : replicator.followers()) {
      peers.add(
          new ReplicaStatus.Peer(
              follower.node(),
              follower.mode().name().toLowerCase(Locale.ROOT),
              follower.match(),
              nowNanos - follower.contactNanos()));
    }
    return peers;
  }
}
