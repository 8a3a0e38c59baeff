// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.batch.WaitingTimeLimiter;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.port.ReplicaReport;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.workload.ManagedSessionClient;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Overloads the group now and then: {@code apply} becomes slow, and a client submits several times
 * more than the replicas can apply. A slow state machine needs few commands for that.
 */
final class BurstExtension implements SimulationExtension {
  private static final int CLIENT = 20_002;
  private static final long MILLI = 1_000_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private final SimCluster cluster;
  private final World world;
  private final SimRandom random;
  private final ManagedSessionClient client;
  private long applyNanos;
  private boolean stopped;

  BurstExtension(Context run) {
    cluster = run.cluster();
    world = cluster.world();
    random = world.random("bursts");
    client =
        new ManagedSessionClient(cluster, run.workload(), CLIENT, ClientOptions.DEFAULT, TIMEOUT);
    run.workload().profile().setApplyListener(node -> cluster.node(node).clock().spend(applyNanos));
    world.after(random.between(500 * MILLI, 5_000 * MILLI), this::begin);
  }

  private void begin() {
    if (!stopped) {
      applyNanos = random.between(15 * MILLI, 40 * MILLI);
      world.trace(TraceKind.FAULT, "world", null, "a burst begins", applyNanos);
      submit(
          applyNanos / random.between(2, 4),
          world.now() + random.between(1_000 * MILLI, 4_000 * MILLI));
    }
  }

  private void submit(long gapNanos, long untilNanos) {
    if (!stopped && world.now() < untilNanos) {
      client.submit();
      world.after(gapNanos, () -> submit(gapNanos, untilNanos));
      return;
    }
    applyNanos = 0;
    for (SimNode node : cluster.nodes()) {
      ReplicaReport report = node.report();
      if (report != null && WaitingTimeLimiter.isOverloaded(report)) {
        world.coverage().hit("burst.refused by a replica");
      }
    }
    world.after(random.between(10_000 * MILLI, 60_000 * MILLI), this::begin);
  }

  @Override
  public void stop() {
    stopped = true;
    client.startLivenessCheck();
  }

  @Override
  public @Nullable String describePendingWork() {
    return client.describePendingWork();
  }
}
