// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.mutant;

import static io.quorate.sim.mutant.MutantCase.story;
import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.raft.protocol.CommitMarkerRestartTest;
import io.quorate.raft.protocol.ElectionTest;
import io.quorate.raft.protocol.LeaseVoteTest;
import io.quorate.raft.protocol.MemberChangeTest;
import io.quorate.raft.protocol.ReadTest;
import io.quorate.raft.protocol.RepairTest;
import io.quorate.raft.protocol.RestartTest;
import io.quorate.raft.protocol.SnapshotTest;
import io.quorate.raft.scenario.DamagedLogScenariosTest;
import io.quorate.raft.scenario.LostVoteTest;
import io.quorate.raft.scenario.RaftScenariosTest;
import io.quorate.raft.scenario.StaleDiskScenariosTest;
import io.quorate.raft.scenario.TwoLostDisksTest;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MembershipMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantCase.Worlds;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.OutboxMutants;
import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.RuntimeMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that a test or the simulator detects each Raft mutant. § refers to the Raft paper. */
final class RaftMutantsTest implements MutantSuite {
  private static final String REPLICA = "io.quorate.raft.protocol.RaftReplica";
  private static final String LEADERSHIP = "io.quorate.raft.protocol.LeaderState";
  private static final String APPENDS = "io.quorate.raft.protocol.replication.AppendHandler";
  private static final String ELECTIONS = "io.quorate.raft.protocol.election.LeaderElection";
  private static final String CONFIGURATION = "io.quorate.core.group.Configuration";
  private static final String LOG = "io.quorate.raft.protocol.log.RaftLog";

  /** Simulates frequent competing elections in a three-node group. */
  static final class ThreeNodeElectionStorm implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation storms =
          Simulation.of(RaftWorlds.swarm()).features("none").faults("election").nodes(3);
      return storms.time(Duration.ofSeconds(60)).seed(seed).run().failure();
    }
  }

  /** Simulates replicas of a different group that try to connect to a three-node group. */
  static final class ForeignGroupSimulation implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation calls =
          Simulation.of(RaftWorlds.swarm()).features("none").faults("other-group").nodes(3);
      return calls.time(Duration.ofSeconds(20)).seed(seed).run().failure();
    }
  }

  /** Loses synced writes while leader changes truncate the logs. */
  static final class LostDiskWrites implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation simulation =
          Simulation.of(RaftWorlds.swarm()).features("none").faults("disk-tail,takeover").nodes(3);
      return simulation.time(Duration.ofSeconds(30)).seed(seed).run().failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        story(
            RuntimeMutants.ownClockTrusted(),
            RaftScenariosTest.class,
            "aLeaderThatStartedTwoDaysAheadKeepsTheTime",
            "ahead of the true time"),
        story(
            RuntimeMutants.jumpWithinEpoch(),
            RaftScenariosTest.class,
            "timeCatchesUpOnceAMajorityAgrees",
            "only in a new epoch"),
        // A leader ignores a corrupt entry that it has already applied, even though its followers
        // still need the entry.
        story(
            named(
                    "stall followers until the next snapshot (rule: Transfer leadership if an entry"
                        + " cannot be repaired)")
                .replace(REPLICA, "lastUnneededSlot(now), now", "applied, now"),
            DamagedLogScenariosTest.class,
            "leaderWithUnrepairableEntryTransfersLeadership",
            "the new member has caught up"),
        story(
            MembershipMutants.laggingVoterIgnored(),
            RaftScenariosTest.class,
            "slowFollowerLagStaysBounded",
            "lag of the slower follower"),
        story(
            MembershipMutants.compactPastSentSnapshot(),
            SnapshotTest.class,
            "retainsLogAfterSentSnapshot",
            "first retained slot"),
        story(
            named("finish the transfer of an outdated snapshot")
                .replace(
                    "io.quorate.raft.protocol.replication.Replicator",
                    "sending.slot() < log.base().slot()",
                    "false"),
            SnapshotTest.class,
            "replacesTransferOfOutdatedSnapshot",
            "chunks read after the compaction"),
        story(
            MembershipMutants.snapshotMembersIgnored(),
            RepairTest.class,
            "snapshotRestoresCorruptConfiguration",
            "members after the snapshot"),
        member(
            MembershipMutants.learnersVote(),
            "learnersHaveNoVote",
            "only one of three voters has the entry"),
        member(
            MembershipMutants.removedReplicaKeepsRunning(),
            "whoWasRemovedDisturbsNobody",
            "the removed replica stops"),
        // Violates dissertation §4.3.
        member(
            named(
                    "do not ask the old voters (rule: Require both majorities during joint"
                        + " consensus)")
                .replace(
                    CONFIGURATION,
                    "return isJoint() ? Math.min(reached, majorityReached(last, valueOf)) :"
                        + " reached;",
                    "return reached;")
                .replace(
                    CONFIGURATION,
                    "majorityHolds(next, condition) && (!isJoint() || majorityHolds(last,"
                        + " condition))",
                    "majorityHolds(next, condition)"),
            "nothingIsDecidedWithoutTheOldVoters",
            "without a quorum of the old voters"),
        // Violates dissertation §4.3.
        member(
            named(
                    "do not ask the new voters (rule: Require both majorities during joint"
                        + " consensus)")
                .replace(
                    CONFIGURATION,
                    "return isJoint() ? Math.min(reached, majorityReached(last, valueOf)) :"
                        + " reached;",
                    "return isJoint() ? majorityReached(last, valueOf) : reached;"),
            "nothingIsDecidedWithoutTheNewVoters",
            "without a quorum of the new voters"),
        member(
            configuredAtApply(),
            "aRestartBringsNoOldVotersBack",
            "is not durable on a quorum of n1, n3, n4"),
        // A replica campaigns with a stale configuration because the latest one is corrupt.
        story(
            named(
                    "campaign among old voters (rule: Repair damaged configuration entries before"
                        + " starting an election)")
                .replace(ELECTIONS, "log.membersUnread()", "false"),
            RepairTest.class,
            "doesNotCampaignWithCorruptConfiguration",
            "PreVote"),
        // A candidate with a slow disk times out before any voter can reply.
        story(
            named("include the candidate's fsync in the election timeout")
                .replace(
                    ELECTIONS,
                    "votes.recordVote(state.self(), true);\n"
                        + "      deadlineNanos = now.monotonicNanos() + waitNanos;",
                    "votes.recordVote(state.self(), true);"),
            ElectionTest.class,
            "electionTimerRestartsAfterVoteIsDurable",
            "remaining election timeout"),
        story(
            voteDuringLease(),
            LeaseVoteTest.class,
            "rejectsVoteDuringLeaseAfterTermAdvances",
            "a vote during the lease"),
        // Violates dissertation §4.1.
        story(
            named(
                    "change the members before the term's first entry (rule: Commit an entry in the"
                        + " current term before serving reads)")
                .replace(
                    "io.quorate.core.quorum.LeaderCoordinator",
                    "members.refusal(request, isReady(), now)",
                    "members.refusal(request, !transfer.isRunning(), now)"),
            MemberChangeTest.class,
            "membershipChangeWaitsForCommitInCurrentTerm",
            "OVERLOADED"),
        story(
            MembershipMutants.twoChangesAtOnce(),
            MemberChangeTest.class,
            "allowsOneMembershipChangeAtATime",
            "OVERLOADED"),
        // Violates dissertation §4.2.3.
        story(
            named(
                    "adopt the term of a removed replica (rule: Reject candidates while the leader"
                        + " is active)")
                .replace(ELECTIONS, "return !request.transfer()", "return false"),
            MemberChangeTest.class,
            "removedReplicaCannotRaiseTerm",
            ""),
        story(
            OutboxMutants.effectsRunBeforeCatchUp(),
            RaftScenariosTest.class,
            "aLeaderThatCannotProveItAttemptsNothing",
            "expected: 1L"),
        story(
            OutboxMutants.timersByWallClock(),
            RaftScenariosTest.class,
            "aTimerFiresInAnIdleGroupWhereverClocksAreSet",
            "expected: 1L"),
        swarm(OutboxMutants.effectsRunOnFollower(), 2),
        swarm(OutboxMutants.acknowledgedFirst(), 1),
        swarm(OutboxMutants.newKeyPerRetry(), 2),
        swarm(OutboxMutants.failedCommandKeepsEffects(), 2),
        swarm(OutboxMutants.failedCommandKeepsEvents(), 2),
        swarm(OutboxMutants.timersNotSaved(), 3),
        swarm(OutboxMutants.effectsNotSaved(), 2),
        story(
            RuntimeMutants.clockBeforeQueues(),
            RaftScenariosTest.class,
            "leaderPausedMidTurnServesNoStaleLeaseRead",
            "stale read"),
        story(
            RuntimeMutants.wallClockTrusted(),
            RaftScenariosTest.class,
            "forwardClockStepExpiresNoLiveSession",
            "did not succeed"),
        // A paused leader cannot receive keep-alives.
        story(
            named("count a leader pause as client inactivity")
                .replace(
                    "io.quorate.core.runtime.loop.SessionExpirer",
                    "time.estimate(apply.timeFloorNanos(), nowNanos) - unavailableNanos",
                    "time.estimate(apply.timeFloorNanos(), nowNanos)"),
            RaftScenariosTest.class,
            "pausedSingleReplicaExpiresNoLiveSession",
            "did not succeed"),
        // A second restart skips recovery.
        story(
            named(
                    "lose the recovery state on restart (rule: Do not vote until log recovery"
                        + " completes)")
                .replace(
                    LOG,
                    "new HardState(term, votedFor, dataLossState).encode()",
                    "new HardState(term, votedFor).encode()"),
            RaftScenariosTest.class,
            "recoverySurvivesRestartsAfterLostMarker",
            ""),
        story(
            commitMarkerBelieved(),
            DamagedLogScenariosTest.class,
            "aLostTruncationIsRepairedFromPeers",
            "is excluded from the quorum"),
        // By then, a new hard state has been written and the log store no longer reports the loss.
        story(
            named(
                    "trust the commit marker at the second start after a lost tail (rule: Ignore"
                        + " stored log metadata after lost writes)")
                .replace(LOG, "if (!dataLossState.isWhole()) {", "if (!state.headCertain()) {"),
            DamagedLogScenariosTest.class,
            "aLostTruncationIsRepairedFromPeers",
            "is excluded from the quorum"),
        // A restarted follower underestimates a heartbeat's age, because it acknowledges the same
        // heartbeat round both before and after the restart.
        story(
            named("measure staleness from the first round after a restart")
                .replace("io.quorate.core.quorum.HeartbeatAckTimes", "round > firstRound && ", ""),
            ReadTest.class,
            "measuresStalenessFromLastQuorumConfirmation",
            "stale reads"),
        story(
            named(
                    "echo a round after a lost disk (rule: Exclude a replica from quorums while it"
                        + " recovers from disk loss)")
                .replace(APPENDS, "log.votesLost() ? 0 : message.round()", "message.round()"),
            LostVoteTest.class,
            "wipedVoterDoesNotConfirmReadOfDeposedLeader",
            "stale read"),
        story(
            named(
                    "commit with a lost disk (rule: Exclude a replica from quorums while it"
                        + " recovers from disk loss)")
                .replace(LEADERSHIP, "follower.countedMatch()", "follower.match()"),
            LostVoteTest.class,
            "wipedVoterDoesNotCommitWriteOfDeposedLeader",
            "logs diverge"),
        // Recovery completes too early, while a member that was not queried for its term can still
        // be elected.
        story(
            named(
                    "recover under an uncommitted configuration (rule: Recover from disk loss using"
                        + " a committed configuration)")
                .replace(
                    "io.quorate.raft.protocol.DataLossRecovery", "|| isWaitingForCommit()", ""),
            LostVoteTest.class,
            "electingLeavingMemberWithLostVoteLosesNoWrite",
            "without the committed"),
        // Two recovering replicas deadlock, because both wait for a joint configuration that cannot
        // commit until one of them has recovered.
        story(
            named(
                    "wait for a joint configuration (rule: Recover from disk loss using a committed"
                        + " configuration)")
                .replace(
                    "io.quorate.raft.protocol.DataLossRecovery",
                    "configurations.current().isJoint()",
                    "false"),
            TwoLostDisksTest.class,
            "recoveryDoesNotDeadlockOnJointConfiguration",
            "the change is committed"),
        // The replica can miss a term in which it voted.
        story(
            named("ask for terms once (rule: Query peers twice when recovering from disk loss)")
                .replace(
                    "io.quorate.raft.protocol.DataLossRecovery",
                    "pendingPeers.removeAll(confirmedVoters);",
                    "pendingPeers.removeAll(respondedVoters);"),
            TwoLostDisksTest.class,
            "recoveryFindsTermKnownToOnlyOnePeer",
            "does not hold"),
        story(
            named(
                    "count a repeated TermReply (rule: Query peers twice when recovering from disk"
                        + " loss)")
                .replace(
                    "io.quorate.raft.protocol.DataLossRecovery",
                    "round == respondedVoters.size()",
                    "true"),
            RestartTest.class,
            "duplicateReplyDoesNotCountForSecondRound",
            "RECOVERING"),
        story(
            named("count a heartbeat for slot 0 as progress of a recovery")
                .replace(
                    "io.quorate.raft.protocol.DataLossRecovery", "through > 0", "through >= 0"),
            RestartTest.class,
            "repeatsQueryWhileAppendsKeepFailing",
            "Expected size: 2"),
        story(
            named(
                    "count a vote for an earlier start (rule: Ignore votes requested before a"
                        + " restart)")
                .replace(ELECTIONS, "reply.nonce() != nonce", "false"),
            LostVoteTest.class,
            "lostVoteDoesNotElectCandidateAfterDiskLoss",
            "without the committed"),
        // Entries committed before a restart can be truncated after it (§5.4.3).
        story(
            named("forget the commit slot on restart (rule: Persist the commit index)")
                .replace(
                    "io.quorate.core.entries.EntryLog",
                    "return Math.max(commit, committedBefore);",
                    "return commit;"),
            CommitMarkerRestartTest.class,
            "doesNotTruncateCommittedEntriesAfterRestart",
            ""),
        swarm(
            named("acknowledge before sync (rule: Persist before responding)")
                .replace(
                    APPENDS,
                    "log.release(new Outgoing(from, newAppendOk(",
                    "out.send(new Outgoing(from, newAppendOk("),
            2),
        // A delayed append truncates later entries that do not conflict (§5.3).
        swarm(
            named("truncate on a short append (rule: Truncate the log only at a conflicting entry)")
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
                    """),
            3),
        // Violates §5.2.
        swarm(
            named("vote twice in a term")
                .replace(
                    ELECTIONS, "votedFor != null && !votedFor.equals(from)", "votedFor == from"),
            9),
        // Violates §5.4.1.
        swarm(
            named("vote for a shorter log")
                .replace(LOG, "return otherLastTerm > lastTerm()", "return otherLastTerm >= 0"),
            8),
        // Violates §5.3.
        swarm(
            named("skip the log consistency check")
                .replace(APPENDS, "!log.matches(prev, message.prevTerm())", "!log.has(prev)"),
            240),
        // Violates §5.3.
        swarm(
            named("keep entries that conflict")
                .replace(
                    APPENDS,
                    "if (log.termAt(slot) == entry.epoch()) {",
                    "if (log.termAt(slot) <= entry.epoch()) {"),
            8),
        // Violates §5.3.
        swarm(
            named("commit past the last verified entry")
                .replace(
                    APPENDS,
                    "Math.min(message.commit(), through)",
                    "Math.min(message.commit(), log.last())"),
            9),
        // Violates §5.3.
        swarm(
            named("commit on a minority")
                .replace(
                    CONFIGURATION,
                    "return ascending[(n - 1) / 2];",
                    "return ascending[Math.min(n - 1, n / 2 + 1)];"),
            2),
        // Violates §8.
        swarm(
            named(
                    "skip the no-op before a read (rule: Commit an entry in the current term before"
                        + " serving reads)")
                .replace(
                    "io.quorate.core.quorum.ReadIndexTracker",
                    "private boolean readsEnabled;",
                    "private boolean readsEnabled = true;"),
            4),
        swarm(RuntimeMutants.noDedupe(), 3),
        swarm(
            named("serve a bounded read without its bound")
                .replace(
                    "io.quorate.core.quorum.ForwardedReads",
                    "bounded.maxStaleness().toNanos() - staleNanos;",
                    "bounded.maxStaleness().toNanos();"),
            2),
        swarm(
            named("serve a local read before its index")
                .replace("io.quorate.core.runtime.replica.RequestHandler", "local.minIndex()", "0"),
            11),
        swarm(
            named("lose sessions in a snapshot")
                .replace(
                    "io.quorate.core.apply.CommandExecutor",
                    "sessions = restored;",
                    "sessions = new SessionTable(restored.limits());"),
            3),
        story(
            RuntimeMutants.fullLeaderStays(),
            RaftScenariosTest.class,
            "aFullLeaderHandsOver",
            "a new leader replaces"),
        new MutantCase(
            RuntimeMutants.releaseBeforeSync(),
            new Worlds(MutantSimulations.CrashDuringSync.class, 7, 1),
            "is not durable on a quorum of n1, n2, n3"),
        // A voter that restarts can vote twice in a term.
        takeover(
            named("vote before persist (rule: Persist before responding)")
                .replace(
                    ELECTIONS,
                    "log.release(new Outgoing(from, new VoteReply(",
                    "out.send(new Outgoing(from, new VoteReply("),
            1,
            "before persisting that state"),
        // Violates §5.2.
        takeover(
            named("forget a vote in a known term (rule: Persist before responding)")
                .replace(
                    LOG,
                    "      votedFor = candidate;\n      hardStateChanged = true;",
                    "      votedFor = candidate;"),
            2,
            "before persisting that state"),
        takeover(RuntimeMutants.joinedRound(), 4, "stale read"),
        new MutantCase(
            RuleMutants.without(Rule.OWN_TERM),
            new Worlds(MutantSimulations.FigureEight.class, 7, 70),
            "without the committed"),
        new MutantCase(
            RuntimeMutants.readWithoutRound(),
            new Worlds(MutantSimulations.IsolatedLeader.class, 1, 4),
            "stale read"),
        // The old leader serves lease reads until it learns that its successor was elected.
        new MutantCase(
            named("keep a lease across transfer (rule: Drop the lease on a leadership transfer)")
                .replace("io.quorate.core.quorum.LeaderCoordinator", "rounds.disableLease();", ""),
            new Worlds(MutantSimulations.LeadershipTransfers.class, 20, 60),
            "stale read"),
        story(
            RuntimeMutants.handshakeUnchecked(),
            StaleDiskScenariosTest.class,
            "excludesMemberWithOutdatedDisk",
            ""),
        // Detecting this takes two corrupt copies and a replica that never had the entry.
        new MutantCase(
            named("nack a corrupt slot (rule: Never report a damaged entry as absent)")
                .replace(
                    "io.quorate.raft.protocol.repair.RepairRequestHandler",
                    "response.damaged().add(requested);",
                    "response.absent().add(requested);"),
            new Worlds(MutantSimulations.TwoCorruptCopies.class, 3, 1),
            "discards the committed"),
        // These mutants fail only with a rare message order or fault.
        new MutantCase(
            commitMarkerBelieved(),
            new Worlds(LostDiskWrites.class, 16, 150),
            "is excluded from the quorum"),
        new MutantCase(
            MembershipMutants.groupIdIgnored(),
            new Worlds(ForeignGroupSimulation.class, 1, 50),
            "which belongs to another group"),
        new MutantCase(
            voteDuringLease(),
            new Worlds(ThreeNodeElectionStorm.class, 18, 150),
            "vote during a lease"));
  }

  private static MutantCase member(SourceMutant mutant, String test, String found) {
    return story(mutant, RaftScenariosTest.class, test, found);
  }

  private static MutantCase takeover(SourceMutant mutant, long seed, String found) {
    return new MutantCase(mutant, new Worlds(MutantSimulations.LeaderChurn.class, seed, 20), found);
  }

  private static MutantCase swarm(SourceMutant mutant, long seed) {
    return new MutantCase(mutant, new Worlds(MutantSimulations.RandomFaults.class, seed, 15), "");
  }

  /**
   * Returns a mutant in which truncated entries that reappear because the disk lost later writes
   * are wrongly treated as committed.
   */
  private static SourceMutant commitMarkerBelieved() {
    return named(
            "trust the commit marker after a lost tail (rule: Ignore stored log metadata after lost"
                + " writes)")
        .replace(LOG, "entries.ignoreCommitMarker();", "");
  }

  /**
   * Returns a mutant in which a voter checks the leader's lease only if the vote request raises its
   * term, so it can vote while the lease is still valid.
   */
  private static SourceMutant voteDuringLease() {
    return named("vote during a lease (rule: Do not vote until the leader lease expires)")
        .replace(ELECTIONS, "} else if (mayLeaseBeActive(request, now)) {", "} else if (false) {");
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
}
