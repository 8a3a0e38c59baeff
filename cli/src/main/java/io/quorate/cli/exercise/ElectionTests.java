// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import static io.quorate.cli.exercise.Property.CANDIDATES;
import static io.quorate.cli.exercise.Property.ELECTION_TIMER;
import static io.quorate.cli.exercise.Property.HIGHER_TERMS;
import static io.quorate.cli.exercise.Property.LEADERS;
import static io.quorate.cli.exercise.Property.MONOTONIC_TERMS;
import static io.quorate.cli.exercise.Property.VOTING;
import static io.quorate.cli.exercise.Stage.directed;

import io.quorate.api.Role;
import io.quorate.cli.exercise.Stage.Test;
import java.util.List;

/** The tests of the stage {@code election}. */
final class ElectionTests {
  static final List<Test> ALL =
      List.of(
          new Test(
              "same-seed",
              "An election runs twice with the same seed.",
              DirectedRun::checkDeterminism),
          directed("first-election", 3, "Three servers start together on a slow network.")
              .script(run -> {
                // Without random timeouts, the delay makes every election end in a split vote.
                run.inject("slow n1 by 10ms");
                run.inject("slow n2 by 10ms");
                run.awaitLeader();
                run.settle();
                int leader = run.awaitLeader();
                long term = run.term(leader);
                run.never(
                    () -> run.term(leader) != term,
                    Property.STABLE_LEADER,
                    "a healthy leader was replaced");
              }),
          directed("only-voter", 1, "The group has only one server.")
              .script(DirectedRun::awaitLeader),
          directed("one-vote", 3, "Two candidates of the same term ask n3 for its vote.")
              .script(run -> {
                run.connectOnly(1, 3);
                run.elect(1);
                run.connectOnly(2, 3);
                run.timeOut(2);
              }),
          directed(
                  "duplicate-vote",
                  5,
                  "n1 reaches only one of four peers, whose vote arrives twice.")
              .script(run -> {
                run.connectOnly(1, 2);
                Runnable deliverCopies = run.record(2, 1, false);
                run.timeOut(1);
                deliverCopies.run();
                run.connectOnly(3, 4, 5);
                run.elect(3);
              }),
          directed("late-vote", 3, "A vote for n1 arrives during its next election.")
              .script(run -> {
                run.connectOnly(1, 2);
                Runnable deliverVote = run.record(2, 1, true);
                run.timeOut(1);
                run.connectOnly(2, 3);
                run.timeOut(1);
                run.elect(3);
                deliverVote.run();
              }),
          directed("even-split", 4, "Four servers are split into halves, each with a candidate.")
              .script(run -> {
                run.connectOnly(1, 2);
                run.timeOut(1);
                run.connectOnly(3, 4);
                run.timeOut(3);
              }),
          directed("old-votes", 5, "n1 gets n2's vote in one election, and n3's vote in the next.")
              .script(run -> {
                run.connectOnly(1, 2);
                run.timeOut(1);
                run.connectOnly(1, 3);
                run.timeOut(1);
                run.connectOnly(2, 4, 5);
                run.elect(2);
              }),
          directed("old-leader", 3, "n3 receives heartbeats from n1, which n2 has replaced.")
              .script(run -> {
                run.elect(1);
                run.connectOnly(2, 3);
                run.elect(2);
                run.connectOnly(1, 3);
                run.never(
                    () -> run.recognizes(3, 1),
                    Property.MONOTONIC_TERMS,
                    "n3 follows n1, the leader of an earlier term");
              }),
          directed("re-election", 5, "Two leaders in a row are cut off, and later return.")
              .script(run -> {
                run.isolate(run.awaitLeader());
                run.isolate(run.awaitLeader());
                run.awaitLeader();
                run.connectOnly(1, 2, 3, 4, 5);
                run.awaitLeader();
              }),
          directed("candidate", 3, "n1 finds no votes, tries again, and then hears from a leader.")
              .withPeers((run, peers) -> {
                run.timeOut(1);
                peers.expectSent(2, "RequestVote[term=1, ...]", CANDIDATES);
                peers.expectSent(3, "RequestVote[term=1, ...]", CANDIDATES);
                peers.requestVote(2, 1);
                peers.expectSent(2, "VoteReply[term=1, voteGranted=false]", CANDIDATES);
                peers.voteReply(2, 1, false);
                peers.expectState(Role.CANDIDATE, 1, CANDIDATES);
                run.timeOut(1);
                peers.heartbeat(2, 2);
                peers.expectState(Role.FOLLOWER, 2, CANDIDATES);
              }),
          directed(
                  "vote-again",
                  3,
                  "n2 asks n1 for its vote twice, and then n3 asks in the next term.")
              .withPeers((run, peers) -> {
                for (int request = 1; request <= 2; request++) {
                  peers.requestVote(2, 1);
                  peers.expectSent(2, "VoteReply[term=1, voteGranted=true]", VOTING);
                }
                peers.requestVote(3, 2);
                peers.expectSent(3, "VoteReply[term=2, voteGranted=true]", VOTING);
              }),
          directed("old-candidate", 3, "n1 receives RequestVote from an earlier term.")
              .withPeers((run, peers) -> {
                peers.requestVote(2, 2);
                peers.requestVote(2, 1);
                peers.expectSent(2, "VoteReply[term=2, voteGranted=false]", MONOTONIC_TERMS);
                // n1 has no vote in term 3. Under the rule of §6, it need not reply.
                peers.heartbeat(3, 3);
                peers.requestVote(2, 2);
                if (peers.hasSent(2, "VoteReply[...]")) {
                  peers.expectSent(2, "VoteReply[term=3, voteGranted=false]", MONOTONIC_TERMS);
                }
              }),
          directed("old-append", 3, "n1 receives AppendEntries from an earlier term.")
              .withPeers((run, peers) -> {
                peers.heartbeat(2, 2);
                peers.expectSent(2, "AppendReply[term=2, success=true, ...]", LEADERS);
                peers.heartbeat(3, 1);
                peers.expectSent(3, "AppendReply[term=2, success=false, ...]", MONOTONIC_TERMS);
              }),
          directed(
                  "term-in-request",
                  3,
                  "n1 receives requests from a later term, as a candidate and as a leader.")
              .withPeers((run, peers) -> {
                run.timeOut(1);
                peers.requestVote(2, 5);
                peers.expectState(Role.FOLLOWER, 5, HIGHER_TERMS);
                peers.elect();
                peers.heartbeat(2, 9);
                peers.expectState(Role.FOLLOWER, 9, HIGHER_TERMS);
              }),
          directed(
                  "term-in-reply",
                  3,
                  "n1 receives both kinds of reply from a later term, in each role.")
              .withPeers((run, peers) -> {
                // A reply can be late, so each kind is also sent to a server that no longer waits
                // for it.
                run.timeOut(1);
                peers.voteReply(2, 3, false);
                peers.expectState(Role.FOLLOWER, 3, HIGHER_TERMS);
                peers.elect();
                peers.rejectAppend(2, 6);
                peers.expectState(Role.FOLLOWER, 6, HIGHER_TERMS);
                peers.rejectAppend(3, 7);
                peers.expectState(Role.FOLLOWER, 7, HIGHER_TERMS);
                peers.elect();
                peers.voteReply(3, 10, false);
                peers.expectState(Role.FOLLOWER, 10, HIGHER_TERMS);
                peers.voteReply(2, 11, false);
                peers.expectState(Role.FOLLOWER, 11, HIGHER_TERMS);
                run.timeOut(1);
                peers.rejectAppend(2, 15);
                peers.expectState(Role.FOLLOWER, 15, HIGHER_TERMS);
              }),
          directed("first-heartbeat", 3, "n1 receives the vote that makes it the leader.")
              .withPeers((run, peers) -> {
                peers.elect();
                peers.expectSent(2, "AppendEntries[...]", LEADERS);
                peers.expectSent(3, "AppendEntries[...]", LEADERS);
              }),
          directed("timer-after-vote", 3, "n1 grants a vote every few milliseconds.")
              .withPeers((run, peers) -> {
                if (peers.campaignsDuring(() -> peers.requestVote(2, run.term(1) + 1))) {
                  throw run.fail(
                      ELECTION_TIMER, "n1 started an election right after it granted a vote");
                }
              }),
          directed(
                  "timer-after-refusal",
                  3,
                  "n1 has voted for n2, and n3 keeps asking for its vote.")
              .withPeers((run, peers) -> {
                peers.requestVote(2, 1);
                peers.expectElectionDuring(() -> peers.requestVote(3, 1));
              }),
          directed(
                  "timer-after-old-leader",
                  3,
                  "n1 receives heartbeats only from the leader of an earlier term.")
              .withPeers((run, peers) -> {
                peers.heartbeat(2, 2);
                peers.expectElectionDuring(() -> peers.heartbeat(3, 1));
              }));

  private ElectionTests() {}
}
