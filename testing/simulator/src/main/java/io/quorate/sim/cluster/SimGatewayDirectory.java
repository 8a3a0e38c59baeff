// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.client.GatewayDirectory;
import io.quorate.core.port.Gateway;
import java.util.List;
import java.util.function.Supplier;

/** Routes a client's calls to the current group, which is replaced after each disaster recovery. */
final class SimGatewayDirectory implements GatewayDirectory {
  private final Supplier<SimCluster> current;
  private final String client;
  private SimCluster connectedTo;
  private SimConnections connections;

  SimGatewayDirectory(Supplier<SimCluster> current, String client) {
    this.current = current;
    this.client = client;
    connectedTo = current.get();
    connections = new SimConnections(connectedTo, client, List.of());
  }

  private SimConnections connections() {
    SimCluster cluster = current.get();
    if (!cluster.equals(connectedTo)) {
      connectedTo = cluster;
      connections = new SimConnections(cluster, client, List.of());
    }
    return connections;
  }

  @Override
  public List<NodeId> nodes() {
    return connections().nodes();
  }

  @Override
  public Gateway gateway(NodeId node) {
    // After a recovery, the client may ask for a node that exists only in the old group. Fall back
    // to the first node in that case.
    SimConnections open = connections();
    return open.gateway(connectedTo.machines().contains(node) ? node : open.nodes().getFirst());
  }

  @Override
  public void close() {
    connections.close();
  }
}
