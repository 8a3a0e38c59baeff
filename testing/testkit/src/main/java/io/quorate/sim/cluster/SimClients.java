// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.client.LogClient;
import io.quorate.core.client.MemberLocator;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.port.LocalGateway;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Creates clients that find their group by address, with the production {@link MemberLocator}. */
public final class SimClients {
  private SimClients() {}

  /** Makes {@link SimCluster#client(String, ClientOptions)} create such clients. */
  public static void useDiscovery(SimCluster cluster) {
    cluster.useDirectories(name -> {
      Map<NodeId, String> members = addressesOf(cluster);
      var connector = new SimConnector(() -> cluster, name, Runnable::run);
      return locator(connector.helpingIfStranded(members.values()), members);
    });
  }

  /** Creates a remote client that is configured with the given members. */
  public static LogClient remote(
      SimCluster cluster, String name, ClientOptions options, Map<NodeId, String> members) {
    return cluster.client(
        name, options, locator(new SimConnector(() -> cluster, name, Runnable::run), members));
  }

  /**
   * Creates a remote client that has only the address of a load balancer. It looks up the cluster
   * on every call, so that it keeps working after a rollback replaces the cluster.
   */
  public static LogClient following(
      Supplier<SimCluster> current, String name, ClientOptions options) {
    Map<NodeId, String> members = Map.of(NodeId.of("balancer"), SimConnector.LOAD_BALANCER);
    return current
        .get()
        .client(name, options, locator(new SimConnector(current, name, Runnable::run), members));
  }

  private static MemberLocator locator(SimConnector connector, Map<NodeId, String> members) {
    var expected =
        ExpectedHistory.ofRemoteClient(Set.copyOf(members.values()), GroupIdentity.UNKNOWN);
    return MemberLocator.remote(
        connector.cluster().group(), members, /* pinned= */ false, connector, expected);
  }

  private static Map<NodeId, String> addressesOf(SimCluster cluster) {
    Map<NodeId, String> addresses = new TreeMap<>();
    cluster.joinedNodes().forEach(id -> addresses.put(id, cluster.node(id).location().address()));
    return addresses;
  }

  /**
   * Creates the client that {@code node.log()} returns in a running process. It pauses and stops
   * with the process, so call it from {@link SimNode#ask}.
   */
  public static LogClient embedded(SimCluster cluster, SimNode node, ClientOptions options) {
    LocalGateway replica = node.lifecycle().gateway();
    ExpectedHistory expected =
        node.isWaitingToJoin()
            ? ExpectedHistory.ofJoiningReplica(
                node.id(), node.location().listed(), GroupIdentity.UNKNOWN, replica::history)
            : ExpectedHistory.ofMember(replica::history);
    int run = node.runNumber();
    var connector =
        new SimConnector(
            () -> cluster,
            node.machine().value(),
            callback -> node.process().dispatchTo(run, callback));
    return node.process()
        .startClient(
            MemberLocator.embedded(
                cluster.group(), node.location().known(), connector, expected, node.id(), replica),
            options.withCallbacks(ClientOptions.DIRECT));
  }
}
