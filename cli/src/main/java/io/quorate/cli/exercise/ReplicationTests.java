// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import static io.quorate.cli.exercise.Property.CANDIDATES;
import static io.quorate.cli.exercise.Property.ELECTION_TIMER;
import static io.quorate.cli.exercise.Property.LEADERS;
import static io.quorate.cli.exercise.Property.MONOTONIC_COMMITS;
import static io.quorate.cli.exercise.Stage.directed;

import io.quorate.api.Role;
import io.quorate.cli.exercise.Stage.Test;
import java.time.Duration;
import java.util.List;

/** The tests of the stage {@code replication}. */
final class ReplicationTests {
  /** More entries than fit in one AppendEntries request, and fewer than saturate a leader. */
  static final int BACKLOG = 12;

  static final List<Test> ALL =
      List.of(
          directed("agreement", 3, "A client writes to a healthy group.")
              .script(ReplicationTests::agreement),
          directed("only-copy", 1, "A client writes to a group of one.")
              .script(ReplicationTests::agreement),
          directed("minority", 5, "The leader reaches only one of four followers.")
              .script(run -> {
                run.elect(1);
                run.connectOnly(1, 2);
                run.propose(1, 2);
                run.connectOnly(3, 4, 5);
                run.elect(3);
                run.commit(3);
                run.converge();
              }),
          directed("short-log", 3, "n3 misses a committed entry, and then starts an election.")
              .script(run -> {
                run.elect(1);
                run.connectOnly(1, 2);
                run.commit(1);
                run.connectOnly(2, 3);
                run.tryToElect(3);
                run.converge();
              }),
          directed("conflict", 3, "n1 returns with a long log of entries that never committed.")
              .script(run -> {
                run.elect(1);
                run.connectOnly(2, 3);
                run.propose(1, BACKLOG);
                run.elect(2);
                run.commit(2);
                run.connectOnly(1, 3);
                run.settle();
                run.tryToElect(1);
                run.elect(3);
                run.commit(3);
                run.converge();
              }),
          directed(
                  "unchecked-suffix",
                  3,
                  "A heartbeat matches the start of n1's log, but the rest conflicts with the"
                      + " leader's.")
              .script(run -> {
                run.elect(1);
                run.connectOnly(2, 3);
                run.propose(1, 2);
                run.elect(2);
                run.commit(2);
                run.stripNextEntries(1);
                run.connectOnly(1, 2);
                run.commit(2);
                run.converge();
              }),
          directed("late-append", 3, "n2 receives copies of old AppendEntries requests.")
              .script(run -> {
                run.elect(1);
                Runnable deliverCopies = run.record(1, 2, false);
                run.commit(1);
                run.commit(1);
                deliverCopies.run();
                run.converge();
              }),
          directed(
                  "late-reply",
                  5,
                  "n1 leads again with another log, and then receives replies from its first term.")
              .script(run -> {
                // n2 acknowledges entries that n1 later replaces with others at the same indexes.
                run.elect(1);
                run.connectOnly(1, 2);
                Runnable deliverCopies = run.record(2, 1, false);
                run.propose(1, BACKLOG);
                run.connectOnly(3, 4, 5);
                run.elect(3);
                run.connectOnly(1, 3, 4);
                run.commit(3);
                run.connectOnly(1, 4, 5);
                run.elect(1);
                run.connectOnly(1, 4);
                run.propose(1, 1);
                deliverCopies.run();
                run.converge();
              }),
          directed(
                  "timer-after-short-log",
                  3,
                  "n3 lacks entries, and keeps asking for n1's vote in new terms.")
              .script(run -> {
                run.elect(2);
                run.commit(2);
                ScriptedPeers peers = run.scriptPeers();
                peers.expectElectionDuring(() -> peers.requestVote(3, run.term(1) + 1));
              }),
          directed("half", 4, "The leader reaches only one of three peers.")
              .script(run -> {
                run.elect(1);
                run.connectOnly(1, 2);
                run.propose(1, 1);
                run.converge();
              }),
          directed("mismatch", 3, "The candidate n1 hears from a leader whose log is longer.")
              .withPeers((run, peers) -> {
                run.timeOut(1);
                peers.mismatch(2, 1);
                peers.expectState(Role.FOLLOWER, 1, CANDIDATES);
                if (peers.campaignsDuring(() -> peers.mismatch(2, 1))) {
                  throw run.fail(
                      ELECTION_TIMER, "n1 started an election although it heard from the leader");
                }
              }),
          directed(
                  "late-heartbeat",
                  3,
                  "n1 receives an old heartbeat of its leader, and is then elected.")
              .script(run -> {
                // The host hides a commit index that decreases, so n1 must reveal it as a leader.
                run.elect(2);
                run.commit(2);
                ScriptedPeers peers = run.scriptPeers();
                long committed = run.lastIndex(1);
                peers.heartbeat(2, run.term(1));
                peers.elect();
                peers.expectSent(
                    3, "AppendEntries[..., leaderCommit=" + committed + "]", MONOTONIC_COMMITS);
              }),
          directed(
                  "next-index",
                  3,
                  "n1 becomes the leader with entries in its log, and n3 accepts its new entry.")
              .script(run -> {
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
              }),
          new Test(
              "random-network",
              "Clients write and read during random network faults.",
              new RandomRun(List.of("partition", "clog", "loss"), false)));

  private ReplicationTests() {}

  private static void agreement(DirectedRun run) {
    run.elect(1);
    run.commit(1);
    run.converge();
  }
}
