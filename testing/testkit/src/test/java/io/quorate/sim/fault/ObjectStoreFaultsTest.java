// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sim.SimPlan;
import io.quorate.sim.Simulation;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.fake.FixedLeaderBackend;
import io.quorate.sim.fake.FixedLeaderBackend.InjectedBug;
import io.quorate.sim.oracle.Traits;
import io.quorate.sim.world.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests that object store faults can be scripted, and apply only to backends that use a store. */
final class ObjectStoreFaultsTest {
  private static final SimBackend DISKS =
      SimBackend.of("toy", random -> new FixedLeaderBackend(InjectedBug.NONE));
  private static final SimBackend STORE =
      new SimBackend(
          "toy",
          random -> new FixedLeaderBackend(InjectedBug.NONE),
          Traits.SHARED_STORE,
          () -> List.of());

  @Test
  void storeFaultsRoundTripThroughText() {
    for (String family : FaultScheduleGenerator.STORE) {
      List<Fault> drawn = new ArrayList<>();
      // Use many seeds, because some fault families inject only one fault per run.
      for (long seed = 1; seed <= 30; seed++) {
        drawn.addAll(
            FaultScheduleGenerator.generate(
                family, new SimRandom(seed), 3, 2, 200_000_000, 20_000_000_000L));
      }
      assertThat(drawn).as(family).hasSizeGreaterThan(20);
      for (Fault fault : drawn) {
        assertThat(fault.kind().family()).isEqualTo(family);
        assertThat(Fault.parse(fault.toString())).isEqualTo(fault);
      }
    }
  }

  @Test
  void storeFaultsApplyOnlyToStoreBackends() {
    TreeSet<String> injected = new TreeSet<>();
    for (long seed = 1; seed <= 100; seed++) {
      List<Fault> disks = Simulation.of(DISKS).seed(seed).plan().faults();
      SimPlan store = Simulation.of(STORE).seed(seed).plan();
      assertThat(disks)
          .noneMatch(fault -> FaultScheduleGenerator.STORE.contains(fault.kind().family()));
      // The fault families that both backends support have identical schedules.
      assertThat(
              store.faults().stream()
                  .filter(fault -> !FaultScheduleGenerator.STORE.contains(fault.kind().family()))
                  .filter(fault -> !FaultScheduleGenerator.CHANGING.contains(fault.kind().family()))
                  .toList())
          .isEqualTo(disks);
      store.faults().forEach(fault -> injected.add(fault.kind().family()));
    }
    assertThat(injected).containsAll(FaultScheduleGenerator.STORE);
  }

  @Test
  void rejectsStoreFaultsWithoutStore() {
    assertThatThrownBy(() -> Simulation.of(DISKS).faults("store-late").plan())
        .hasMessageContaining("\"store-late\" requires an object store");
    List<Fault> wipe = List.of(Fault.parse("at 1s wipe n2 for 1s"));
    assertThat(Simulation.of(DISKS).time(Duration.ofSeconds(2)).faults("none").run(wipe).failure())
        .contains("requires a backend that uses an object store");
  }
}
