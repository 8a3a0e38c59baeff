// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.core.port.ReplicaReport;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.workload.KvWorkload;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;

/**
 * Deploys and rolls back code that changes only results. No replica may count as diverged. Only one
 * of at least three replicas gets that code, because a changed replay needs a majority to confirm
 * it.
 */
final class RewordedResultsExtension implements SimulationExtension {
  private final World world;
  private final SimRandom random;
  private final SimNode node;
  private boolean reworded;
  private boolean stopped;

  RewordedResultsExtension(Context run) {
    SimCluster cluster = run.cluster();
    world = cluster.world();
    random = world.random("reworded");
    node = random.pick(cluster.nodes());
    reworded = random.coin();
    if (!(run.workload() instanceof KvWorkload workload)) {
      throw new IllegalArgumentException(
          "the feature \"reworded\" needs the simulator's own state machine. Remove it");
    }
    if (cluster.members().size() >= 3) {
      workload.rewordResults(id -> reworded && id.equals(node.id()));
      cluster.oracle().allowDifferentSnapshots(); // The session table contains results.
      // A replica halts if its peers do not confirm a changed replay in time, and is restarted.
      // With S3, the others also replay against the result hashes that this one logged as the
      // leader.
      cluster
          .settings()
          .tolerateHalts((id, reason) ->
              (id.equals(node.id()) || cluster.objectStore() != null)
                  && reason.contains("replaying the log produced different results"));
      scheduleDeployment();
    }
  }

  private void scheduleDeployment() {
    world.after(random.logBetween(2_000_000_000, 30_000_000_000L), this::deploy);
  }

  private void deploy() {
    if (!stopped) {
      countMismatches();
      reworded = !reworded;
      world.tell(TraceKind.FAULT, node.id().value(), null, "gets code with other results", 0);
      node.shutDown(node::start);
      scheduleDeployment();
    }
  }

  private void countMismatches() {
    ReplicaReport report = node.report();
    if (report != null && report.counters().getOrDefault("result_mismatches", 0L) > 0) {
      world.coverage().hit("reworded.states equal");
    }
  }

  @Override
  public void stop() {
    stopped = true;
    countMismatches();
  }
}
