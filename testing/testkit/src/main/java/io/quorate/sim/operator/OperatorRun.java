// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.sim.cluster.BackendSwitchStep;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.FaultKind;
import io.quorate.sim.machine.StateMachineWorkload;
import io.quorate.sim.workload.LoadProfile;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.workload.WorkloadOptions;
import io.quorate.sim.world.World;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The workload of a run with the {@code operator} feature. Its checks allow several histories. */
public final class OperatorRun extends SimWorkload {
  /** The sizes of new groups, with their frequencies. */
  public static final List<Integer> GROUP_SIZES = List.of(1, 1, 3, 3, 3, 5);

  /** The coverage counter of the operator's steps. */
  public static final String STEPS = "operator steps";

  static final String WRITES = "writes sent";
  static final String ACKNOWLEDGED = "writes acknowledged";

  private record Parts(RandomOperator operator, Applications applications) {}

  private final int nodes;
  private final List<Fault> schedule;
  private final long faultsEndNanos;
  private final boolean switches;
  private final @Nullable StateMachineWorkload<?, ?, ?> user;
  private @Nullable Parts parts;

  /**
   * Creates the workload for a cluster without machines.
   *
   * @param nodes the size of the first group
   * @param schedule the operator's steps, and the faults that are injected meanwhile
   * @param timeNanos the time at which the faults end
   * @param switches whether a backup may be restored to another backend
   * @param user the workload of a user's state machine, which runs beside the operator's own
   */
  public OperatorRun(
      World world,
      int nodes,
      List<Fault> schedule,
      long timeNanos,
      boolean switches,
      @Nullable StateMachineWorkload<?, ?, ?> user) {
    super(world, WorkloadOptions.CALM, user == null ? new LoadProfile() : user.profile());
    this.nodes = nodes;
    this.schedule = schedule;
    faultsEndNanos = timeNanos;
    this.switches = switches;
    this.user = user;
  }

  @Override
  public StateMachine stateMachine(NodeId node) {
    SimCluster cluster = cluster();
    if (user == null) {
      int version = cluster.deployments().versionOf(cluster.node(node).id());
      return new WriteList(cluster, node, profile, profile.rewords(node), version);
    }
    StateMachine machine = user.stateMachine(node);
    return new CombinedStateMachine(
        new WriteList(cluster, node, profile, false, machine.version()), machine);
  }

  @Override
  protected void addClients(SimCluster cluster) {
    var operator = new RandomOperator(cluster, faultsEndNanos, profile, switches);
    operator.provisionGroup(nodes);
    add(operator.fleet);
    parts = new Parts(operator, add(new Applications(operator)));
    if (user != null) {
      user.runBeside(this);
      add(user).connect(cluster);
    }
  }

  private Parts parts() {
    return Objects.requireNonNull(parts);
  }

  /** Sets an action that runs whenever a replica reaches a step of a backend switch. */
  public void onSwitchStep(BiConsumer<SimNode, BackendSwitchStep> action) {
    parts().operator.fleet.provisioner().setListener(action);
  }

  /** Takes all steps, which may outlast the faults. Only the intact members remain afterwards. */
  @Override
  public void drive(Runnable endFaults) {
    world.at(
        faultsEndNanos,
        () -> {
          endFaults.run();
          parts().operator.fleet.applyPartition();
        });
    List<Fault> steps =
        schedule.stream()
            .filter(step -> step.kind() == FaultKind.OPERATE && step.isFor(cluster().protocol()))
            .filter(step -> step.atNanos() <= faultsEndNanos)
            .sorted(Comparator.comparingLong(Fault::atNanos))
            .toList();
    parts().operator.run(steps, parts().applications);
    parts().applications.checkProgress();
  }

  @Override
  public Supplier<LogClient> addClient(String name, ClientOptions clientOptions) {
    return parts().applications.addRemote(name, clientOptions);
  }

  @Override
  public CompletableFuture<Receipt> submit(
      int client, Function<byte[], CompletableFuture<Receipt>> via) {
    return user == null
        ? parts().operator.checker.submit("c" + client, via)
        : user.submit(client, via);
  }

  @Override
  public void read(
      int client, ReadConsistency consistency, Function<byte[], CompletableFuture<Receipt>> via) {
    if (consistency instanceof ReadConsistency.Linearizable) {
      Consumer<byte[]> check = parts().applications.reads().begin("c" + client);
      var _ = via.apply(WriteList.encode("")).thenAccept(receipt -> check.accept(receipt.result()));
    }
  }

  @Override
  public void addWatch() {
    parts().applications.enableWatches();
  }

  @Override
  public long stateIndex(SimNode node) {
    // Both terms only grow, so equal sums imply equal terms.
    return node.isUp()
        ? Replicas.writes(node).length() + (user == null ? 0 : user.stateIndex(node))
        : -1;
  }

  @Override
  public long stateDigest(SimNode node) {
    return Replicas.writes(node).hashCode() + (user == null ? 0 : user.stateDigest(node));
  }

  @Override
  public long called() {
    return world.coverage().count(WRITES);
  }

  @Override
  public long completed() {
    return world.coverage().count(ACKNOWLEDGED);
  }

  @Override
  public long applied() {
    return completed();
  }
}
