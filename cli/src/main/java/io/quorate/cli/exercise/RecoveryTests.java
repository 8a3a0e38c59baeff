// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import static io.quorate.cli.exercise.Stage.directed;

import io.quorate.cli.exercise.Stage.Test;
import java.util.List;

/** The tests of the stages {@code recovery} and {@code figure8}. */
final class RecoveryTests {
  static final List<Test> ALL =
      List.of(
          directed(
                  "saved-vote",
                  3,
                  "n1 and n3 vote and restart. Then n2 asks for votes in the same term.")
              .script(run -> {
                // The votes are withheld, because the entries of a leader would also prevent a
                // second vote.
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
              }),
          directed("saved-refusal", 3, "n1 refuses a candidate of a new term, and restarts.")
              .script(run -> {
                run.elect(2);
                run.commit(2);
                ScriptedPeers peers = run.scriptPeers();
                peers.requestVote(3, run.term(1) + 1);
                run.restart(1);
              }),
          directed("saved-term", 3, "n3 learns of a term without voting in it, and restarts.")
              .script(run -> {
                run.connectOnly(1, 2);
                run.elect(1);
                run.connectOnly(1, 3);
                run.commit(1);
                run.connectOnly(1, 2);
                run.restart(3);
                run.converge();
              }),
          directed("power-failure", 3, "All servers restart while n1 has an uncommitted entry.")
              .script(run -> {
                run.elect(1);
                run.commit(1);
                run.isolate(1);
                run.propose(1, 1);
                run.restart(1, 2, 3);
                run.converge();
              }),
          new Test(
              "random-crashes",
              "Clients write and read during random crashes and partitions.",
              new RandomRun(List.of("crash", "partition"), false)));

  static final List<Test> FIGURE_8 =
      List.of(
          directed(
                  "old-term",
                  3,
                  "Entries of n1's earlier term reach a majority, but n2 can still win an"
                      + " election.")
              .script(run -> {
                // Figure 8 with three servers.
                run.elect(1);
                run.commit(1);
                run.connectOnly(2, 3);
                run.propose(1, ReplicationTests.BACKLOG);
                run.withholdEntriesAfterTerm(run.term(1));
                run.elect(2);
                run.restart(1, 2);
                run.connectOnly(1, 3);
                run.elect(1);
                run.awaitNewEntries(3, 2);
                run.connectOnly(2, 3);
                run.elect(2);
                run.converge();
              }),
          new Test(
              "random-elections",
              "Clients write and read while leaders fail in quick succession.",
              new RandomRun(List.of("election", "takeover", "crash"), true)));

  private RecoveryTests() {}
}
