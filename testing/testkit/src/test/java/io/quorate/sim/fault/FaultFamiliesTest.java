// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sim.SimPlan;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.fake.FixedLeaderBackend;
import io.quorate.sim.fake.FixedLeaderBackend.InjectedBug;
import io.quorate.sim.oracle.Traits;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the families that apply only to an object store, or only to protocols with log repair. */
final class FaultFamiliesTest {
  private static Simulation simulation(Traits traits) {
    return Simulation.of(
        new SimBackend("toy", _ -> new FixedLeaderBackend(InjectedBug.NONE), traits, List::of));
  }

  static Stream<String> families() {
    return Stream.concat(FaultScheduleGenerator.STORE.stream(), Stream.of("log-rot"));
  }

  @ParameterizedTest
  @MethodSource("families")
  void faultsRoundTripThroughText(String family) {
    List<Fault> faults = new ArrayList<>();
    // Use many seeds, because some fault families inject only one fault per run.
    for (long seed = 1; seed <= 30; seed++) {
      faults.addAll(
          FaultScheduleGenerator.generate(
              family, new SimRandom(seed), 3, 2, 200_000_000, 20_000_000_000L));
    }
    assertThat(faults)
        .hasSizeGreaterThan(20)
        .allMatch(fault -> Fault.parse(fault.toString()).equals(fault));
    assertThat(faults.stream().map(Fault::kind))
        .hasSameElementsAs(
            Stream.of(FaultKind.values()).filter(kind -> kind.family().equals(family)).toList());
  }

  @Test
  void storeFaultsApplyOnlyToStoreBackends() {
    List<Set<String>> added =
        additionalFamilies(Traits.SHARED_STORE, FaultScheduleGenerator.STORE, 100);
    assertThat(added.stream().flatMap(Set::stream)).containsAll(FaultScheduleGenerator.STORE);
  }

  @Test
  void repairFaultsApplyOnlyToRepairingProtocols() {
    assertThat(additionalFamilies(Traits.REPAIRED_DISKS, FaultScheduleGenerator.REPAIRED, 50))
        .filteredOn(families -> !families.isEmpty())
        .hasSizeBetween(10, 40);
  }

  /** Checks that all other families have the same schedule as with a plain protocol. */
  private static List<Set<String>> additionalFamilies(Traits traits, List<String> own, int seeds) {
    List<Set<String>> bySeed = new ArrayList<>();
    for (long seed = 1; seed <= seeds; seed++) {
      SimPlan plan = simulation(traits).seed(seed).plan();
      Set<String> added = new TreeSet<>();
      List<Fault> common = new ArrayList<>();
      for (Fault fault : plan.faults()) {
        String family = fault.kind().family();
        if (own.contains(family) || FaultScheduleGenerator.CHANGING.contains(family)) {
          added.add(family);
        } else {
          common.add(fault);
        }
      }
      assertThat(common).isEqualTo(simulation(Traits.REPLICATED_DISKS).seed(seed).plan().faults());
      assertThat(SimScript.parse(SimScript.text(plan))).isEqualTo(plan);
      bySeed.add(added);
    }
    return bySeed;
  }

  @Test
  void plainProtocolRejectsThoseFamilies() {
    Simulation plain = simulation(Traits.REPLICATED_DISKS);
    assertThatThrownBy(plain.faults("log-rot")::plan)
        .hasMessageContaining("\"log-rot\" does not apply");
    assertThatThrownBy(plain.faults("store-late")::plan)
        .hasMessageContaining("\"store-late\" requires an object store");
    List<Fault> wipe = List.of(Fault.parse("at 1s wipe n2 for 1s"));
    assertThat(plain.time(Duration.ofSeconds(2)).faults("none").run(wipe).failure())
        .contains("requires a backend that uses an object store");
  }
}
