// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.port.ReplicaReport;
import io.quorate.sim.Backends;
import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.EchoStateMachine;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A simulated group whose state machine takes a fixed time for each command and query. */
final class SlowGroup {
  static final long SECOND = 1_000_000_000;

  final World world;
  final SimCluster cluster;
  private final long callNanos;
  private final TreeMap<Long, Integer> idsByIndex = new TreeMap<>();
  private int clients;
  private int ids;

  SlowGroup(String backend, long seed, int callsPerSecond) {
    this(backend, seed, ClusterOptions.calm(3), SECOND / callsPerSecond);
  }

  SlowGroup(String backend, long seed, ClusterOptions options, long callNanos) {
    this(Backends.simulated(backend), seed, options, callNanos);
  }

  SlowGroup(SimBackend backend, long seed, ClusterOptions options, long callNanos) {
    this.callNanos = callNanos;
    world = new World(seed, 50_000_000, new TraceLog(false));
    cluster = new SimCluster(world, options, backend, Machine::new);
    cluster.start();
    assertThat(world.runUntil(() -> cluster.leader() != null, 30 * SECOND)).isTrue();
  }

  ReplicatedLog newClient() {
    return cluster.client("c" + ++clients, ClientOptions.DEFAULT);
  }

  /** Returns a command whose id is higher than all earlier ones. */
  byte[] newCommand() {
    return ByteBuffer.allocate(4).putInt(++ids).array();
  }

  static int idOf(byte[] command) {
    return ByteBuffer.wrap(command).getInt();
  }

  /** Returns the ids of the applied commands, in log order. */
  List<Integer> applied() {
    return new ArrayList<>(idsByIndex.values());
  }

  SimNode leader() {
    return Objects.requireNonNull(cluster.leader());
  }

  List<ReplicaReport> reports() {
    return cluster.nodes().stream().map(node -> Objects.requireNonNull(node.report())).toList();
  }

  long refusals() {
    return reports().stream()
        .mapToLong(report -> Objects.requireNonNull(report.counters().get("admission_refusals")))
        .sum();
  }

  void run(int seconds) {
    world.runUntil(world.now() + seconds * SECOND);
    assertThat(world.failure()).isNull();
  }

  <T> T await(CompletableFuture<T> call) {
    world.runUntil(call::isDone, world.now() + 60 * SECOND);
    assertThat(world.failure()).isNull();
    assertThat(call).isCompleted();
    return call.join();
  }

  private final class Machine extends EchoStateMachine {
    private final NodeId node;

    Machine(NodeId node) {
      this.node = node;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      idsByIndex.put(context.index(), idOf(command));
      return query(command);
    }

    @Override
    public byte[] query(byte[] query) {
      cluster.node(node).clock().spend(callNanos);
      return query;
    }
  }
}
