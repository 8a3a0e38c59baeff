// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.FailoverContract;
import io.quorate.sim.scenario.Scenario;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.world.VsrSimPlugin;
import io.quorate.vsr.world.VsrWorlds;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the shared scenarios and those of VSR. */
public final class VsrScenariosTest implements FailoverContract {
  @Override
  public SimBackend backend() {
    return new VsrSimPlugin().backend();
  }

  @Override
  public SimBackend withDefaults() {
    return VsrWorlds.with(VsrConfig.defaults());
  }

  @Override
  public SimBackend withLeases() {
    return VsrWorlds.with(
        VsrConfig.defaults()
            .with(new VsrConfig.Safeguards(true, 0.01, Duration.ofMillis(500), 0, 0)));
  }

  @Override
  public SimBackend withSingleEntries() {
    return VsrWorlds.with(
        VsrConfig.defaults().with(new VsrConfig.Pipeline(1, 0, 32, 16 << 20, 64 << 20)));
  }

  @Override
  public boolean redirectsDuringElection() {
    return false;
  }

  @Override
  public List<String> ownScenarioFiles() {
    return List.of("vsr/view-changes", "vsr/recovery", "vsr/reconfiguration");
  }

  @Override
  public Scenario.Builder setup(String name) {
    var leases = new VsrConfig.Safeguards(true, 0.1, Duration.ofMillis(500), 0, 0);
    var timing =
        new VsrConfig.Timing(Duration.ofSeconds(4), Duration.ofMillis(50), Duration.ofSeconds(2));
    return switch (name) {
      case "drifting-leases" -> Scenario.of(VsrWorlds.with(VsrConfig.defaults().with(leases)));
      case "long-timeout" -> Scenario.of(VsrWorlds.with(VsrConfig.defaults().with(timing)));
      default -> FailoverContract.super.setup(name);
    };
  }

  @Test
  public void onlyVoterDoesNotWaitForAPeerToConnect() {
    var timing =
        new VsrConfig.Timing(Duration.ofSeconds(2), Duration.ofMillis(50), Duration.ofSeconds(10));
    Scenario s =
        Scenario.of(VsrWorlds.with(VsrConfig.defaults().with(timing))).nodes(1).startCold();
    var _ = new SimMachines(List.of(s.cluster()));
    s.puts(1, 1, 0);
    SimNode only = s.leader();
    // One of these crashes interrupts the view change that follows a restart.
    for (int ioCalls = 1; ioCalls <= 12; ioCalls++) {
      s.crash(only);
      s.restart(only);
      s.crashWithin(only, ioCalls);
      s.run(Duration.ofSeconds(1));
      s.heal();
      s.until(only::isLeader, Duration.ofSeconds(4), "the only voter leads");
    }
  }
}
