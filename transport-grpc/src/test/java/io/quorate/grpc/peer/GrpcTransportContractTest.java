// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.api.NodeId;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TestConfig;
import io.quorate.grpc.mux.ChannelPool;
import io.quorate.grpc.server.GrpcServer;
import io.quorate.node.config.Endpoint;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.contract.TransportContract;
import io.quorate.sim.contract.TransportHarness;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Runs the transport contract tests over real sockets. */
final class GrpcTransportContractTest extends TransportContract {

  @Override
  public TransportHarness network() throws IOException {
    return new LoopbackNetwork();
  }

  private static final class LoopbackNetwork implements TransportHarness {

    private final SortedMap<NodeId, Endpoint> members = new TreeMap<>();
    private final List<Transport> opened = new ArrayList<>();

    LoopbackNetwork() throws IOException {
      for (NodeId node : List.of(A, B, C)) {
        members.put(node, new Endpoint("127.0.0.1", FreePorts.nextPort()));
      }
    }

    @Override
    public Transport open(NodeId self, MessageCodec codec) {
      var config = new TestConfig().with(c -> c.self = self, c -> c.members = members);
      config.listen = ListenAddress.of(members.get(self));
      GrpcServer server = GrpcServer.bind(config.server());
      var transport =
          new GrpcTransport(
              config.peer(), codec, new ChannelPool(TestConfig.LOOPS), new TransportStats());
      server.servePeers(transport);
      Transport both = new TransportWithServer(transport, server);
      opened.add(both);
      return both;
    }

    @Override
    public void close() {
      opened.forEach(Transport::close);
    }
  }

  /** A transport that also closes its server, as a process exit would. */
  private record TransportWithServer(GrpcTransport transport, GrpcServer server)
      implements Transport {
    @Override
    public void start(Listener listener) {
      transport.start(listener);
    }

    @Override
    public void send(NodeId to, List<ProtocolMessage> messages) {
      transport.send(to, messages);
    }

    @Override
    public void close() {
      transport.close();
      server.close();
    }
  }
}
