// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.Member;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.lifecycle.StartupProbe;
import io.quorate.core.port.RemoteLogManager;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Answers startup probes from the peers that a machine can reach. No virtual time passes. */
record SimStartupProbe(SimCluster cluster, StartupConfig config, SimReplicaEnvironment environment)
    implements StartupProbe {
  @Override
  public PeerAnswers queryPeers() {
    SortedMap<NodeId, List<NodeId>> members = new TreeMap<>();
    LogSeal latest = null;
    for (SimNode peer : responding(config.peers())) {
      members.put(
          peer.id(), viewOf(peer).configuration().members().stream().map(Member::node).toList());
      LogSeal seal = peer.lifecycle().status().seal();
      if (LogSeal.generationOf(seal) > LogSeal.generationOf(latest)) {
        latest = seal;
      }
    }
    return new PeerAnswers(members, latest);
  }

  @Override
  public SortedMap<NodeId, GroupView> queryViews(List<NodeId> peers) {
    SortedMap<NodeId, GroupView> views = new TreeMap<>();
    responding(peers).forEach(peer -> views.put(peer.id(), viewOf(peer)));
    return views;
  }

  private List<SimNode> responding(List<NodeId> peers) {
    SimNode self = cluster.node(config.self());
    return cluster.nodes().stream()
        .filter(peer ->
            peers.contains(peer.id()) && !self.config().losesProbes() && self.canReach(peer))
        .toList();
  }

  private static GroupView viewOf(SimNode peer) {
    Membership known = peer.lifecycle().members().membership();
    return new GroupView(known.configurationSlot(), known.configuration());
  }

  @Override
  public RemoteLog findConfiguredLog() {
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
    return cluster.spec(cluster.node(config.self()).disk().configuredGeneration());
  }
}
