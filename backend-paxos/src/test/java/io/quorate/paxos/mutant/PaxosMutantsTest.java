// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.mutant;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.paxos.protocol.AcceptTest;
import io.quorate.paxos.protocol.LeaderTest;
import io.quorate.paxos.protocol.LeaseTest;
import io.quorate.paxos.protocol.LostTruncationTest;
import io.quorate.paxos.protocol.PaxosLeaderTest;
import io.quorate.paxos.protocol.PaxosLogCompactorTest;
import io.quorate.paxos.protocol.PromiseTest;
import io.quorate.paxos.protocol.ProposerTest;
import io.quorate.paxos.scenario.PaxosScenariosTest;
import io.quorate.paxos.world.PaxosWorlds;
import io.quorate.sim.Simulation;
import io.quorate.sim.contract.QuorumMutants;
import io.quorate.sim.mutant.MembershipMutants;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;
import java.time.Duration;
import java.util.List;

/** Checks that a test detects each Paxos mutant. */
final class PaxosMutantsTest implements MutantSuite {
  /** Simulates frequent competing elections. */
  private static final Simulation ELECTION_STORM =
      Simulation.of(PaxosWorlds.swarm())
          .features("none")
          .faults("election")
          .time(Duration.ofSeconds(60));

  /** Loses synced writes while leader changes truncate the logs. */
  private static final Simulation LOST_DISK_WRITES =
      Simulation.of(PaxosWorlds.swarm())
          .features("none")
          .faults("disk-tail,takeover")
          .nodes(3)
          .time(Duration.ofSeconds(30));

  @Override
  public List<MutantCase> mutants() {
    return QuorumMutants.with(PaxosWorlds.swarm(), PaxosScenariosTest.class, ownMutants());
  }

  private static List<MutantCase> ownMutants() {
    return List.of(
        named("skip compacted entries before their snapshot is installed")
            .replace(
                "CommittedEntryProcessor",
                "snapshotDueNanos = now.monotonicNanos() + SNAPSHOT_TIMEOUT_NANOS;",
                "endRange();")
            .failsTest(
                PaxosScenariosTest.class,
                "aSnapshotReplacesEntriesThatASlowReplicaHasNotReadYet",
                "does not follow slot"),
        named("let a renewed report of a full disk expire")
            .replace("FullDiskTracker", "fetchingSinceNanos.remove(member);", "")
            .failsTest(
                PaxosScenariosTest.class,
                "renewedReportKeepsEntriesAway",
                "the end of the log on the full disk"),
        named("complete a Paxos recovery before it is durable")
            .replace("AcceptorRecovery", "|| !log.hardStateDurable()", "")
            .failsTest(
                PaxosScenariosTest.class,
                "aCompletedRecoverySurvivesAPowerFailure",
                "the recovery is durable"),
        named("keep the backoff after an election")
            .replace("ElectionTimer", "onElected() {\n    timedOutAttempts = 0;", "onElected() {")
            .failsTest(
                PaxosScenariosTest.class,
                "damagedLeaderWithoutASuccessorCampaignsPromptly",
                "it leads again"),
        named("keep leading without a quorum of the proposed voters")
            .replace("Leader", "voters.test(node)", "true")
            .failsTest(
                PaxosScenariosTest.class,
                "leaderThatCannotReachTheNewVotersIsReplaced",
                "the other voters commit a write"),
        named("rely on a leaving voter to connect the proposed voters")
            .replace("BlockedLeaderDetector", "&& quorumRemains", "")
            .failsTest(
                PaxosScenariosTest.class,
                "leavingVoterDoesNotTakeOverIfNoQuorumWouldRemain",
                "the ballot"),
        named("ignore a transfer after seeing a higher ballot")
            .replace(
                "Proposer",
                "startPhase1(true, now, out);",
                "if (highestSeenBallot <= log.promised()) startPhase1(true, now, out);")
            .failsTest(
                LeaseTest.class, "takeOverIsValidOnlyForNextBallot", "may have been abandoned"),
        named("let a transfer outrank a higher ballot")
            .replace("Proposer", "overridesLease ? 0 :", "")
            .failsTest(LeaseTest.class, "takeOverIsValidOnlyForNextBallot", "may have a lease"),
        // A leader ignores a corrupt entry that it has already applied, even though its followers
        // still need the entry.
        named(
                "stall followers until the next snapshot (rule: Transfer leadership if an entry"
                    + " cannot be repaired)")
            .replace("PaxosReplica", "lastUnneededSlot(now), now", "applied, now")
            .failsTest(
                PaxosScenariosTest.class,
                "leaderWithUnrepairableEntryTransfersLeadership",
                "the new member has caught up"),
        MembershipMutants.compactPastSentSnapshot()
            .failsTest(
                PaxosLogCompactorTest.class, "retainsLogAfterSentSnapshot", "first retained slot"),
        MembershipMutants.snapshotMembersIgnored()
            .failsTest(
                AcceptTest.class,
                "snapshotRestoresCorruptConfiguration",
                "members after the snapshot"),
        named("accept below the promise (rule: Reject proposals below the promised ballot)")
            .replace("PaxosReplica", "if (message.ballot() < log.promised()) {", "if (false) {")
            .replace(
                "PaxosReplica",
                "if (message.ballot() > log.promised() || !from.equals(log.promisedTo())) {",
                "if (message.ballot() > log.promised()) {")
            .replace("PaxosLog", "ballot >= promised, \"cannot accept", "true, \"cannot accept")
            .failsTest(AcceptTest.class, "rejectsAcceptBelowPromisedBallot", ""),
        named("promise before it is durable (rule: Persist before responding)")
            .replace(
                "PaxosLog",
                "    promisedTo = to;\n    hardStateChanged = true;",
                "    promisedTo = to;")
            .failsTest(PromiseTest.class, "promiseSurvivesRestart", ""),
        // A restart loses the entries accepted after a gap.
        named("forget votes at a restart (rule: Persist before responding)")
            .replace(
                "PaxosLog",
                "hard.outOfOrderEntries().forEach(each ->"
                    + " outOfOrderEntries.put(each.entry().slot(), each));",
                "")
            .failsTest(AcceptTest.class, "reportsBufferedVoteAfterRestart", ""),
        named("promise a ballot to two proposers (rule: One proposer per ballot)")
            .replace(
                "Acceptor",
                "from.equals(log.promisedTo()) && !state.isLeader()",
                "!state.isLeader()")
            .failsTest(PromiseTest.class, "promisesBallotToOnlyOneProposer", ""),
        RuleMutants.without(Rule.HIGHEST_BALLOT)
            .failsTest(ProposerTest.class, "proposesValueWithHighestBallot", ""),
        named(
                "count acceptances of different ballots together (rule: Count votes within one"
                    + " ballot)")
            .replace(
                "PaxosReplica",
                "peer == null || message.ballot() != log.promised()",
                "peer == null")
            .failsTest(LeaderTest.class, "doesNotCombineVotesFromDifferentBallots", ""),
        named("fetch again after every response")
            .replace("Proposer", "hasNewValue || log.commit() > before", "true")
            .failsTest(
                ProposerTest.class,
                "repeatedFetchResponseCausesNoFurtherFetch",
                "further requests"),
        named("keep leading with a damaged undecided entry")
            .replace("Leader", "isBlockedByDamage(now))", "false)")
            .failsTest(
                ProposerTest.class,
                "leaderStepsDownIfNoAcceptorRepairsAnUndecidedEntry",
                "the role of the blocked leader"),
        named("repair only from voters")
            .replace(
                "LogRepair",
                "members().forEach(member -> others.add(member.node()))",
                "voters().forEach(others::add)")
            .failsTest(
                PaxosScenariosTest.class, "repairsVotersFromALearner", "the repaired voters"),
        named("leave a gap (rule: Fill gaps with no-ops)")
            .replace(
                "Proposer",
                "      Entry value = values.get(slot);\n      if (value == null) {",
                "      Entry value = values.get(slot);\n"
                    + "      if (vote == null) {\n"
                    + "        break;\n"
                    + "      }\n"
                    + "      if (value == null) {")
            .failsTest(ProposerTest.class, "fillsGapWithNoOp", ""),
        named("apply a slot before an earlier one (rule: Apply in order)")
            .replace(
                "Leader",
                "node -> hasAccepted(node, slot) ? 1 : 0",
                "node -> hasAccepted(node, log.last()) ? 1 : 0")
            .failsTest(
                LeaderTest.class,
                "slotsAreDecidedInAnyOrderAndAppliedInOrder",
                "the first slot is undecided"),
        named("allow disjoint quorums (rule: Make the quorums of both phases intersect)")
            .replace(
                "Quorums",
                "Math.max(voters / 2 + 1, voters - phase2Size(voters) + 1)",
                "voters / 2 + 1")
            .failsTest(
                ProposerTest.class,
                "smallerAcceptQuorumRequiresMorePromises",
                "three of five promises"),
        named(
                "commit a value from another ballot (rule: Learn only what was accepted in the"
                    + " leader's ballot)")
            .replace(
                "Learner",
                "Math.min(commit, log.acceptedThrough(leaderBallot))",
                "Math.min(commit, log.last())")
            .failsTest(AcceptTest.class, "doesNotCommitValueFromEarlierBallot", ""),
        named(
                "promise while recovering (rule: Do not promise a ballot until recovery"
                    + " completes)")
            .replace(
                "PaxosReplica",
                "if (!state.isIntact()) {\n      return \"the acceptor",
                "if (false) {\n      return \"the acceptor")
            .failsTest(PromiseTest.class, "recoveringAcceptorDoesNotPromise", ""),
        // A proposer ignores the voters of an accepted but undecided configuration.
        named(
                "send Prepare only to the old voters (rule: Require a phase 1 quorum in every"
                    + " active configuration)")
            .replace("Proposer", "          known = false;", "          known = true;")
            .failsTest(ProposerTest.class, "preparesVotersOfAcceptedConfiguration", ""),
        named(
                "discard a corrupt value too early (rule: Discard only entries that never"
                    + " reached a quorum)")
            .replace("Proposer", "} else if (mayBeDecided(current, vote)) {", "} else if (false) {")
            .failsTest(
                ProposerTest.class,
                "discardsCorruptValueThatNoQuorumAccepted",
                "n3 may have a copy"),
        named("count a vote before it is durable (rule: Persist before responding)")
            .replace("FollowerTracker", "node.equals(self) ? log.durable() : 0", "log.last()")
            .failsTest(LeaderTest.class, "ownVoteCountsOnlyWhenDurable", ""),
        named(
                "commit a membership change accepted after a gap (rule: Commit a membership"
                    + " change only after a quorum has all preceding entries)")
            .replace("Leader", "log.configurations().at(slot).slot() == slot", "false")
            .failsTest(LeaderTest.class, "removalWaitsUntilRemainingVotersHaveTheLog", "only n1"),
        named(
                "wait for voters that have left (rule: Require only the new voters for the"
                    + " final configuration)")
            .replace("ActiveConfigurations", "return views.get(i).slot();", "return 0;")
            .failsTest(PaxosScenariosTest.class, "theNewVotersNeedNoOldOne", ""),
        // The replica's own ballots stay too low, so no leader is elected if only it can lead.
        named("forget a ballot that was refused")
            .replace("PaxosReplica", "proposer.observeBallot(request.ballot());", "")
            .failsTest(ProposerTest.class, "exceedsBallotOfRejectedLaggingProposer", "must exceed"),
        fetchedVotesLearned()
            .failsTest(
                ProposerTest.class,
                "promiseFromOtherAcceptorDoesNotCommitFetchedEntries",
                "not the decided value"),
        // The proposer uses the newer commit slot to commit entries that were undecided when the
        // acceptor sent them.
        named(
                "replace a promise (rule: Commit a fetched entry only if its sender has"
                    + " committed it)")
            .replace(
                "Proposer",
                "current.promises.putIfAbsent(from, promise);",
                "current.promises.put(from, promise);")
            .failsTest(
                ProposerTest.class,
                "duplicatePromiseDoesNotCommitFetchedEntries",
                "before it learned"),
        stalePromiseCounted()
            .failsTest(
                PaxosScenariosTest.class,
                "lostPromiseDoesNotCountForLaterAttempt",
                "without the committed"),
        // Without the preceding entry, the proposer lacks the hash that it needs to append a no-op.
        named("give up if an entry is only on disk")
            .replace("Proposer", "loadPredecessor(slot, out);", "")
            .failsTest(
                ProposerTest.class, "loadsPredecessorToReplaceCorruptValue", "the read of slot 1"),
        named("own a ballot without its values")
            .replace("Proposer", "log.promise(current.ballot, null);", "")
            .failsTest(
                ProposerTest.class,
                "loadsPredecessorToReplaceCorruptValue",
                "the owner of the aborted ballot"),
        named(
                "re-propose a value that breaks the hash chain (rule: Discard values that break"
                    + " the hash chain)")
            .replace("Proposer", "if (breaksChain(value, values)) {", "if (false) {")
            .replace(
                "PaxosLog",
                "      return links && accept(",
                """
                if (!links && slot == last() + 1) {
                  append(Entry.seal(value.frame().clone(), value.kind(), slot, promised,
                      entries.nextIndex(), value.count(), timeNanos(now), entries.lastHash()));
                  return true;
                }
                return links && accept(
                """)
            .failsTest(
                ProposerTest.class, "discardsStaleValueAfterGap", "stale value after the gap"),
        lostTruncationTrusted()
            .failsTest(
                LostTruncationTest.class,
                "doesNotAcknowledgeOrCommitRevertedEntry",
                "the replaced entry"),
        named(
                "trust the commit marker after a lost tail (rule: Ignore stored log metadata"
                    + " after lost writes)")
            .replace(
                "PaxosLog",
                "dataLossState.isWhole() ? entries.everCommitted() : commit()",
                "entries.everCommitted()")
            .failsTest(
                LostTruncationTest.class,
                "overwritesRevertedEntryBelowCommitMarker",
                "the leader's log"),
        // An acceptor sends a proposer overwritten entries that reappeared because its disk lost
        // writes.
        named(
                "answer a Fetch after a lost tail (rule: Ignore stored log metadata after lost"
                    + " writes)")
            .replace(
                "PaxosReplica",
                "from.equals(log.promisedTo()) && state.isIntact()",
                "from.equals(log.promisedTo())")
            .failsTest(
                LostTruncationTest.class, "doesNotSendRevertedEntryToProposer", "n2 considers"),
        named(
                "report the ballot that created an entry (rule: Report the latest ballot in"
                    + " which each value was accepted)")
            .replace(
                "PaxosLog",
                "Math.max(entries.lastEpoch(), prefix == null",
                "Math.max(epochAt(slot), prefix == null")
            .failsTest(AcceptTest.class, "reportsGapFillingEntryInAcknowledgedBallot", "ballot 4"),
        // An acceptor forgets an entry's accepted ballot as soon as the entry is committed, before
        // the new commit slot is durable.
        named(
                "drop renewals at a commit (rule: Report the latest ballot in which each value"
                    + " was accepted)")
            .replace(
                "PaxosLog",
                "entries.commitTo(slot);",
                "entries.commitTo(slot); acceptedPrefixes.headMap(slot, true).clear();")
            .failsTest(AcceptTest.class, "voteKeepsBallotAfterCommitMarkerLoss", ""),
        // Installing a snapshot discards the ballots in which the entries after the snapshot were
        // accepted.
        named(
                "drop renewals at a snapshot (rule: Report the latest ballot in which each"
                    + " value was accepted)")
            .replace(
                "PaxosLog",
                "if (!entries.beginBehind(received)) {",
                "if (!entries.beginBehind(received) || true) {")
            .failsTest(AcceptTest.class, "voteKeepsBallotAfterSnapshotReplacesCorruptEntry", ""),
        named(
                "ignore the voters of a snapshot (rule: Require a phase 1 quorum in every"
                    + " active configuration)")
            .replace(
                "Proposer", "if (current.configurationsSlot != log.commit()) {", "if (false) {")
            .failsTest(
                ProposerTest.class,
                "preparesVotersOfSnapshotReceivedInPhase1",
                "no longer a voter"),
        named(
                "follow a deposed leader (rule: Reject earlier leaders after learning committed"
                    + " entries)")
            .replace(
                "Proposer", "log.promise(Math.max(log.promised(), current.ballot - 1), null);", "")
            .failsTest(
                ProposerTest.class,
                "rejectsDeposedLeaderAfterLearningLaterCommit",
                "slots that n2 never proposed"),
        // A replica recovers from disk loss without a reply from a joining member.
        named(
                "ask only the voters for their ballots (rule: Do not promise a ballot until"
                    + " recovery completes)")
            .replace("AcceptorRecovery", "member.part() != Part.LEARNER", "member.part().votes()")
            .failsTest(PromiseTest.class, "recoveryQueriesJoiningMember", "n4 may hold"),
        // The only voter and the acceptor that it removed block each other.
        named("refuse the remaining voter for its commit marker")
            .replace("PaxosReplica", "!mustRelyOnProposer", "true")
            .failsTest(
                PromiseTest.class,
                "removedAcceptorPromisesAProposerThatLacksOnlyItsCommitMarker",
                "no other replica can lead"),
        named("hide an abandoned ballot (rule: Ignore promises from earlier phase 1 attempts)")
            .replace(
                "Proposer",
                "Math.max(log.promised(), highestRequested)",
                "Math.max(log.promised(), campaign == null ? 0 : highestRequested)")
            .failsTest(ProposerTest.class, "reportsAbandonedBallotToRecoveringReplica", ""),
        attemptIgnored()
            .failsTest(
                PaxosScenariosTest.class,
                "lostPromiseDoesNotElectRestartedProposer",
                "without the committed"),
        // A proposer commits undecided entries that it fetched in an earlier attempt, based on the
        // commit slot in a newer promise.
        named(
                "commit an old FetchResponse (rule: Commit a fetched entry only if its sender"
                    + " has committed it)")
            .replace(
                "Proposer", "Math.min(promise.commit(), response.commit())", "promise.commit()")
            .failsTest(
                ProposerTest.class,
                "doesNotCommitEntriesFetchedForEarlierAttempt",
                "earlier attempt"),
        named("ask each member once (rule: Query peers twice when recovering from disk loss)")
            .replace(
                "AcceptorRecovery",
                "pendingPeers.removeAll(confirmedPeers);",
                "pendingPeers.removeAll(respondedPeers);")
            .failsTest(
                PaxosScenariosTest.class, "recoveryFindsBallotKnownToOnlyOnePeer", "does not hold"),
        named("count an answer twice (rule: Query peers twice when recovering from disk loss)")
            .replace("AcceptorRecovery", "} else if (round == respondedPeers.size()) {", "} else {")
            .failsTest(PromiseTest.class, "duplicateReplyDoesNotCountForSecondRound", "only once"),
        named("reset the backoff after a rejection (rule: Back off until a leader is known)")
            .replace("ElectionTimer", "Math.max(timedOutAttempts, attempts)", "timedOutAttempts")
            .failsTest(
                PaxosScenariosTest.class,
                "competingProposersElectALeaderOverSlowLinks",
                "a leader is elected"),
        // Another proposer can take every ballot during the backoff.
        named("wait after every rejection (rule: Retry an outdated ballot at once)")
            .replace("Proposer", "timer.attempts() > 1 && !timer.hasAttemptTimedOut()", "false")
            .failsTest(
                ProposerTest.class, "laterAttemptRetriesOnceWithoutWaiting", "outdated ballot"),
        // Replicas that return from a partition can depose the leader.
        named("retry after an unanswered attempt")
            .replace(
                "Proposer",
                "timer.attempts() > 1 && !timer.hasAttemptTimedOut()",
                "timer.attempts() > 1")
            .failsTest(ProposerTest.class, "proposerWaitsForALeaderAfterAPartition", "FOLLOWER"),
        named("lead without being a voter (rule: Allow only voters to become leader)")
            .replace(
                "Proposer",
                "membersAfter(lastKeptSlot, values).isVoter",
                "log.activeConfigurations().largest().isVoter")
            .failsTest(
                ProposerTest.class, "removedProposerDoesNotBecomeLeader", "recovered without n1"),
        named(
                "keep the lease after a leadership transfer (rule: Drop the lease on a"
                    + " leadership transfer)")
            .replace("LeaderCoordinator", "rounds.disableLease();", "")
            .failsTest(PaxosLeaderTest.class, "leadershipTransferEndsLease", ""),
        named(
                "forget a granted lease on restart (rule: Wait for lease expiry before"
                    + " promising)")
            .replace(
                "Proposer",
                "state.recordLeaderContact(now.monotonicNanos());\n    }\n    timer.restart",
                "}\n    timer.restart")
            .failsTest(LeaseTest.class, "restartedAcceptorWaitsForLeaseExpiry", ""),
        // An acceptor takes any Prepare of the leader as its resignation.
        named(
                "promise the leader a ballot during its lease (rule: Wait for lease expiry"
                    + " before promising)")
            .replace(
                "PaxosReplica",
                "from.equals(state.leader()) && !config.leases().reads()",
                "from.equals(state.leader())")
            .failsTest(LeaseTest.class, "latePrepareOfLeaderDoesNotEndLease", ""),
        // These mutants fail only with a rare message order or fault.
        lostTruncationTrusted().failsSeeds(LOST_DISK_WRITES, 6, 150, "committed"),
        fetchedVotesLearned()
            .failsSeeds(
                ELECTION_STORM.nodes(5), 1, 100, "values were committed without being chosen"),
        stalePromiseCounted().failsSeeds(ELECTION_STORM.nodes(3), 1, 150, ""),
        // A recovering acceptor answers no heartbeats, which matters for sleep.
        named("ignore an offer to sleep")
            .replace("SleepingCore", "recovering.add(from);", "")
            .failsTest(
                PaxosScenariosTest.class,
                "aGroupSleepsUntilTheVoterThatBlocksARecoveryReturns",
                "the group sleeps"),
        named("count a recovering acceptor toward the quorum")
            .replace(
                "SleepingCore",
                "!overdue.contains(peer) && !recovering.contains(peer)",
                "!overdue.contains(peer)")
            .failsTest(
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
            "Proposer",
            "promise == null ? 0 : Math.min(promise.commit(), response.commit())",
            "commitOf(promiseWithHighestCommit(current))");
  }

  /**
   * Returns a mutant in which a proposer that retries a ballot counts a promise that the acceptor
   * made before losing its disk.
   */
  private static SourceMutant stalePromiseCounted() {
    return named("count a stale promise (rule: Ignore promises from earlier phase 1 attempts)")
        .replace("Proposer", "promise.attempt() != current.attempt", "false")
        .replace(
            "Proposer",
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
            "PaxosLog",
            "dataLossState.isWhole() ? hard.acceptedPrefixes() : List.<AcceptedPrefix>of()",
            "hard.acceptedPrefixes()")
        .replace(
            "PaxosLog",
            "dataLossState.isWhole() ? entries.everCommitted() : commit()",
            "entries.everCommitted()");
  }

  /**
   * Returns a mutant in which a proposer counts a promise that answers a different phase 1 attempt
   * with the same ballot.
   */
  private static SourceMutant attemptIgnored() {
    return named("ignore the attempt (rule: Ignore promises from earlier phase 1 attempts)")
        .replace("Proposer", "promise.attempt() != current.attempt", "false");
  }
}
