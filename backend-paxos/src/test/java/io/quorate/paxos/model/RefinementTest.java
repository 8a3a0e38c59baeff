// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.paxos.backend.PaxosBackend;
import io.quorate.paxos.backend.PaxosVariations;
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

/** Whatever simulated replicas do is a step that the specification of Paxos allows. */
final class RefinementTest {
  private static final String PROTOCOL = "io.quorate.paxos.protocol.";
  private static final String FAULTS =
      "crash,pause,partition,flap,clog,slow,loss,kind,client,disk-stall,clock,takeover,reset";

  /** What was noticed in the world of a seed; null if all was explained. */
  static final class Worlds implements LongFunction<@Nullable String> {
    private long steps;

    @Override
    public @Nullable String apply(long seed) {
      PaxosExplainer explainer = new PaxosExplainer();
      SimBackend explained =
          new SimBackend(
              "paxos",
              random ->
                  new ExplainedBackend(new PaxosBackend(PaxosVariations.draw(random)), explainer),
              new Traits(false, true, false, true, false),
              List::of);
      SimResult result =
          Simulation.of(explained).time(Duration.ofSeconds(10)).faults(FAULTS).seed(seed).run();
      steps += explainer.steps();
      return result.failure();
    }
  }

  @Test
  void theSpecificationExplainsEveryStep() {
    explain(1, 3);
  }

  @Test
  @Tag("slow")
  void theSpecificationExplainsEveryStepOfManyWorlds() {
    explain(1_000, 500);
  }

  @Test
  @Tag("full")
  void anAcceptanceToldBeforeTheSyncIsNotExplained() {
    assertNotExplained(
        SourceMutant.named("tell before the sync what is accepted")
            .replace(
                PROTOCOL + "Acceptor",
                "log.release(new Outgoing(from, accepted(message.ballot(), 0)));",
                "out.send(new Outgoing(from, accepted(message.ballot(), 0)));"),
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
            SourceMutant.named("propose what was accepted first")
                .replace(
                    PROTOCOL + "Proposer",
                    "one.in() >= other.in() ? one : other",
                    "one.in() <= other.in() ? one : other"),
            "to Take"),
        arguments(
            SourceMutant.named("count what the own disk lacks")
                .replace(
                    PROTOCOL + "Leader",
                    "peer != null ? peer.through() : node.equals(self) ? log.durable() : 0",
                    "peer != null ? peer.through() : log.last()"),
            "to Count"));
  }

  private static void assertNotExplained(SourceMutant broken, String action) {
    SourceMutant.Sighting seen = broken.hunt(Worlds.class, 1, 30);
    assertThat(seen).as("%s", broken.name()).isNotNull();
    assertThat(seen.failure()).contains("Paxos.tla does not allow").contains(action);
  }

  private static void explain(long firstSeed, int seeds) {
    Worlds worlds = new Worlds();
    for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
      assertThat(worlds.apply(seed)).as("seed %s", seed).isNull();
    }
    assertThat(worlds.steps).as("steps that were explained").isGreaterThan(2_000L * seeds);
  }
}
