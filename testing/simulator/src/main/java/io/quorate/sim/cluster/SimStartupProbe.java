// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.lifecycle.StartupConfig;
import io.quorate.core.lifecycle.StartupProbe;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.recovery.LostDiskRecovery.Reply;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.sim.objectstore.SimBucket;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Answers startup probes from the peers that a machine can reach. No virtual time passes. */
record SimStartupProbe(SimCluster cluster, StartupConfig config, SimReplicaEnvironment environment)
    implements StartupProbe {
  private static final Pattern ADVICE = Pattern.compile("add these settings.*\\{ (.*) }");

  @Override
  public PeerAnswers queryPeers() {
    SortedMap<NodeId, List<NodeId>> members = new TreeMap<>();
    responding(environment.node, config.peers())
        .forEach((name, peer) -> members.put(name, advertisedBy(peer)));
    BackendSwitchStatus latest = latestSwitch(environment.node, config.peers());
    return new PeerAnswers(members, latest == null ? null : latest.seal());
  }

  @Override
  public SortedMap<NodeId, GroupView> queryViews(List<NodeId> peers) {
    SortedMap<NodeId, GroupView> views = new TreeMap<>();
    responding(environment.node, peers).forEach((name, peer) -> views.put(name, viewOf(peer)));
    views.values().removeIf(view -> view.configuration().members().isEmpty());
    return views;
  }

  static @Nullable BackendSwitchStatus latestSwitch(SimNode self, List<NodeId> peers) {
    return Reply.latestSwitch(statuses(self, peers));
  }

  static List<Reply> statuses(SimNode self, List<NodeId> peers) {
    return responding(self, peers).entrySet().stream()
        .map(peer ->
            new Reply(peer.getKey(), peer.getValue().id(), peer.getValue().lifecycle().status()))
        .toList();
  }

  private static SortedMap<NodeId, SimNode> responding(SimNode self, List<NodeId> peers) {
    SortedMap<NodeId, SimNode> found = new TreeMap<>();
    for (NodeId name : peers) {
      SimNode peer = self.location().reachListed(name);
      if (peer != null
          && !self.config().losesProbes()
          && !self.data().tombstone().contains(peer.lifecycle().gateway().history().id())) {
        found.put(name, peer);
      }
    }
    return found;
  }

  private List<NodeId> advertisedBy(SimNode peer) {
    // The default file of a joining machine lists no members, so its transport knows too few.
    return cluster.isOperated()
        ? List.copyOf(peer.location().known().keySet())
        : viewOf(peer).configuration().members().stream().map(Member::node).toList();
  }

  private static GroupView viewOf(SimNode peer) {
    Membership known = peer.lifecycle().members().membership();
    return new GroupView(known.configurationSlot(), known.configuration());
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
    // An operator who has moved a switched group takes the settings from the error. Any other
    // replica stays refused, which fails the run.
    Matcher advice = ADVICE.matcher(String.valueOf(environment.node.startRefusal()));
    if (environment.node.location().hasMoved() && advice.find()) {
      return new BackendSpec(backend, advice.group(1));
    }
    if (backend.equals(config.backend().name())) {
      return config.backend();
    }
    int generation = environment.node.disk().configuredGeneration();
    return generation < 0 ? new BackendSpec(backend, "") : cluster.spec(generation);
  }
}
