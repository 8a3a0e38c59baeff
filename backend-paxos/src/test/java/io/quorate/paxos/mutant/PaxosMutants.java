// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.mutant;

import io.quorate.sim.mutant.RuleMutants;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.rule.Rule;

/** Mutants that each break one rule of Paxos. */
final class PaxosMutants {
  private static final String PROTOCOL = "io.quorate.paxos.protocol.";
  private static final String LOG = PROTOCOL + "log.PaxosLog";
  private static final String REPLICA = PROTOCOL + "PaxosReplica";
  private static final String PROPOSER = PROTOCOL + "Proposer";
  private static final String LEADER = PROTOCOL + "Leader";

  private PaxosMutants() {}

  private static SourceMutant mutant(String rule, String type, String before, String after) {
    return SourceMutant.named(rule).replace(type, before, after);
  }

  /**
   * Returns a mutant in which an acceptor accepts a value in a ballot lower than the one it has
   * promised.
   */
  static SourceMutant acceptBelowPromise() {
    return mutant(
            "accept below the promise (rule: Reject proposals below the promised ballot)",
            REPLICA,
            "if (message.ballot() < log.promised()) {",
            "if (false) {")
        .replace(
            REPLICA,
            "if (message.ballot() > log.promised() || !from.equals(log.promisedTo())) {",
            "if (message.ballot() > log.promised()) {")
        .replace(LOG, "ballot >= promised, \"cannot accept", "true, \"cannot accept");
  }

  /** Returns a mutant in which a promise is sent but not persisted, so a restart loses it. */
  static SourceMutant promiseNotWritten() {
    return mutant(
        "promise before it is durable (rule: Persist before responding)",
        LOG,
        "    promisedTo = to;\n    hardStateChanged = true;",
        "    promisedTo = to;");
  }

  /** Returns a mutant in which two proposers win the same ballot. */
  static SourceMutant ballotForTwo() {
    return mutant(
        "promise a ballot to two proposers (rule: One proposer per ballot)",
        PROTOCOL + "Acceptor",
        "from.equals(log.promisedTo()) && !state.isLeader()",
        "!state.isLeader()");
  }

  /** Returns a mutant in which a restart loses the entries accepted after a gap. */
  static SourceMutant bufferedVotesLost() {
    return mutant(
        "forget votes at a restart (rule: Persist before responding)",
        LOG,
        "hard.outOfOrderEntries().forEach(each -> outOfOrderEntries.put(each.entry().slot(),"
            + " each));",
        "");
  }

  /**
   * Returns a mutant in which a proposer selects the first value it finds, regardless of its
   * ballot.
   */
  static SourceMutant anyValue() {
    return RuleMutants.without(Rule.HIGHEST_BALLOT);
  }

  /** Returns a mutant in which the leader counts votes from other ballots. */
  static SourceMutant ballotsAddedUp() {
    return mutant(
        "count acceptances of different ballots together (rule: Count votes within one ballot)",
        REPLICA,
        "peer == null || message.ballot() != log.promised()",
        "peer == null");
  }

  /** Returns a mutant in which a leader waits forever for a copy of an undecided entry. */
  static SourceMutant damagedLeaderStays() {
    return mutant(
        "keep leading with a damaged undecided entry", LEADER, "isBlockedByDamage(now))", "false)");
  }

  /** Returns a mutant in which a replica does not ask learners for a damaged entry. */
  static SourceMutant learnersNotAsked() {
    return mutant(
        "repair only from voters",
        "io.quorate.core.quorum.LogRepair",
        "members().forEach(member -> others.add(member.node()))",
        "voters().forEach(others::add)");
  }

  /** Returns a mutant in which each duplicate response causes another request. */
  static SourceMutant fetchWithoutProgress() {
    return mutant(
        "fetch again after every response",
        PROPOSER,
        "hasNewValue || log.commit() > before",
        "true");
  }

  /** Returns a mutant in which a new leader does not fill a gap with a no-op. */
  static SourceMutant gapLeft() {
    return mutant(
        "leave a gap (rule: Fill gaps with no-ops)",
        PROPOSER,
        "      Entry value = values.get(slot);\n      if (value == null) {",
        "      Entry value = values.get(slot);\n"
            + "      if (vote == null) {\n"
            + "        break;\n"
            + "      }\n"
            + "      if (value == null) {");
  }

  /**
   * Returns a mutant in which a decided slot is applied while an earlier slot is still undecided.
   */
  static SourceMutant appliedOutOfOrder() {
    return mutant(
        "apply a slot before an earlier one (rule: Apply in order)",
        LEADER,
        "node -> hasAccepted(node, slot) ? 1 : 0",
        "node -> hasAccepted(node, log.last()) ? 1 : 0");
  }

  /** Returns a mutant in which the quorums of phase 1 and phase 2 need not intersect. */
  static SourceMutant disjointQuorums() {
    return mutant(
        "allow disjoint quorums (rule: Make the quorums of both phases intersect)",
        PROTOCOL + "Quorums",
        "Math.max(voters / 2 + 1, voters - phase2Size(voters) + 1)",
        "voters / 2 + 1");
  }

  /** Returns a mutant in which a learner assumes that its log matches the leader's. */
  static SourceMutant otherBallotCommitted() {
    return mutant(
        "commit a value from another ballot (rule: Learn only what was accepted in the leader's"
            + " ballot)",
        PROTOCOL + "Learner",
        "Math.min(commit, log.acceptedThrough(leaderBallot))",
        "Math.min(commit, log.last())");
  }

  /** Returns a mutant in which a replica that has lost votes still sends promises. */
  static SourceMutant promiseWhileRecovering() {
    return mutant(
        "promise while recovering (rule: Do not promise a ballot until recovery completes)",
        REPLICA,
        "if (!state.isIntact()) {\n      return \"the acceptor",
        "if (false) {\n      return \"the acceptor");
  }

  /**
   * Returns a mutant in which a proposer ignores the voters of an accepted but undecided
   * configuration.
   */
  static SourceMutant votersNotAsked() {
    return mutant(
        "send Prepare only to the old voters (rule: Require a phase 1 quorum in every active"
            + " configuration)",
        PROPOSER,
        "          known = false;",
        "          known = true;");
  }

  /**
   * Returns a mutant in which a corrupt value is discarded although another replica may have a
   * copy.
   */
  static SourceMutant corruptEntryDiscarded() {
    return mutant(
        "discard a corrupt value too early (rule: Discard only entries that never reached a"
            + " quorum)",
        PROPOSER,
        "} else if (mayBeDecided(current, vote)) {",
        "} else if (false) {");
  }

  /** Returns a mutant in which the leader counts its own vote before it is durable. */
  static SourceMutant ownDiskNotAwaited() {
    return mutant(
        "count a vote before it is durable (rule: Persist before responding)",
        "io.quorate.core.quorum.FollowerTracker",
        "node.equals(self) ? log.durable() : 0",
        "log.last()");
  }

  /** Returns a mutant in which a leader keeps its lease after starting a leadership transfer. */
  static SourceMutant leaseKept() {
    return mutant(
        "keep the lease after a leadership transfer (rule: Drop the lease on a leadership"
            + " transfer)",
        "io.quorate.core.quorum.LeaderCoordinator",
        "rounds.disableLease();",
        "");
  }

  /**
   * Returns a mutant in which an acceptor promises a new ballot immediately after a restart,
   * although a lease that it granted may still be valid.
   */
  static SourceMutant leaseForgotten() {
    return mutant(
        "forget a granted lease on restart (rule: Wait for lease expiry before promising)",
        PROPOSER,
        "state.recordLeaderContact(now.monotonicNanos());\n    }\n    timer.restart",
        "}\n    timer.restart");
  }

  /** Returns a mutant in which an acceptor takes any Prepare of the leader as its resignation. */
  static SourceMutant leaseEndedByLatePrepare() {
    return mutant(
        "promise the leader a ballot during its lease (rule: Wait for lease expiry before"
            + " promising)",
        REPLICA,
        "from.equals(state.leader()) && !config.leases().reads()",
        "from.equals(state.leader())");
  }

  /** Returns a mutant in which the only voter and the acceptor that it removed block each other. */
  static SourceMutant removedAcceptorBlocksElection() {
    return mutant(
        "refuse the remaining voter for its commit marker", REPLICA, "!mustRelyOnProposer", "true");
  }

  /**
   * Returns a mutant in which new voters take over without the entries that the old voters decided.
   */
  static SourceMutant membersBeyondGap() {
    return mutant(
        "commit a membership change accepted after a gap (rule: Commit a membership change only"
            + " after a quorum has all preceding entries)",
        LEADER,
        "log.configurations().at(slot).slot() == slot",
        "false");
  }

  /** Returns a mutant in which quorums still require voters that have been removed. */
  static SourceMutant oldVotersAwaited() {
    return mutant(
        "wait for voters that have left (rule: Require only the new voters for the final"
            + " configuration)",
        PROTOCOL + "log.ActiveConfigurations",
        "return views.get(i).slot();",
        "return 0;");
  }

  /**
   * Returns a mutant in which a replica ignores the ballots of the Prepare requests that it
   * rejects. Its own ballots then stay too low, so no leader is elected if it is the only replica
   * that can lead.
   */
  static SourceMutant rejectedBallotIgnored() {
    return mutant(
        "forget a ballot that was refused",
        REPLICA,
        "proposer.observeBallot(request.ballot());",
        "");
  }

  /**
   * Returns a mutant in which a leader ignores a corrupt entry that it has already applied, even
   * though its followers still need the entry.
   */
  static SourceMutant followerRepairIgnored() {
    return mutant(
        "stall followers until the next snapshot (rule: Transfer leadership if an entry cannot be"
            + " repaired)",
        REPLICA,
        "lastUnneededSlot(now), now",
        "applied, now");
  }

  /**
   * Returns a mutant in which a proposer commits undecided entries fetched from one acceptor,
   * because a different acceptor reported those slots as decided.
   */
  static SourceMutant fetchedVotesLearned() {
    return mutant(
        "commit fetched votes (rule: Commit a fetched entry only if its sender has committed it)",
        PROPOSER,
        "promise == null ? 0 : Math.min(promise.commit(), response.commit())",
        "commitOf(promiseWithHighestCommit(current))");
  }

  /**
   * Returns a mutant in which a repeated promise replaces the acceptor's first one. The proposer
   * then uses the newer commit slot to commit entries that were undecided when the acceptor sent
   * them.
   */
  static SourceMutant repeatedPromiseCounted() {
    return mutant(
        "replace a promise (rule: Commit a fetched entry only if its sender has committed it)",
        PROPOSER,
        "current.promises.putIfAbsent(from, promise);",
        "current.promises.put(from, promise);");
  }

  /**
   * Returns a mutant in which a proposer that retries a ballot counts a promise that the acceptor
   * made before losing its disk.
   */
  static SourceMutant stalePromiseCounted() {
    return SourceMutant.named(
            "count a stale promise (rule: Ignore promises from earlier phase 1 attempts)")
        .replace(PROPOSER, "promise.attempt() != current.attempt", "false")
        .replace(
            PROPOSER,
            "Math.max(log.promised(), highestRequested)",
            "Math.max(log.promised(), campaign == null ? 0 : highestRequested)");
  }

  /**
   * Returns a mutant in which a proposer does not report the ballot of an abandoned phase 1 attempt
   * to a recovering replica.
   */
  static SourceMutant abandonedBallotNotReported() {
    return mutant(
        "hide an abandoned ballot (rule: Ignore promises from earlier phase 1 attempts)",
        PROPOSER,
        "Math.max(log.promised(), highestRequested)",
        "Math.max(log.promised(), campaign == null ? 0 : highestRequested)");
  }

  /**
   * Returns a mutant in which a new leader proposes the commands of an entry again, although the
   * entry's parent hash does not match the preceding entry.
   */
  static SourceMutant oldAttemptRevived() {
    return mutant(
            "re-propose a value that breaks the hash chain (rule: Discard values that break the"
                + " hash chain)",
            PROPOSER,
            "if (breaksChain(value, values)) {",
            "if (false) {")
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
            """);
  }

  /**
   * Returns a mutant in which a replica trusts its stored log metadata after the disk has lost
   * writes, even though overwritten entries may have reappeared in the log.
   */
  static SourceMutant lostTruncationTrusted() {
    return mutant(
            "trust the log after a lost tail (rule: Ignore stored log metadata after lost writes)",
            LOG,
            "dataLossState.isWhole() ? hard.acceptedPrefixes() : List.<AcceptedPrefix>of()",
            "hard.acceptedPrefixes()")
        .replace(
            LOG,
            "dataLossState.isWhole() ? entries.everCommitted() : commit()",
            "entries.everCommitted()");
  }

  /**
   * Returns a mutant in which overwritten entries that reappear because the disk lost writes are
   * wrongly treated as committed.
   */
  static SourceMutant commitMarkerTrusted() {
    return mutant(
        "trust the commit marker after a lost tail (rule: Ignore stored log metadata after lost"
            + " writes)",
        LOG,
        "dataLossState.isWhole() ? entries.everCommitted() : commit()",
        "entries.everCommitted()");
  }

  /**
   * Returns a mutant in which an acceptor sends a proposer overwritten entries that reappeared
   * because its disk lost writes.
   */
  static SourceMutant replacedEntrySupplied() {
    return mutant(
        "answer a Fetch after a lost tail (rule: Ignore stored log metadata after lost writes)",
        REPLICA,
        "from.equals(log.promisedTo()) && state.isIntact()",
        "from.equals(log.promisedTo())");
  }

  /**
   * Returns a mutant in which a slot that was acknowledged in one ballot is reported as accepted in
   * an earlier one.
   */
  static SourceMutant voteUnderstated() {
    return mutant(
        "report the ballot that created an entry (rule: Report the latest ballot in which each"
            + " value was accepted)",
        LOG,
        "Math.max(entries.lastEpoch(), prefix == null",
        "Math.max(epochAt(slot), prefix == null");
  }

  /**
   * Returns a mutant in which an acceptor forgets an entry's accepted ballot as soon as the entry
   * is committed, before the new commit slot is durable.
   */
  static SourceMutant renewalDroppedAtCommit() {
    return mutant(
        "drop renewals at a commit (rule: Report the latest ballot in which each value was"
            + " accepted)",
        LOG,
        "entries.commitTo(slot);",
        "entries.commitTo(slot); acceptedPrefixes.headMap(slot, true).clear();");
  }

  /**
   * Returns a mutant in which installing a snapshot discards the ballots in which the entries after
   * the snapshot were accepted.
   */
  static SourceMutant renewalDroppedAtSnapshot() {
    return mutant(
        "drop renewals at a snapshot (rule: Report the latest ballot in which each value was"
            + " accepted)",
        LOG,
        "if (!entries.beginBehind(received)) {",
        "if (!entries.beginBehind(received) || true) {");
  }

  /**
   * Returns a mutant in which a proposer keeps using the old voters after a snapshot has changed
   * the configuration.
   */
  static SourceMutant snapshotVotersNotAsked() {
    return mutant(
        "ignore the voters of a snapshot (rule: Require a phase 1 quorum in every active"
            + " configuration)",
        PROPOSER,
        "if (current.configurationsSlot != log.commit()) {",
        "if (false) {");
  }

  /**
   * Returns a mutant in which a replica still follows a deposed leader after learning of entries
   * that were decided in a later ballot.
   */
  static SourceMutant deposedLeaderFollowed() {
    return mutant(
        "follow a deposed leader (rule: Reject earlier leaders after learning committed entries)",
        PROPOSER,
        "log.promise(Math.max(log.promised(), current.ballot - 1), null);",
        "");
  }

  /**
   * Returns a mutant in which a replica recovers from disk loss without a reply from a joining
   * member.
   */
  static SourceMutant joiningMemberNotAsked() {
    return mutant(
        "ask only the voters for their ballots (rule: Do not promise a ballot until recovery"
            + " completes)",
        PROTOCOL + "AcceptorRecovery",
        "member.part() != Part.LEARNER",
        "member.part().votes()");
  }

  /**
   * Returns a mutant in which a proposer counts a promise that answers a different phase 1 attempt
   * with the same ballot.
   */
  static SourceMutant attemptIgnored() {
    return mutant(
        "ignore the attempt (rule: Ignore promises from earlier phase 1 attempts)",
        PROPOSER,
        "promise.attempt() != current.attempt",
        "false");
  }

  /**
   * Returns a mutant in which a proposer commits undecided entries that it fetched in an earlier
   * attempt, based on the commit slot in a newer promise.
   */
  static SourceMutant earlierFetchLearned() {
    return mutant(
        "commit an old FetchResponse (rule: Commit a fetched entry only if its sender has committed"
            + " it)",
        PROPOSER,
        "Math.min(promise.commit(), response.commit())",
        "promise.commit()");
  }

  /**
   * Returns a mutant in which a replica that has lost its disk completes recovery after querying
   * each member only once instead of twice.
   */
  static SourceMutant peersQueriedOnce() {
    return mutant(
        "ask each member once (rule: Query peers twice when recovering from disk loss)",
        PROTOCOL + "AcceptorRecovery",
        "pendingPeers.removeAll(confirmedPeers);",
        "pendingPeers.removeAll(respondedPeers);");
  }

  /**
   * Returns a mutant in which a duplicate of a member's reply to the first recovery request is
   * counted as its reply to the second request.
   */
  static SourceMutant duplicateResponseCounted() {
    return mutant(
        "count an answer twice (rule: Query peers twice when recovering from disk loss)",
        PROTOCOL + "AcceptorRecovery",
        "} else if (round == respondedPeers.size()) {",
        "} else {");
  }

  /** Returns a mutant in which another proposer can take every ballot during the backoff. */
  static SourceMutant outdatedBallotNotRetried() {
    return mutant(
        "wait after every rejection (rule: Retry an outdated ballot at once)",
        PROPOSER,
        "timer.attempts() > 1 && !timer.hasAttemptTimedOut()",
        "false");
  }

  /** Returns a mutant in which replicas that return from a partition can depose the leader. */
  static SourceMutant retriedAfterSilence() {
    return mutant(
        "retry after an unanswered attempt",
        PROPOSER,
        "timer.attempts() > 1 && !timer.hasAttemptTimedOut()",
        "timer.attempts() > 1");
  }

  /** Returns a mutant in which a preempted proposer resets its backoff. */
  static SourceMutant backOffForgotten() {
    return mutant(
        "reset the backoff after a rejection (rule: Back off until a leader is known)",
        PROTOCOL + "ElectionTimer",
        "Math.max(timedOutAttempts, attempts)",
        "timedOutAttempts");
  }

  /**
   * Returns a mutant in which a proposer does not load the preceding entry from disk, so it lacks
   * the hash that it needs to append a no-op.
   */
  static SourceMutant predecessorNotLoaded() {
    return mutant(
        "give up if an entry is only on disk", PROPOSER, "loadPredecessor(slot, out);", "");
  }

  static SourceMutant abortedBallotKept() {
    return mutant(
        "own a ballot without its values", PROPOSER, "log.promise(current.ballot, null);", "");
  }

  /**
   * Returns a mutant in which a proposer becomes leader although the selected configuration
   * excludes it from the voters.
   */
  static SourceMutant nonVoterLeads() {
    return mutant(
        "lead without being a voter (rule: Allow only voters to become leader)",
        PROPOSER,
        "membersAfter(lastKeptSlot, values).isVoter",
        "log.activeConfigurations().largest().isVoter");
  }
}
