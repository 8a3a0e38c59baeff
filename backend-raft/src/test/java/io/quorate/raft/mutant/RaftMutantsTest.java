// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.raft.protocol.CommitMarkerRestartTest;
import io.quorate.raft.protocol.ElectionTest;
import io.quorate.raft.protocol.LeaseVoteTest;
import io.quorate.raft.protocol.MemberChangeTest;
import io.quorate.raft.protocol.RaftLeaderTest;
import io.quorate.raft.protocol.ReadTest;
import io.quorate.raft.protocol.RepairTest;
import io.quorate.raft.protocol.RestartTest;
import io.quorate.raft.protocol.SnapshotTest;
import io.quorate.raft.scenario.RaftScenariosTest;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.Simulation;
import io.quorate.sim.contract.QuorumMutants;
import io.quorate.sim.mutant.MembershipMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.OutboxMutants;
import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.RuntimeMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;
import java.time.Duration;
import java.util.List;

/** Checks that a test or the simulator detects each Raft mutant. § refers to the Raft paper. */
final class RaftMutantsTest implements MutantSuite {
  /** Simulates frequent competing elections in a three-node group. */
  private static final Simulation THREE_NODE_ELECTION_STORM =
      Simulation.of(RaftWorlds.swarm())
          .features("none")
          .faults("election")
          .nodes(3)
          .time(Duration.ofSeconds(60));

  /** Simulates replicas of a different group that try to connect to a three-node group. */
  private static final Simulation FOREIGN_GROUP_SIMULATION =
      Simulation.of(RaftWorlds.swarm())
          .features("none")
          .faults("other-group")
          .nodes(3)
          .time(Duration.ofSeconds(20));

  /** Loses synced writes while leader changes truncate the logs. */
  private static final Simulation LOST_DISK_WRITES =
      Simulation.of(RaftWorlds.swarm())
          .features("none")
          .faults("disk-tail,takeover")
          .nodes(3)
          .time(Duration.ofSeconds(30));

  @Override
  public List<MutantCase> mutants() {
    return QuorumMutants.with(RaftWorlds.swarm(), RaftScenariosTest.class, ownMutants());
  }

  private static List<MutantCase> ownMutants() {
    return List.of(
        named("complete a Raft recovery before it is durable")
            .replace(
                "DataLossRecovery",
                "log.setDataLossState(Memory.WHOLE);",
                "log.setDataLossState(Memory.WHOLE); state.logIntact(true);")
            .failsTest(
                RaftScenariosTest.class,
                "aCompletedRecoverySurvivesAPowerFailure",
                "the recovery is durable"),
        named("order survivors by the length of their logs")
            .replace("ForcedRecovery", "backend.logEpoch(endingAt(recovered, head))", "0")
            .failsTest(
                RaftScenariosTest.class,
                "deposedLeaderWithLongerLogIsNotChosen",
                "lacks the acknowledged write"),
        RuntimeMutants.jumpWithinEpoch()
            .failsTest(
                RaftScenariosTest.class, "timeCatchesUpOnceAMajorityAgrees", "only in a new epoch"),
        // A leader ignores a corrupt entry that it has already applied, even though its followers
        // still need the entry.
        named(
                "stall followers until the next snapshot (rule: Transfer leadership if an entry"
                    + " cannot be repaired)")
            .replace("RaftReplica", "lastUnneededSlot(now), now", "applied, now")
            .failsTest(
                RaftScenariosTest.class,
                "leaderWithUnrepairableEntryTransfersLeadership",
                "the new member has caught up"),
        MembershipMutants.compactPastSentSnapshot()
            .failsTest(SnapshotTest.class, "retainsLogAfterSentSnapshot", "first retained slot"),
        named("finish the transfer of an outdated snapshot")
            .replace("Replicator", "sending.slot() < log.base().slot()", "false")
            .failsTest(
                SnapshotTest.class,
                "replacesTransferOfOutdatedSnapshot",
                "chunks read after the compaction"),
        MembershipMutants.snapshotMembersIgnored()
            .failsTest(
                RepairTest.class,
                "snapshotRestoresCorruptConfiguration",
                "members after the snapshot"),
        // Violates dissertation §4.3.
        named(
                "do not ask the old voters (rule: Require both majorities during joint"
                    + " consensus)")
            .replace(
                "Configuration",
                "return isJoint() ? Math.min(reached, majorityReached(last, valueOf)) :"
                    + " reached;",
                "return reached;")
            .replace(
                "Configuration",
                "majorityHolds(next, condition) && (!isJoint() || majorityHolds(last,"
                    + " condition))",
                "majorityHolds(next, condition)")
            .failsTest(
                RaftScenariosTest.class,
                "nothingIsDecidedWithoutTheOldVoters",
                "without a quorum of the old voters"),
        // Violates dissertation §4.3.
        named(
                "do not ask the new voters (rule: Require both majorities during joint"
                    + " consensus)")
            .replace(
                "Configuration",
                "return isJoint() ? Math.min(reached, majorityReached(last, valueOf)) :"
                    + " reached;",
                "return isJoint() ? majorityReached(last, valueOf) : reached;")
            .failsTest(
                RaftScenariosTest.class,
                "nothingIsDecidedWithoutTheNewVoters",
                "without a quorum of the new voters"),
        configuredAtApply()
            .failsTest(
                RaftScenariosTest.class,
                "aRestartBringsNoOldVotersBack",
                "is not durable on a quorum of n1, n3, n4"),
        // A replica campaigns with a stale configuration because the latest one is corrupt.
        named(
                "campaign among old voters (rule: Repair damaged configuration entries before"
                    + " starting an election)")
            .replace("election.LeaderElection", "log.membersUnread()", "false")
            .failsTest(RepairTest.class, "doesNotCampaignWithCorruptConfiguration", "PreVote"),
        // A candidate with a slow disk times out before any voter can reply.
        named("include the candidate's fsync in the election timeout")
            .replace(
                "election.LeaderElection",
                "votes.recordVote(state.self(), true);\n"
                    + "      deadlineNanos = now.monotonicNanos() + waitNanos;",
                "votes.recordVote(state.self(), true);")
            .failsTest(
                ElectionTest.class,
                "electionTimerRestartsAfterVoteIsDurable",
                "remaining election timeout"),
        voteDuringLease()
            .failsTest(
                LeaseVoteTest.class,
                "rejectsVoteDuringLeaseAfterTermAdvances",
                "a vote during the lease"),
        // Violates dissertation §4.1.
        named(
                "change the members before the term's first entry (rule: Commit an entry in the"
                    + " current term before serving reads)")
            .replace(
                "LeaderCoordinator",
                "members.refusal(request, isReady(), now)",
                "members.refusal(request, !transfer.isRunning(), now)")
            .failsTest(
                MemberChangeTest.class,
                "membershipChangeWaitsForCommitInCurrentTerm",
                "OVERLOADED"),
        MembershipMutants.twoChangesAtOnce()
            .failsTest(RaftLeaderTest.class, "allowsOneMembershipChangeAtATime", "OVERLOADED"),
        // Violates dissertation §4.2.3.
        named(
                "adopt the term of a removed replica (rule: Reject candidates while the leader"
                    + " is active)")
            .replace("election.LeaderElection", "return !request.transfer()", "return false")
            .failsTest(MemberChangeTest.class, "removedReplicaCannotRaiseTerm", ""),
        OutboxMutants.timersByWallClock()
            .failsTest(
                RaftScenariosTest.class,
                "aTimerFiresInAnIdleGroupWhereverClocksAreSet",
                "expected: 1L"),
        OutboxMutants.effectsRunOnFollower().failsSeeds(MutantSimulations.RANDOM_FAULTS, 2, 15, ""),
        OutboxMutants.acknowledgedFirst().failsSeeds(MutantSimulations.RANDOM_FAULTS, 1, 15, ""),
        OutboxMutants.newKeyPerRetry().failsSeeds(MutantSimulations.RANDOM_FAULTS, 2, 15, ""),
        OutboxMutants.failedCommandKeepsEffects()
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 2, 15, ""),
        OutboxMutants.failedCommandKeepsEvents()
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 2, 15, ""),
        OutboxMutants.timersNotSaved().failsSeeds(MutantSimulations.RANDOM_FAULTS, 3, 15, ""),
        OutboxMutants.effectsNotSaved().failsSeeds(MutantSimulations.RANDOM_FAULTS, 2, 15, ""),
        // A paused leader cannot receive keep-alives.
        named("count a leader pause as client inactivity")
            .replace("SessionExpirer", "nowNanos) - unavailableNanos", "nowNanos)")
            .failsTest(
                RaftScenariosTest.class,
                "pausedSingleReplicaExpiresNoLiveSession",
                "did not succeed"),
        // A second restart skips recovery.
        named(
                "lose the recovery state on restart (rule: Do not vote until log recovery"
                    + " completes)")
            .replace(
                "RaftLog",
                "new HardState(term, votedFor, dataLossState).encode()",
                "new HardState(term, votedFor).encode()")
            .failsTest(RaftScenariosTest.class, "recoverySurvivesRestartsAfterLostMarker", ""),
        commitMarkerBelieved()
            .failsTest(
                RaftScenariosTest.class,
                "aLostTruncationIsRepairedFromPeers",
                "is excluded from the quorum"),
        // By then, a new hard state has been written and the log store no longer reports the loss.
        named(
                "trust the commit marker at the second start after a lost tail (rule: Ignore"
                    + " stored log metadata after lost writes)")
            .replace("RaftLog", "if (!dataLossState.isWhole()) {", "if (!state.headCertain()) {")
            .failsTest(
                RaftScenariosTest.class,
                "aLostTruncationIsRepairedFromPeers",
                "is excluded from the quorum"),
        // A restarted follower underestimates a heartbeat's age, because it acknowledges the same
        // heartbeat round both before and after the restart.
        named("measure staleness from the first round after a restart")
            .replace("HeartbeatAckTimes", "round > firstRound && ", "")
            .failsTest(
                ReadTest.class, "measuresStalenessFromLastQuorumConfirmation", "stale reads"),
        named(
                "echo a round after a lost disk (rule: Exclude a replica from quorums while it"
                    + " recovers from disk loss)")
            .replace("AppendHandler", "log.votesLost() ? 0 : message.round()", "message.round()")
            .failsTest(
                RaftScenariosTest.class,
                "wipedVoterDoesNotConfirmReadOfDeposedLeader",
                "stale read"),
        named(
                "commit with a lost disk (rule: Exclude a replica from quorums while it"
                    + " recovers from disk loss)")
            .replace("LeaderState", "follower.countedMatch()", "follower.match()")
            .failsTest(
                RaftScenariosTest.class,
                "wipedVoterDoesNotCommitWriteOfDeposedLeader",
                "logs diverge"),
        // Recovery completes too early, while a member that was not queried for its term can still
        // be elected.
        named(
                "recover under an uncommitted configuration (rule: Recover from disk loss using"
                    + " a committed configuration)")
            .replace("DataLossRecovery", "|| isWaitingForCommit()", "")
            .failsTest(
                RaftScenariosTest.class,
                "electingLeavingMemberWithLostVoteLosesNoWrite",
                "without the committed"),
        // Two recovering replicas deadlock, because both wait for a joint configuration that cannot
        // commit until one of them has recovered.
        named(
                "wait for a joint configuration (rule: Recover from disk loss using a committed"
                    + " configuration)")
            .replace("DataLossRecovery", "configurations.current().isJoint()", "false")
            .failsTest(
                RaftScenariosTest.class,
                "recoveryDoesNotDeadlockOnJointConfiguration",
                "the change is committed"),
        // The replica can miss a term in which it voted.
        named("ask for terms once (rule: Query peers twice when recovering from disk loss)")
            .replace(
                "DataLossRecovery",
                "pendingPeers.removeAll(confirmedVoters);",
                "pendingPeers.removeAll(respondedVoters);")
            .failsTest(
                RaftScenariosTest.class, "recoveryFindsTermKnownToOnlyOnePeer", "does not hold"),
        named(
                "count a repeated TermReply (rule: Query peers twice when recovering from disk"
                    + " loss)")
            .replace("DataLossRecovery", "round == respondedVoters.size()", "true")
            .failsTest(RestartTest.class, "duplicateReplyDoesNotCountForSecondRound", "RECOVERING"),
        named("count a heartbeat for slot 0 as progress of a recovery")
            .replace("DataLossRecovery", "through > 0", "through >= 0")
            .failsTest(
                RestartTest.class, "repeatsQueryWhileAppendsKeepFailing", "Expected size: 2"),
        named(
                "count a vote for an earlier start (rule: Ignore votes requested before a"
                    + " restart)")
            .replace("election.LeaderElection", "reply.nonce() != nonce", "false")
            .failsTest(
                RaftScenariosTest.class,
                "lostVoteDoesNotElectCandidateAfterDiskLoss",
                "without the committed"),
        // Entries committed before a restart can be truncated after it (§5.4.3).
        named("forget the commit slot on restart (rule: Persist the commit index)")
            .replace("EntryLog", "return Math.max(commit, committedBefore);", "return commit;")
            .failsTest(
                CommitMarkerRestartTest.class, "doesNotTruncateCommittedEntriesAfterRestart", ""),
        named("acknowledge before sync (rule: Persist before responding)")
            .replace(
                "AppendHandler",
                "log.release(new Outgoing(from, newAppendOk(",
                "out.send(new Outgoing(from, newAppendOk(")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 2, 15, ""),
        // A delayed append truncates later entries that do not conflict (§5.3).
        named("truncate on a short append (rule: Truncate the log only at a conflicting entry)")
            .replace(
                "AppendHandler",
                "    return appended;\n",
                """
                    Entry last = entries.isEmpty() ? null : entries.get(entries.size() - 1);
                    if (last != null && !appended && last.slot() < log.last()
                        && last.slot() > log.base().slot()) {
                      log.truncateFrom(last.slot() + 1, last.hash());
                      appended = true;
                    }
                    return appended;
                """)
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 3, 15, ""),
        // Violates §5.2.
        named("vote twice in a term")
            .replace(
                "election.LeaderElection",
                "votedFor != null && !votedFor.equals(from)",
                "votedFor == from")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 9, 15, ""),
        // Violates §5.4.1.
        named("vote for a shorter log")
            .replace("RaftLog", "return otherLastTerm > lastTerm()", "return otherLastTerm >= 0")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 8, 15, ""),
        // Violates §5.3.
        named("skip the log consistency check")
            .replace("AppendHandler", "!log.matches(prev, message.prevTerm())", "!log.has(prev)")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 240, 15, ""),
        // Violates §5.3.
        named("keep entries that conflict")
            .replace(
                "AppendHandler",
                "if (log.termAt(slot) == entry.epoch()) {",
                "if (log.termAt(slot) <= entry.epoch()) {")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 8, 15, ""),
        // Violates §5.3.
        named("commit past the last verified entry")
            .replace(
                "AppendHandler",
                "Math.min(message.commit(), through)",
                "Math.min(message.commit(), log.last())")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 9, 15, ""),
        // Violates §5.3.
        named("commit on a minority")
            .replace(
                "Configuration",
                "return ascending[(n - 1) / 2];",
                "return ascending[Math.min(n - 1, n / 2 + 1)];")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 2, 15, ""),
        // Violates §8.
        named(
                "skip the no-op before a read (rule: Commit an entry in the current term before"
                    + " serving reads)")
            .replace(
                "ReadIndexTracker",
                "private boolean readsEnabled;",
                "private boolean readsEnabled = true;")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 4, 15, ""),
        RuntimeMutants.noDedupe().failsSeeds(MutantSimulations.RANDOM_FAULTS, 3, 15, ""),
        named("serve a bounded read without its bound")
            .replace(
                "ForwardedReads",
                "bounded.maxStaleness().toNanos() - staleNanos;",
                "bounded.maxStaleness().toNanos();")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 2, 15, ""),
        named("serve a local read before its index")
            .replace("replica.RequestHandler", "local.minIndex()", "0")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 11, 15, ""),
        named("lose sessions in a snapshot")
            .replace(
                "CommandExecutor",
                "sessions = restored;",
                "sessions = new SessionTable(restored.limits());")
            .failsSeeds(MutantSimulations.RANDOM_FAULTS, 3, 15, ""),
        RuntimeMutants.releaseBeforeSync()
            .failsTest(
                RaftScenariosTest.class,
                "followerCrashDuringSyncLosesNoCommittedEntry",
                "is not durable on a quorum of n1, n2, n3"),
        // A voter that restarts can vote twice in a term.
        named("vote before persist (rule: Persist before responding)")
            .replace(
                "election.LeaderElection",
                "log.release(new Outgoing(from, new VoteReply(",
                "out.send(new Outgoing(from, new VoteReply(")
            .failsSeeds(MutantSimulations.LEADER_CHURN, 1, 20, "before persisting that state"),
        // Violates §5.2.
        named("forget a vote in a known term (rule: Persist before responding)")
            .replace(
                "RaftLog",
                "      votedFor = candidate;\n      hardStateChanged = true;",
                "      votedFor = candidate;")
            .failsSeeds(MutantSimulations.LEADER_CHURN, 2, 20, "before persisting that state"),
        RuntimeMutants.joinedRound()
            .failsSeeds(MutantSimulations.LEADER_CHURN, 4, 20, "stale read"),
        RuleMutants.without(Rule.OWN_TERM)
            .failsSeeds(MutantSimulations::figureEight, 7, 70, "without the committed"),
        RuntimeMutants.readWithoutRound()
            .failsSeeds(MutantSimulations::isolatedLeader, 1, 4, "stale read"),
        // The old leader serves lease reads until it learns that its successor was elected.
        named("keep a lease across transfer (rule: Drop the lease on a leadership transfer)")
            .replace("LeaderCoordinator", "rounds.disableLease();", "")
            .failsSeeds(MutantSimulations::leadershipTransfers, 20, 60, "stale read"),
        // Detecting this takes two corrupt copies and a replica that never had the entry.
        named("nack a corrupt slot (rule: Never report a damaged entry as absent)")
            .replace(
                "RepairRequestHandler",
                "response.damaged().add(requested);",
                "response.absent().add(requested);")
            .failsTest(
                RaftScenariosTest.class,
                "keepsCommittedEntryWithTwoCorruptCopies",
                "discards the committed"),
        // These mutants fail only with a rare message order or fault.
        commitMarkerBelieved().failsSeeds(LOST_DISK_WRITES, 16, 150, "is excluded from the quorum"),
        MembershipMutants.groupIdIgnored()
            .failsSeeds(FOREIGN_GROUP_SIMULATION, 1, 50, "which belongs to another group"),
        voteDuringLease().failsSeeds(THREE_NODE_ELECTION_STORM, 18, 150, "vote during a lease"));
  }

  /**
   * Returns a mutant in which truncated entries that reappear because the disk lost later writes
   * are wrongly treated as committed.
   */
  private static SourceMutant commitMarkerBelieved() {
    return named(
            "trust the commit marker after a lost tail (rule: Ignore stored log metadata after lost"
                + " writes)")
        .replace("RaftLog", "entries.ignoreCommitMarker();", "");
  }

  /**
   * Returns a mutant in which a voter checks the leader's lease only if the vote request raises its
   * term, so it can vote while the lease is still valid.
   */
  private static SourceMutant voteDuringLease() {
    return named("vote during a lease (rule: Do not vote until the leader lease expires)")
        .replace(
            "election.LeaderElection",
            "} else if (mayLeaseBeActive(request, now)) {",
            "} else if (false) {");
  }

  /**
   * Returns a mutant in which a configuration takes effect only once it is known to be committed,
   * violating §4.1 of the Raft dissertation.
   */
  private static SourceMutant configuredAtApply() {
    String latest = "return log.configurations().current();";
    String applied = "return log.configurations().at(log.commit()).configuration();";
    return named(
            "use a configuration only after it is committed (rule: Use the latest configuration in"
                + " the log)")
        .replace("LeaderState", latest, applied)
        .replace("election.LeaderElection", latest, applied)
        .replace(
            "RaftReplica",
            "log.configurations().current().has(from)",
            "log.configurations().at(log.commit()).configuration().has(from)")
        // The members file would hide the bug, because it has the new voters.
        .replace("StartupPolicy", ": stored.voters();", ": defaultMembers(directory.generation());")
        .replace(
            MembershipMutants.PEER_CHECK, MembershipMutants.ADMIT, MembershipMutants.ADMIT_ALL);
  }
}
