// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.raft.backend.RaftBackend;
import io.quorate.raft.backend.RaftVariations;
import io.quorate.raft.protocol.replication.AppendHandler;
import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.oracle.Traits;
import io.quorate.sim.refinement.ExplainedBackend;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever simulated replicas do is a step that the specification of Raft allows. */
final class RefinementTest {
  private static final String FAULTS =
      "crash,pause,partition,flap,clog,slow,loss,kind,client,disk-stall,clock,takeover,reset,members";

  /** What was noticed in the world of a seed; null if all was explained. */
  static final class Worlds implements LongFunction<@Nullable String> {
    private long steps;

    @Override
    public @Nullable String apply(long seed) {
      RaftExplainer explainer = new RaftExplainer();
      SimBackend explained =
          new SimBackend(
              "raft",
              random ->
                  new ExplainedBackend(new RaftBackend(RaftVariations.draw(random)), explainer),
              Traits.REPAIRED_DISKS, // only with these members come and go
              List::of);
      SimResult result =
          Simulation.of(explained).time(Duration.ofSeconds(10)).faults(FAULTS).seed(seed).run();
      steps += explainer.steps();
      return result.failure();
    }
  }

  @Test
  void theSpecificationExplainsEveryStep() {
    explain(2, 3);
  }

  @Test
  @Tag("slow")
  void theSpecificationExplainsEveryStepOfManyWorlds() {
    explain(1_000, 500);
  }

  @Test
  @Tag("full")
  void anAcknowledgementBeforeTheSyncIsNotExplained() {
    assertNotExplained(
        SourceMutant.named("acknowledge before sync")
            .replace(
                AppendHandler.class,
                "log.release(new Outgoing(from, ok(",
                "out.send(new Outgoing(from, ok("),
        "to acknowledge");
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource
  void aBrokenRuleIsNotExplained(SourceMutant broken, String action) {
    assertNotExplained(broken, action);
  }

  static Stream<Arguments> aBrokenRuleIsNotExplained() {
    return Stream.of(
        arguments(
            SourceMutant.named("commit what the own disk lacks")
                .replace(
                    "io.quorate.raft.protocol.Leadership",
                    "follower == null ? log.durable()",
                    "follower == null ? log.lastSlot()"),
            "to AdvanceCommit"),
        arguments(
            SourceMutant.named("count entries of earlier terms")
                .replace(
                    "io.quorate.raft.protocol.Leadership",
                    "reached <= log.commit() || log.termAt(reached) != log.term()",
                    "reached <= log.commit()"),
            "to AdvanceCommit"),
        arguments(
            SourceMutant.named("vote for shorter logs")
                .replace(
                    "io.quorate.raft.protocol.election.Elections",
                    "            && log.isCoveredBy(question.lastSlot(), question.lastTerm());",
                    ";"),
            "to OnRequestVote"));
  }

  private static void assertNotExplained(SourceMutant broken, String action) {
    SourceMutant.Sighting seen = broken.hunt(Worlds.class, 1, 30);
    assertThat(seen).as("%s", broken.name()).isNotNull();
    assertThat(seen.failure()).contains("Raft.tla does not allow").contains(action);
  }

  private static void explain(long firstSeed, int seeds) {
    Worlds worlds = new Worlds();
    for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
      assertThat(worlds.apply(seed)).as("seed %s", seed).isNull();
    }
    assertThat(worlds.steps).as("steps that were explained").isGreaterThan(2_000L * seeds);
  }
}
