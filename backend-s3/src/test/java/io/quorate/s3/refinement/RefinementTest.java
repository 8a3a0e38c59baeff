// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.refinement;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.s3.backend.S3Backend;
import io.quorate.s3.world.S3BucketInvariant;
import io.quorate.s3.world.S3ConfigGenerator;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.fixture.RefinementSuite;
import io.quorate.sim.oracle.Traits;
import java.util.List;

/** Checks that simulated replicas take only steps that the TLA+ specification allows. */
final class RefinementTest extends RefinementSuite {

  RefinementTest() {
    super("S3.tla", 1_000, 2, 150);
  }

  @Override
  protected Simulation simulation() {
    S3RefinementMapping mapping = new S3RefinementMapping();
    SimBackend backend =
        new SimBackend(
            "s3",
            random ->
                withChecker(new S3Backend(S3ConfigGenerator.generate(random).with("")), mapping),
            Traits.SHARED_STORE,
            () -> List.of(new S3BucketInvariant("")));
    return Simulation.of(backend);
  }

  @Override
  protected List<BrokenRule> brokenRules() {
    return List.of(
        new BrokenRule(
            named("acknowledge out of order")
                .replace(
                    "AppendPipeline",
                    "while (!closed && oldest != null && oldest.durable && oldest.slot < fencedAt)"
                        + " {",
                    "while (!closed && oldest != null && oldest.slot <= slot.slot) {"),
            "to commit"),
        new BrokenRule(
            named("trust a fence marker without reading the root")
                .replace(
                    "EpochEndResolver",
                    "    confirming = true;\n",
                    "    if (!confirming) { resolveAt(fencedAt, now, out); return; }\n"),
            "to Resolve"));
  }
}
