// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import static java.util.Objects.requireNonNull;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.MembershipChangeRules;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.message.PaxosMessage.Fetch;
import io.quorate.paxos.message.PaxosMessage.FetchResponse;
import io.quorate.paxos.message.PaxosMessage.Nack;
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
import org.jspecify.annotations.Nullable;

/**
 * The proposer role in phase 1. When the election timeout expires, it collects promises for a new
 * ballot, learns the previously accepted values, and writes the values it will propose to its log.
 *
 * <p>The proposer promises its own ballot only after enough other acceptors have promised it, so an
 * isolated proposer never raises its promised ballot. The promise is stored in the same write as
 * the values.
 */
final class Proposer {
  /**
   * The ID of the disk reads that {@code loadPredecessor} starts. It is negative so that it cannot
   * collide with the read IDs that {@link EntrySender} uses.
   */
  static final long PREDECESSOR_LOAD_ID = -1;

  /** A larger change of the time's offset from the monotonic clock counts as a jump. */
  private static final long TIME_JUMP_NANOS = 100_000_000;

  /** The state of one phase 1 attempt. */
  private static final class Campaign {
    private final long ballot;
    private final long attempt;
    private final boolean transfer;
    private final long startNanos;
    private final TreeMap<NodeId, Promise> promises = new TreeMap<>();
    private final TreeMap<Long, Entry> fetched = new TreeMap<>();
    private final TreeSet<NodeId> prepareSentTo = new TreeSet<>();
    private final List<Configuration> configurations = new ArrayList<>();

    /** The commit slot from which {@code configurations} was computed. */
    private long configurationsSlot;

    private boolean valuesWritten;

    /** The time of the takeover entry, as an offset from the monotonic clock. */
    private long timeOffsetNanos;

    Campaign(long ballot, long attempt, boolean transfer, long startNanos) {
      this.ballot = ballot;
      this.attempt = attempt;
      this.transfer = transfer;
      this.startNanos = startNanos;
    }
  }

  private final PaxosConfig config;
  private final PaxosLog log;
  private final SoftState state;
  private final Quorums quorums;
  private final AdaptiveTimeout timeout;
  private final ElectionTimer timer;
  private final long heartbeatNanos;

  private long resendNanos = Long.MAX_VALUE;
  private long highestSeenBallot;
  private long highestRequested;
  private long lastAttempt;

  /** Whether the current attempt continues with a higher ballot if its own is rejected. */
  private boolean mayRetry;

  private @Nullable Campaign campaign;

  /**
   * Creates a proposer.
   *
   * @param nonce a random value that keeps attempt IDs distinct across restarts
   */
  Proposer(
      PaxosConfig config,
      PaxosLog log,
      SoftState state,
      Quorums quorums,
      AdaptiveTimeout timeout,
      ElectionTimer timer,
      long nonce) {
    this.config = config;
    this.log = log;
    this.state = state;
    this.quorums = quorums;
    this.timeout = timeout;
    this.timer = timer;
    this.lastAttempt = nonce;
    this.heartbeatNanos = config.timing().heartbeatInterval().toNanos();
  }

  /**
   * Starts the election timer, which expires immediately if this replica is the only voter. With
   * lease reads, startup counts as contact with the leader, because this replica may have granted a
   * lease just before it restarted. Rule: Wait for lease expiry before promising.
   */
  void start(Now now) {
    if (config.leases().reads()) {
      state.recordLeaderContact(now.monotonicNanos());
    }
    timer.restart(now);
    if (quorums.hasPhase1Quorum(log.configurations().current(), state.self()::equals)) {
      timer.expire(now);
    }
  }

  long deadlineNanos() {
    return state.isLeader() ? Long.MAX_VALUE : Math.min(timer.deadlineNanos(), resendNanos);
  }

  /**
   * Returns the highest ballot that this replica has promised or requested. A recovering acceptor
   * may have promised a requested ballot before it lost its disk.
   *
   * <p>Rule: Ignore promises from earlier phase 1 attempts.
   */
  long highestBallot() {
    return Math.max(log.promised(), highestRequested);
  }

  /** Records a ballot seen in a message, so that the next phase 1 attempt uses a higher ballot. */
  void observeBallot(long ballot) {
    highestSeenBallot = Math.max(highestSeenBallot, ballot);
  }

  /** Switches to the follower role and abandons any phase 1 attempt that is in progress. */
  void becomeFollower(@Nullable NodeId leader, String reason, Now now, Effects out) {
    boolean wasProposing = state.isLeader() || campaign != null;
    campaign = null;
    resendNanos = Long.MAX_VALUE;
    state.transitionTo(Role.FOLLOWER, leader, log.promised(), reason, out);
    if (wasProposing || timer.isExpired(now)) {
      timer.restart(now);
    }
  }

  /** Records a message from the current ballot's leader and resets the election timer. */
  void onLeaderContact(NodeId from, Now now, Effects out) {
    if (!from.equals(state.leader())
        || state.role() == Role.CANDIDATE
        || !timer.hasHeardPromisedBallot()) {
      becomeFollower(from, "discovered the leader of ballot " + log.promised(), now, out);
      timer.onNewLeader(now);
    }
    timer.onLeaderContact(now);
  }

  /**
   * Starts phase 1 at the next tick, or resends its requests if it has already started. With lease
   * reads, a new attempt must wait for the full timeout so that any lease expires.
   */
  void expedite(Now now) {
    if (campaign != null) {
      resendNanos = now.monotonicNanos();
    } else if (!config.leases().reads()) {
      timer.expire(now);
    }
  }

  /** Handles an election timeout, or resends unanswered phase 1 requests. */
  void tick(boolean diskStalled, Now now, Effects out) {
    Campaign current = campaign;
    if (timer.isExpired(now)) {
      onTimeout(diskStalled, now, out);
    } else if (current != null && now.monotonicNanos() >= resendNanos) {
      resendNanos = now.monotonicNanos() + heartbeatNanos;
      current.prepareSentTo.retainAll(current.promises.keySet());
      if (!current.valuesWritten) {
        selectValues(current, now, out);
      }
    }
  }

  private void onTimeout(boolean diskStalled, Now now, Effects out) {
    if (campaign == null && timer.extendAfterProcessPause(now)) {
      return;
    }
    Campaign current = campaign;
    timer.onTimeout(current != null, now);
    if (current != null && current.valuesWritten) {
      // Do not start another phase 1 attempt. The current attempt is only waiting for a local disk
      // write, and a new one would have to wait for the same disk.
      return;
    }
    if (canCampaign(diskStalled, out)) {
      startPhase1(false, now, out);
      // After an unanswered attempt, a retry could depose a leader that this replica has missed.
      mayRetry = timer.attempts() > 1 && !timer.hasAttemptTimedOut();
    } else if (state.leader() != null || current != null) {
      becomeFollower(null, "election timeout expired", now, out);
    }
  }

  private boolean canCampaign(boolean diskStalled, Effects out) {
    String reason = null;
    if (!state.isIntact()) {
      reason = "this replica may have lost promises or accepted entries";
    } else if (log.membersUnread()) {
      reason = "a configuration entry in the log is corrupt";
    } else if (diskStalled) {
      reason = "the disk is stalled";
    } else if (!log.configurations().current().isVoter(state.self())) {
      reason = "this replica is not a voter";
    }
    if (reason != null) {
      out.trace(new Trace.Noted("paxos no proposal", reason));
    }
    return reason == null;
  }

  /** Starts phase 1 in response to a leadership transfer. */
  void onTakeOver(NodeId from, boolean diskStalled, Now now, Effects out) {
    if (canCampaign(diskStalled, out)) {
      out.trace(
          new Trace.Noted("paxos transfer", from + " is transferring leadership to this replica"));
      timer.restart(now);
      startPhase1(true, now, out);
    }
  }

  /** Starts phase 1 by sending Prepare with a ballot that this replica has not promised yet. */
  void startPhase1(boolean transfer, Now now, Effects out) {
    timer.onAttempt();
    requestNextBallot(transfer, now, out);
  }

  private void requestNextBallot(boolean transfer, Now now, Effects out) {
    long decided = log.activeConfigurations().finalizedJointSlot();
    if (decided > log.commit()) { // Rule: Require only the new voters for the final configuration.
      log.commitTo(decided);
      out.commit(decided);
    }
    // A transfer overrides leases, so it must not outrank a leader that was elected since.
    // Rule: Drop the lease on a leadership transfer.
    boolean overridesLease = transfer && config.leases().reads();
    long ballot = Math.max(overridesLease ? 0 : highestSeenBallot, log.promised()) + 1;
    lastAttempt++;
    mayRetry = false;
    Campaign next = new Campaign(ballot, lastAttempt, transfer, now.monotonicNanos());
    campaign = next;
    highestRequested = Math.max(highestRequested, ballot);
    updateConfigurations(next);
    state.transitionTo(
        Role.CANDIDATE,
        null,
        log.promised(),
        transfer ? "leadership transfer" : "election timeout expired",
        out);
    resendNanos = now.monotonicNanos() + heartbeatNanos;
    selectValues(next, now, out);
  }

  /** Returns true if this replica has recently started phase 1 at the leader's request. */
  boolean isTakingOver(Now now) {
    Campaign own = campaign;
    return own != null
        && own.transfer
        && now.monotonicNanos() - own.startNanos < timeout.minNanos(now);
  }

  /** Determines from the local log which configurations must provide a quorum of promises. */
  private void updateConfigurations(Campaign current) {
    current.configurationsSlot = log.commit();
    current.configurations.clear();
    current.configurations.addAll(log.activeConfigurations().all());
  }

  /**
   * Returns true if this replica's phase 1 attempt takes priority over another proposer's
   * concurrent attempt. The proposer with the longer log wins, and ties go to the lower node ID.
   * Only a recently started attempt has priority, so that a replica that cannot reach a quorum does
   * not block other proposers.
   */
  boolean hasPriorityOver(NodeId from, Prepare request, Now now) {
    Campaign own = campaign;
    long priorityNanos = timer.hasAttemptTimedOut() ? heartbeatNanos : timeout.minNanos(now);
    if (own == null || now.monotonicNanos() - own.startNanos >= priorityNanos) {
      return false;
    }
    return request.last() == log.last()
        ? state.self().compareTo(from) < 0
        : request.last() < log.last();
  }

  void onNack(NodeId from, Nack response, Now now, Effects out) {
    observeBallot(response.promised());
    Campaign current = campaign;
    if (current == null
        || response.ballot() != current.ballot
        || response.promised() < current.ballot) {
      return;
    }
    boolean retry = mayRetry && !current.valuesWritten;
    becomeFollower(null, from + " has promised ballot " + response.promised(), now, out);
    // Rule: Retry an outdated ballot at once.
    if (retry && canCampaign(/* diskStalled= */ false, out)) {
      // The retry belongs to the same attempt, so it does not extend the backoff.
      requestNextBallot(false, now, out);
    }
  }

  /**
   * Handles a promise. A promise for an earlier attempt at the same ballot is ignored, because the
   * acceptor may have lost its disk since then. Rule: Ignore promises from earlier phase 1
   * attempts.
   */
  void onPromise(NodeId from, Promise promise, Now now, Effects out) {
    Campaign current = campaign;
    if (current == null || current.valuesWritten || promise.ballot() != current.ballot) {
      out.trace(
          new Trace.Ignored(from, promise.name(), "phase 1 is not in progress for this ballot"));
      return;
    }
    if (promise.attempt() != current.attempt) {
      out.trace(
          new Trace.Ignored(
              from, promise.name(), "the promise belongs to an earlier phase 1 attempt"));
      return;
    }
    // Keep only the acceptor's first promise. A repeated promise may report a higher commit slot,
    // which would wrongly mark the entries of a FetchResponse that is still in flight as decided.
    current.promises.putIfAbsent(from, promise);
    selectValues(current, now, out);
  }

  /**
   * Handles entries from an acceptor. Entries above the commit slot in that acceptor's promise
   * count as accepted but not decided, even if another acceptor has reported these slots as
   * decided. Rule: Commit a fetched entry only if its sender has committed it.
   */
  void onFetchResponse(NodeId from, FetchResponse response, Now now, Effects out) {
    Campaign current = campaign;
    if (current == null || current.valuesWritten || response.ballot() != current.ballot) {
      out.trace(
          new Trace.Ignored(from, response.name(), "phase 1 is not in progress for this ballot"));
      return;
    }
    long before = log.commit();
    Promise promise = current.promises.get(from);
    long decided = promise == null ? 0 : Math.min(promise.commit(), response.commit());
    boolean hasNewValue = false;
    for (Entry entry : response.entries()) {
      if (entry.slot() <= decided && entry.slot() == log.commit() + 1) {
        fenceEarlierLeaders(current);
        log.learn(entry, now, out);
      } else {
        Entry known = current.fetched.put(entry.slot(), entry);
        hasNewValue |= entry.slot() > before && (known == null || known.epoch() != entry.epoch());
      }
    }
    if (log.commit() > before) {
      out.commit(log.commit());
    }
    // Otherwise each duplicate or empty response would cause another Fetch. The timer resends it.
    if (hasNewValue || log.commit() > before) {
      selectValues(current, now, out);
    }
  }

  /**
   * Selects the value accepted in the highest ballot for each slot, once a quorum has promised.
   * Rule: Propose the value with the highest ballot. Rule: Require a phase 1 quorum in every active
   * configuration.
   */
  private void selectValues(Campaign current, Now now, Effects out) {
    if (current.configurationsSlot != log.commit()) {
      // The fetched entries or a snapshot may have changed the membership.
      updateConfigurations(current);
    }
    if (!collectPromises(current, out) || !catchUpWithDecided(current, out)) {
      return;
    }
    TreeMap<Long, Vote> latest = new TreeMap<>();
    mergeVotes(log.votes(), latest);
    current.promises.values().forEach(promise -> mergeVotes(promise.votes(), latest));
    TreeMap<Long, Entry> values = new TreeMap<>();
    boolean matchesLocalLog = true; // True while the local log matches all values selected so far.
    long lastKeptSlot = log.commit();
    // Once a slot is filled with a no-op, all later slots must be filled with no-ops too. Each
    // entry contains the hash of its predecessor, so no existing entry can follow the new no-op.
    for (long slot = log.commit() + 1; latest.containsKey(slot); slot++) {
      Vote vote = Objects.requireNonNull(latest.get(slot));
      matchesLocalLog &= log.matches(slot, vote.epoch());
      if (matchesLocalLog && log.hasIntact(slot, vote.epoch())) {
        lastKeptSlot = slot;
        continue;
      }
      Entry value = valueOf(current, vote);
      NodeId holder = findAcceptorWithEntry(current, vote);
      if (value != null) {
        if (breaksChain(value, values)) {
          break;
        }
        values.put(slot, value);
      } else if (holder != null) {
        out.send(new Outgoing(holder, new Fetch(current.ballot, slot, latest.lastKey())));
        return;
      } else if (!matchesLocalLog && log.matches(slot, vote.epoch())) {
        break; // This entry on disk follows one that is being replaced, so it breaks the chain.
      } else if (mayBeDecided(current, vote)) {
        out.trace(new Trace.Noted("paxos damage", "no intact copy of slot " + slot + " found yet"));
        return;
      } else {
        break; // The value was never decided, so the slot is filled with a no-op.
      }
    }
    if (!membersAfter(lastKeptSlot, values).isVoter(state.self())) {
      becomeFollower(null, "this replica is no longer a voter", now, out);
    } else if (knowsAllVoters(current, values)) {
      writeSelectedValues(current, latest, values, now, out);
    } else {
      selectValues(current, now, out);
    }
  }

  /**
   * Returns the latest configuration in the log that this replica would propose. Rule: Allow only
   * voters to become leader.
   *
   * @param lastKeptSlot the last slot of the local log that is proposed unchanged
   */
  private Configuration membersAfter(long lastKeptSlot, TreeMap<Long, Entry> values) {
    for (Entry value : values.tailMap(lastKeptSlot, false).descendingMap().values()) {
      if (value.kind() == EntryKind.CONFIGURATION) {
        return Configuration.decode(value.body());
      }
    }
    return log.configurations().at(lastKeptSlot).configuration();
  }

  /**
   * Returns true if the entry's parent hash is known to differ from the hash of the value selected
   * for the previous slot. Such a value was never committed. Rule: Discard values that break the
   * hash chain.
   */
  private boolean breaksChain(Entry value, TreeMap<Long, Entry> chosen) {
    Entry before = chosen.get(value.slot() - 1);
    ChainHash parent = before == null ? log.hashAt(value.slot() - 1) : before.hash();
    return parent != null && !parent.equals(value.parentHash());
  }

  /** Returns the promise with the highest commit slot, or null if there is none. */
  private static Map.@Nullable Entry<NodeId, Promise> promiseWithHighestCommit(Campaign current) {
    Map.Entry<NodeId, Promise> furthest = null;
    for (Map.Entry<NodeId, Promise> each : current.promises.entrySet()) {
      furthest = furthest == null || commitOf(each) > commitOf(furthest) ? each : furthest;
    }
    return furthest;
  }

  private static long commitOf(Map.@Nullable Entry<NodeId, Promise> promise) {
    return promise == null ? 0 : promise.getValue().commit();
  }

  /**
   * Fetches the entries that acceptors report as decided. Returns true once this replica has all of
   * them and still has a quorum of promises.
   */
  private boolean catchUpWithDecided(Campaign current, Effects out) {
    Map.Entry<NodeId, Promise> furthest = promiseWithHighestCommit(current);
    if (furthest == null || commitOf(furthest) <= log.commit()) {
      return true;
    }
    long commit = commitOf(furthest);
    if (!log.matches(commit, furthest.getValue().commitEpoch())) {
      out.send(
          new Outgoing(furthest.getKey(), new Fetch(current.ballot, log.commit() + 1, commit)));
      return false;
    }
    fenceEarlierLeaders(current);
    log.commitTo(commit);
    out.commit(commit);
    updateConfigurations(current);
    return collectPromises(current, out);
  }

  /**
   * Promises the ballot just below the one being requested, so that leaders of earlier ballots are
   * rejected. Call this before committing slots that were learned in phase 1, because such a leader
   * may have proposed different values for them. No working leader is deposed, since a quorum has
   * already promised the requested ballot.
   *
   * <p>Rule: Reject earlier leaders after learning committed entries.
   */
  private void fenceEarlierLeaders(Campaign current) {
    log.promise(Math.max(log.promised(), current.ballot - 1), null);
  }

  private void mergeVotes(List<Vote> votes, TreeMap<Long, Vote> latest) {
    for (Vote vote : votes) {
      if (vote.slot() > log.commit()) {
        latest.merge(vote.slot(), vote, (one, other) -> one.in() >= other.in() ? one : other);
      }
    }
  }

  private @Nullable Entry valueOf(Campaign current, Vote vote) {
    Entry fetched = current.fetched.get(vote.slot());
    return fetched != null && fetched.epoch() == vote.epoch()
        ? fetched
        : log.entry(vote.slot(), vote.epoch());
  }

  /** Returns an acceptor with an intact copy of the entry, or null. */
  private static @Nullable NodeId findAcceptorWithEntry(Campaign current, Vote wanted) {
    for (Map.Entry<NodeId, Promise> promise : current.promises.entrySet()) {
      for (Vote vote : promise.getValue().votes()) {
        if (vote.whole() && isSameEntry(vote, wanted)) {
          return promise.getKey();
        }
      }
    }
    return null;
  }

  private static boolean isSameEntry(Vote one, Vote other) {
    return one.slot() == other.slot() && one.epoch() == other.epoch();
  }

  /**
   * Returns true if the entry may have been decided. That is the case if the acceptors that voted
   * for it, together with those that have not replied, form a phase 2 quorum. Rule: Discard only
   * entries that never reached a quorum.
   */
  private boolean mayBeDecided(Campaign current, Vote vote) {
    // For a joint configuration, check only the new voters, because they may have decided later
    // slots without the old voters.
    return current.configurations.stream()
        .map(MembershipChangeRules::leaveJoint)
        .anyMatch(voters -> mayBeDecided(current, vote, voters));
  }

  private boolean mayBeDecided(Campaign current, Vote vote, Configuration voters) {
    return quorums.phase2QuorumValue(
            voters,
            node -> {
              Promise promise = current.promises.get(node);
              boolean has =
                  promise == null
                      ? !node.equals(state.self()) || log.matches(vote.slot(), vote.epoch())
                      : promise.votes().stream().anyMatch(each -> isSameEntry(each, vote));
              return has ? 1 : 0;
            })
        == 1;
  }

  private boolean collectPromises(Campaign current, Effects out) {
    boolean hasQuorum = true;
    for (Configuration members : current.configurations) {
      hasQuorum &=
          quorums.hasPhase1Quorum(
              members, node -> node.equals(state.self()) || current.promises.containsKey(node));
      for (NodeId voter : members.voters()) {
        if (!voter.equals(state.self()) && current.prepareSentTo.add(voter)) {
          out.send(
              new Outgoing(
                  voter,
                  new Prepare(
                      current.ballot,
                      log.last(),
                      log.commit(),
                      current.transfer,
                      current.attempt)));
        }
      }
    }
    return hasQuorum;
  }

  private static boolean knowsAllVoters(Campaign current, TreeMap<Long, Entry> values) {
    boolean known = true;
    for (Entry value : values.values()) {
      if (value.kind() == EntryKind.CONFIGURATION) {
        Configuration members = Configuration.decode(value.body());
        if (!current.configurations.contains(members)) {
          current.configurations.add(members);
          known = false;
        }
      }
    }
    return known;
  }

  /** Writes the selected values to the log, together with this replica's own promise. */
  private void writeSelectedValues(
      Campaign current,
      TreeMap<Long, Vote> latest,
      TreeMap<Long, Entry> values,
      Now now,
      Effects out) {
    log.promise(current.ballot, state.self());
    current.valuesWritten = true;
    long last = latest.isEmpty() ? log.commit() : latest.lastKey();
    for (long slot = log.commit() + 1; slot <= last; slot++) {
      Vote vote = latest.get(slot);
      if (vote != null && log.hasIntact(slot, vote.epoch())) {
        continue;
      }
      Entry value = values.get(slot);
      if (value == null) {
        out.trace(new Trace.Noted("paxos gap", "filling slot " + slot + " with a no-op"));
      }
      if (!log.propose(slot, value, now, out)) {
        // A replica owns a ballot only if its log holds the selected values (Take in Paxos.tla).
        log.promise(current.ballot, null);
        loadPredecessor(slot, out);
        becomeFollower(
            null,
            "aborted phase 1 because the entry before slot "
                + slot
                + " must first be read from disk",
            now,
            out);
        return;
      }
    }
    log.acceptEntireLog();
    log.appendControl(EntryKind.TAKEOVER, new byte[0], now);
    current.timeOffsetNanos = timeOffset(now);
    if (!log.configurations().isRecorded()) {
      byte[] members = log.configurations().current().encode();
      log.appendControl(EntryKind.CONFIGURATION, members, now);
    }
    log.flush(now, out);
  }

  /**
   * Loads the entry before {@code slot} from disk, so that the next phase 1 attempt can chain its
   * proposal to that entry. This is needed after a restart, when the entries before a damaged entry
   * are not in memory.
   */
  private void loadPredecessor(long slot, Effects out) {
    long before = slot - 1;
    if (before > log.base().slot() && before <= log.durable()) {
      out.load(PREDECESSOR_LOAD_ID, before, before, 1);
    }
  }

  /** Returns true if phase 1 has succeeded and this replica's log and promise are durable. */
  boolean isElected() {
    Campaign current = campaign;
    return current != null && current.valuesWritten && log.isFullyDurable();
  }

  /** Ends phase 1 and becomes the leader. */
  void becomeLeader(Now now, Effects out) {
    // Consensus time may jump while a candidate waits for its disk. Sessions are renewed from the
    // time of the last takeover entry, so they would all expire.
    if (timeOffset(now) - requireNonNull(campaign).timeOffsetNanos > TIME_JUMP_NANOS) {
      log.appendControl(EntryKind.TAKEOVER, new byte[0], now);
    }
    timer.onElected();
    campaign = null;
    resendNanos = Long.MAX_VALUE;
    state.transitionTo(
        Role.LEADER, state.self(), log.promised(), "received promises from a quorum", out);
  }

  private static long timeOffset(Now now) {
    return now.wallNanos() - now.monotonicNanos();
  }
}
