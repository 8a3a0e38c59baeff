// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.lifecycle.StartupProbe;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.sim.objectstore.SimBucket;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Answers startup probes from the peers that a machine can reach. No virtual time passes. */
record SimStartupProbe(SimCluster cluster, StartupConfig config, SimReplicaEnvironment environment)
    implements StartupProbe {

  @Override
  public PeerAnswers queryPeers() {
    SortedMap<NodeId, BackendSwitchStatus> peers = statuses(environment.node, config.peers());
    BackendSwitchStatus latest = BackendSwitchStatus.latestSwitch(peers.values());
    return new PeerAnswers(List.copyOf(peers.keySet()), latest == null ? null : latest.seal());
  }

  static SortedMap<NodeId, BackendSwitchStatus> statuses(SimNode self, List<NodeId> peers) {
    SortedMap<NodeId, BackendSwitchStatus> found = new TreeMap<>();
    for (NodeId name : peers) {
      SimNode peer = self.location().reachListed(name);
      if (peer != null && !self.data().tombstone().contains(peer.lifecycle().status().identity())) {
        found.put(name, peer.lifecycle().status());
      }
    }
    return found;
  }

  @Override
  public RemoteLog findConfiguredLog() {
    // Only empty directories see an outage, because the others could refuse to start.
    SimNode node = environment.node;
    SimBucket store = cluster.objectStore();
    if (store != null
        && !cluster.isOperated()
        && node.disk().backend().read() == null
        && !store.faults().isReachableFrom(node.id())) {
      return new RemoteLog(null, "cannot connect");
    }
    return new RemoteLog(environment.logId(config.backend()), null);
  }

  @Override
  public Location locate(BackendSpec backend) {
    if (!backend.name().equals(config.backend().name())) {
      return Location.OTHER;
    }
    RemoteLogManager log = environment.remoteLog(backend);
    RemoteLogManager configured = environment.remoteLog(config.backend());
    return log == null || configured == null || log.hasSameLocation(configured)
        ? Location.SAME
        : Location.OTHER;
  }

  @Override
  public BackendSpec settingsOf(String backend) {
    if (backend.equals(config.backend().name())) {
      return config.backend();
    }
    int generation = environment.node.disk().configuredGeneration();
    return generation < 0 ? new BackendSpec(backend, "") : cluster.spec(generation);
  }

  @Override
  public boolean namesStoreOf(BackendSpec backend) {
    return locate(backend) == Location.SAME || environment.node.config().namesAllStores();
  }
}
