// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.ChangeRules;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.message.PaxosMessage;
import io.quorate.paxos.message.PaxosMessage.Fetch;
import io.quorate.paxos.message.PaxosMessage.Fetched;
import io.quorate.paxos.message.PaxosMessage.Outbid;
import io.quorate.paxos.message.PaxosMessage.Prepare;
import io.quorate.paxos.message.PaxosMessage.Promise;
import io.quorate.paxos.message.PaxosMessage.Vote;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The proposer role in phase 1. When the election timeout expires, it collects promises for a new
 * ballot, learns the previously accepted values, and writes the values it will propose to its log.
 *
 * <p>It promises its own ballot last, together with that log, so an isolated proposer never raises
 * its promised ballot.
 */
final class Proposer {
  /** The id of this class's reads from the log; those of {@link Supplier} are positive. */
  static final long PREDECESSOR_LOAD = -1;

  /** Maximum number of times the election timeout doubles after failed attempts. */
  private static final int BACK_OFF_MAX = 3;

  /** The state of one phase 1 attempt. */
  private static final class Bid {
    private final long ballot;
    private final long attempt;
    private final boolean insists;
    private final long sinceNanos;
    private final TreeMap<NodeId, Promise> promises = new TreeMap<>();
    private final TreeMap<Long, Entry> fetched = new TreeMap<>();
    private final TreeSet<NodeId> asked = new TreeSet<>();
    private final List<Configuration> deciding = new ArrayList<>();

    /** The commit slot from which {@code deciding} was computed. */
    private long decidingAt;

    private boolean taken;

    Bid(long ballot, long attempt, boolean insists, long sinceNanos) {
      this.ballot = ballot;
      this.attempt = attempt;
      this.insists = insists;
      this.sinceNanos = sinceNanos;
    }
  }

  private final PaxosConfig config;
  private final PaxosLog log;
  private final SoftState state;
  private final Quorums quorums;
  private final AdaptiveTimeout patience;
  private final RandomGenerator random;
  private final long heartbeatNanos;
  private long deadlineNanos = Long.MAX_VALUE;
  private long askAgainNanos = Long.MAX_VALUE;
  private long followsSinceNanos;
  private long heardNanos;
  private long heardBallot;
  private long highest;
  private long highestRequested;
  private long lastAttempt;
  private int unanswered;

  /** Attempts since a leader was last known, however they ended. */
  private int attempts;

  private boolean gaveWay;
  private @Nullable Bid bid;

  /**
   * Creates a proposer.
   *
   * @param nonce random, so that the attempts of this start differ from those of earlier ones
   */
  Proposer(
      PaxosConfig config,
      PaxosLog log,
      SoftState state,
      Quorums quorums,
      AdaptiveTimeout patience,
      RandomGenerator random,
      long nonce) {
    this.config = config;
    this.log = log;
    this.state = state;
    this.quorums = quorums;
    this.patience = patience;
    this.random = random;
    this.lastAttempt = nonce >>> 2; // counting up from here never reaches NO_ATTEMPT
    this.heartbeatNanos = config.timing().heartbeatInterval().toNanos();
  }

  /**
   * Starts the election timer, which expires immediately if this replica is the only voter. A lease
   * may depend on a heartbeat acknowledged before the restart. Rule: Outwait a lease before
   * promising.
   */
  void start(Now now) {
    if (config.leases().reads()) {
      state.contact(now.monotonicNanos());
    }
    restartTimer(now);
    if (quorums.promised(log.configurations().current(), state.self()::equals)) {
      deadlineNanos = now.monotonicNanos();
    }
  }

  long deadlineNanos() {
    return state.leads() ? Long.MAX_VALUE : Math.min(deadlineNanos, askAgainNanos);
  }

  /**
   * Resets the election timer to a random timeout, to avoid dueling proposers. Rule: Back off until
   * a leader is known.
   */
  void restartTimer(Now now) {
    long wait = random.nextLong(patience.minNanos(now), patience.maxNanos(now));
    boolean unfit = state.diskFull() || !log.faulty().isEmpty(); // let a healthy replica go first
    long longer = unfit ? 2 * patience.maxNanos(now) : 0;
    int doublings = Math.clamp(Math.max(unanswered, attempts) - 1, 0, BACK_OFF_MAX);
    deadlineNanos = now.monotonicNanos() + longer + (wait << doublings);
  }

  /**
   * Returns the highest ballot that this replica has promised or requested. Abandoned attempts
   * count, because a promise from an older release does not identify the attempt it answers.
   *
   * <p>Rule: Count a promise only for the attempt that asked for it.
   */
  long highest() {
    return Math.max(log.promised(), highestRequested);
  }

  /**
   * Resets the timer after a promise, to give the other proposer time to win. This happens only
   * once per timeout, because that proposer may be unable to reach a quorum.
   */
  void giveWay(Now now) {
    if (!gaveWay) {
      gaveWay = true;
      restartTimer(now);
    }
  }

  /** Records a ballot seen in a message, so that the next attempt exceeds it. */
  void hear(long ballot) {
    highest = Math.max(highest, ballot);
  }

  /** Becomes or remains a follower, abandoning any attempt in progress. */
  void follow(@Nullable NodeId leader, String why, Now now, Effects out) {
    boolean busy = state.leads() || bid != null;
    bid = null;
    askAgainNanos = Long.MAX_VALUE;
    state.become(Role.FOLLOWER, leader, log.promised(), why, out);
    if (busy || deadlineNanos <= now.monotonicNanos()) {
      restartTimer(now);
    }
  }

  /** Records a message from the current ballot's leader and resets the election timer. */
  void hearLeader(NodeId from, Now now, Effects out) {
    if (!from.equals(state.leader()) || state.role() == Role.CANDIDATE) {
      follow(from, "discovered the leader of ballot " + log.promised(), now, out);
      followsSinceNanos = now.monotonicNanos();
    }
    if (heardBallot == log.promised()) {
      patience.heard(now.monotonicNanos() - heardNanos, now);
    }
    heardBallot = log.promised();
    heardNanos = now.monotonicNanos();
    unanswered = 0;
    attempts = 0;
    gaveWay = false;
    state.contact(now.monotonicNanos());
    restartTimer(now);
  }

  /**
   * Expires the election timer when the connection to the leader closes, because its process may
   * have died. This applies only after following the leader for a full election timeout, so that
   * flapping connections do not keep the group leaderless. It is disabled with lease reads, which
   * depend on the timeout.
   */
  void onDisconnected(NodeId peer, Now now) {
    long nowNanos = now.monotonicNanos();
    if (state.role() == Role.FOLLOWER
        && peer.equals(state.leader())
        && !config.leases().reads()
        && nowNanos - followsSinceNanos >= config.timing().electionTimeoutMax().toNanos()) {
      state.missLeader();
      deadlineNanos = nowNanos;
    }
  }

  /** Handles an election timeout, or resends unanswered phase 1 requests. */
  void tick(boolean diskStalled, Now now, Effects out) {
    Bid open = bid;
    if (now.monotonicNanos() >= deadlineNanos) {
      onTimeout(diskStalled, now, out);
    } else if (open != null && now.monotonicNanos() >= askAgainNanos) {
      askAgainNanos = now.monotonicNanos() + heartbeatNanos;
      open.asked.retainAll(open.promises.keySet());
      if (!open.taken) {
        choose(open, now, out);
      }
    }
  }

  private void onTimeout(boolean diskStalled, Now now, Effects out) {
    if (bid == null
        && state.leader() != null
        && patience.overslept(deadlineNanos, now)
        && state.heardLeaderWithin(patience.mostNanos(), now.monotonicNanos())) {
      deadlineNanos = now.monotonicNanos() + heartbeatNanos; // a heartbeat may be queued
      return;
    }
    Bid open = bid;
    unanswered = open == null ? 0 : unanswered + 1;
    gaveWay = false;
    restartTimer(now);
    if (open != null && open.taken) {
      return; // waiting for the local disk, as a new attempt would be
    }
    if (mayBid(diskStalled, out)) {
      bid(false, now, out);
    } else if (state.leader() != null || open != null) {
      follow(null, "election timeout expired", now, out);
    }
  }

  private boolean mayBid(boolean diskStalled, Effects out) {
    String why = null;
    if (!state.isWhole()) {
      why = "this replica may have lost promises or accepted entries";
    } else if (log.membersUnread()) {
      why = "a configuration entry in the log is corrupt";
    } else if (diskStalled) {
      why = "the disk is stalled";
    } else if (!log.configurations().current().isVoter(state.self())) {
      why = "this replica is not a voter";
    }
    if (why != null) {
      out.trace(new Trace.Noted("paxos no proposal", why));
    }
    return why == null;
  }

  /**
   * Starts phase 1 at the leader's request. With leases, the request is valid only for the very
   * next ballot: it may be stale, and the leader of a later ballot has not given up its lease.
   * Rule: Drop the lease with a handover.
   */
  void onTakeOver(NodeId from, boolean diskStalled, Now now, Effects out) {
    if (config.leases().reads() && highest > log.promised()) {
      out.trace(
          new Trace.Noted(
              "paxos transfer", "ignored: another acceptor has promised ballot " + highest));
    } else if (mayBid(diskStalled, out)) {
      out.trace(
          new Trace.Noted("paxos transfer", from + " is transferring leadership to this replica"));
      restartTimer(now);
      bid(true, now, out);
    }
  }

  /** Phase 1a: sends Prepare with a ballot higher than any promised or seen. */
  void bid(boolean insists, Now now, Effects out) {
    long decided = log.deciders().endedJoint();
    if (decided > log.commit()) { // Rule: End a change without the old voters.
      log.commitTo(decided);
      out.commit(decided);
    }
    long ballot = Math.max(highest, log.promised()) + 1;
    lastAttempt++;
    attempts++;
    Bid next = new Bid(ballot, lastAttempt, insists, now.monotonicNanos());
    bid = next;
    highestRequested = ballot;
    nameVoters(next);
    state.become(
        Role.CANDIDATE,
        null,
        log.promised(),
        insists ? "leadership transfer" : "election timeout expired",
        out);
    askAgainNanos = now.monotonicNanos() + heartbeatNanos;
    choose(next, now, out);
  }

  /** Determines from the local log which configurations must provide a quorum of promises. */
  private void nameVoters(Bid open) {
    open.decidingAt = log.commit();
    open.deciding.clear();
    open.deciding.addAll(log.deciders().all());
  }

  /**
   * Returns true if this replica's attempt takes priority over a concurrent one. The longer log
   * wins, and ties go to the lowest node ID. The priority expires soon, because this replica may be
   * unable to reach a quorum.
   */
  boolean prefersItself(NodeId from, Prepare question, Now now) {
    Bid own = bid;
    long insistsNanos = unanswered == 0 ? patience.minNanos(now) : heartbeatNanos;
    if (own == null || now.monotonicNanos() - own.sinceNanos >= insistsNanos) {
      return false;
    }
    return question.last() == log.last()
        ? state.self().compareTo(from) < 0
        : question.last() < log.last();
  }

  void onOutbid(NodeId from, Outbid answer, Now now, Effects out) {
    hear(answer.promised());
    Bid open = bid;
    if (open != null && answer.ballot() == open.ballot && answer.promised() >= open.ballot) {
      follow(null, from + " has promised ballot " + answer.promised(), now, out);
    }
  }

  /**
   * Handles a promise. One for an earlier attempt at the same ballot may come from a disk that has
   * been lost since. Rule: Count a promise only for the attempt that asked for it.
   */
  void onPromise(NodeId from, Promise promise, Now now, Effects out) {
    Bid open = bid;
    if (open == null || open.taken || promise.ballot() != open.ballot) {
      out.trace(
          new Trace.Ignored(from, promise.name(), "phase 1 is not in progress for this ballot"));
      return;
    }
    if (promise.attempt() != open.attempt && promise.attempt() != PaxosMessage.NO_ATTEMPT) {
      out.trace(new Trace.Ignored(from, promise.name(), "reply to an earlier attempt"));
      return;
    }
    // The first promise stays: a Fetched in flight was read under its commit slot, or a later one.
    open.promises.putIfAbsent(from, promise);
    choose(open, now, out);
  }

  /**
   * Handles entries from an acceptor. Those above the commit slot in its own promise are only its
   * votes, even if another acceptor has reported these slots as decided. Rule: Learn only what the
   * sender knows to be decided.
   */
  void onFetched(NodeId from, Fetched answer, Now now, Effects out) {
    Bid open = bid;
    if (open == null || open.taken || answer.ballot() != open.ballot) {
      out.trace(
          new Trace.Ignored(from, answer.name(), "phase 1 is not in progress for this ballot"));
      return;
    }
    long before = log.commit();
    Promise promise = open.promises.get(from);
    long decided = promise == null ? 0 : Math.min(promise.commit(), answer.commit());
    for (Entry entry : answer.entries()) {
      if (entry.slot() <= decided && entry.slot() == log.commit() + 1) {
        fenceEarlierLeaders(open);
        log.learn(entry, now, out);
      } else {
        open.fetched.put(entry.slot(), entry);
      }
    }
    if (log.commit() > before) {
      out.commit(log.commit());
    }
    choose(open, now, out);
  }

  /**
   * Selects the value accepted in the highest ballot for each slot, once a quorum has promised.
   * Rule: Propose what was accepted last. Rule: Ask every configuration that may decide.
   */
  private void choose(Bid open, Now now, Effects out) {
    if (open.decidingAt != log.commit()) {
      nameVoters(open); // fetched entries or a snapshot may have changed the members
    }
    if (!isPromised(open, out) || !knowsWhatIsDecided(open, out)) {
      return;
    }
    TreeMap<Long, Vote> latest = new TreeMap<>();
    note(log.votes(), latest);
    open.promises.values().forEach(promise -> note(promise.votes(), latest));
    TreeMap<Long, Entry> values = new TreeMap<>();
    boolean own = true; // the local log matches the values selected so far
    long kept = log.commit();
    // No value can link to a new no-op, so every slot after the first no-op gets one, too.
    for (long slot = log.commit() + 1; latest.containsKey(slot); slot++) {
      Vote vote = Objects.requireNonNull(latest.get(slot));
      own &= log.matches(slot, vote.epoch());
      if (own && log.hasWhole(slot, vote.epoch())) {
        kept = slot;
        continue;
      }
      Entry value = valueOf(open, vote);
      NodeId holder = holderOf(open, vote);
      if (value != null) {
        if (breaksChain(value, values)) {
          break;
        }
        values.put(slot, value);
      } else if (holder != null) {
        out.send(new Outgoing(holder, new Fetch(open.ballot, slot, latest.lastKey())));
        return;
      } else if (mayBeDecided(open, vote)) {
        out.trace(new Trace.Noted("paxos damage", "no intact copy of slot " + slot + " found yet"));
        return;
      } else {
        break; // a no-op takes its place
      }
    }
    if (!membersAfter(kept, values).isVoter(state.self())) {
      follow(null, "no longer a voter", now, out);
    } else if (knowsAllVoters(open, values)) {
      take(open, latest, values, now, out);
    } else {
      choose(open, now, out);
    }
  }

  /**
   * Returns the members at the end of the log that the ballot would propose. Rule: Lead only as a
   * voter.
   *
   * @param kept last slot of this replica's log that is proposed as it is
   */
  private Configuration membersAfter(long kept, TreeMap<Long, Entry> values) {
    for (Entry value : values.tailMap(kept, false).descendingMap().values()) {
      if (value.kind() == EntryKind.CONFIGURATION) {
        return Configuration.decode(value.body());
      }
    }
    return log.configurations().at(kept).configuration();
  }

  /**
   * Returns true if a value is known not to link to the value chosen for the slot before it. Such a
   * value was never committed. Rule: Drop a value that does not link.
   */
  private boolean breaksChain(Entry value, TreeMap<Long, Entry> chosen) {
    Entry before = chosen.get(value.slot() - 1);
    ChainHash parent = before == null ? log.hashAt(value.slot() - 1) : before.hash();
    return parent != null && !parent.equals(value.parentHash());
  }

  /** Returns the promise with the highest commit slot, or null if there is none. */
  private static Map.@Nullable Entry<NodeId, Promise> furthest(Bid open) {
    Map.Entry<NodeId, Promise> furthest = null;
    for (Map.Entry<NodeId, Promise> each : open.promises.entrySet()) {
      furthest = furthest == null || commitOf(each) > commitOf(furthest) ? each : furthest;
    }
    return furthest;
  }

  private static long commitOf(Map.@Nullable Entry<NodeId, Promise> promise) {
    return promise == null ? 0 : promise.getValue().commit();
  }

  /**
   * Catches up with the slots that acceptors report as decided. Returns true once this replica has
   * them all and still has a quorum of promises.
   */
  private boolean knowsWhatIsDecided(Bid open, Effects out) {
    Map.Entry<NodeId, Promise> furthest = furthest(open);
    if (furthest == null || commitOf(furthest) <= log.commit()) {
      return true;
    }
    long commit = commitOf(furthest);
    if (!log.matches(commit, furthest.getValue().commitEpoch())) {
      out.send(new Outgoing(furthest.getKey(), new Fetch(open.ballot, log.commit() + 1, commit)));
      return false;
    }
    fenceEarlierLeaders(open);
    log.commitTo(commit);
    out.commit(commit);
    nameVoters(open);
    return isPromised(open, out);
  }

  /**
   * Promises the ballot just below this attempt's. The slots that a promise reports as decided were
   * decided in that ballot at the latest, and an earlier leader may have proposed other values. A
   * quorum has promised this attempt's ballot, so this deposes no working leader.
   *
   * <p>Rule: Refuse leaders older than what was learned.
   */
  private void fenceEarlierLeaders(Bid open) {
    log.promise(Math.max(log.promised(), open.ballot - 1), null);
  }

  private void note(List<Vote> votes, TreeMap<Long, Vote> latest) {
    for (Vote vote : votes) {
      if (vote.slot() > log.commit()) {
        latest.merge(vote.slot(), vote, (one, other) -> one.in() >= other.in() ? one : other);
      }
    }
  }

  private @Nullable Entry valueOf(Bid open, Vote vote) {
    Entry fetched = open.fetched.get(vote.slot());
    return fetched != null && fetched.epoch() == vote.epoch()
        ? fetched
        : log.entry(vote.slot(), vote.epoch());
  }

  /** Returns an acceptor with an intact copy of the entry, or null. */
  private static @Nullable NodeId holderOf(Bid open, Vote wanted) {
    for (Map.Entry<NodeId, Promise> promise : open.promises.entrySet()) {
      for (Vote vote : promise.getValue().votes()) {
        if (vote.whole() && isSame(vote, wanted)) {
          return promise.getKey();
        }
      }
    }
    return null;
  }

  private static boolean isSame(Vote one, Vote other) {
    return one.slot() == other.slot() && one.epoch() == other.epoch();
  }

  /**
   * Returns true if the acceptors that have or may have accepted the entry form a phase 2 quorum.
   * Rule: Give up only what no quorum has had.
   */
  private boolean mayBeDecided(Bid open, Vote vote) {
    // After a joint configuration, its new voters alone may have been a quorum.
    return open.deciding.stream()
        .map(ChangeRules::settled)
        .anyMatch(voters -> mayBeDecided(open, vote, voters));
  }

  private boolean mayBeDecided(Bid open, Vote vote, Configuration voters) {
    return quorums.reached(
            voters,
            node -> {
              Promise promise = open.promises.get(node);
              boolean has =
                  promise == null
                      ? !node.equals(state.self()) || log.matches(vote.slot(), vote.epoch())
                      : promise.votes().stream().anyMatch(each -> isSame(each, vote));
              return has ? 1 : 0;
            })
        == 1;
  }

  private boolean isPromised(Bid open, Effects out) {
    boolean enough = true;
    for (Configuration members : open.deciding) {
      enough &=
          quorums.promised(
              members, node -> node.equals(state.self()) || open.promises.containsKey(node));
      for (NodeId voter : members.voters()) {
        if (!voter.equals(state.self()) && open.asked.add(voter)) {
          out.send(
              new Outgoing(
                  voter,
                  new Prepare(open.ballot, log.last(), log.commit(), open.insists, open.attempt)));
        }
      }
    }
    return enough;
  }

  private static boolean knowsAllVoters(Bid open, TreeMap<Long, Entry> values) {
    boolean known = true;
    for (Entry value : values.values()) {
      if (value.kind() == EntryKind.CONFIGURATION) {
        Configuration members = Configuration.decode(value.body());
        if (!open.deciding.contains(members)) {
          open.deciding.add(members);
          known = false;
        }
      }
    }
    return known;
  }

  /** Writes the selected values to the log, together with this replica's own promise. */
  private void take(
      Bid open, TreeMap<Long, Vote> latest, TreeMap<Long, Entry> values, Now now, Effects out) {
    log.promise(open.ballot, state.self());
    open.taken = true;
    long last = latest.isEmpty() ? log.commit() : latest.lastKey();
    for (long slot = log.commit() + 1; slot <= last; slot++) {
      Vote vote = latest.get(slot);
      if (vote != null && log.hasWhole(slot, vote.epoch())) {
        continue;
      }
      Entry value = values.get(slot);
      if (value == null) {
        out.trace(new Trace.Noted("paxos gap", "slot " + slot + " is filled with a no-op"));
      }
      if (!log.propose(slot, value, now, out)) {
        loadPredecessor(slot, out);
        follow(null, "must first load the entry before slot " + slot, now, out);
        return;
      }
    }
    log.renewAll();
    log.appendControl(EntryKind.TAKEOVER, new byte[0], now);
    if (!log.configurations().isRecorded()) {
      byte[] members = log.configurations().current().encode();
      log.appendControl(EntryKind.CONFIGURATION, members, now);
    }
    log.flush(now, out);
  }

  /**
   * Reads the entry before a slot for the next attempt. After a restart, memory holds no entry
   * before a damaged one.
   */
  private void loadPredecessor(long slot, Effects out) {
    long before = slot - 1;
    if (before > log.base().slot() && before <= log.durable()) {
      out.load(PREDECESSOR_LOAD, before, before, 1);
    }
  }

  /** Returns true if phase 1 has succeeded and this replica's log and promise are durable. */
  boolean isElected() {
    Bid open = bid;
    return open != null && open.taken && log.settled();
  }

  /** Ends phase 1 and becomes the leader. */
  void lead(Effects out) {
    attempts = 0;
    bid = null;
    askAgainNanos = Long.MAX_VALUE;
    state.become(Role.LEADER, state.self(), log.promised(), "received promises from a quorum", out);
  }
}
