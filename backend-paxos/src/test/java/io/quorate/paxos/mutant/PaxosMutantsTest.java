// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.mutant;

import static io.quorate.sim.mutant.MutantCase.story;
import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.paxos.protocol.AcceptTest;
import io.quorate.paxos.protocol.LeaderTest;
import io.quorate.paxos.protocol.LeaseTest;
import io.quorate.paxos.protocol.LostTruncationTest;
import io.quorate.paxos.protocol.PaxosLogCompactorTest;
import io.quorate.paxos.protocol.PromiseTest;
import io.quorate.paxos.protocol.ProposerTest;
import io.quorate.paxos.scenario.DamagedLogScenariosTest;
import io.quorate.paxos.scenario.PaxosScenariosTest;
import io.quorate.paxos.scenario.SlowElectionTest;
import io.quorate.paxos.scenario.StalePromiseTest;
import io.quorate.paxos.scenario.TwoLostDisksTest;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MembershipMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantCase.Worlds;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.RuntimeMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that a test detects each Paxos mutant. */
final class PaxosMutantsTest implements MutantSuite {
  private static final String PROTOCOL = "io.quorate.paxos.protocol.";
  private static final String LOG = PROTOCOL + "log.PaxosLog";
  private static final String REPLICA = PROTOCOL + "PaxosReplica";
  private static final String PROPOSER = PROTOCOL + "Proposer";
  private static final String LEADER = PROTOCOL + "Leader";
  private static final String SLEEP = "io.quorate.core.runtime.loop.SleepingCore";

  /** Simulates frequent competing elections in a three-node group. */
  static final class ThreeNodeElectionStorm implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation storms =
          Simulation.of(PaxosWorlds.swarm()).features("none").faults("election").nodes(3);
      return storms.time(Duration.ofSeconds(60)).seed(seed).run().failure();
    }
  }

  /** Simulates frequent competing elections in a five-node group. */
  static final class FiveNodeElectionStorm implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation storms =
          Simulation.of(PaxosWorlds.swarm()).features("none").faults("election").nodes(5);
      return storms.time(Duration.ofSeconds(60)).seed(seed).run().failure();
    }
  }

  /** Loses synced writes while leader changes truncate the logs. */
  static final class LostDiskWrites implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Simulation simulation =
          Simulation.of(PaxosWorlds.swarm()).features("none").faults("disk-tail,takeover").nodes(3);
      return simulation.time(Duration.ofSeconds(30)).seed(seed).run().failure();
    }
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        story(
            RuntimeMutants.ownClockTrusted(),
            PaxosScenariosTest.class,
            "aLeaderThatStartedTwoDaysAheadKeepsTheTime",
            "ahead of the true time"),
        story(
            named("keep the backoff after an election")
                .replace(
                    "io.quorate.paxos.protocol.ElectionTimer",
                    "onElected() {\n    timedOutAttempts = 0;",
                    "onElected() {"),
            DamagedLogScenariosTest.class,
            "damagedLeaderWithoutASuccessorCampaignsPromptly",
            "it leads again"),
        story(
            named("keep leading without a quorum of the proposed voters")
                .replace(LEADER, "voters.test(node)", "true"),
            PaxosScenariosTest.class,
            "leaderThatCannotReachTheNewVotersIsReplaced",
            "the other voters commit a write"),
        story(
            named("rely on a leaving voter to connect the proposed voters")
                .replace("io.quorate.core.quorum.BlockedLeaderDetector", "&& quorumRemains", ""),
            PaxosScenariosTest.class,
            "leavingVoterDoesNotTakeOverIfNoQuorumWouldRemain",
            "the ballot"),
        story(
            named("ignore a transfer after seeing a higher ballot")
                .replace(
                    PROPOSER,
                    "startPhase1(true, now, out);",
                    "if (highestSeenBallot <= log.promised()) startPhase1(true, now, out);"),
            LeaseTest.class,
            "takeOverIsValidOnlyForNextBallot",
            "may have been abandoned"),
        story(
            named("let a transfer outrank a higher ballot")
                .replace(PROPOSER, "overridesLease ? 0 :", ""),
            LeaseTest.class,
            "takeOverIsValidOnlyForNextBallot",
            "may have a lease"),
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
            PaxosScenariosTest.class,
            "slowFollowerLagStaysBounded",
            "lag of the slower follower"),
        story(
            MembershipMutants.compactPastSentSnapshot(),
            PaxosLogCompactorTest.class,
            "retainsLogAfterSentSnapshot",
            "first retained slot"),
        story(
            MembershipMutants.snapshotMembersIgnored(),
            AcceptTest.class,
            "snapshotRestoresCorruptConfiguration",
            "members after the snapshot"),
        story(
            named("accept below the promise (rule: Reject proposals below the promised ballot)")
                .replace(REPLICA, "if (message.ballot() < log.promised()) {", "if (false) {")
                .replace(
                    REPLICA,
                    "if (message.ballot() > log.promised() || !from.equals(log.promisedTo())) {",
                    "if (message.ballot() > log.promised()) {")
                .replace(LOG, "ballot >= promised, \"cannot accept", "true, \"cannot accept"),
            AcceptTest.class,
            "rejectsAcceptBelowPromisedBallot",
            ""),
        story(
            named("promise before it is durable (rule: Persist before responding)")
                .replace(
                    LOG,
                    "    promisedTo = to;\n    hardStateChanged = true;",
                    "    promisedTo = to;"),
            PromiseTest.class,
            "promiseSurvivesRestart",
            ""),
        // A restart loses the entries accepted after a gap.
        story(
            named("forget votes at a restart (rule: Persist before responding)")
                .replace(
                    LOG,
                    "hard.outOfOrderEntries().forEach(each ->"
                        + " outOfOrderEntries.put(each.entry().slot(), each));",
                    ""),
            AcceptTest.class,
            "reportsBufferedVoteAfterRestart",
            ""),
        story(
            named("promise a ballot to two proposers (rule: One proposer per ballot)")
                .replace(
                    PROTOCOL + "Acceptor",
                    "from.equals(log.promisedTo()) && !state.isLeader()",
                    "!state.isLeader()"),
            PromiseTest.class,
            "promisesBallotToOnlyOneProposer",
            ""),
        story(
            RuleMutants.without(Rule.HIGHEST_BALLOT),
            ProposerTest.class,
            "proposesValueWithHighestBallot",
            ""),
        story(
            named(
                    "count acceptances of different ballots together (rule: Count votes within one"
                        + " ballot)")
                .replace(
                    REPLICA, "peer == null || message.ballot() != log.promised()", "peer == null"),
            LeaderTest.class,
            "doesNotCombineVotesFromDifferentBallots",
            ""),
        story(
            named("fetch again after every response")
                .replace(PROPOSER, "hasNewValue || log.commit() > before", "true"),
            ProposerTest.class,
            "repeatedFetchResponseCausesNoFurtherFetch",
            "further requests"),
        story(
            named("keep leading with a damaged undecided entry")
                .replace(LEADER, "isBlockedByDamage(now))", "false)"),
            ProposerTest.class,
            "leaderStepsDownIfNoAcceptorRepairsAnUndecidedEntry",
            "the role of the blocked leader"),
        story(
            named("repair only from voters")
                .replace(
                    "io.quorate.core.quorum.LogRepair",
                    "members().forEach(member -> others.add(member.node()))",
                    "voters().forEach(others::add)"),
            DamagedLogScenariosTest.class,
            "repairsVotersFromALearner",
            "the repaired voters"),
        story(
            named("leave a gap (rule: Fill gaps with no-ops)")
                .replace(
                    PROPOSER,
                    "      Entry value = values.get(slot);\n      if (value == null) {",
                    "      Entry value = values.get(slot);\n"
                        + "      if (vote == null) {\n"
                        + "        break;\n"
                        + "      }\n"
                        + "      if (value == null) {"),
            ProposerTest.class,
            "fillsGapWithNoOp",
            ""),
        story(
            named("apply a slot before an earlier one (rule: Apply in order)")
                .replace(
                    LEADER,
                    "node -> hasAccepted(node, slot) ? 1 : 0",
                    "node -> hasAccepted(node, log.last()) ? 1 : 0"),
            LeaderTest.class,
            "slotsAreDecidedInAnyOrderAndAppliedInOrder",
            "the first slot is undecided"),
        story(
            named("allow disjoint quorums (rule: Make the quorums of both phases intersect)")
                .replace(
                    PROTOCOL + "Quorums",
                    "Math.max(voters / 2 + 1, voters - phase2Size(voters) + 1)",
                    "voters / 2 + 1"),
            ProposerTest.class,
            "smallerAcceptQuorumRequiresMorePromises",
            "three of five promises"),
        story(
            named(
                    "commit a value from another ballot (rule: Learn only what was accepted in the"
                        + " leader's ballot)")
                .replace(
                    PROTOCOL + "Learner",
                    "Math.min(commit, log.acceptedThrough(leaderBallot))",
                    "Math.min(commit, log.last())"),
            AcceptTest.class,
            "doesNotCommitValueFromEarlierBallot",
            ""),
        story(
            named(
                    "promise while recovering (rule: Do not promise a ballot until recovery"
                        + " completes)")
                .replace(
                    REPLICA,
                    "if (!state.isIntact()) {\n      return \"the acceptor",
                    "if (false) {\n      return \"the acceptor"),
            PromiseTest.class,
            "recoveringAcceptorDoesNotPromise",
            ""),
        // A proposer ignores the voters of an accepted but undecided configuration.
        story(
            named(
                    "send Prepare only to the old voters (rule: Require a phase 1 quorum in every"
                        + " active configuration)")
                .replace(PROPOSER, "          known = false;", "          known = true;"),
            ProposerTest.class,
            "preparesVotersOfAcceptedConfiguration",
            ""),
        story(
            named(
                    "discard a corrupt value too early (rule: Discard only entries that never"
                        + " reached a quorum)")
                .replace(
                    PROPOSER, "} else if (mayBeDecided(current, vote)) {", "} else if (false) {"),
            ProposerTest.class,
            "discardsCorruptValueThatNoQuorumAccepted",
            "n3 may have a copy"),
        story(
            named("count a vote before it is durable (rule: Persist before responding)")
                .replace(
                    "io.quorate.core.quorum.FollowerTracker",
                    "node.equals(self) ? log.durable() : 0",
                    "log.last()"),
            LeaderTest.class,
            "ownVoteCountsOnlyWhenDurable",
            ""),
        story(
            named(
                    "commit a membership change accepted after a gap (rule: Commit a membership"
                        + " change only after a quorum has all preceding entries)")
                .replace(LEADER, "log.configurations().at(slot).slot() == slot", "false"),
            LeaderTest.class,
            "removalWaitsUntilRemainingVotersHaveTheLog",
            "only n1"),
        story(
            named(
                    "wait for voters that have left (rule: Require only the new voters for the"
                        + " final configuration)")
                .replace(
                    PROTOCOL + "log.ActiveConfigurations",
                    "return views.get(i).slot();",
                    "return 0;"),
            PaxosScenariosTest.class,
            "theNewVotersNeedNoOldOne",
            ""),
        // The replica's own ballots stay too low, so no leader is elected if only it can lead.
        story(
            named("forget a ballot that was refused")
                .replace(REPLICA, "proposer.observeBallot(request.ballot());", ""),
            ProposerTest.class,
            "exceedsBallotOfRejectedLaggingProposer",
            "must exceed"),
        story(
            fetchedVotesLearned(),
            ProposerTest.class,
            "promiseFromOtherAcceptorDoesNotCommitFetchedEntries",
            "not the decided value"),
        // The proposer uses the newer commit slot to commit entries that were undecided when the
        // acceptor sent them.
        story(
            named(
                    "replace a promise (rule: Commit a fetched entry only if its sender has"
                        + " committed it)")
                .replace(
                    PROPOSER,
                    "current.promises.putIfAbsent(from, promise);",
                    "current.promises.put(from, promise);"),
            ProposerTest.class,
            "duplicatePromiseDoesNotCommitFetchedEntries",
            "before it learned"),
        story(
            stalePromiseCounted(),
            StalePromiseTest.class,
            "lostPromiseDoesNotCountForLaterAttempt",
            "without the committed"),
        // Without the preceding entry, the proposer lacks the hash that it needs to append a no-op.
        story(
            named("give up if an entry is only on disk")
                .replace(PROPOSER, "loadPredecessor(slot, out);", ""),
            ProposerTest.class,
            "loadsPredecessorToReplaceCorruptValue",
            "the read of slot 1"),
        story(
            named("own a ballot without its values")
                .replace(PROPOSER, "log.promise(current.ballot, null);", ""),
            ProposerTest.class,
            "loadsPredecessorToReplaceCorruptValue",
            "the owner of the aborted ballot"),
        story(
            named(
                    "re-propose a value that breaks the hash chain (rule: Discard values that break"
                        + " the hash chain)")
                .replace(PROPOSER, "if (breaksChain(value, values)) {", "if (false) {")
                .replace(
                    LOG,
                    "      return links && accept(",
                    """
                    if (!links && slot == last() + 1) {
                      append(Entry.seal(value.frame().clone(), value.kind(), slot, promised,
                          entries.nextIndex(), value.count(), timeNanos(now), entries.lastHash()));
                      return true;
                    }
                    return links && accept(
                    """),
            ProposerTest.class,
            "discardsStaleValueAfterGap",
            "stale value after the gap"),
        story(
            lostTruncationTrusted(),
            LostTruncationTest.class,
            "doesNotAcknowledgeOrCommitRevertedEntry",
            "the replaced entry"),
        story(
            named(
                    "trust the commit marker after a lost tail (rule: Ignore stored log metadata"
                        + " after lost writes)")
                .replace(
                    LOG,
                    "dataLossState.isWhole() ? entries.everCommitted() : commit()",
                    "entries.everCommitted()"),
            LostTruncationTest.class,
            "overwritesRevertedEntryBelowCommitMarker",
            "the leader's log"),
        // An acceptor sends a proposer overwritten entries that reappeared because its disk lost
        // writes.
        story(
            named(
                    "answer a Fetch after a lost tail (rule: Ignore stored log metadata after lost"
                        + " writes)")
                .replace(
                    REPLICA,
                    "from.equals(log.promisedTo()) && state.isIntact()",
                    "from.equals(log.promisedTo())"),
            LostTruncationTest.class,
            "doesNotSendRevertedEntryToProposer",
            "n2 considers"),
        story(
            named(
                    "report the ballot that created an entry (rule: Report the latest ballot in"
                        + " which each value was accepted)")
                .replace(
                    LOG,
                    "Math.max(entries.lastEpoch(), prefix == null",
                    "Math.max(epochAt(slot), prefix == null"),
            AcceptTest.class,
            "reportsGapFillingEntryInAcknowledgedBallot",
            "ballot 4"),
        // An acceptor forgets an entry's accepted ballot as soon as the entry is committed, before
        // the new commit slot is durable.
        story(
            named(
                    "drop renewals at a commit (rule: Report the latest ballot in which each value"
                        + " was accepted)")
                .replace(
                    LOG,
                    "entries.commitTo(slot);",
                    "entries.commitTo(slot); acceptedPrefixes.headMap(slot, true).clear();"),
            AcceptTest.class,
            "voteKeepsBallotAfterCommitMarkerLoss",
            ""),
        // Installing a snapshot discards the ballots in which the entries after the snapshot were
        // accepted.
        story(
            named(
                    "drop renewals at a snapshot (rule: Report the latest ballot in which each"
                        + " value was accepted)")
                .replace(
                    LOG,
                    "if (!entries.beginBehind(received)) {",
                    "if (!entries.beginBehind(received) || true) {"),
            AcceptTest.class,
            "voteKeepsBallotAfterSnapshotReplacesCorruptEntry",
            ""),
        story(
            named(
                    "ignore the voters of a snapshot (rule: Require a phase 1 quorum in every"
                        + " active configuration)")
                .replace(
                    PROPOSER, "if (current.configurationsSlot != log.commit()) {", "if (false) {"),
            ProposerTest.class,
            "preparesVotersOfSnapshotReceivedInPhase1",
            "no longer a voter"),
        story(
            named(
                    "follow a deposed leader (rule: Reject earlier leaders after learning committed"
                        + " entries)")
                .replace(
                    PROPOSER,
                    "log.promise(Math.max(log.promised(), current.ballot - 1), null);",
                    ""),
            ProposerTest.class,
            "rejectsDeposedLeaderAfterLearningLaterCommit",
            "slots that n2 never proposed"),
        // A replica recovers from disk loss without a reply from a joining member.
        story(
            named(
                    "ask only the voters for their ballots (rule: Do not promise a ballot until"
                        + " recovery completes)")
                .replace(
                    PROTOCOL + "AcceptorRecovery",
                    "member.part() != Part.LEARNER",
                    "member.part().votes()"),
            PromiseTest.class,
            "recoveryQueriesJoiningMember",
            "n4 may hold"),
        // The only voter and the acceptor that it removed block each other.
        story(
            named("refuse the remaining voter for its commit marker")
                .replace(REPLICA, "!mustRelyOnProposer", "true"),
            PromiseTest.class,
            "removedAcceptorPromisesAProposerThatLacksOnlyItsCommitMarker",
            "no other replica can lead"),
        story(
            named("hide an abandoned ballot (rule: Ignore promises from earlier phase 1 attempts)")
                .replace(
                    PROPOSER,
                    "Math.max(log.promised(), highestRequested)",
                    "Math.max(log.promised(), campaign == null ? 0 : highestRequested)"),
            ProposerTest.class,
            "reportsAbandonedBallotToRecoveringReplica",
            ""),
        story(
            attemptIgnored(),
            StalePromiseTest.class,
            "lostPromiseDoesNotElectRestartedProposer",
            "without the committed"),
        // A proposer commits undecided entries that it fetched in an earlier attempt, based on the
        // commit slot in a newer promise.
        story(
            named(
                    "commit an old FetchResponse (rule: Commit a fetched entry only if its sender"
                        + " has committed it)")
                .replace(
                    PROPOSER, "Math.min(promise.commit(), response.commit())", "promise.commit()"),
            ProposerTest.class,
            "doesNotCommitEntriesFetchedForEarlierAttempt",
            "earlier attempt"),
        story(
            named("ask each member once (rule: Query peers twice when recovering from disk loss)")
                .replace(
                    PROTOCOL + "AcceptorRecovery",
                    "pendingPeers.removeAll(confirmedPeers);",
                    "pendingPeers.removeAll(respondedPeers);"),
            TwoLostDisksTest.class,
            "recoveryFindsBallotKnownToOnlyOnePeer",
            "does not hold"),
        story(
            named("count an answer twice (rule: Query peers twice when recovering from disk loss)")
                .replace(
                    PROTOCOL + "AcceptorRecovery",
                    "} else if (round == respondedPeers.size()) {",
                    "} else {"),
            PromiseTest.class,
            "duplicateReplyDoesNotCountForSecondRound",
            "only once"),
        story(
            named("reset the backoff after a rejection (rule: Back off until a leader is known)")
                .replace(
                    PROTOCOL + "ElectionTimer",
                    "Math.max(timedOutAttempts, attempts)",
                    "timedOutAttempts"),
            SlowElectionTest.class,
            "competingProposersElectALeaderOverSlowLinks",
            "a leader is elected"),
        // Another proposer can take every ballot during the backoff.
        story(
            named("wait after every rejection (rule: Retry an outdated ballot at once)")
                .replace(PROPOSER, "timer.attempts() > 1 && !timer.hasAttemptTimedOut()", "false"),
            ProposerTest.class,
            "laterAttemptRetriesOnceWithoutWaiting",
            "outdated ballot"),
        // Replicas that return from a partition can depose the leader.
        story(
            named("retry after an unanswered attempt")
                .replace(
                    PROPOSER,
                    "timer.attempts() > 1 && !timer.hasAttemptTimedOut()",
                    "timer.attempts() > 1"),
            ProposerTest.class,
            "proposerWaitsForALeaderAfterAPartition",
            "FOLLOWER"),
        story(
            named("lead without being a voter (rule: Allow only voters to become leader)")
                .replace(
                    PROPOSER,
                    "membersAfter(lastKeptSlot, values).isVoter",
                    "log.activeConfigurations().largest().isVoter"),
            ProposerTest.class,
            "removedProposerDoesNotBecomeLeader",
            "recovered without n1"),
        story(
            named(
                    "keep the lease after a leadership transfer (rule: Drop the lease on a"
                        + " leadership transfer)")
                .replace("io.quorate.core.quorum.LeaderCoordinator", "rounds.disableLease();", ""),
            LeaseTest.class,
            "leadershipTransferEndsLease",
            ""),
        story(
            named(
                    "forget a granted lease on restart (rule: Wait for lease expiry before"
                        + " promising)")
                .replace(
                    PROPOSER,
                    "state.recordLeaderContact(now.monotonicNanos());\n    }\n    timer.restart",
                    "}\n    timer.restart"),
            LeaseTest.class,
            "restartedAcceptorWaitsForLeaseExpiry",
            ""),
        // An acceptor takes any Prepare of the leader as its resignation.
        story(
            named(
                    "promise the leader a ballot during its lease (rule: Wait for lease expiry"
                        + " before promising)")
                .replace(
                    REPLICA,
                    "from.equals(state.leader()) && !config.leases().reads()",
                    "from.equals(state.leader())"),
            LeaseTest.class,
            "latePrepareOfLeaderDoesNotEndLease",
            ""),
        story(
            MembershipMutants.learnersVote(),
            PaxosScenariosTest.class,
            "learnersHaveNoVote",
            "only one of three voters has the entry"),
        // These mutants fail only with a rare message order or fault.
        new MutantCase(
            lostTruncationTrusted(), new Worlds(LostDiskWrites.class, 6, 150), "committed"),
        new MutantCase(
            fetchedVotesLearned(),
            new Worlds(FiveNodeElectionStorm.class, 1, 100),
            "values were committed without being chosen"),
        new MutantCase(stalePromiseCounted(), new Worlds(ThreeNodeElectionStorm.class, 1, 150), ""),
        // A recovering acceptor answers no heartbeats, which matters for sleep.
        story(
            named("ignore an offer to sleep").replace(SLEEP, "recovering.add(from);", ""),
            PaxosScenariosTest.class,
            "aGroupSleepsUntilTheVoterThatBlocksARecoveryReturns",
            "the group sleeps"),
        story(
            named("count a recovering acceptor toward the quorum")
                .replace(
                    SLEEP,
                    "!overdue.contains(peer) && !recovering.contains(peer)",
                    "!overdue.contains(peer)"),
            PaxosScenariosTest.class,
            "aRecoveringReplicaDoesNotCompleteTheQuorumOfASleepingLeader",
            "the leader steps down"));
  }

  /**
   * Returns a mutant in which a proposer commits undecided entries fetched from one acceptor,
   * because a different acceptor reported those slots as decided.
   */
  private static SourceMutant fetchedVotesLearned() {
    return named(
            "commit fetched votes (rule: Commit a fetched entry only if its sender has committed"
                + " it)")
        .replace(
            PROPOSER,
            "promise == null ? 0 : Math.min(promise.commit(), response.commit())",
            "commitOf(promiseWithHighestCommit(current))");
  }

  /**
   * Returns a mutant in which a proposer that retries a ballot counts a promise that the acceptor
   * made before losing its disk.
   */
  private static SourceMutant stalePromiseCounted() {
    return named("count a stale promise (rule: Ignore promises from earlier phase 1 attempts)")
        .replace(PROPOSER, "promise.attempt() != current.attempt", "false")
        .replace(
            PROPOSER,
            "Math.max(log.promised(), highestRequested)",
            "Math.max(log.promised(), campaign == null ? 0 : highestRequested)");
  }

  /**
   * Returns a mutant in which a replica trusts its stored log metadata after the disk has lost
   * writes, even though overwritten entries may have reappeared in the log.
   */
  private static SourceMutant lostTruncationTrusted() {
    return named(
            "trust the log after a lost tail (rule: Ignore stored log metadata after lost writes)")
        .replace(
            LOG,
            "dataLossState.isWhole() ? hard.acceptedPrefixes() : List.<AcceptedPrefix>of()",
            "hard.acceptedPrefixes()")
        .replace(
            LOG,
            "dataLossState.isWhole() ? entries.everCommitted() : commit()",
            "entries.everCommitted()");
  }

  /**
   * Returns a mutant in which a proposer counts a promise that answers a different phase 1 attempt
   * with the same ballot.
   */
  private static SourceMutant attemptIgnored() {
    return named("ignore the attempt (rule: Ignore promises from earlier phase 1 attempts)")
        .replace(PROPOSER, "promise.attempt() != current.attempt", "false");
  }
}
