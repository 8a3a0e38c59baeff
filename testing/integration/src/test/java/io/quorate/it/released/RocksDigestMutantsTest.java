// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.core.apply.RocksDigestSelector;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.util.List;

/** Checks that the tests detect a command that gets another digest in a replay. */
final class RocksDigestMutantsTest implements MutantSuite {
  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("prefer the local setting to the recorded digest")
            .replace(RocksDigestSelector.class, ": recorded;", ": assumed.orElse(recorded);")
            .failsTest(
                RocksDigestSelectorTest.class,
                "eachCommandKeepsItsDefinition",
                "uses of the history"),
        named("let the application catch the refusal of a digest")
            .replace(RocksDigestSelector.class, "active.refused = true;", "")
            .failsTest(
                RocksDigestSelectorTest.class,
                "applicationCannotCatchTheRefusal",
                "to raise a throwable"));
  }
}
