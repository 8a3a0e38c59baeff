// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.ExceptionFormatter;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.FaultInjector;
import io.quorate.sim.fault.FaultKind;
import io.quorate.sim.fault.ScriptedClient;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Runs a plan with the {@code operator} feature. */
public final class OperatorRun {
  /** The sizes of new groups, with their frequencies. */
  public static final List<Integer> GROUP_SIZES = List.of(1, 1, 3, 3, 3, 5);

  /** The coverage counter of the writes that were sent. */
  public static final String WRITES = "writes sent";

  /** The coverage counter of the writes that were acknowledged. */
  public static final String ACKNOWLEDGED = "writes acknowledged";

  /** The coverage counter of the operator's actions. */
  public static final String STEPS = "operator steps";

  private final Fleet fleet;
  private final FaultInjector injector;
  private final int nodes;

  /** What the long-lived clients do. */
  public record Load(boolean submits, boolean watches) {}

  /** Creates a cluster without machines. The first group gets {@code options.nodes()} members. */
  public OperatorRun(World world, SimBackend first, ClusterOptions options) {
    fleet = new Fleet(world, first, options);
    injector = new FaultInjector(world, fleet.cluster(), new ScriptedClient() {});
    nodes = options.nodes();
  }

  /** Returns the cluster. */
  public SimCluster cluster() {
    return fleet.cluster();
  }

  /** Returns the number of injected faults. */
  public long injected() {
    return injector.injected();
  }

  /**
   * Runs a group that starts on the first backend, and may move to any other on the class path.
   *
   * @param schedule the operator's steps, and the faults that are injected meanwhile
   * @param timeNanos the time at which the faults end
   */
  public void run(List<Fault> schedule, long timeNanos, Load load) {
    String backend = cluster().protocol();
    List<Fault> steps = new ArrayList<>();
    List<Fault> faults = new ArrayList<>();
    for (Fault fault : schedule) {
      if (fault.isFor(backend) && fault.atNanos() <= timeNanos) {
        (fault.kind() == FaultKind.OPERATE ? steps : faults).add(fault);
      }
    }
    steps.sort(Comparator.comparingLong(Fault::atNanos));
    injector.plan(faults);
    fleet
        .world()
        .at(
            timeNanos,
            () -> {
              injector.stop();
              fleet.applyPartition();
            });
    try (fleet) {
      new RandomOperator(fleet, backend, new FaultTimes(faults, timeNanos)).run(nodes, steps, load);
    } catch (RuntimeException e) {
      fleet.world().fail(ExceptionFormatter.describe(e)); // Has no effect if a check has failed.
    }
  }
}
