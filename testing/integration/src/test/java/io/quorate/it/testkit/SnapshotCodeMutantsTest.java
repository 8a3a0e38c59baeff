// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the simulator detects a runtime that trusts the application's snapshot code. */
class SnapshotCodeMutantsTest implements MutantSuite {
  private static final String APPLY = "io.quorate.core.apply.";

  static final class Runs implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return simulation("raft").seed(seed).run().failure();
    }
  }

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
    MutantCase.Worlds runs = new MutantCase.Worlds(Runs.class, 1, 60);
    return List.of(
        new MutantCase(
            SourceMutant.named("report only the buffered bytes as available")
                .replace(
                    APPLY + "StateInputStream",
                    "(int) Math.min(Integer.MAX_VALUE, remaining())",
                    "source.available()"),
            runs,
            "restore() of the state machine"),
        new MutantCase(
            SourceMutant.named("discard the bytes that a restore leaves unread")
                .replace(APPLY + "SnapshotCalls", "requireTrailer(in, length, version);", ""),
            runs,
            "state"),
        new MutantCase(
            SourceMutant.named("forget a write error that the state machine hides")
                .replace(APPLY + "StateOutputStream", "failure.record(e);", ""),
            runs,
            "although a write had failed"),
        new MutantCase(
            SourceMutant.named("forget a write to a closed stream")
                .replace(APPLY + "StateOutputStream", "refusedWrite = true;", ""),
            runs,
            "although a write had failed"),
        new MutantCase(
            SourceMutant.named("do not watch the snapshot code")
                .replace(
                    "io.quorate.core.runtime.replica.Replica",
                    "applier.setSnapshotMonitor(watchdog);",
                    ""),
            runs,
            "although its snapshot hangs"),
        new MutantCase(
            SourceMutant.named("keep the interrupt that a command leaves")
                .replace(APPLY + "StateMachineInvoker", "thread.restore();", ""),
            runs,
            "has reached its next call"));
  }
}
