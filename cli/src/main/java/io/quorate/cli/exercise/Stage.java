// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A stage of the exercise. Its tests need only the rules of this stage and earlier ones.
 *
 * @param electionsOnly whether all logs stay empty, so that the rules for logs make no difference
 */
record Stage(String name, boolean electionsOnly, List<Test> tests) {
  record Test(String name, String description, Runner runner) {}

  interface Runner {
    Optional<Failure> run(GradedBackend backend, long seed);
  }

  private static final List<Test> ELECTION =
      List.of(
          new Test(
              "same-seed",
              "An election runs twice with the same seed.",
              DirectedRun::checkDeterminism),
          directed(
              "first-election",
              3,
              RaftScenarios::firstElection,
              "Three servers start together on a slow network."),
          directed("only-voter", 1, DirectedRun::awaitLeader, "The group has only one server."),
          directed(
              "one-vote",
              3,
              RaftScenarios::oneVote,
              "Two candidates of the same term ask n3 for its vote."),
          directed(
              "duplicate-vote",
              5,
              RaftScenarios::duplicateVote,
              "n1 reaches only one of four peers, whose vote arrives twice."),
          directed(
              "late-vote",
              3,
              RaftScenarios::lateVote,
              "A vote for n1 arrives during its next election."),
          directed(
              "even-split",
              4,
              RaftScenarios::evenSplit,
              "Four servers are split into halves, each with a candidate."),
          directed(
              "old-votes",
              5,
              RaftScenarios::oldVotes,
              "n1 gets n2's vote in one election, and n3's vote in the next."),
          directed(
              "old-leader",
              3,
              RaftScenarios::oldLeader,
              "n3 receives heartbeats from n1, which n2 has replaced."),
          directed(
              "re-election",
              5,
              RaftScenarios::reElection,
              "Two leaders in a row are cut off, and later return."),
          directed(
              "candidate",
              3,
              RuleScenarios::candidate,
              "n1 finds no votes, tries again, and then hears from a leader."),
          directed(
              "vote-again",
              3,
              RuleScenarios::voteAgain,
              "n2 asks n1 for its vote twice, and then n3 asks in the next term."),
          directed(
              "old-candidate",
              3,
              RuleScenarios::oldCandidate,
              "n1 receives RequestVote from an earlier term."),
          directed(
              "old-append",
              3,
              RuleScenarios::oldAppend,
              "n1 receives AppendEntries from an earlier term."),
          directed(
              "term-in-request",
              3,
              RuleScenarios::termInRequest,
              "n1 receives requests from a later term, as a candidate and as a leader."),
          directed(
              "term-in-reply",
              3,
              RuleScenarios::termInReply,
              "n1 receives both kinds of reply from a later term, in each role."),
          directed(
              "first-heartbeat",
              3,
              RuleScenarios::firstHeartbeat,
              "n1 receives the vote that makes it the leader."),
          directed(
              "timer-after-vote",
              3,
              RuleScenarios::timerAfterVote,
              "n1 grants a vote every few milliseconds."),
          directed(
              "timer-after-refusal",
              3,
              RuleScenarios::timerAfterRefusal,
              "n1 has voted for n2, and n3 keeps asking for its vote."),
          directed(
              "timer-after-old-leader",
              3,
              RuleScenarios::timerAfterOldLeader,
              "n1 receives heartbeats only from the leader of an earlier term."));

  private static final List<Test> REPLICATION =
      List.of(
          directed("agreement", 3, RaftScenarios::agreement, "A client writes to a healthy group."),
          directed("only-copy", 1, RaftScenarios::agreement, "A client writes to a group of one."),
          directed(
              "minority",
              5,
              RaftScenarios::minority,
              "The leader reaches only one of four followers."),
          directed(
              "short-log",
              3,
              RaftScenarios::shortLog,
              "n3 misses a committed entry, and then starts an election."),
          directed(
              "conflict",
              3,
              RaftScenarios::conflict,
              "n1 returns with a long log of entries that never committed."),
          directed(
              "unchecked-suffix",
              3,
              RaftScenarios::uncheckedSuffix,
              "A heartbeat matches the start of n1's log, but the rest conflicts with the"
                  + " leader's."),
          directed(
              "late-append",
              3,
              RaftScenarios::lateAppend,
              "n2 receives copies of old AppendEntries requests."),
          directed(
              "late-reply",
              5,
              RaftScenarios::lateReply,
              "n1 leads again with another log, and then receives replies from its first term."),
          directed(
              "timer-after-short-log",
              3,
              RuleScenarios::timerAfterShortLog,
              "n3 lacks entries, and keeps asking for n1's vote in new terms."),
          directed("half", 4, RaftScenarios::half, "The leader reaches only one of three peers."),
          directed(
              "mismatch",
              3,
              RuleScenarios::mismatch,
              "The candidate n1 hears from a leader whose log is longer."),
          directed(
              "late-heartbeat",
              3,
              RuleScenarios::lateHeartbeat,
              "n1 receives an old heartbeat of its leader, and is then elected."),
          directed(
              "next-index",
              3,
              RuleScenarios::nextIndex,
              "n1 becomes the leader with entries in its log, and n3 accepts its new entry."),
          new Test(
              "random-network",
              "Clients write and read during random network faults.",
              new RandomRun(List.of("partition", "clog", "loss"), false)));

  private static final List<Test> RECOVERY =
      List.of(
          directed(
              "saved-vote",
              3,
              RaftScenarios::savedVote,
              "n1 and n3 vote and restart. Then n2 asks for votes in the same term."),
          directed(
              "saved-refusal",
              3,
              RuleScenarios::savedRefusal,
              "n1 refuses a candidate of a new term, and restarts."),
          directed(
              "saved-term",
              3,
              RaftScenarios::savedTerm,
              "n3 learns of a term without voting in it, and restarts."),
          directed(
              "power-failure",
              3,
              RaftScenarios::powerFailure,
              "All servers restart while n1 has an uncommitted entry."),
          new Test(
              "random-crashes",
              "Clients write and read during random crashes and partitions.",
              new RandomRun(List.of("crash", "partition"), false)));

  private static final List<Test> FIGURE_8 =
      List.of(
          directed(
              "old-term",
              3,
              RaftScenarios::figure8,
              "Entries of n1's earlier term reach a majority, but n2 can still win an election."),
          new Test(
              "random-elections",
              "Clients write and read while leaders fail in quick succession.",
              new RandomRun(List.of("election", "takeover", "crash"), true)));

  static final List<Stage> ALL =
      List.of(
          new Stage("election", true, ELECTION),
          new Stage("replication", false, REPLICATION),
          new Stage("recovery", false, RECOVERY),
          new Stage("figure8", false, FIGURE_8));

  private static Test directed(
      String name, int nodes, Consumer<DirectedRun> script, String description) {
    return new Test(
        name,
        description,
        (backend, seed) -> new DirectedRun(backend, nodes, seed).execute(script));
  }
}
