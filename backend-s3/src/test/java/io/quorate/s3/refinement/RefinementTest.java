// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.refinement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.s3.backend.S3Backend;
import io.quorate.s3.backend.S3Variations;
import io.quorate.s3.world.BucketRules;
import io.quorate.sim.SimResult;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.mutant.SourceMutant;
import io.quorate.sim.oracle.Traits;
import io.quorate.sim.refinement.ExplainedBackend;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated replicas conclude only what the specification of S3 lets them. */
final class RefinementTest {

  /** What was noticed in the world of a seed; null if all was explained. */
  static final class Worlds implements LongFunction<@Nullable String> {
    private long steps;

    @Override
    public @Nullable String apply(long seed) {
      S3Explainer explainer = new S3Explainer();
      SimBackend explained =
          new SimBackend(
              "s3",
              random ->
                  new ExplainedBackend(
                      new S3Backend(S3Variations.draw(random).with("")), explainer),
              Traits.SHARED_STORE,
              () -> List.of(new BucketRules("")));
      SimResult result = Simulation.of(explained).time(Duration.ofSeconds(10)).seed(seed).run();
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
  void anAcknowledgementOutOfOrderIsNotExplained() {
    assertNotExplained(
        SourceMutant.named("acknowledge out of order")
            .replace(
                "io.quorate.s3.protocol.append.Pipeline",
                "while (!closed && oldest != null && oldest.durable && oldest.slot < sealedAt) {",
                "while (!closed && oldest != null && oldest.slot <= slot.slot) {"),
        "to commit");
  }

  @Tag("slow")
  @Test
  void aSealTakenForAVerdictIsNotExplained() {
    assertNotExplained(
        SourceMutant.named("take a seal for a verdict")
            .replace(
                "io.quorate.s3.protocol.EpochEnd",
                "    confirming = true;\n",
                "    if (!confirming) { end(sealedAt, now, out); return; }\n"),
        "to Resolve");
  }

  private static void assertNotExplained(SourceMutant broken, String action) {
    SourceMutant.Sighting seen = broken.hunt(Worlds.class, 1, 30);
    assertThat(seen).as("%s", broken.name()).isNotNull();
    assertThat(seen.failure()).contains("S3.tla does not allow").contains(action);
  }

  private static void explain(long firstSeed, int seeds) {
    Worlds worlds = new Worlds();
    for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
      assertThat(worlds.apply(seed)).as("seed %s", seed).isNull();
    }
    assertThat(worlds.steps).as("steps that were explained").isGreaterThan(1_000L * seeds);
  }
}
