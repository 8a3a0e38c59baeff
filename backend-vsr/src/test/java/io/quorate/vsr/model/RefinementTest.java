// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.refinement.ExplainedBackend;
import io.quorate.vsr.backend.VsrBackend;
import io.quorate.vsr.backend.VsrVariations;
import java.time.Duration;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever simulated replicas do is a step that the specification of VSR allows. */
final class RefinementTest {
  private static final String CHOICE = "io.quorate.vsr.protocol.viewchange.LogChoice";
  private static final String FAULTS =
      "crash,pause,partition,flap,clog,slow,loss,kind,client,disk-stall,clock,takeover,reset";

  /** What was noticed in the world of a seed; null if all was explained. */
  static final class Worlds implements LongFunction<@Nullable String> {
    private long steps;

    @Override
    public @Nullable String apply(long seed) {
      VsrExplainer explainer = new VsrExplainer();
      SimBackend explained =
          SimBackend.of(
              "vsr",
              random ->
                  new ExplainedBackend(new VsrBackend(VsrVariations.draw(random)), explainer));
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
    explain(1_000, 150);
  }

  @Test
  @Tag("full")
  void aLogChosenByLengthIsNotExplained() {
    assertNotExplained(
        SourceMutant.named("choose the log by length")
            .replace(
                CHOICE,
                "if (change.lastNormalView() == latest) {",
                "if (change.lastNormalView() <= latest) {")
            .replace(
                CHOICE,
                "end < longest.base() || longest.viewAt(end) == change.log().lastView(),",
                "true,"),
        "to Choose");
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
            SourceMutant.named("acknowledge before sync")
                .replace(
                    "io.quorate.core.quorum.EntryLog",
                    "out.persist(write, released);",
                    "out.persist(write, List.of());\n    released.forEach(out::send);"),
            "to "),
        arguments(
            SourceMutant.named("commit before a quorum")
                .replace(
                    "io.quorate.vsr.protocol.Primary",
                    "long reached = group.replicated(peers::match);",
                    "long reached = log.durable();"),
            "to AdvanceCommit"),
        arguments(
            SourceMutant.named("go on as primary after a restart")
                .replace(
                    "io.quorate.vsr.protocol.viewchange.ViewChange",
                    "abdicate(\"restarted as the primary of view \" + log.view(), now, out);",
                    "gathering.chosen = true; state.become(Status.VIEW_CHANGE, null, \"\");"
                        + " announce(out);")
                .replace(
                    "io.quorate.vsr.protocol.viewchange.LogGathering",
                    "private boolean chosen;",
                    "boolean chosen;"),
            "to OnPrepare")); // in view 0, of which the model knows no primary
  }

  private static void assertNotExplained(SourceMutant broken, String action) {
    SourceMutant.Sighting seen = broken.hunt(Worlds.class, 1, 30);
    assertThat(seen).as("%s", broken.name()).isNotNull();
    assertThat(seen.failure()).contains("Vsr.tla does not allow").contains(action);
  }

  private static void explain(long firstSeed, int seeds) {
    Worlds worlds = new Worlds();
    for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
      assertThat(worlds.apply(seed)).as("seed %s", seed).isNull();
    }
    assertThat(worlds.steps).as("steps that were explained").isGreaterThan(2_000L * seeds);
  }
}
