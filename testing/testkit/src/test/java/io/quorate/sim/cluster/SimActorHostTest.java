// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.clock.SimClock;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.SimulatedCrash;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimActorHostTest implements SimActorHost.HostMachine {
  private final List<Throwable> reported = new ArrayList<>();

  @Test
  void powerFailureDuringAHaltReportsBoth() {
    World world = new World(1, 100, new TraceLog(false));
    var failure = new IllegalStateException("the disk failed");
    var crash = new SimulatedCrash("send");

    new SimActorHost(world, new SimClock(world, 1, 0, 0), this)
        .host(
            "log",
            now -> {
              throw failure;
            },
            cause -> {
              throw crash;
            })
        .wake();
    world.runUntil(1_000);

    assertThat(reported).containsExactly(failure, crash);
  }

  @Override
  public long delayNanos(String actor) {
    return 1;
  }

  @Override
  public long heldUntilNanos(String actor) {
    return 0;
  }

  @Override
  public boolean frozen(String actor) {
    return false;
  }

  @Override
  public void onPowerCut(SimulatedCrash crash) {
    reported.add(crash);
  }

  @Override
  public void onFailure(String actor, Throwable failure) {
    reported.add(failure);
  }
}
