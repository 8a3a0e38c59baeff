// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.Session;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.client.LogClient;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.version.UpgradeRequest;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.SumStateMachine.Variant;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Three simulated replicas of a {@link SumStateMachine}, each of which may run different code. */
final class SumStateMachineFixture {

  private final Scenario scenario;
  private final Map<NodeId, Variant> installed = new TreeMap<>();
  private final SimCluster cluster;
  private final LogClient client;
  private final Session session;
  private int instances;

  SumStateMachineFixture(SimBackend backend) {
    this(backend, Variant.VERSION_1, ApplyOptions.DEFAULT);
  }

  /**
   * Starts all replicas with the same state machine variant, and commits a command that adds 1 to
   * the sum.
   */
  SumStateMachineFixture(SimBackend backend, Variant variant, ApplyOptions options) {
    scenario =
        Scenario.of(backend.ordinarily())
            .stateMachines(
                node -> new SumStateMachine(installed.getOrDefault(node, variant), ++instances))
            .startCold();
    cluster = scenario.cluster();
    nodes().forEach(node -> node.useApplyOptions(options));
    if (variant == Variant.UNSTABLE_RESULT) {
      // Snapshots contain the cached results.
      cluster.oracle().allowDifferentSnapshots();
    }

    client = cluster.client("c1", KvClient.PATIENT);
    session = await(client.openSession()).join();
    add(1);
    run(Duration.ofSeconds(2));
  }

  /** Lets the replicas write different snapshots at the same slot. */
  void allowDifferentSnapshots() {
    cluster.oracle().allowDifferentSnapshots();
  }

  void stallDisk(SimNode node, Duration time) {
    scenario.stallDisk(node, time);
  }

  List<SimNode> nodes() {
    return cluster.nodes();
  }

  boolean usesObjectStore() {
    return cluster.bucket() != null;
  }

  SimNode leader() {
    return scenario.untilLeader();
  }

  /** Returns the first or second follower, counted from 0. */
  SimNode follower(int position) {
    SimNode leader = leader();
    return nodes().stream().filter(node -> node != leader).toList().get(position);
  }

  /** Restarts a replica with a different state machine variant. */
  void deploy(SimNode node, Variant variant) {
    stop(node);
    installed.put(node.id(), variant);
    node.start();
    run(Duration.ofSeconds(2));
  }

  /** Stops all replicas, and then starts them with the given variant. */
  void restartAll(boolean clean, Variant variant) {
    for (SimNode node : nodes()) {
      if (clean) {
        CompletableFuture<Boolean> exited = new CompletableFuture<>();
        node.shutDown(() -> exited.complete(true));
        await(exited).join();
      }
      stop(node);
      installed.put(node.id(), variant);
    }
    nodes().forEach(SimNode::start);
  }

  /** Submits the trigger command every millisecond, without waiting for the results. */
  List<CompletableFuture<Receipt>> load(int count) {
    List<CompletableFuture<Receipt>> calls = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      calls.add(submit(new byte[] {SumStateMachine.TRIGGER}));
      run(Duration.ofMillis(1));
    }
    return calls;
  }

  void accept(SimNode node) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    node.ask(replica ->
        replica.ask(Gateway.Subject.ACCEPT, new byte[0], new FutureReplySink(answer), 0));
    await(answer).join();
  }

  /** Cuts a replica off from its peers, but not from the client or the object store. */
  void isolate(SimNode node) {
    scenario.isolate(node);
  }

  void stop(SimNode node) {
    node.crash();
    nodes().forEach(other -> other.loseConnection(node.id()));
  }

  /**
   * Changes the state machine variant of a running replica, to simulate a change in its
   * environment.
   */
  void breakReplica(SimNode node, Variant variant) {
    node.expectHaltWithoutRestart();
    machineOf(node).setVariant(variant);
  }

  CompletableFuture<Receipt> submit(byte[] command) {
    return session.submit(command);
  }

  /** Commits a command, and returns its index. */
  long add(int amount) {
    return await(submit(new byte[] {(byte) amount})).join().index();
  }

  CompletableFuture<byte[]> startRead() {
    return client.read(new byte[0], new ReadConsistency.Linearizable());
  }

  long read() {
    return sumOf(await(startRead()).join());
  }

  static long sumOf(byte[] result) {
    return ByteBuffer.wrap(result).getLong();
  }

  /**
   * Asks the leader to activate the newest version, and returns "done" or the reason for the
   * refusal.
   */
  String upgrade() {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    byte[] request = new UpgradeRequest(0, false, false).encode();
    leader()
        .ask(replica ->
            replica.ask(Gateway.Subject.UPGRADE, request, new FutureReplySink(answer), 0));
    return await(answer)
        .handle((result, error) -> error == null ? "done" : error.getMessage())
        .join();
  }

  String awaitHalt(SimNode node) {
    runUntil(node.id() + " halts", () -> node.haltReason() != null);
    return requireNonNull(node.haltReason());
  }

  void awaitSum(SimNode node, long sum) {
    runUntil(
        node.id() + " has the sum " + sum, () -> node.isLive() && machineOf(node).sum() == sum);
  }

  /** Waits until all replicas have this sum, and checks that they stay healthy. */
  void awaitHealthy(long sum) {
    nodes().forEach(node -> awaitSum(node, sum));
    run(Duration.ofSeconds(3));
    assertThat(nodes()).allSatisfy(node -> assertThat(reportOf(node).health()).isEqualTo("ok"));
    assertThat(read()).isEqualTo(sum);
  }

  static ReplicaReport reportOf(SimNode node) {
    return requireNonNull(node.report());
  }

  static SumStateMachine machineOf(SimNode node) {
    return (SumStateMachine) requireNonNull(node.stateMachine());
  }

  <T> CompletableFuture<T> await(CompletableFuture<T> call) {
    return scenario.untilDone(call);
  }

  void run(Duration time) {
    scenario.run(time);
  }

  void runUntil(String what, BooleanSupplier condition) {
    scenario.until(condition, Duration.ofSeconds(30), what);
  }
}
