// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

/**
 * The situations in which each rule of Raft is needed. A script only creates its situation, and the
 * simulator's oracle judges the result. Numbers name servers: 1 is n1.
 */
final class RaftScenarios {
  /** More entries than fit in one AppendEntries request, and fewer than saturate a leader. */
  private static final int BACKLOG = 12;

  private RaftScenarios() {}

  /** Without random timeouts, the delay makes every election end in a split vote. */
  static void firstElection(DirectedRun run) {
    run.inject("slow n1 by 10ms");
    run.inject("slow n2 by 10ms");
    run.awaitLeader();
    run.settle();
    int leader = run.awaitLeader();
    long term = run.term(leader);
    run.never(
        () -> run.term(leader) != term, Property.STABLE_LEADER, "a healthy leader was replaced");
  }

  static void oneVote(DirectedRun run) {
    run.connectOnly(1, 3);
    run.elect(1);
    run.connectOnly(2, 3);
    run.timeOut(2);
  }

  static void duplicateVote(DirectedRun run) {
    run.connectOnly(1, 2);
    Runnable deliverCopies = run.record(2, 1, false);
    run.timeOut(1);
    deliverCopies.run();
    run.connectOnly(3, 4, 5);
    run.elect(3);
  }

  static void lateVote(DirectedRun run) {
    run.connectOnly(1, 2);
    Runnable deliverVote = run.record(2, 1, true);
    run.timeOut(1);
    run.connectOnly(2, 3);
    run.timeOut(1);
    run.elect(3);
    deliverVote.run();
  }

  static void evenSplit(DirectedRun run) {
    run.connectOnly(1, 2);
    run.timeOut(1);
    run.connectOnly(3, 4);
    run.timeOut(3);
  }

  static void oldVotes(DirectedRun run) {
    run.connectOnly(1, 2);
    run.timeOut(1);
    run.connectOnly(1, 3);
    run.timeOut(1);
    run.connectOnly(2, 4, 5);
    run.elect(2);
  }

  static void oldLeader(DirectedRun run) {
    run.elect(1);
    run.connectOnly(2, 3);
    run.elect(2);
    run.connectOnly(1, 3);
    run.never(
        () -> run.recognizes(3, 1),
        Property.MONOTONIC_TERMS,
        "n3 follows n1, the leader of an earlier term");
  }

  static void reElection(DirectedRun run) {
    run.isolate(run.awaitLeader());
    run.isolate(run.awaitLeader());
    run.awaitLeader();
    run.connectOnly(1, 2, 3, 4, 5);
    run.awaitLeader();
  }

  static void agreement(DirectedRun run) {
    run.elect(1);
    run.commit(1);
    run.converge();
  }

  static void minority(DirectedRun run) {
    run.elect(1);
    run.connectOnly(1, 2);
    run.propose(1, 2);
    run.connectOnly(3, 4, 5);
    run.elect(3);
    run.commit(3);
    run.converge();
  }

  static void half(DirectedRun run) {
    run.elect(1);
    run.connectOnly(1, 2);
    run.propose(1, 1);
    run.converge();
  }

  static void shortLog(DirectedRun run) {
    run.elect(1);
    run.connectOnly(1, 2);
    run.commit(1);
    run.connectOnly(2, 3);
    run.tryToElect(3);
    run.converge();
  }

  static void conflict(DirectedRun run) {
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
  }

  static void uncheckedSuffix(DirectedRun run) {
    run.elect(1);
    run.connectOnly(2, 3);
    run.propose(1, 2);
    run.elect(2);
    run.commit(2);
    run.stripNextEntries(1);
    run.connectOnly(1, 2);
    run.commit(2);
    run.converge();
  }

  static void lateAppend(DirectedRun run) {
    run.elect(1);
    Runnable deliverCopies = run.record(1, 2, false);
    run.commit(1);
    run.commit(1);
    deliverCopies.run();
    run.converge();
  }

  /** n2 acknowledges entries that n1 later replaces with others at the same indexes. */
  static void lateReply(DirectedRun run) {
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
  }

  static void savedVote(DirectedRun run) {
    // The votes are withheld, because the entries of a leader would also prevent a second vote.
    run.connectOnly(1, 3);
    run.record(3, 1, true);
    run.timeOut(1);
    run.restart(1);
    run.restart(3);
    run.connectOnly(1, 2, 3);
    run.timeOut(2);
    run.never(
        () -> run.leads(2) && run.term(2) == 1,
        Property.PERSISTENCE,
        "n2 won term 1, so n1 or n3 forgot its vote for n1");
    run.converge();
  }

  static void savedTerm(DirectedRun run) {
    run.connectOnly(1, 2);
    run.elect(1);
    run.connectOnly(1, 3);
    run.commit(1);
    run.connectOnly(1, 2);
    run.restart(3);
    run.converge();
  }

  static void powerFailure(DirectedRun run) {
    run.elect(1);
    run.commit(1);
    run.isolate(1);
    run.propose(1, 1);
    run.restart(1, 2, 3);
    run.converge();
  }

  /** Figure 8 with three servers. */
  static void figure8(DirectedRun run) {
    run.elect(1);
    run.commit(1);
    run.connectOnly(2, 3);
    run.propose(1, BACKLOG);
    run.withholdEntriesAfterTerm(run.term(1));
    run.elect(2);
    run.restart(1, 2);
    run.connectOnly(1, 3);
    run.elect(1);
    run.awaitNewEntries(3, 2);
    run.connectOnly(2, 3);
    run.elect(2);
    run.converge();
  }
}
