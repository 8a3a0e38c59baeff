// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.election;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.group.Configuration;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.AdaptiveTimeout;
import io.quorate.core.quorum.QuiescenceTracker;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.message.RaftMessage.PreVote;
import io.quorate.raft.message.RaftMessage.PreVoteReply;
import io.quorate.raft.message.RaftMessage.RequestVote;
import io.quorate.raft.message.RaftMessage.VoteReply;
import io.quorate.raft.protocol.log.RaftLog;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Leader election, for both voters and candidates (§5.2). The caller sets up the leader state once
 * an election is won.
 *
 * <p>Invariant: a vote tally exists if and only if this replica is a pre-candidate or candidate.
 */
public final class LeaderElection {
  /**
   * Number of extra election timeouts that a replica waits before campaigning if it has damaged
   * entries or a full disk.
   */
  private static final long UNHEALTHY_EXTRA_TIMEOUTS = 2;

  /**
   * The maximum number of times that the election timeout is doubled when vote requests get no
   * reply.
   */
  private static final int BACKOFF_DOUBLINGS_MAX = 3;

  private final RaftConfig config;
  private final RaftLog log;
  private final SoftState state;
  private final AdaptiveTimeout timeout;
  private final RandomGenerator random;
  private final long nonce;
  private final long timeoutMaxNanos;
  private final long heartbeatNanos;
  private long deadlineNanos = Long.MAX_VALUE;
  private long waitNanos;
  private long followingSinceNanos;
  private long lastHeartbeatNanos;
  private long lastHeartbeatTerm;
  private long preVoteSentNanos;
  private int timedOutCampaigns;
  private @Nullable VoteTally tally;

  /**
   * Creates the election state when the replica starts.
   *
   * @param nonce a random value, so that votes requested before a restart are not counted
   */
  public LeaderElection(
      RaftConfig config,
      RaftLog log,
      SoftState state,
      AdaptiveTimeout timeout,
      RandomGenerator random,
      long nonce) {
    this.config = config;
    this.log = log;
    this.state = state;
    this.timeout = timeout;
    this.random = random;
    this.nonce = nonce;
    this.timeoutMaxNanos = config.timing().electionTimeoutMax().toNanos();
    this.heartbeatNanos = config.timing().heartbeatInterval().toNanos();
  }

  /** Starts the election timer. It expires immediately if this replica is the only voter. */
  public void start(Now now) {
    if (config.safeguards().leaseReads()) {
      // Treat startup as contact with the leader, because this replica may have granted a lease
      // just before it restarted (dissertation §6.4.1).
      state.recordLeaderContact(now.monotonicNanos());
    }
    boolean onlyVoter = configuration().quorumHolds(state.self()::equals);
    deadlineNanos = onlyVoter ? now.monotonicNanos() : deadlineNanos;
    if (!onlyVoter) {
      restartTimer(now);
    }
  }

  /** Returns the time at which the election timer expires. */
  public long deadlineNanos() {
    return state.phase() == RaftRole.LEADER ? Long.MAX_VALUE : deadlineNanos;
  }

  /**
   * Resets the election timer to a random timeout, to avoid repeated split votes (§5.2). The
   * timeout grows after unanswered campaigns, because replies may be slow.
   */
  public void restartTimer(Now now) {

    long wait = random.nextLong(timeout.minNanos(now), timeout.maxNanos(now));
    int doublings = Math.clamp(timedOutCampaigns - 1, 0, BACKOFF_DOUBLINGS_MAX);
    waitNanos = extraDelayNanos() + timeout.backOff(wait, doublings, now);
    deadlineNanos = now.monotonicNanos() + waitNanos;
  }

  /** Returns how much longer an unhealthy replica waits, so that a healthy one is elected first. */
  private long extraDelayNanos() {
    boolean unhealthy = !log.faulty().isEmpty() || state.diskFull() || !state.canServe();
    return unhealthy ? UNHEALTHY_EXTRA_TIMEOUTS * timeoutMaxNanos : 0;
  }

  /** Lets the others campaign first, although they may have backed off. */
  public void yieldElection(Now now) {
    deadlineNanos =
        Math.max(
            deadlineNanos,
            now.monotonicNanos()
                + timeoutMaxNanos * ((1 << BACKOFF_DOUBLINGS_MAX) + UNHEALTHY_EXTRA_TIMEOUTS));
  }

  /** Advances to a later term and becomes a follower with no known leader (§5.1). */
  public void enterTerm(long term, String reason, Now now, Effects out) {
    log.enterTerm(term);
    becomeFollower(null, reason, now, out);
  }

  /** Switches to the follower role without changing the term. */
  public void becomeFollower(@Nullable NodeId leader, String reason, Now now, Effects out) {
    boolean wasLeader = state.phase() == RaftRole.LEADER;
    tally = null;
    state.transitionTo(RaftRole.FOLLOWER, leader, reason);
    if (wasLeader || deadlineNanos <= now.monotonicNanos()) {
      restartTimer(now);
    }
    reportRole(out);
  }

  /** Records a message from the current term's leader and follows that leader (§5.2). */
  public void onLeaderContact(NodeId from, Now now, Effects out) {
    onLeaderContact(from, 0, now, out);
  }

  /**
   * Records a message from the current term's leader and follows that leader (§5.2).
   *
   * @param pauseNanos the extra delay before the leader's next heartbeat
   */
  public void onLeaderContact(NodeId from, long pauseNanos, Now now, Effects out) {
    Check.that(
        state.phase() != RaftRole.LEADER,
        "found two leaders in the same term: %s and %s",
        from,
        state.self());
    NodeId knownLeader = state.leader();
    Check.that(
        knownLeader == null || knownLeader.equals(from),
        "found two leaders in the same term: %s and %s",
        from,
        knownLeader == null ? from : knownLeader);
    if (knownLeader == null || state.phase() != RaftRole.FOLLOWER) {
      becomeFollower(from, "discovered the leader of term " + log.term(), now, out);
      followingSinceNanos = now.monotonicNanos();
    }
    if (lastHeartbeatTerm == log.term()) {
      timeout.recordHeartbeat(now.monotonicNanos() - lastHeartbeatNanos, now);
    }
    lastHeartbeatTerm = log.term();
    long pause = Math.min(pauseNanos, QuiescenceTracker.MAX_PAUSE.toNanos());
    lastHeartbeatNanos = now.monotonicNanos() + pause;
    timedOutCampaigns = 0;
    state.recordLeaderContact(lastHeartbeatNanos);
    restartTimer(now);
    deadlineNanos += pause;
  }

  /**
   * Handles an election timeout by starting a campaign, if this replica is eligible.
   *
   * @param diskStalled whether the disk is too slow to persist this replica's own vote in time
   */
  public void onTimeout(boolean diskStalled, Now now, Effects out) {
    if (mayHaveBeenPaused(now)) {
      deadlineNanos = now.monotonicNanos() + heartbeatNanos;
      return;
    }
    boolean campaigned = state.phase() != RaftRole.FOLLOWER;
    timedOutCampaigns = campaigned ? timedOutCampaigns + 1 : 0;
    restartTimer(now);
    if (!canCampaign(diskStalled, out)) {
      if (state.leader() != null) {
        // Clear the unresponsive leader, so that clients are no longer redirected to it.
        becomeFollower(null, "election timeout expired", now, out);
      }
      return;
    }
    if (state.phase() == RaftRole.CANDIDATE && !log.hardStateDurable()) {
      // Do not start another election. The current term is not durable yet, so its vote requests
      // have not been sent, and a new term would only queue another disk write.
      return;
    }
    if (config.safeguards().preVote()) {
      startPreVote(now, out);
    } else {
      startVote(false, now, out);
    }
  }

  /**
   * Returns true if the election timer fired late, which suggests that this process was paused and
   * that a heartbeat may be waiting to be handled.
   */
  private boolean mayHaveBeenPaused(Now now) {
    return state.phase() == RaftRole.FOLLOWER
        && state.leader() != null
        && timeout.isTimerLate(deadlineNanos, now)
        && state.heardLeaderWithin(timeout.limitNanos(), now.monotonicNanos());
  }

  /**
   * Speeds up failover when the leader's process dies. A follower that loses its connection to the
   * leader requests and grants pre-votes immediately. If the leader is alive, its heartbeats soon
   * resume.
   *
   * <p>The disconnect is ignored unless this replica has followed the leader for a full election
   * timeout, so that flapping connections do not keep the group leaderless. It is also ignored if
   * lease reads are enabled, because the leader may still hold a lease (dissertation §6.4.1).
   */
  public void onDisconnected(NodeId peer, Now now) {
    long nowNanos = now.monotonicNanos();
    if (state.phase() == RaftRole.FOLLOWER
        && peer.equals(state.leader())
        && !config.safeguards().leaseReads()
        && nowNanos - followingSinceNanos >= timeoutMaxNanos) {
      state.clearLeaderContact();
      deadlineNanos = nowNanos + extraDelayNanos();
    }
  }

  /**
   * Expires the election timer early. This requires pre-vote, so that a failed attempt does not
   * advance the term. With lease reads, the full timeout is needed for any lease to expire.
   */
  public void expedite(Now now) {
    if (config.safeguards().preVote() && !config.safeguards().leaseReads()) {
      timedOutCampaigns = 0;
      deadlineNanos = now.monotonicNanos();
    }
  }

  /** Starts an election at the leader's request (dissertation §3.10). */
  public void onTimeoutNow(NodeId from, boolean diskStalled, Now now, Effects out) {
    if (canCampaign(diskStalled, out)) {
      out.trace(
          new Trace.Noted(
              "raft §3.10 transfer", from + " is transferring leadership to this replica"));
      restartTimer(now);
      startVote(true, now, out);
    }
  }

  private boolean canCampaign(boolean diskStalled, Effects out) {
    String reason = null;
    if (!state.logIntact()) {
      reason = "this replica may have lost its most recent log entries";
    } else if (log.membersUnread()) {
      // Rule: Repair damaged configuration entries before starting an election.
      reason = "a configuration entry in the log is corrupt";
    } else if (diskStalled) {
      reason = "the disk is stalled";
    } else if (!configuration().isVoter(state.self())) {
      reason = "this replica is not a voter";
    }
    if (reason != null) {
      out.trace(new Trace.Noted("raft §5.2 no campaign", reason));
    }
    return reason == null;
  }

  private void startPreVote(Now now, Effects out) {
    VoteTally preVotes = new VoteTally(configuration(), log.term() + 1, false);
    tally = preVotes;
    state.transitionTo(RaftRole.PRE_CANDIDATE, null, "election timeout expired");
    reportRole(out);
    preVotes.recordVote(state.self(), true);
    if (preVotes.isWon()) {
      startVote(false, now, out);
      return;
    }
    preVoteSentNanos = now.monotonicNanos();
    for (NodeId voter : configuration().voters()) {
      if (!voter.equals(state.self())) {
        out.send(new Outgoing(voter, preVoteRequest()));
      }
    }
  }

  private PreVote preVoteRequest() {
    return new PreVote(log.term(), log.last(), log.lastTerm());
  }

  private void startVote(boolean transfer, Now now, Effects out) {
    log.enterTerm(log.term() + 1);
    log.vote(state.self());
    tally = new VoteTally(configuration(), log.term(), transfer);
    state.transitionTo(
        RaftRole.CANDIDATE, null, transfer ? "leadership transfer" : "starting an election");
    reportRole(out);
    RequestVote request = new RequestVote(log.term(), log.last(), log.lastTerm(), transfer, nonce);
    for (NodeId voter : configuration().voters()) {
      if (!voter.equals(state.self())) {
        log.release(new Outgoing(voter, request));
      }
    }
    log.flush(now, out);
  }

  /**
   * Grants or rejects a pre-vote without changing the term (dissertation §9.6). If several
   * followers become pre-candidates at once, only the one with the most up-to-date log continues,
   * to avoid a split vote. Ties go to the lowest node ID.
   */
  public void onPreVote(NodeId from, PreVote request, Now now, Effects out) {
    if (from.equals(state.leader())
        && request.term() == log.term()
        && !config.safeguards().leaseReads()) {
      // A pre-vote request from the current leader shows that it has stepped down, so stop treating
      // it as active.
      state.clearLeaderContact();
    }
    boolean upToDate = log.isCandidateUpToDate(request.lastSlot(), request.lastTerm());
    boolean preCandidate = state.phase() == RaftRole.PRE_CANDIDATE;
    boolean peerHasPriority =
        upToDate && (hasDifferentLastEntry(request) || from.compareTo(state.self()) < 0);
    // This replica's own pre-vote takes priority only if it is recent. Otherwise a replica that
    // cannot reach a majority would block other candidates.
    boolean hasPriority =
        preCandidate
            && !peerHasPriority
            && now.monotonicNanos() - preVoteSentNanos < heartbeatNanos;
    String refusal = checkLogUpToDate(request.lastSlot(), request.lastTerm());
    if (request.term() < log.term()) {
      refusal = "the candidate's term is stale";
    } else if (state.heardLeaderWithin(timeout.minNanos(now), now.monotonicNanos())) {
      refusal = "the current leader is still active";
    } else if (refusal == null && hasPriority) {
      refusal = "the voter is also a pre-candidate and takes priority because its node ID is lower";
    }
    boolean granted = refusal == null;
    if (!granted) {
      out.trace(new Trace.Noted("raft §9.6 no vote", from + " is denied a pre-vote: " + refusal));
    }
    out.send(new Outgoing(from, new PreVoteReply(log.term(), request.term() + 1, granted)));
    if (hasPriority) {
      // Resend this replica's pre-vote request. The peer may have rejected the first one while it
      // was still in contact with the leader.
      out.send(new Outgoing(from, preVoteRequest()));
    } else if (preCandidate && granted && peerHasPriority) {
      becomeFollower(null, from + " is also a pre-candidate and has priority", now, out);
      restartTimer(now);
      out.expectLeader(from);
    }
  }

  /** Returns why the election restriction (§5.4.1) forbids this vote, or null if it is allowed. */
  private @Nullable String checkLogUpToDate(long lastSlot, long lastTerm) {
    if (!state.logIntact()) {
      return "the voter may have lost its most recent log entries";
    }
    if (log.isCandidateUpToDate(lastSlot, lastTerm)) {
      return null;
    }
    return lastTerm < log.lastTerm()
        ? "its log ends in term "
            + lastTerm
            + ", but the voter's log ends in term "
            + log.lastTerm()
        : "its log ends at slot " + lastSlot + ", but the voter's log ends at slot " + log.last();
  }

  private boolean hasDifferentLastEntry(PreVote request) {
    return request.lastTerm() != log.lastTerm() || request.lastSlot() != log.last();
  }

  /** Counts a pre-vote, and becomes a candidate once a majority has granted one. */
  public void onPreVoteReply(NodeId from, PreVoteReply reply, Now now, Effects out) {
    VoteTally preVotes = tally;
    if (preVotes == null
        || state.phase() != RaftRole.PRE_CANDIDATE
        || reply.forTerm() != preVotes.term()) {
      out.trace(new Trace.Ignored(from, reply.name(), "no matching pre-vote is in progress"));
      return;
    }
    preVotes.recordVote(from, reply.granted());
    if (preVotes.isWon()) {
      startVote(false, now, out);
    } else if (preVotes.isLost()) {
      becomeFollower(null, "lost the pre-vote", now, out);
    }
  }

  /**
   * Returns true if a vote request must be rejected without adopting its term. The sender may be
   * the only replica that has lost contact with the leader (dissertation §4.2.3). Rule: Reject
   * candidates while the leader is active.
   */
  public boolean isDisruptiveVoteRequest(RequestVote request, Now now) {
    return !request.transfer()
        && state.heardLeaderWithin(timeout.minNanos(now), now.monotonicNanos());
  }

  /**
   * Returns true if a leader of an earlier term may still serve lease reads because this replica
   * answered its heartbeat. The lease may be valid even if this replica is already in the
   * candidate's term, because any message can advance the term. A leader that transfers leadership
   * has given up its lease. Rule: Do not vote until the leader lease expires.
   */
  private boolean mayLeaseBeActive(RequestVote request, Now now) {
    long promisedNanos = config.timing().electionTimeoutMin().toNanos();
    return config.safeguards().leaseReads()
        && !request.transfer()
        && state.heardLeaderWithin(promisedNanos, now.monotonicNanos());
  }

  /**
   * Grants or rejects a vote in the current term (§5.2, §5.4.1), and replies once it is durable.
   */
  public void onRequestVote(NodeId from, RequestVote request, Now now, Effects out) {
    Check.that(
        request.term() == log.term(),
        "cannot handle a vote request for term %s because the current term is %s",
        request.term(),
        log.term());
    NodeId votedFor = log.votedFor();
    String refusal = checkLogUpToDate(request.lastSlot(), request.lastTerm());
    if (votedFor != null && !votedFor.equals(from)) {
      refusal = "the voter has already voted for " + votedFor + " in this term";
    } else if (state.leader() != null) {
      refusal = "this term already has a leader";
    } else if (mayLeaseBeActive(request, now)) {
      refusal = "the previous leader may still hold a lease";
    }
    boolean granted = refusal == null;
    if (granted) {
      log.vote(from);
      restartTimer(now);
      out.expectLeader(from);
    } else {
      out.trace(new Trace.Noted("raft §5.2 no vote", from + " is denied a vote: " + refusal));
    }
    log.release(new Outgoing(from, new VoteReply(log.term(), granted, request.nonce())));
  }

  /**
   * Counts a vote of the current term.
   *
   * @return whether the election is won
   */
  public boolean onVoteReply(NodeId from, VoteReply reply, Now now, Effects out) {
    VoteTally votes = tally;
    if (votes == null || state.phase() != RaftRole.CANDIDATE) {
      out.trace(new Trace.Ignored(from, reply.name(), "no election is in progress"));
      return false;
    }
    if (reply.nonce() != nonce) {
      // Ignore a vote that was requested before the restart. A candidate that has lost its disk may
      // campaign in the same term twice.
      // Rule: Ignore votes requested before a restart.
      out.trace(
          new Trace.Ignored(
              from, reply.name(), "the vote was requested before this replica restarted"));
      return false;
    }
    Check.that(
        votes.term() == log.term(),
        "cannot count votes for term %s because the current term is %s",
        votes.term(),
        log.term());
    votes.recordVote(from, reply.granted());
    if (!votes.isWon() && votes.isLost()) {
      becomeFollower(null, "lost the election", now, out);
    }
    return isWon();
  }

  /**
   * Counts the candidate's own vote once it is durable. Also restarts the election timer, because
   * the vote requests are sent only now, and a slow disk may have used up most of the timeout.
   *
   * @return whether the election is won
   */
  public boolean onDurable(Now now) {
    VoteTally votes = tally;
    if (votes != null
        && state.phase() == RaftRole.CANDIDATE
        && log.hardStateDurable()
        && !votes.hasGranted(state.self())) {
      votes.recordVote(state.self(), true);
      deadlineNanos = now.monotonicNanos() + waitNanos;
    }
    return isWon();
  }

  private boolean isWon() {
    VoteTally votes = tally;
    return votes != null && state.phase() == RaftRole.CANDIDATE && votes.isWon();
  }

  /**
   * Becomes the leader after winning an election.
   *
   * @return the replicas that voted for this one
   */
  public List<NodeId> lead(Effects out) {
    Check.that(isWon(), "cannot lead term %s without winning its election", log.term());
    VoteTally won = Objects.requireNonNull(tally);
    tally = null;
    timedOutCampaigns = 0;
    state.transitionTo(
        RaftRole.LEADER,
        state.self(),
        won.isLeadershipTransfer() ? "elected after a leadership transfer" : "elected");
    reportRole(out);
    return won.granted();
  }

  /** Reports the current role, term and leader to the runtime. */
  public void reportRole(Effects out) {
    out.role(new RoleChange(state.role(), log.term(), state.leader(), state.reason()));
  }

  private Configuration configuration() {
    return log.configurations().current();
  }

  /** Moves the election timer as if a sleeping leader had sent a heartbeat at the given time. */
  public void onPeerAlive(NodeId peer, long atNanos) {
    if (!state.isLeader() && peer.equals(state.leader()) && atNanos > lastHeartbeatNanos) {
      deadlineNanos += atNanos - lastHeartbeatNanos;
      lastHeartbeatNanos = atNanos;
      state.recordLeaderContact(atNanos);
    }
  }
}
