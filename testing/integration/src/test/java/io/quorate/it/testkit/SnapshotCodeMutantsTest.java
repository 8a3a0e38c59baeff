// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static io.quorate.sim.mutant.SourceMutant.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the simulator detects a runtime that trusts the application's snapshot code. */
class SnapshotCodeMutantsTest implements MutantSuite {

  private static Simulation simulation(String backend) {
    return Simulation.of(backend)
        .features("snapshot-code")
        .faults("crash")
        .nodes(3)
        .time(Duration.ofSeconds(6));
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos", "s3"})
  void everyFaultOccursAndIsTolerated(String backend) {
    Set<String> missing = new TreeSet<>();
    List.of("throws", "hangs", "hides a full disk", "hides a closed stream", "reads nothing")
        .forEach(fault -> missing.add("snapshot code." + fault));
    for (long seed = 1; seed <= 60 && !missing.isEmpty(); seed++) {
      SimResult result = simulation(backend).seed(seed).run();
      assertThat(result.failure()).as(result::report).isNull();
      missing.removeAll(result.coverage().keySet());
    }

    assertThat(missing).isEmpty();
    assertThat(simulation(backend).capture().run().hash())
        .isEqualTo(simulation(backend).run().hash());
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("report only the buffered bytes as available")
            .replace(
                "StateInputStream",
                "(int) Math.min(Integer.MAX_VALUE, remaining())",
                "source.available()")
            .failsSeeds(simulation("raft"), 1, 60, "restore() of the state machine"),
        named("discard the bytes that a restore leaves unread")
            .replace("SnapshotCalls", "requireTrailer(in, length, version);", "")
            .failsSeeds(simulation("raft"), 1, 60, "state"),
        named("forget a write error that the state machine hides")
            .replace("StateOutputStream", "failure.record(e);", "")
            .failsSeeds(simulation("raft"), 1, 60, "although a write had failed"),
        named("forget a write to a closed stream")
            .replace("StateOutputStream", "refusedWrite = true;", "")
            .failsSeeds(simulation("raft"), 1, 60, "although a write had failed"),
        named("do not watch the snapshot code")
            .replace("replica.Replica", "applier.setSnapshotMonitor(watchdog);", "")
            .failsSeeds(simulation("raft"), 1, 60, "although its snapshot hangs"),
        named("keep the interrupt that a command leaves")
            .replace("StateMachineInvoker", "thread.restore();", "")
            .failsSeeds(simulation("raft"), 1, 60, "has reached its next call"));
  }
}
