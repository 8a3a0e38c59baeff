// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.oracle.ProtocolInvariant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps an oracle and the protocol invariants for each log of an operated cluster. A restore, a
 * forced recovery and a backend switch each start a new log.
 */
final class OperatedLogs {
  private record Key(int history, int generation, BackendSpec spec) {}

  /** The machine whose messages the invariants attribute to a replica name. */
  private record Holder(SimNode machine, List<ProtocolInvariant> invariants) {}

  private record Log(
      Oracle oracle, List<ProtocolInvariant> invariants, Map<NodeId, Holder> holders) {}

  private final SimCluster cluster;
  private final BackendCatalog catalog;
  private final Map<Key, Log> logs = new HashMap<>();

  OperatedLogs(SimCluster cluster, BackendCatalog catalog) {
    this.cluster = cluster;
    this.catalog = catalog;
  }

  /**
   * Returns the backend and the checks for a starting replica. A machine that is not an intact
   * member may run any history, so it gets an oracle of its own.
   */
  SimBackendGeneration open(SimNode machine, int generation, BackendSpec spec) {
    ClusterOperator operator = cluster.operator();
    if (!operator.members().contains(machine) || machine.isRolledBack()) {
      return new SimBackendGeneration(
          generation, catalog.backend(spec), List.of(), newOracle(spec));
    }
    // An empty directory joins a bucket's log in generation 0.
    var key = new Key(operator.history(), catalog.usesObjectStore(spec) ? 0 : generation, spec);
    Log log =
        logs.computeIfAbsent(
            key,
            _ ->
                new Log(
                    newOracle(spec), new ArrayList<>(catalog.invariants(spec)), new HashMap<>()));
    Holder previous = log.holders.remove(machine.id());
    if (previous != null) {
      previous.invariants.clear();
      // A member that was added again is not bound by the votes of its predecessor.
      if (previous.machine != machine && machine.configFile().joins()) {
        List<ProtocolInvariant> fresh = catalog.invariants(spec);
        Collections.copy(log.invariants, fresh);
        log.holders.values().forEach(holder -> Collections.copy(holder.invariants, fresh));
      }
    }
    var holder = new Holder(machine, new ArrayList<>(log.invariants));
    log.holders.put(machine.id(), holder);
    log.oracle.describeWith(log.invariants);
    return new SimBackendGeneration(
        generation, catalog.backend(spec), holder.invariants, log.oracle);
  }

  private Oracle newOracle(BackendSpec spec) {
    return cluster
        .oracle()
        .forOtherLog(catalog.template(spec).traits(), machine -> cluster.node(machine).id());
  }
}
