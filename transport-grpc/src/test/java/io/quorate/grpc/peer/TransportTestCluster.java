// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.api.NodeId;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.TestConfig.Change;
import io.quorate.grpc.TestNetwork;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.mux.ChannelPool;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.node.config.Endpoint;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Runs the transports of one group on ephemeral loopback ports. */
final class TransportTestCluster {
  static final NodeId A = NodeId.of("a");
  static final NodeId B = NodeId.of("b");
  static final NodeId C = NodeId.of("c");

  final SortedMap<NodeId, GrpcServer> servers = new TreeMap<>();
  final SortedMap<NodeId, Endpoint> members = new TreeMap<>();
  final TestNetwork network = new TestNetwork();

  void bind(NodeId... nodes) {
    List.of(nodes).forEach(node -> bindTls(node, null));
  }

  void bindTls(NodeId node, @Nullable TlsFiles tls) {
    GrpcServer server = network.bind(c -> c.self = node, c -> c.tls = tls);
    servers.put(node, server);
    members.put(node, server.endpoint());
  }

  TestReplica createReplica(NodeId node, Change... changes) {
    var config = new TestConfig().with(c -> c.self = node, c -> c.members.putAll(members));
    return network.own(
        new TestReplica(
            config.with(changes).peer(), servers.get(node), new ChannelPool(TestConfig.LOOPS)));
  }

  TestReplica startReplica(NodeId node, Change... changes) {
    TestReplica replica = createReplica(node, changes);
    replica.start();
    return replica;
  }

  /** Called through {@code @AutoClose}. */
  public void close() throws Exception {
    network.close();
  }
}
