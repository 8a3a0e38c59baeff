// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.locks;

import io.quorate.samples.run.Child;
import io.quorate.samples.run.Replicas;
import io.quorate.samples.run.Run;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the sample with two writers and one lock. The first writer is paused while it holds the
 * lock, until the second writer has acquired it. When the first writer resumes, its stale write
 * must be rejected.
 */
public final class LocksRun {
  private static final String LOCK = "report";

  private LocksRun() {}

  /**
   * Runs the sample. The arguments are the sample's directory and the options of {@code run.sh}.
   */
  public static void main(String[] arguments) {
    Run.execute(arguments, LocksRun::runScenario);
  }

  private static List<String> runScenario(Run run) throws IOException {
    int port = run.freePort();
    List<String> faults = new ArrayList<>();
    try (Replicas replicas = Replicas.of(run, LockService.class);
        FencedStorage storage = FencedStorage.start(port)) {
      String address = "http://127.0.0.1:" + port;
      Child anna = replicas.startClient("anna", Writer.class, address);
      Child ben = replicas.startClient("ben", Writer.class, address);
      for (Child writer : List.of(anna, ben)) {
        run.report(writer.name() + " is " + writer.line());
      }
      int round = 0;
      do {
        round++;
        boolean even = round % 2 == 0;
        faults.addAll(
            round(run, replicas, storage, even ? ben : anna, even ? anna : ben, "text " + round));
      } while (run.hasTimeLeft());
      run.report("stale writes attempted: " + round);
    }
    return faults;
  }

  private static List<String> round(
      Run run, Replicas replicas, FencedStorage storage, Child first, Child second, String text) {
    first.send(LOCK);
    long early = Long.parseLong(first.line());
    first.pause();
    run.report("%s acquired the lock with token %s and was paused".formatted(first.name(), early));
    if (run.options().chaos()) {
      run.report("killed the leader, " + replicas.killLeader());
      replicas.startMissing();
    }
    second.send(LOCK);
    long late = Long.parseLong(second.line());
    second.send(text);
    String answer = second.line();
    run.report(
        "%s acquired the lock with token %s; write result: %s"
            .formatted(second.name(), late, answer));
    // SIGSTOP is asynchronous, so a line sent right after the pause could still be written.
    first.send("late " + text);
    first.resume();
    String lateAnswer = first.line();
    run.report("%s resumed; write result: %s".formatted(first.name(), lateAnswer));

    List<String> faults = new ArrayList<>();
    if (late <= early) {
      faults.add("token " + late + " is not greater than the earlier token " + early);
    }
    if (!answer.equals("written") || !lateAnswer.equals("refused")) {
      faults.add(
          "unexpected write results: lock holder " + answer + ", stale holder " + lateAnswer);
    }
    if (!storage.text().equals(text)) {
      faults.add("unexpected stored value \"" + storage.text() + "\", expected \"" + text + "\"");
    }
    return faults;
  }
}
