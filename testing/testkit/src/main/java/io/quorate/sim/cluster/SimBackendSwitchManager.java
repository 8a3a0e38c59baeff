// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.group.LogSeal;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.sim.objectstore.SimBucket;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds support for backend switches to a {@link SimCluster}, and reports their progress.
 *
 * <p>Some disk faults are restricted in these runs. Only a minority may start on an empty disk
 * without learning of a switch from its peers. {@code wipe} applies only while the group uses S3,
 * and counts as a lost disk once a switch is being checked. Voters that are still empty count too.
 * On S3, {@code old-copy} restores no copy from before the last switch.
 */
public final class SimBackendSwitchManager extends SwitchSupport {
  private final BackendSwitchHistory history;

  /**
   * Attaches to a cluster that has not started yet.
   *
   * @param plugins the available backends, one of which must be a {@link RemoteLogPlugin}
   * @param steps called synchronously when a replica reaches a step of a switch
   */
  public SimBackendSwitchManager(
      SimCluster cluster, List<SimPlugin> plugins, BiConsumer<SimNode, BackendSwitchStep> steps) {
    super(cluster);

    history = new BackendSwitchHistory(cluster, plugins);
    setListener(steps);
    SimBucket bucket = new SimBucket(cluster.world(), cluster.options().store());
    bucket.watch(history.catalog().bucketInvariant());
    cluster.enableSwitching(this::newEnvironment, history::spec, bucket);
  }

  @Override
  ProcessChecker newChecker(SimNode node, PerProcess process) {
    if (node.disk().configuredGeneration() < 0) {
      // A new machine is sometimes configured with the initial backend, which may be outdated. A
      // machine whose disk was replaced is configured with the current backend by default.
      boolean outdated =
          node.runNumber() == 1 && process.random.coin() && !node.config().isWritten();
      node.disk().configure(outdated ? 0 : history.generationOf(node.configFile().backend()));
    }
    return new BackendSwitchChecker(cluster, node, history, process);
  }

  /** Checks that a switch that was acknowledged to the operator matches the committed seal. */
  public void checkAcknowledged(LogSeal seal) {
    history.checkSuccessor("the operator", seal.generation(), seal.successor());
  }

  @Override
  public BackendCatalog catalog() {
    return history.catalog();
  }

  /** Returns the status of a replica that is up. */
  public BackendSwitchStatus status(SimNode node) {
    return node.lifecycle().status();
  }

  /**
   * Describes a member that has not completed the last switch, or returns null if there is none.
   */
  @Override
  public @Nullable String describePendingWork() {
    SimBackendGeneration latest = history.latest();
    for (SimNode node : cluster.nodes()) {
      if (node.isUp() && !latest.oracle().isRemoved(node.id())) {
        BackendSwitchStatus status = status(node);
        if (status.generation() != latest.number()
            || status.phase() != BackendSwitchStatus.Phase.ACTIVE) {
          return node.id()
              + " has not completed the backend switch (current generation "
              + status.generation()
              + ", latest "
              + latest.number()
              + "): "
              + status.phase().description()
              + " "
              + status.problem();
        }
      }
    }
    return null;
  }
}
