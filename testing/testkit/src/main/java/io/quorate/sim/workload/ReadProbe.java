// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.core.events.EventRetentionConfig;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client that starts to watch and read on a broken replica, and must find a working one. */
public final class ReadProbe {
  private static final long RETRY_NANOS = 100_000_000;

  private final World world;
  private final NodeId replica;
  private final LogClient client;
  private final WatchClient watch;
  private final List<ReadConsistency> pendingReads = new ArrayList<>();

  /** Starts to watch for new events. */
  public ReadProbe(SimCluster cluster, KvWorkload workload, ClientOptions options, NodeId replica) {
    this.world = cluster.world();
    this.replica = replica;
    List<NodeId> known = new ArrayList<>(List.of(replica));
    cluster.nodes().stream()
        .filter(node ->
            !node.isGone() && !node.id().equals(replica) && !cluster.oracle().isRemoved(node.id()))
        .forEach(node -> known.add(node.id()));
    client = cluster.client("reader-" + replica, options, known);
    PublishedEventTracker events = workload.ledger().events();
    watch = new WatchClient(world, client, events, EventRetentionConfig.DEFAULT.inMemoryOnly());
    watch.startAt(events.lastIndex() + 1);
  }

  /** Requires the watch to reach the events published so far, and starts reads that follow them. */
  public void catchUp(long index) {
    watch.stop();
    pendingReads.add(ReadConsistency.LINEARIZABLE);
    pendingReads.add(ReadConsistency.bounded(Duration.ofSeconds(2)));
    pendingReads.add(ReadConsistency.local(index));
    List.copyOf(pendingReads).forEach(this::read);
  }

  private void read(ReadConsistency consistency) {
    client
        .read(SimKvStateMachine.queryOf(0), consistency)
        .whenComplete((result, failure) -> {
          if (failure == null) {
            pendingReads.remove(consistency);
          } else {
            world.after(RETRY_NANOS, () -> read(consistency));
          }
        });
  }

  /** Describes what this client still waits for, or returns null. */
  public @Nullable String describePendingWork() {
    String pending = pendingReads.isEmpty() ? watch.describePendingWork() : "reads never succeeded";
    return pending == null ? null : pending + " after starting on " + replica;
  }
}
