// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import static io.quorate.cli.exercise.Property.CANDIDATES;
import static io.quorate.cli.exercise.Property.ELECTION_TIMER;
import static io.quorate.cli.exercise.Property.HIGHER_TERMS;
import static io.quorate.cli.exercise.Property.LEADERS;
import static io.quorate.cli.exercise.Property.MONOTONIC_COMMITS;
import static io.quorate.cli.exercise.Property.MONOTONIC_TERMS;
import static io.quorate.cli.exercise.Property.VOTING;

import io.quorate.api.Role;
import java.time.Duration;

/**
 * The rules of Figure 2 whose absence a cluster usually hides, because another rule or a retry
 * makes up for it. Each script therefore checks the reaction of a single server.
 */
final class RuleScenarios {
  private RuleScenarios() {}

  static void candidate(DirectedRun run) {
    ScriptedPeers peers = run.scriptPeers();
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
  }

  static void voteAgain(DirectedRun run) {
    ScriptedPeers peers = run.scriptPeers();
    for (int request = 1; request <= 2; request++) {
      peers.requestVote(2, 1);
      peers.expectSent(2, "VoteReply[term=1, voteGranted=true]", VOTING);
    }
    peers.requestVote(3, 2);
    peers.expectSent(3, "VoteReply[term=2, voteGranted=true]", VOTING);
  }

  static void oldCandidate(DirectedRun run) {
    ScriptedPeers peers = run.scriptPeers();
    peers.requestVote(2, 2);
    peers.requestVote(2, 1);
    peers.expectSent(2, "VoteReply[term=2, voteGranted=false]", MONOTONIC_TERMS);
    // n1 has no vote in term 3. Under the rule of §6, it need not reply.
    peers.heartbeat(3, 3);
    peers.requestVote(2, 2);
    if (peers.hasSent(2, "VoteReply[...]")) {
      peers.expectSent(2, "VoteReply[term=3, voteGranted=false]", MONOTONIC_TERMS);
    }
  }

  static void oldAppend(DirectedRun run) {
    ScriptedPeers peers = run.scriptPeers();
    peers.heartbeat(2, 2);
    peers.expectSent(2, "AppendReply[term=2, success=true, ...]", LEADERS);
    peers.heartbeat(3, 1);
    peers.expectSent(3, "AppendReply[term=2, success=false, ...]", MONOTONIC_TERMS);
  }

  static void termInRequest(DirectedRun run) {
    ScriptedPeers peers = run.scriptPeers();
    run.timeOut(1);
    peers.requestVote(2, 5);
    peers.expectState(Role.FOLLOWER, 5, HIGHER_TERMS);
    peers.elect();
    peers.heartbeat(2, 9);
    peers.expectState(Role.FOLLOWER, 9, HIGHER_TERMS);
  }

  /** A reply can be late, so each kind is also sent to a server that no longer waits for it. */
  static void termInReply(DirectedRun run) {
    ScriptedPeers peers = run.scriptPeers();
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
  }

  static void firstHeartbeat(DirectedRun run) {
    ScriptedPeers peers = run.scriptPeers();
    peers.elect();
    peers.expectSent(2, "AppendEntries[...]", LEADERS);
    peers.expectSent(3, "AppendEntries[...]", LEADERS);
  }

  static void timerAfterVote(DirectedRun run) {
    ScriptedPeers peers = run.scriptPeers();
    if (peers.campaignsDuring(() -> peers.requestVote(2, run.term(1) + 1))) {
      throw run.fail(ELECTION_TIMER, "n1 started an election right after it granted a vote");
    }
  }

  static void timerAfterRefusal(DirectedRun run) {
    ScriptedPeers peers = run.scriptPeers();
    peers.requestVote(2, 1);
    expectElection(run, peers, () -> peers.requestVote(3, 1));
  }

  static void timerAfterOldLeader(DirectedRun run) {
    ScriptedPeers peers = run.scriptPeers();
    peers.heartbeat(2, 2);
    expectElection(run, peers, () -> peers.heartbeat(3, 1));
  }

  static void timerAfterShortLog(DirectedRun run) {
    run.elect(2);
    run.commit(2);
    ScriptedPeers peers = run.scriptPeers();
    expectElection(run, peers, () -> peers.requestVote(3, run.term(1) + 1));
  }

  static void nextIndex(DirectedRun run) {
    run.elect(2);
    run.commit(2);
    ScriptedPeers peers = run.scriptPeers();
    long last = run.lastIndex(1);
    long term = peers.elect();
    String request = "AppendEntries[term=" + term + ", prevLogIndex=";
    peers.expectSent(3, request + last + ", ...]", LEADERS);
    peers.reconnect();
    run.pause(Duration.ofSeconds(3));
    peers.expectSent(3, request + (last + 1) + ", ...]", LEADERS);
  }

  static void mismatch(DirectedRun run) {
    ScriptedPeers peers = run.scriptPeers();
    run.timeOut(1);
    peers.mismatch(2, 1);
    peers.expectState(Role.FOLLOWER, 1, CANDIDATES);
    if (peers.campaignsDuring(() -> peers.mismatch(2, 1))) {
      throw run.fail(ELECTION_TIMER, "n1 started an election although it heard from the leader");
    }
  }

  /** The host hides a commit index that decreases, so n1 must reveal it as a leader. */
  static void lateHeartbeat(DirectedRun run) {
    run.elect(2);
    run.commit(2);
    ScriptedPeers peers = run.scriptPeers();
    long committed = run.lastIndex(1);
    peers.heartbeat(2, run.term(1));
    peers.elect();
    peers.expectSent(3, "AppendEntries[..., leaderCommit=" + committed + "]", MONOTONIC_COMMITS);
  }

  static void savedRefusal(DirectedRun run) {
    run.elect(2);
    run.commit(2);
    ScriptedPeers peers = run.scriptPeers();
    peers.requestVote(3, run.term(1) + 1);
    run.restart(1);
  }

  private static void expectElection(DirectedRun run, ScriptedPeers peers, Runnable refused) {
    if (!peers.campaignsDuring(refused)) {
      throw run.fail(ELECTION_TIMER, "the requests that n1 refused kept it from timing out");
    }
  }
}
