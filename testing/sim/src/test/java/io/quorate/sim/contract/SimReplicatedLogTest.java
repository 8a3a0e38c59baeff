// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReplicatedLog;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.core.client.ClientOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fake.FixedLeaderBackend;
import io.quorate.sim.fake.FixedLeaderBackend.InjectedBug;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs the replicated log contract on the production client and runtime, with a minimal protocol.
 */
final class SimReplicatedLogTest extends ReplicatedLogContract {
  private static final ClientOptions OPTIONS =
      new ClientOptions(
          Duration.ofSeconds(30),
          Duration.ofMillis(300),
          Duration.ofMillis(2),
          Duration.ofMillis(100),
          1024);

  @Override
  public ReplicatedLogHarness group() {
    SimBackend toy = SimBackend.of("toy", random -> new FixedLeaderBackend(InjectedBug.NONE));
    Scenario s = Scenario.of(toy).stateMachines(_ -> new ContractTestStateMachine()).startCold();
    return new SimLogGroup(s.world(), s.cluster(), new ArrayList<>());
  }

  private record SimLogGroup(World world, SimCluster cluster, List<ReplicatedLog> clients)
      implements ReplicatedLogHarness {

    @Override
    public ReplicatedLog client() {
      ReplicatedLog client = cluster.client("c" + clients.size(), OPTIONS);
      clients.add(client);
      return client;
    }

    @Override
    public <T> T get(CompletableFuture<T> answer) {
      world.runUntil(answer::isDone, world.now() + 60_000_000_000L);
      assertThat(world.failure()).isNull();
      return answer.orTimeout(1, TimeUnit.SECONDS).join();
    }

    @Override
    public Event next(Watch watch) {
      List<Event> next = new ArrayList<>();
      world.runUntil(() -> pollEvent(watch, next), world.now() + 60_000_000_000L);
      assertThat(world.failure()).isNull();
      return next.get(0);
    }

    private static boolean pollEvent(Watch watch, List<Event> next) {
      try {
        Event event = next.isEmpty() ? watch.next(Duration.ZERO) : null;
        if (event != null) {
          next.add(event);
        }
        return !next.isEmpty();
      } catch (InterruptedException e) {
        throw new IllegalStateException("interrupted", e);
      }
    }

    @Override
    public void injectFault() {
      for (SimNode node : cluster.nodes()) {
        if (node.isLeader()) {
          node.pause(true);
          world.after(700_000_000, node::resume);
        }
      }
    }

    @Override
    public void close() {
      clients.forEach(ReplicatedLog::close);
      assertThat(world.failure()).isNull();
    }
  }
}
