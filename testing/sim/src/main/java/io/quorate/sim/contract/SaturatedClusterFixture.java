// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.Session;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient;
import io.quorate.sim.world.World;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Three simulated replicas whose links are saturated with large commands. */
final class SaturatedClusterFixture {
  private static final int COMMAND_BYTES = 900 << 10;
  private static final int COMMANDS = 150;
  private static final int COMMANDS_IN_FLIGHT = 24;
  private static final long FAST_NANOS_PER_BYTE = 2;

  /**
   * The outcome of a run.
   *
   * @param lagBytesMax the largest lag of the slow follower
   * @param throughput the group's throughput, as a fraction of the fast follower's bandwidth
   */
  record Result(long lagBytesMax, double throughput) {}

  private static final class DiscardingMachine extends EchoStateMachine {
    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      return new byte[0];
    }
  }

  private final Scenario scenario;
  private final World world;
  private final Map<NodeId, Long> busyUntilNanos = new HashMap<>();
  private final SimCluster cluster;
  private final Session session;
  private final SimNode leader;
  private final SimNode slow;

  SaturatedClusterFixture(SimBackend backend) {
    scenario =
        Scenario.of(backend.ordinarily()).stateMachines(_ -> new DiscardingMachine()).startCold();
    world = scenario.world();
    cluster = scenario.cluster();
    session = scenario.untilDone(cluster.client("c1", KvClient.PATIENT).openSession()).join();
    leader = scenario.leader();
    slow = scenario.follower(1);
  }

  /** Runs the workload while one follower is down. */
  Result runWithDeadFollower() {
    slow.crash();
    world.runUntil(world.now() + 1_000_000_000L);
    return run(1);
  }

  /**
   * Runs the workload with one slow follower.
   *
   * @param speed the slow follower's bandwidth, as a fraction of the other follower's
   */
  Result run(double speed) {
    cluster
        .network()
        .intercept((from, to, frame) -> delay(from, to, frame, to.equals(slow.id()) ? speed : 1));
    long startNanos = world.now();
    long lagSlotsMax = 0;
    byte[] command = new byte[COMMAND_BYTES];
    ArrayDeque<CompletableFuture<?>> calls = new ArrayDeque<>();
    for (int i = 0; i < COMMANDS; i++) {
      calls.add(session.submit(command));
      if (calls.size() == COMMANDS_IN_FLIGHT) {
        scenario.untilDone(calls.remove()).join();
      }
      lagSlotsMax = Math.max(lagSlotsMax, leader.commitSlot() - slow.disk().lastSlot());
    }
    calls.forEach(call -> scenario.untilDone(call).join());
    assertThat(cluster.leader()).isSameAs(leader);
    double idealNanos = (double) (FAST_NANOS_PER_BYTE * COMMANDS * COMMAND_BYTES);
    return new Result(lagSlotsMax * COMMAND_BYTES, idealNanos / (world.now() - startNanos));
  }

  /**
   * Simulates limited bandwidth by delaying each message until the earlier ones have been
   * transmitted. Messages that bypass the send queue, such as heartbeats, are delivered
   * immediately.
   */
  private boolean delay(NodeId from, NodeId to, SimNetwork.Frame frame, double speed) {
    for (int i = 0; i < frame.messages().size(); i++) {
      SimNetwork.Frame single =
          new SimNetwork.Frame(
              List.of(frame.messages().get(i)),
              List.of(frame.names().get(i)),
              List.of(frame.shown().get(i)),
              frame.clock(),
              frame.sender());
      long arrivalNanos = world.now();
      if (!(frame.shown().get(i) instanceof ProtocolMessage message && message.mayOvertake())) {
        arrivalNanos =
            Math.max(arrivalNanos, busyUntilNanos.getOrDefault(to, 0L))
                + 1
                + (long) (frame.messages().get(i).sizeBytes() / speed * FAST_NANOS_PER_BYTE);
        busyUntilNanos.put(to, arrivalNanos);
      }
      world.at(arrivalNanos, () -> cluster.network().deliver(from, to, single));
    }
    return true;
  }
}
