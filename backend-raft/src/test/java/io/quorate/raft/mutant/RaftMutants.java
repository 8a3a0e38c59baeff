// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import io.quorate.sim.mutant.MembershipMutants;
import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;

/** Mutants that each break one rule of Raft or of the shared runtime. */
final class RaftMutants {
  private static final String REPLICA = "io.quorate.raft.protocol.RaftReplica";
  private static final String LEADERSHIP = "io.quorate.raft.protocol.LeaderState";
  private static final String APPENDS = "io.quorate.raft.protocol.replication.AppendHandler";
  private static final String ELECTIONS = "io.quorate.raft.protocol.election.LeaderElection";
  private static final String CONFIGURATION = "io.quorate.core.group.Configuration";
  private static final String ENTRIES = "io.quorate.core.entries.EntryLog";
  private static final String LOG = "io.quorate.raft.protocol.log.RaftLog";
  private static final String REPAIR_HANDLER =
      "io.quorate.raft.protocol.repair.RepairRequestHandler";
  private static final String ROUNDS = "io.quorate.core.quorum.ReadIndexTracker";
  private static final String SESSIONS = "io.quorate.core.session.SessionTable";
  private static final String EXECUTOR = "io.quorate.core.apply.CommandExecutor";
  private static final String REQUEST_HANDLER = "io.quorate.core.runtime.replica.RequestHandler";
  private static final String FULL_DISKS = "io.quorate.core.quorum.FullDiskTracker";
  private static final String WRITER = "io.quorate.core.runtime.storage.LogWriter";

  private RaftMutants() {}

  /**
   * Returns a mutant in which sessions expire while the leader is paused and cannot receive
   * keep-alives.
   */
  static SourceMutant pauseExpiresSessions() {
    return SourceMutant.named("count a leader pause as client inactivity")
        .replace(
            "io.quorate.core.runtime.loop.SessionExpirer",
            "time.estimate(apply.timeFloorNanos(), nowNanos) - unavailableNanos",
            "time.estimate(apply.timeFloorNanos(), nowNanos)");
  }

  /**
   * Returns a mutant in which a replica campaigns with a stale configuration because the latest one
   * is corrupt.
   */
  static SourceMutant votersUnread() {
    return SourceMutant.named(
            "campaign among old voters (rule: Repair damaged configuration entries before starting"
                + " an election)")
        .replace(ELECTIONS, "log.membersUnread()", "false");
  }

  /**
   * Returns a mutant in which a candidate with a slow disk times out before any voter can reply.
   */
  static SourceMutant timeoutBeforeOwnVote() {
    return SourceMutant.named("include the candidate's fsync in the election timeout")
        .replace(
            ELECTIONS,
            "votes.recordVote(state.self(), true);\n"
                + "      deadlineNanos = now.monotonicNanos() + waitNanos;",
            "votes.recordVote(state.self(), true);");
  }

  /**
   * Returns a mutant in which the event loop reads the clock before it drains its input queues, so
   * new inputs get a stale timestamp.
   */
  static SourceMutant clockBeforeQueues() {
    return SourceMutant.named("read the clock before draining the queues")
        .replace(
            "io.quorate.core.runtime.loop.ReplicaLoop",
            "public long turn(Now read) {",
            "public long turn(Now read) { gather();");
  }

  /** Returns a mutant in which consensus time jumps with the leader's wall clock. */
  static SourceMutant wallClockTrusted() {
    return SourceMutant.named("follow wall clock jumps")
        .replace(
            "io.quorate.core.runtime.loop.ReplicaLoop",
            "Now steady = time.at(read, ",
            "Now steady = new ConsensusClock(read).at(read, ");
  }

  /** Returns a mutant in which acknowledgements are sent before the write is durable. */
  static SourceMutant acknowledgeBeforeSync() {
    return SourceMutant.named("acknowledge before sync (rule: Persist before responding)")
        .replace(
            APPENDS,
            "log.release(new Outgoing(from, newAppendOk(",
            "out.send(new Outgoing(from, newAppendOk(");
  }

  /**
   * Returns a mutant in which two candidates win the same term, violating §5.2 of the Raft paper.
   */
  static SourceMutant twoVotes() {
    return SourceMutant.named("vote twice in a term")
        .replace(ELECTIONS, "votedFor != null && !votedFor.equals(from)", "votedFor == from");
  }

  /**
   * Returns a mutant in which a candidate that lacks committed entries can be elected, violating
   * §5.4.1 of the Raft paper.
   */
  static SourceMutant votesForShorterLogs() {
    return SourceMutant.named("vote for a shorter log")
        .replace(LOG, "return otherLastTerm > lastTerm()", "return otherLastTerm >= 0");
  }

  /**
   * Returns a mutant in which a follower appends entries without checking the term of the previous
   * entry, violating §5.3 of the Raft paper.
   */
  static SourceMutant previousUnchecked() {
    return SourceMutant.named("skip the log consistency check")
        .replace(APPENDS, "!log.matches(prev, message.prevTerm())", "!log.has(prev)");
  }

  /**
   * Returns a mutant in which a follower keeps a conflicting entry from an earlier leader,
   * violating §5.3 of the Raft paper.
   */
  static SourceMutant conflictsKept() {
    return SourceMutant.named("keep entries that conflict")
        .replace(
            APPENDS,
            "if (log.termAt(slot) == entry.epoch()) {",
            "if (log.termAt(slot) <= entry.epoch()) {");
  }

  /**
   * Returns a mutant in which a follower commits entries that the leader's message has not
   * verified, violating §5.3 of the Raft paper.
   */
  static SourceMutant commitBeyondMessage() {
    return SourceMutant.named("commit past the last verified entry")
        .replace(
            APPENDS,
            "Math.min(message.commit(), through)",
            "Math.min(message.commit(), log.last())");
  }

  /**
   * Returns a mutant in which an entry is committed when only a minority has it, violating §5.3 of
   * the Raft paper.
   */
  static SourceMutant minorityCommits() {
    return SourceMutant.named("commit on a minority")
        .replace(
            CONFIGURATION,
            "return ascending[(n - 1) / 2];",
            "return ascending[Math.min(n - 1, n / 2 + 1)];");
  }

  /**
   * Returns a mutant in which a delayed append truncates later entries that do not conflict,
   * violating §5.3 of the Raft paper.
   */
  static SourceMutant truncateOnShortAppend() {
    return SourceMutant.named(
            "truncate on a short append (rule: Truncate the log only at a conflicting entry)")
        .replace(
            APPENDS,
            "    return appended;\n",
            """
                Entry last = entries.isEmpty() ? null : entries.get(entries.size() - 1);
                if (last != null && !appended && last.slot() < log.last()
                    && last.slot() > log.base().slot()) {
                  log.truncateFrom(last.slot() + 1, last.hash());
                  appended = true;
                }
                return appended;
            """);
  }

  /**
   * Returns a mutant in which a new leader serves reads before an entry of its own is committed,
   * violating §8 of the Raft paper.
   */
  static SourceMutant readBeforeNoop() {
    return SourceMutant.named(
            "skip the no-op before a read (rule: Commit an entry in the current term before serving"
                + " reads)")
        .replace(ROUNDS, "private boolean readsEnabled;", "private boolean readsEnabled = true;");
  }

  /** Returns a mutant in which a retried command is executed twice. */
  static SourceMutant noDedupe() {
    return SourceMutant.named("skip deduplication on apply")
        .replace(SESSIONS, "if (state != EntryState.NOTHING) {", "if (false) {");
  }

  /** Returns a mutant in which a bounded read is served regardless of how stale the replica is. */
  static SourceMutant boundedWithoutBound() {
    return SourceMutant.named("serve a bounded read without its bound")
        .replace(
            "io.quorate.core.quorum.ForwardedReads",
            "bounded.maxStaleness().toNanos() - staleNanos;",
            "bounded.maxStaleness().toNanos();");
  }

  /**
   * Returns a mutant in which a local read is served before the client's minimum index is applied.
   */
  static SourceMutant localBeforeIndex() {
    return SourceMutant.named("serve a local read before its index")
        .replace(REQUEST_HANDLER, "local.minIndex()", "0");
  }

  /** Returns a mutant in which restoring a snapshot drops the client sessions. */
  static SourceMutant sessionsLost() {
    return SourceMutant.named("lose sessions in a snapshot")
        .replace(
            EXECUTOR, "sessions = restored;", "sessions = new SessionTable(restored.limits());");
  }

  /**
   * Returns a mutant in which messages are sent before the fsync completes. The bug is visible only
   * if the replica crashes between the send and the fsync.
   */
  static SourceMutant releaseBeforeSync() {
    return SourceMutant.named("send messages before fsync (rule: Persist before responding)")
        .replace(
            WRITER, "    store.write(group);\n", "    sender.flush();\n    store.write(group);\n");
  }

  /**
   * Returns a mutant in which the recovery state is not persisted, so a second restart skips
   * recovery.
   */
  static SourceMutant recoveryForgotten() {
    return SourceMutant.named(
            "lose the recovery state on restart (rule: Do not vote until log recovery completes)")
        .replace(
            LOG,
            "new HardState(term, votedFor, dataLossState).encode()",
            "new HardState(term, votedFor).encode()");
  }

  /**
   * Returns a mutant in which truncated entries that reappear because the disk lost later writes
   * are wrongly treated as committed.
   */
  static SourceMutant commitMarkerBelieved() {
    return SourceMutant.named(
            "trust the commit marker after a lost tail (rule: Ignore stored log metadata after lost"
                + " writes)")
        .replace(LOG, "entries.ignoreCommitMarker();", "");
  }

  /**
   * Returns a mutant in which a replica that has lost its log tail wrongly trusts the stored commit
   * slot after a second restart. By then, a new hard state has been written and the log store no
   * longer reports the loss.
   */
  static SourceMutant commitMarkerBelievedAfterRestart() {
    return SourceMutant.named(
            "trust the commit marker at the second start after a lost tail (rule: Ignore stored log"
                + " metadata after lost writes)")
        .replace(LOG, "if (!dataLossState.isWhole()) {", "if (!state.headCertain()) {");
  }

  /**
   * Returns a mutant in which entries committed before a restart can be truncated after it,
   * violating §5.4.3 of the Raft paper.
   */
  static SourceMutant commitsForgotten() {
    return SourceMutant.named("forget the commit slot on restart (rule: Persist the commit index)")
        .replace(ENTRIES, "return Math.max(commit, committedBefore);", "return commit;");
  }

  /**
   * Returns a mutant in which a vote is sent before it is durable, so a voter that restarts can
   * vote twice in a term.
   */
  static SourceMutant voteBeforePersist() {
    return SourceMutant.named("vote before persist (rule: Persist before responding)")
        .replace(
            ELECTIONS,
            "log.release(new Outgoing(from, new VoteReply(",
            "out.send(new Outgoing(from, new VoteReply(");
  }

  /**
   * Returns a mutant in which a vote is not persisted unless the term changes too, violating §5.2
   * of the Raft paper.
   */
  static SourceMutant voteNotWritten() {
    return SourceMutant.named("forget a vote in a known term (rule: Persist before responding)")
        .replace(
            LOG,
            "      votedFor = candidate;\n      hardStateChanged = true;",
            "      votedFor = candidate;");
  }

  /**
   * Returns a mutant in which a read is confirmed by a heartbeat round that started before it
   * arrived, violating §6.4 of the Raft dissertation.
   */
  static SourceMutant joinedRound() {
    return SourceMutant.named(
            "confirm a read with a round already in flight (rule: Confirm leadership after a read"
                + " arrives)")
        .replace(
            ROUNDS,
            "queued.add(new PendingRead(null, readId));",
            "(inFlight.isEmpty() ? queued : inFlight).add(new PendingRead(null, readId));");
  }

  /**
   * Returns a mutant in which entries of earlier terms are committed by counting replicas (Figure 8
   * of the Raft paper).
   */
  static SourceMutant oldTermsCounted() {
    return RuleMutants.without(Rule.OWN_TERM);
  }

  /** Returns a mutant in which a deposed leader serves reads without confirming its leadership. */
  static SourceMutant readWithoutRound() {
    return SourceMutant.named(
            "serve a read without a heartbeat round (rule: Confirm leadership after a read"
                + " arrives)")
        .replace(
            ROUNDS,
            "case ReadConsistency.Linearizable linearizable -> false;",
            "case ReadConsistency.Linearizable linearizable -> true;");
  }

  /**
   * Returns a mutant in which a corrupt entry is reported as absent. Detecting this takes two
   * corrupt copies and a replica that never had the entry.
   */
  static SourceMutant corruptEntryDiscarded() {
    return SourceMutant.named("nack a corrupt slot (rule: Never report a damaged entry as absent)")
        .replace(
            REPAIR_HANDLER,
            "response.damaged().add(requested);",
            "response.absent().add(requested);");
  }

  /**
   * Returns a mutant in which a leader with a full disk stays leader although its followers have
   * free space.
   */
  static SourceMutant fullLeaderStays() {
    return SourceMutant.named("keep leading with a full disk")
        .replace(FULL_DISKS, "return quorumHasSpace && full.contains(self);", "return false;");
  }

  /**
   * Returns a mutant in which the old leader serves lease reads until it learns that its successor
   * was elected.
   */
  static SourceMutant leaseKeptAcrossTransfer() {
    return SourceMutant.named(
            "keep a lease across transfer (rule: Drop the lease on a leadership transfer)")
        .replace("io.quorate.core.quorum.LeaderCoordinator", "rounds.disableLease();", "");
  }

  /**
   * Returns a mutant in which a voter checks the leader's lease only if the vote request raises its
   * term, so it can vote while the lease is still valid.
   */
  static SourceMutant voteDuringLease() {
    return SourceMutant.named(
            "vote during a lease (rule: Do not vote until the leader lease expires)")
        .replace(ELECTIONS, "} else if (mayLeaseBeActive(request, now)) {", "} else if (false) {");
  }

  /**
   * Returns a mutant in which a restarted follower underestimates a heartbeat's age, because it
   * acknowledges the same heartbeat round both before and after the restart.
   */
  static SourceMutant echoFromBeforeRestart() {
    return SourceMutant.named("measure staleness from the first round after a restart")
        .replace("io.quorate.core.quorum.HeartbeatAckTimes", "round > firstRound && ", "");
  }

  /**
   * Returns a mutant in which a replica that has lost its disk acknowledges heartbeat rounds, which
   * lets a deposed leader serve stale reads.
   */
  static SourceMutant lostDiskEchoesRounds() {
    return SourceMutant.named(
            "echo a round after a lost disk (rule: Exclude a replica from quorums while it recovers"
                + " from disk loss)")
        .replace(APPENDS, "log.votesLost() ? 0 : message.round()", "message.round()");
  }

  /**
   * Returns a mutant in which a replica that has lost its disk counts toward the commit quorum,
   * which lets a deposed leader commit writes.
   */
  static SourceMutant lostDiskCounted() {
    return SourceMutant.named(
            "commit with a lost disk (rule: Exclude a replica from quorums while it recovers from"
                + " disk loss)")
        .replace(LEADERSHIP, "follower.countedMatch()", "follower.match()");
  }

  /**
   * Returns a mutant in which recovery completes too early, while a member that was not queried for
   * its term can still be elected.
   */
  static SourceMutant recoveredBeforeCommit() {
    return SourceMutant.named(
            "recover under an uncommitted configuration (rule: Recover from disk loss using a"
                + " committed configuration)")
        .replace("io.quorate.raft.protocol.DataLossRecovery", "|| isWaitingForCommit()", "");
  }

  /**
   * Returns a mutant in which two recovering replicas deadlock, because both wait for a joint
   * configuration that cannot commit until one of them has recovered.
   */
  static SourceMutant jointConfigurationAwaited() {
    return SourceMutant.named(
            "wait for a joint configuration (rule: Recover from disk loss using a committed"
                + " configuration)")
        .replace(
            "io.quorate.raft.protocol.DataLossRecovery",
            "configurations.current().isJoint()",
            "false");
  }

  /**
   * Returns a mutant in which a recovering replica queries each voter for its term only once, so it
   * can miss a term in which it voted.
   */
  static SourceMutant termsAskedOnce() {
    return SourceMutant.named(
            "ask for terms once (rule: Query peers twice when recovering from disk loss)")
        .replace(
            "io.quorate.raft.protocol.DataLossRecovery",
            "pendingPeers.removeAll(confirmedVoters);",
            "pendingPeers.removeAll(respondedVoters);");
  }

  /**
   * Returns a mutant in which a duplicate of a voter's reply to the first term query is counted as
   * its reply to the second query.
   */
  static SourceMutant repeatedTermReplyCounted() {
    return SourceMutant.named(
            "count a repeated TermReply (rule: Query peers twice when recovering from disk loss)")
        .replace(
            "io.quorate.raft.protocol.DataLossRecovery", "round == respondedVoters.size()", "true");
  }

  /**
   * Returns a mutant in which a candidate counts a vote that it requested before it lost its disk.
   */
  static SourceMutant voteNonceIgnored() {
    return SourceMutant.named(
            "count a vote for an earlier start (rule: Ignore votes requested before a restart)")
        .replace(ELECTIONS, "reply.nonce() != nonce", "false");
  }

  /** Returns a mutant in which a member that has lost its data rejoins without being detected. */
  static SourceMutant handshakeUnchecked() {
    return SourceMutant.named("skip the handshake check")
        .replace(
            "io.quorate.core.group.peers.DataLossDetector",
            "if (replica.greeting().starts().isEmpty()) {",
            "if (replica != null) {");
  }

  /**
   * Returns a mutant in which joint consensus ignores the old voters, violating §4.3 of the Raft
   * dissertation.
   */
  static SourceMutant oldVotersNotAsked() {
    return SourceMutant.named(
            "do not ask the old voters (rule: Require both majorities during joint consensus)")
        .replace(
            CONFIGURATION,
            "return isJoint() ? Math.min(reached, majorityReached(last, valueOf)) : reached;",
            "return reached;")
        .replace(
            CONFIGURATION,
            "majorityHolds(next, condition) && (!isJoint() || majorityHolds(last, condition))",
            "majorityHolds(next, condition)");
  }

  /**
   * Returns a mutant in which joint consensus ignores the new voters, violating §4.3 of the Raft
   * dissertation.
   */
  static SourceMutant newVotersNotAsked() {
    return SourceMutant.named(
            "do not ask the new voters (rule: Require both majorities during joint consensus)")
        .replace(
            CONFIGURATION,
            "return isJoint() ? Math.min(reached, majorityReached(last, valueOf)) : reached;",
            "return isJoint() ? majorityReached(last, valueOf) : reached;");
  }

  /**
   * Returns a mutant in which a configuration takes effect only once it is known to be committed,
   * violating §4.1 of the Raft dissertation.
   */
  static SourceMutant configuredAtApply() {
    String latest = "return log.configurations().current();";
    String applied = "return log.configurations().at(log.commit()).configuration();";
    return SourceMutant.named(
            "use a configuration only after it is committed (rule: Use the latest configuration in"
                + " the log)")
        .replace(LEADERSHIP, latest, applied)
        .replace(ELECTIONS, latest, applied)
        .replace(
            REPLICA,
            "log.configurations().current().has(from)",
            "log.configurations().at(log.commit()).configuration().has(from)")
        // The members file would hide the bug, because it has the new voters.
        .replace(
            "io.quorate.core.lifecycle.StartupPolicy",
            ": stored.voters();",
            ": defaultMembers(directory.generation());")
        .replace(
            MembershipMutants.PEER_CHECK, MembershipMutants.ADMIT, MembershipMutants.ADMIT_ALL);
  }

  /**
   * Returns a mutant in which a leader changes the membership before it commits an entry of its
   * term, violating §4.1 of the Raft dissertation.
   */
  static SourceMutant changedBeforeFirstEntry() {
    return SourceMutant.named(
            "change the members before the term's first entry (rule: Commit an entry in the current"
                + " term before serving reads)")
        .replace(
            "io.quorate.core.quorum.LeaderCoordinator",
            "members.refusal(request, isReady(), now)",
            "members.refusal(request, !transfer.isRunning(), now)");
  }

  /**
   * Returns a mutant in which a replica that gets no heartbeats, such as a removed one, deposes the
   * leader, violating §4.2.3 of the Raft dissertation.
   */
  static SourceMutant removedReplicaRaisesTerm() {
    return SourceMutant.named(
            "adopt the term of a removed replica (rule: Reject candidates while the leader is"
                + " active)")
        .replace(ELECTIONS, "return !request.transfer()", "return false");
  }

  /**
   * Returns a mutant in which a leader ignores a corrupt entry that it has already applied, even
   * though its followers still need the entry.
   */
  static SourceMutant followerRepairIgnored() {
    return SourceMutant.named(
            "stall followers until the next snapshot (rule: Transfer leadership if an entry cannot"
                + " be repaired)")
        .replace(REPLICA, "lastUnneededSlot(now), now", "applied, now");
  }

  static SourceMutant emptyMatchCountsAsProgress() {
    return SourceMutant.named("count a heartbeat for slot 0 as progress of a recovery")
        .replace("io.quorate.raft.protocol.DataLossRecovery", "through > 0", "through >= 0");
  }
}
