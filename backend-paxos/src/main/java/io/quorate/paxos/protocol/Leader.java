// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.check.Check;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.ChangeRules;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.ConfigurationHistory;
import io.quorate.core.group.Member;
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
import io.quorate.core.quorum.ReadRounds;
import io.quorate.core.quorum.SnapshotTransfer;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.Accepted;
import io.quorate.paxos.message.PaxosMessage.Alive;
import io.quorate.paxos.message.PaxosMessage.ReadIndexReply;
import io.quorate.paxos.message.PaxosMessage.TakeOver;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The proposer in phase 2, the distinguished one: proposes entries in its ballot and counts, slot
 * by slot, who has accepted them. A new one is made for each ballot that is won; it says by {@link
 * #resignation()} when it should end.
 *
 * <p>Invariant: its log only grows.
 */
final class Leader {
  private final PaxosConfig config;
  private final PaxosLog log;
  private final Quorums quorums;
  private final NodeId self;
  private final List<Peer> peers = new ArrayList<>();
  private final ReadRounds rounds;
  private final CheckQuorum silence;
  private final FullDisks fullDisks;
  private final LeadershipTransfer handover;
  private final MembershipChange members;
  private final long firstSlot;
  private final long heartbeatNanos;
  private final long patienceNanos;
  private long heartbeatAtNanos;
  private long uncommittedBytes;
  private long askedNanos;
  private @Nullable String resignation;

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
      Peer peer = of(node);
      return peer == null ? 0 : peer.through();
    }

    @Override
    public boolean isAlive(NodeId node) {
      Peer peer = of(node);
      return node.equals(self) || (peer != null && isAliveAt(peer, askedNanos));
    }
  }

  /** Begins with all that phase 1 has left to be decided. */
  Leader(
      PaxosConfig config,
      PaxosLog log,
      Quorums quorums,
      NodeId self,
      AdaptiveTimeout patience,
      Now now,
      Effects out) {
    this.config = config;
    this.log = log;
    this.quorums = quorums;
    this.self = self;
    this.silence = new CheckQuorum(patience, now);
    this.fullDisks = new FullDisks(self);
    this.heartbeatNanos = config.timing().heartbeatInterval().toNanos();
    this.patienceNanos = config.timing().electionTimeoutMax().toNanos();
    this.handover = new LeadershipTransfer("paxos transfer", patienceNanos);
    this.members = new MembershipChange(new Ground(), 2L * config.pipeline().batchesInFlightMax());
    this.rounds =
        new ReadRounds(
            (asker, requestId, slot, effects) ->
                effects.send(
                    new Outgoing(asker, new ReadIndexReply(log.promised(), requestId, slot))),
            config.leaseNanos());
    this.firstSlot = log.last();
    this.askedNanos = now.monotonicNanos();
    follow(now);
    for (long slot = log.commit() + 1; slot <= log.last(); slot++) {
      uncommittedBytes += sizeOf(slot);
    }
    for (long slot = log.commit() + 1; slot <= log.last(); slot++) {
      propose(slot, out);
    }
    this.heartbeatAtNanos = now.monotonicNanos() + heartbeatNanos;
    beginRound(now, out);
    count(now, out);
  }

  /** Sends entries to all who belong to the group, or may still be needed. */
  private void follow(Now now) {
    Configuration widest = log.deciders().widest();
    peers.removeIf(peer -> !widest.has(peer.node()));
    for (Member member : widest.members()) {
      if (!member.node().equals(self) && of(member.node()) == null) {
        peers.add(new Peer(member.node(), now.monotonicNanos()));
      }
    }
  }

  @Nullable Peer of(NodeId node) {
    for (int i = 0; i < peers.size(); i++) {
      if (peers.get(i).node().equals(node)) {
        return peers.get(i);
      }
    }
    return null;
  }

  List<Peer> peers() {
    return peers;
  }

  private long sizeOf(long slot) {
    Entry entry = log.window().get(slot);
    return entry == null ? 0 : entry.sizeBytes();
  }

  /** Why this leadership should end; null while it should not. */
  @Nullable String resignation() {
    return resignation;
  }

  long deadlineNanos() {
    return heartbeatAtNanos;
  }

  boolean saturated() {
    return handover.isRunning()
        || log.last() - log.commit() >= config.pipeline().batchesInFlightMax()
        || uncommittedBytes >= config.pipeline().uncommittedBytesMax();
  }

  /** Phase 2a: gives a batch its slot, and asks all to accept it, before it is durable here. */
  void onSubmitted(Proposal proposal, Now now, Effects out) {
    Refusal refused = handover.refusal();
    if (refused == null
        && log.last() - log.commit() >= 2L * config.pipeline().batchesInFlightMax()) {
      refused = Refusal.of(RefusalCode.OVERLOADED, "too many batches wait for a quorum of disks");
    }
    if (refused != null) {
      out.reject(proposal, refused);
      return;
    }
    Entry entry = log.append(proposal, now);
    uncommittedBytes += entry.sizeBytes();
    out.proposed(proposal, entry);
    propose(entry.slot(), out);
  }

  /** Once to each; who misses it asks for it. Nobody is sent more than it could take up. */
  private void propose(long slot, Effects out) {
    Entry entry = log.window().get(slot);
    if (entry == null) {
      return; // read back from the disk for those who ask
    }
    Accept message =
        new Accept(log.promised(), log.epochAt(slot - 1), log.commit(), List.of(entry));
    for (Peer peer : peers) {
      boolean lags =
          peer.through() > 0 && slot - peer.through() > 4L * config.pipeline().batchesInFlightMax();
      if (!lags && peer.transfer() == null && !fullDisks.spares(peer.node())) {
        out.send(new Outgoing(peer.node(), message));
      }
    }
  }

  /** Phase 2b has come back. */
  void onAccepted(Peer peer, Accepted answer, Now now, Effects out) {
    Check.that(
        answer.through() <= log.last(),
        "%s has accepted slot %s, which nobody proposed",
        peer.node(),
        answer.through());
    peer.accepted(answer);
    SnapshotTransfer transfer = peer.transfer();
    if (transfer != null && peer.through() >= transfer.snapshot().slot()) {
      peer.transfer(null);
    }
    if (fullDisks.hear(peer.node(), answer.diskFull())) {
      countDisks(now);
    }
    count(now, out);
    confirmRound(now, out);
    advanceHandover(out);
  }

  /**
   * Finds out what is decided. Slots may be decided in any order; what is applied has everything
   * before it. Each slot is decided by those whom the log before it names; a change of the members
   * also by those whom it names itself.
   *
   * <p>Rule: Count one ballot alone. Rule: Apply in order.
   */
  void count(Now now, Effects out) {
    long decided = log.commit();
    boolean oneGroup = log.configurations().slot() <= decided;
    if (oneGroup) {
      decided = Math.max(decided, quorums.reached(deciding(), this::throughOf));
    }
    while ((!oneGroup || hasGaps()) && decided < log.last()) {
      if (!isDecided(decided + 1, decided) || !isDecided(decided + 1, decided + 1)) {
        break;
      }
      decided++;
    }
    if (decided == log.commit()) {
      return;
    }
    for (long slot = log.commit() + 1; slot <= decided; slot++) {
      uncommittedBytes -= sizeOf(slot);
    }
    log.commitTo(decided);
    out.commit(decided);
    if (!rounds.isServable() && decided >= firstSlot) {
      rounds.becomeServable(); // whatever earlier leaders acknowledged is decided here, too
      if (rounds.wantsRound()) {
        beginRound(now, out);
      }
    }
    if (!oneGroup) {
      follow(now);
    }
    members.answer(out);
    advanceMembers(now, out);
  }

  /** Whether enough of those have accepted a slot whom the log up to another one names. */
  private boolean isDecided(long slot, long namedAt) {
    Configuration voters = log.deciders().behind(namedAt);
    if (log.configurations().at(slot).slot() == slot) {
      // Rule: Change members only with the log before the change.
      return quorums.reached(voters, this::throughOf) >= slot;
    }
    return quorums.reached(voters, node -> hasAccepted(node, slot) ? 1 : 0) == 1;
  }

  private long throughOf(NodeId node) {
    Peer peer = of(node);
    return peer != null ? peer.through() : node.equals(self) ? log.durable() : 0;
  }

  private boolean hasGaps() {
    for (int i = 0; i < peers.size(); i++) {
      if (peers.get(i).hasGaps()) {
        return true;
      }
    }
    return false;
  }

  private boolean hasAccepted(NodeId node, long slot) {
    Peer peer = of(node);
    return peer == null ? node.equals(self) && slot <= log.durable() : peer.has(slot);
  }

  /** An operator wants other members. */
  void onChangeMembers(long requestId, ChangeRequest wanted, Now now, Effects out) {
    askedNanos = now.monotonicNanos();
    Refusal refused = members.refusal(wanted, !handover.isRunning() && rounds.isServable());
    if (refused != null) {
      out.adminDone(requestId, refused);
      return;
    }
    configure(members.begin(requestId, wanted), now, out);
  }

  private void advanceMembers(Now now, Effects out) {
    askedNanos = now.monotonicNanos();
    Configuration next = !handover.isRunning() && rounds.isServable() ? members.next() : null;
    if (next == null) {
      return;
    }
    if (ChangeRules.settled(next).isVoter(self)) {
      configure(next, now, out);
      return;
    }
    Peer successor = mostSuitable(now);
    if (successor != null) { // whom the change takes out lets another one finish it
      handover.begin(successor.node(), LeadershipTransfer.LEAVING, now, out);
      advanceHandover(out);
    }
  }

  private void configure(Configuration next, Now now, Effects out) {
    out.trace(new Trace.Noted("paxos members", "from now on: " + next));
    log.appendControl(EntryKind.CONFIGURATION, next.encode(), now);
    uncommittedBytes += sizeOf(log.last());
    follow(now);
    propose(log.last(), out);
  }

  /** A sign of life, which also tells what is decided. */
  private void beginRound(Now now, Effects out) {
    rounds.begin(log.commit(), now.monotonicNanos());
    long age = rounds.confirmedAgeNanos(now.monotonicNanos());
    for (Peer peer : peers) {
      out.send(
          new Outgoing(
              peer.node(),
              new Alive(
                  log.promised(), log.last(), log.commit(), rounds.round(), age, peer.round())));
    }
    confirmRound(now, out);
  }

  private Configuration deciding() {
    return log.deciders().behind(log.commit());
  }

  private void confirmRound(Now now, Effects out) {
    rounds.confirm(quorums.reached(deciding(), this::roundOf), out);
    if (rounds.wantsRound()) {
      beginRound(now, out);
    }
  }

  private long roundOf(NodeId voter) {
    Peer peer = of(voter);
    return peer != null ? peer.round() : voter.equals(self) ? rounds.round() : 0;
  }

  void onRead(long readId, ReadConsistency consistency, Now now, Effects out) {
    rounds.onRead(readId, consistency, log.commit(), now.monotonicNanos(), out);
    if (rounds.wantsRound()) {
      beginRound(now, out);
    }
  }

  void onReadIndex(NodeId from, long requestId, Now now, Effects out) {
    rounds.addAsked(from, requestId);
    if (rounds.wantsRound()) {
      beginRound(now, out);
    }
  }

  /** Its own log needs a snapshot, which only a leader sends: lets another one lead. */
  void yieldTo(NodeId successor, Now now, Effects out) {
    if (!handover.isRunning() && of(successor) != null) {
      handover.begin(successor, LeadershipTransfer.UNASKED, now, out);
      advanceHandover(out);
    }
  }

  /** Last slot that every acceptor has which was heard of late. */
  long livePeersHave(Now now) {
    long have = log.commit();
    for (Peer peer : peers) {
      if (isAliveAt(peer, now.monotonicNanos())) {
        have = Math.min(have, peer.through());
      }
    }
    return have;
  }

  /** Begins to hand leadership to {@code wanted}, or to whoever is furthest. */
  void onTransfer(long requestId, @Nullable NodeId wanted, Now now, Effects out) {
    if (!handover.isGranted(requestId, self, wanted, out)) {
      return;
    }
    Configuration current = log.configurations().current();
    Peer target =
        wanted == null ? mostSuitable(now) : current.staysVoter(wanted) ? of(wanted) : null;
    if (target == null) {
      LeadershipTransfer.refuse(requestId, wanted, out);
      return;
    }
    handover.begin(target.node(), requestId, now, out);
    advanceHandover(out);
  }

  private @Nullable Peer mostSuitable(Now now) {
    Peer best = null;
    for (Peer peer : peers) {
      boolean fit =
          log.configurations().current().staysVoter(peer.node())
              && isAliveAt(peer, now.monotonicNanos());
      if (fit && (best == null || isFitter(peer, best))) {
        best = peer;
      }
    }
    return best;
  }

  private boolean isFitter(Peer peer, Peer than) {
    boolean full = fullDisks.has(peer.node());
    return full == fullDisks.has(than.node()) ? peer.through() > than.through() : !full;
  }

  private boolean isAliveAt(Peer peer, long nanos) {
    return nanos - peer.contactNanos() < patienceNanos;
  }

  private void countDisks(Now now) {
    fullDisks.count(
        voter -> {
          Peer peer = of(voter);
          return peer != null && isAliveAt(peer, now.monotonicNanos());
        },
        holds -> quorums.reached(deciding(), node -> holds.test(node) ? 1 : 0) == 1);
  }

  /** Whether a member is to get no entries: its disk is full, and the others are enough. */
  boolean spares(Peer peer) {
    return fullDisks.spares(peer.node());
  }

  /** A member's disk has lost entries, or is another one: what it said no longer counts. */
  void forget(Peer peer, Now now) {
    peer.forget();
    if (fullDisks.hear(peer.node(), false)) {
      countDisks(now);
    }
  }

  /** Which disks must get room before anything can be decided; empty if none. */
  String withoutRoom() {
    return fullDisks.withoutRoom();
  }

  /** Tells its successor once that has the whole log. Rule: Drop the lease with a handover. */
  private void advanceHandover(Effects out) {
    NodeId awaited = handover.awaited();
    Peer target = awaited == null ? null : of(awaited);
    if (target != null && target.through() == log.last()) {
      handover.tell();
      rounds.forfeitLease();
      out.send(new Outgoing(target.node(), new TakeOver(log.promised())));
    }
  }

  /** Does what time asks for. */
  void tick(boolean diskStalled, boolean diskFull, Now now, Effects out) {
    if (handover.endIfLate(now, out)) {
      resignation = "its disk does not answer, is full, or is damaged";
    }
    fullDisks.hear(self, diskFull);
    countDisks(now);
    Peer successor =
        (diskStalled || fullDisks.yields()) && !handover.isRunning() ? mostSuitable(now) : null;
    if (successor != null) {
      handover.begin(successor.node(), LeadershipTransfer.UNASKED, now, out);
      advanceHandover(out);
    }
    long heard = quorums.reached(deciding(), voter -> contactOf(voter, now.monotonicNanos()));
    if (silence.isTooLong(heard, heartbeatAtNanos, now)) {
      resignation = "heard no quorum for too long";
    }
    if (resignation != null || now.monotonicNanos() < heartbeatAtNanos) {
      return;
    }
    heartbeatAtNanos = now.monotonicNanos() + heartbeatNanos;
    beginRound(now, out);
    for (Peer peer : peers) {
      SnapshotTransfer transfer = peer.transfer();
      if (now.monotonicNanos() - peer.contactNanos() > 8 * patienceNanos) {
        peer.transfer(null); // else the log would be kept for the dead; who returns asks again
      } else if (transfer != null) {
        transfer.tick(patienceNanos, now, out);
      }
    }
    advanceMembers(now, out);
  }

  private long contactOf(NodeId voter, long nowNanos) {
    Peer peer = of(voter);
    return peer != null ? peer.contactNanos() : nowNanos;
  }

  /** Ends: refuses what waits. What was proposed may or may not survive. */
  void end(Effects out) {
    rounds.refuseAll(Refusal.notLeader(null), out);
    members.end(out);
    handover.end(out);
  }

  /** What is known of the others. */
  List<ReplicaStatus.Peer> report(long nowNanos) {
    List<ReplicaStatus.Peer> report = new ArrayList<>();
    for (Peer peer : peers) {
      report.add(
          new ReplicaStatus.Peer(
              peer.node(),
              peer.transfer() != null ? "snapshot" : "accept",
              peer.through(),
              nowNanos - peer.contactNanos()));
    }
    return report;
  }
}
