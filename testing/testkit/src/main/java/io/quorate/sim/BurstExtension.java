// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.batch.WaitingTimeLimiter;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.port.ReplicaReport;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.workload.ManagedSessionClient;
import java.time.Duration;

/**
 * Overloads the group now and then: {@code apply} becomes slow, and a client submits several times
 * more than the replicas can apply. A slow state machine needs few commands for that.
 */
final class BurstExtension extends SimulationExtension {
  private static final int CLIENT = 20_002;
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private final ManagedSessionClient client;
  private long applyNanos;

  BurstExtension(SimRun run) {
    super(run, "bursts");
    client = new ManagedSessionClient(cluster, workload, CLIENT, ClientOptions.DEFAULT, TIMEOUT);
    run.extensions.add(client);
    workload.profile().setApplyListener(node -> cluster.node(node).clock().spend(applyNanos));
    world.after(random.between(500 * MILLI, 5_000 * MILLI), this::begin);
  }

  private void begin() {
    if (!stopped) {
      applyNanos = random.between(15 * MILLI, 40 * MILLI);
      world.trace(TraceKind.FAULT, "world", "a burst begins", applyNanos);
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
}
