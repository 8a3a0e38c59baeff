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

  /** An acceptor accepts a value in a ballot lower than the one it has promised. */
  static SourceMutant acceptBelowPromise() {
    return mutant(
            "accept below the promise (rule: Accept nothing below the promise)",
            REPLICA,
            "if (message.ballot() < log.promised()) {",
            "if (false) {")
        .replace(
            REPLICA,
            "if (message.ballot() > log.promised() || !from.equals(log.promisedTo())) {",
            "if (message.ballot() > log.promised()) {")
        .replace(LOG, "Check.that(ballot >= promised, \"cannot accept in", "Check.that(true, \"in");
  }

  /** A promise is sent but not persisted, so a restart loses it. */
  static SourceMutant promiseNotWritten() {
    return mutant(
        "promise before it is durable (rule: Persist before responding)",
        LOG,
        "    promisedTo = to;\n    hardStateChanged = true;",
        "    promisedTo = to;");
  }

  /** Two proposers win the same ballot. */
  static SourceMutant ballotForTwo() {
    return mutant(
        "promise a ballot to two proposers (rule: One proposer per ballot)",
        PROTOCOL + "Acceptor",
        "from.equals(log.promisedTo()) && !state.leads()",
        "!state.leads()");
  }

  /** A restart loses the entries accepted after a gap. */
  static SourceMutant bufferedVotesLost() {
    return mutant(
        "forget votes at a restart (rule: Persist before responding)",
        LOG,
        "hard.ahead().forEach(each -> outOfOrderEntries.put(each.entry().slot(), each));",
        "");
  }

  /** A proposer selects the first value it finds, regardless of its ballot. */
  static SourceMutant anyValue() {
    return RuleMutants.without(Rule.HIGHEST_BALLOT);
  }

  /** The leader counts votes from other ballots. */
  static SourceMutant ballotsAddedUp() {
    return mutant(
        "count acceptances of different ballots together (rule: Count votes within one ballot)",
        REPLICA,
        "peer == null || message.ballot() != log.promised()",
        "peer == null");
  }

  /** A new leader does not fill a gap with a no-op. */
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

  /** A decided slot is applied while an earlier slot is still undecided. */
  static SourceMutant appliedOutOfOrder() {
    return mutant(
        "apply a slot before an earlier one (rule: Apply in order)",
        LEADER,
        "node -> hasAccepted(node, slot) ? 1 : 0",
        "node -> hasAccepted(node, log.last()) ? 1 : 0");
  }

  /** The quorums of phase 1 and phase 2 need not intersect. */
  static SourceMutant disjointQuorums() {
    return mutant(
        "allow disjoint quorums (rule: Make the quorums of both phases intersect)",
        PROTOCOL + "Quorums",
        "Math.max(voters / 2 + 1, voters - phase2Size(voters) + 1)",
        "voters / 2 + 1");
  }

  /** A learner assumes that its log matches the leader's. */
  static SourceMutant otherBallotCommitted() {
    return mutant(
        "commit a value from another ballot (rule: Learn only what was accepted in the leader's"
            + " ballot)",
        PROTOCOL + "Learner",
        "Math.min(commit, log.acceptedThrough(inBallot))",
        "Math.min(commit, log.last())");
  }

  /** A replica that has lost votes still sends promises. */
  static SourceMutant promiseWhileRecovering() {
    return mutant(
        "promise while recovering (rule: Promise only with intact state)",
        REPLICA,
        "if (!state.isIntact()) {\n      return \"the acceptor",
        "if (false) {\n      return \"the acceptor");
  }

  /** A proposer ignores the voters of an accepted but undecided configuration. */
  static SourceMutant votersNotAsked() {
    return mutant(
        "send Prepare only to the old voters (rule: Ask every configuration that may decide)",
        PROPOSER,
        "          known = false;",
        "          known = true;");
  }

  /** A corrupt value is discarded although another replica may have a copy. */
  static SourceMutant corruptEntryDiscarded() {
    return mutant(
        "discard a corrupt value too early (rule: Discard only entries that never reached a"
            + " quorum)",
        PROPOSER,
        "} else if (mayBeDecided(current, vote)) {",
        "} else if (false) {");
  }

  /** The leader counts its own vote before it is durable. */
  static SourceMutant ownDiskNotAwaited() {
    return mutant(
        "count a vote before it is durable (rule: Persist before responding)",
        "io.quorate.core.quorum.FollowerTracker",
        "node.equals(self) ? log.durable() : 0",
        "log.last()");
  }

  /** A leader keeps its lease after starting a leadership transfer. */
  static SourceMutant leaseKept() {
    return mutant(
        "keep the lease after a leadership transfer (rule: Drop the lease on a leadership"
            + " transfer)",
        "io.quorate.core.quorum.LeaderCoordinator",
        "rounds.disableLease();",
        "");
  }

  /**
   * An acceptor promises a new ballot immediately after a restart, although a lease that it granted
   * may still be valid.
   */
  static SourceMutant leaseForgotten() {
    return mutant(
        "forget a granted lease on restart (rule: Wait for lease expiry before promising)",
        PROPOSER,
        "state.contact(now.monotonicNanos());\n    }\n    restartTimer",
        "}\n    restartTimer");
  }

  /** New voters take over without the entries that the old voters decided. */
  static SourceMutant membersBeyondGap() {
    return mutant(
        "commit a membership change accepted after a gap (rule: Change members only with the log"
            + " before the change)",
        LEADER,
        "log.configurations().at(slot).slot() == slot",
        "false");
  }

  /** Quorums still require voters that have been removed. */
  static SourceMutant oldVotersAwaited() {
    return mutant(
        "wait for voters that have left (rule: End a change without the old voters)",
        PROTOCOL + "log.ActiveConfigurations",
        "return views.get(i).slot();",
        "return 0;");
  }

  /**
   * The only replica that can become leader never raises its ballot above one that is already
   * promised, so no leader is elected.
   */
  static SourceMutant rejectedBallotIgnored() {
    return mutant(
        "forget a ballot that was refused",
        REPLICA,
        "proposer.observeBallot(request.ballot());",
        "");
  }

  /** A leader ignores a corrupt entry that only its followers need. */
  static SourceMutant followerRepairIgnored() {
    return mutant(
        "stall followers until the next snapshot (rule: Transfer leadership if an entry cannot be"
            + " repaired)",
        REPLICA,
        "lastUnneededSlot(now), now",
        "applied, now");
  }

  /**
   * A proposer commits undecided entries fetched from one acceptor, because a different acceptor
   * reported those slots as decided.
   */
  static SourceMutant fetchedVotesLearned() {
    return mutant(
        "commit fetched votes (rule: Learn only what the sender knows to be decided)",
        PROPOSER,
        "promise == null ? 0 : Math.min(promise.commit(), response.commit())",
        "commitOf(promiseWithHighestCommit(current))");
  }

  /**
   * A proposer applies the higher commit slot of a repeated promise to entries that the acceptor
   * sent earlier, when they were still undecided.
   */
  static SourceMutant repeatedPromiseCounted() {
    return mutant(
        "replace a promise (rule: Learn only what the sender knows to be decided)",
        PROPOSER,
        "current.promises.putIfAbsent(from, promise);",
        "current.promises.put(from, promise);");
  }

  /**
   * A proposer that retries a ballot counts a promise that the acceptor made before losing its
   * disk.
   */
  static SourceMutant stalePromiseCounted() {
    return SourceMutant.named(
            "count a stale promise (rule: Count a promise only for the attempt that asked for it)")
        .replace(PROPOSER, "promise.attempt() != current.attempt", "false")
        .replace(
            PROPOSER,
            "Math.max(log.promised(), highestRequested)",
            "Math.max(log.promised(), campaign == null ? 0 : highestRequested)");
  }

  /**
   * A proposer does not report the ballot of an abandoned phase 1 attempt to a recovering replica.
   */
  static SourceMutant abandonedBallotNotReported() {
    return mutant(
        "hide an abandoned ballot (rule: Count a promise only for the attempt that asked for it)",
        PROPOSER,
        "Math.max(log.promised(), highestRequested)",
        "Math.max(log.promised(), campaign == null ? 0 : highestRequested)");
  }

  /** The commands of a value that breaks the hash chain are proposed again in the new ballot. */
  static SourceMutant oldAttemptRevived() {
    return mutant(
            "re-propose a value that breaks the hash chain (rule: Drop a value that does not link)",
            PROPOSER,
            "if (breaksChain(value, values)) {",
            "if (false) {")
        .replace(
            LOG,
            "      return links && accept(",
            """
            if (!links && slot == last() + 1) {
              append(Entry.seal(found.frame().clone(), found.kind(), slot, promised,
                  entries.nextIndex(), found.count(), timeNanos(now), entries.lastHash()));
              return true;
            }
            return links && accept(
            """);
  }

  /**
   * After lost writes bring back overwritten entries, a replica still trusts its stored accepted
   * prefixes and commit marker.
   */
  static SourceMutant lostTruncationTrusted() {
    return mutant(
            "trust the log after a lost tail (rule: Distrust the log after lost writes)",
            LOG,
            "memory.isWhole() ? hard.renewals() : List.<AcceptedPrefix>of()",
            "hard.renewals()")
        .replace(
            LOG,
            "memory.isWhole() ? entries.everCommitted() : commit()",
            "entries.everCommitted()");
  }

  /** After lost writes, a replica treats overwritten entries as committed. */
  static SourceMutant commitMarkerTrusted() {
    return mutant(
        "trust the commit marker after a lost tail (rule: Distrust the log after lost writes)",
        LOG,
        "memory.isWhole() ? entries.everCommitted() : commit()",
        "entries.everCommitted()");
  }

  /**
   * After lost writes bring back overwritten entries, an acceptor sends those entries to a
   * proposer.
   */
  static SourceMutant replacedEntrySupplied() {
    return mutant(
        "answer a Fetch after a lost tail (rule: Distrust the log after lost writes)",
        REPLICA,
        "from.equals(log.promisedTo()) && state.isIntact()",
        "from.equals(log.promisedTo())");
  }

  /** A slot that was acknowledged in one ballot is reported as accepted in an earlier one. */
  static SourceMutant voteUnderstated() {
    return mutant(
        "report the ballot that created an entry (rule: Report every vote in the ballot that"
            + " counted it)",
        LOG,
        "Math.max(entries.lastEpoch(), renewal == null",
        "Math.max(epochAt(slot), renewal == null");
  }

  /**
   * An acceptor discards the ballot in which it accepted an entry before the commit marker that
   * covers the entry is durable.
   */
  static SourceMutant renewalDroppedAtCommit() {
    return mutant(
        "drop renewals at a commit (rule: Report every vote in the ballot that counted it)",
        LOG,
        "entries.commitTo(slot);",
        "entries.commitTo(slot); acceptedPrefixes.headMap(slot, true).clear();");
  }

  /**
   * Installing a snapshot discards the ballots in which the entries after the snapshot were
   * accepted.
   */
  static SourceMutant renewalDroppedAtSnapshot() {
    return mutant(
        "drop renewals at a snapshot (rule: Report every vote in the ballot that counted it)",
        LOG,
        "if (!entries.beginBehind(received)) {",
        "if (!entries.beginBehind(received) || true) {");
  }

  /** A proposer keeps using the old voters after a snapshot has changed the configuration. */
  static SourceMutant snapshotVotersNotAsked() {
    return mutant(
        "ignore the voters of a snapshot (rule: Ask every configuration that may decide)",
        PROPOSER,
        "if (current.configurationsSlot != log.commit()) {",
        "if (false) {");
  }

  /**
   * A replica still follows a deposed leader after learning of entries that were decided in a later
   * ballot.
   */
  static SourceMutant deposedLeaderFollowed() {
    return mutant(
        "follow a deposed leader (rule: Refuse leaders older than what was learned)",
        PROPOSER,
        "log.promise(Math.max(log.promised(), current.ballot - 1), null);",
        "");
  }

  /** A replica recovers from disk loss without a reply from a joining member. */
  static SourceMutant joiningMemberNotAsked() {
    return mutant(
        "ask only the voters for their ballots (rule: Promise only with intact state)",
        PROTOCOL + "AcceptorRecovery",
        "member.part() != Part.LEARNER",
        "member.part().votes()");
  }

  /** A proposer counts a promise that answers a different phase 1 attempt with the same ballot. */
  static SourceMutant attemptIgnored() {
    return mutant(
        "ignore the attempt (rule: Count a promise only for the attempt that asked for it)",
        PROPOSER,
        "promise.attempt() != current.attempt",
        "false");
  }

  /**
   * A proposer commits undecided entries that it fetched in an earlier attempt, based on the commit
   * slot in a newer promise.
   */
  static SourceMutant earlierFetchLearned() {
    return mutant(
        "commit an old FetchResponse (rule: Learn only what the sender knows to be decided)",
        PROPOSER,
        "Math.min(promise.commit(), response.commit())",
        "promise.commit()");
  }

  /**
   * A replica that has lost its disk completes recovery after querying each member only once
   * instead of twice.
   */
  static SourceMutant peersQueriedOnce() {
    return mutant(
        "ask each member once (rule: Ask twice after a lost disk)",
        PROTOCOL + "AcceptorRecovery",
        "pendingPeers.removeAll(confirmed);",
        "pendingPeers.removeAll(answered);");
  }

  /**
   * A duplicate of a member's reply to the first recovery request is counted as its reply to the
   * second request.
   */
  static SourceMutant duplicateResponseCounted() {
    return mutant(
        "count an answer twice (rule: Ask twice after a lost disk)",
        PROTOCOL + "AcceptorRecovery",
        "} else if (round == answered.size()) {",
        "} else {");
  }

  /** A preempted proposer resets its backoff. */
  static SourceMutant backOffForgotten() {
    return mutant(
        "reset the backoff after a rejection (rule: Back off until a leader is known)",
        PROPOSER,
        "Math.max(unanswered, attempts)",
        "unanswered");
  }

  /**
   * A proposer does not load the preceding entry from disk, so it lacks the hash that it needs to
   * append a no-op.
   */
  static SourceMutant predecessorNotLoaded() {
    return mutant(
        "give up if an entry is only on disk", PROPOSER, "loadPredecessor(slot, out);", "");
  }

  /** A proposer becomes leader although the selected configuration excludes it from the voters. */
  static SourceMutant nonVoterLeads() {
    return mutant(
        "lead without being a voter (rule: Lead only as a voter)",
        PROPOSER,
        "membersAfter(kept, values).isVoter",
        "log.activeConfigurations().widest().isVoter");
  }
}
