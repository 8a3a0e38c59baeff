// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.grpc.access.AccessControl;
import io.quorate.grpc.access.AccessRules;
import io.quorate.grpc.client.ClientConfig;
import io.quorate.grpc.client.GrpcGateway;
import io.quorate.grpc.peer.PeerConfig;
import io.quorate.grpc.server.ServerConfig;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.Await;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Creates configurations without access control, and gateways that use them. */
public final class Fixtures {
  private Fixtures() {}

  public static AccessControl allowAll() {
    return AccessControl.of(AccessRules.OPEN);
  }

  public static PeerConfig peerConfig(
      GroupId group,
      NodeId self,
      UUID runId,
      String configurationHash,
      SortedMap<NodeId, Endpoint> members,
      @Nullable TlsFiles tls,
      PeerConfig.Limits limits) {
    return new PeerConfig(
        group, self, runId, configurationHash, members, tls, allowAll(), limits, 0);
  }

  public static ServerConfig serverConfig(
      GroupId group,
      NodeId self,
      ListenAddress listen,
      SortedMap<NodeId, Endpoint> members,
      @Nullable TlsFiles tls,
      ServerConfig.Limits limits) {
    return new ServerConfig(group, self, listen, members, tls, allowAll(), limits);
  }

  public static ClientConfig clientConfig(GroupId group) {
    return clientConfig(group, null, ClientConfig.Limits.DEFAULT);
  }

  public static ClientConfig clientConfig(
      @Nullable GroupId group, @Nullable TlsFiles tls, ClientConfig.Limits limits) {
    return new ClientConfig(group, tls, null, limits, false);
  }

  /** Waits until a gateway is connected, and keeps it from giving up meanwhile. */
  public static void awaitConnected(GrpcGateway gateway) {
    Await.until(
        "the gateway is connected", () -> gateway.handshake().state() == Future.State.SUCCESS);
  }

  /** Returns a gateway that has started to connect. */
  public static GrpcGateway connect(ClientConfig config, Endpoint endpoint) {
    var gateway = new GrpcGateway(config, endpoint, null);
    var _ = gateway.handshake();
    return gateway;
  }
}
