// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.echo;

import com.google.protobuf.BytesValue;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.bench.compare.ClusterUnderTestConfig;
import io.quorate.bench.compare.ConnectionPool;
import io.quorate.bench.compare.Contender;
import io.quorate.bench.compare.ContenderDescription;
import io.quorate.bench.compare.LoadClient;
import io.quorate.bench.compare.Replica;
import io.quorate.bench.compare.RunFailedException;
import io.quorate.bench.peers.LibraryReplica;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.grpc.EventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * A gRPC server that answers each message at once, with its first eight bytes, which is the size of
 * a counter. It neither replicates nor stores anything. Clients use only the first server.
 */
public final class EchoContender implements Contender {
  private static final String SERVICE = "quorate.bench.Echo";
  private static final MethodDescriptor.Marshaller<BytesValue> BYTES =
      ProtoUtils.marshaller(BytesValue.getDefaultInstance());

  static final MethodDescriptor<BytesValue, BytesValue> METHOD =
      MethodDescriptor.newBuilder(BYTES, BYTES)
          .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
          .setFullMethodName(SERVICE + "/Echo")
          .build();

  @Override
  public ContenderDescription describe(ClusterUnderTestConfig setup) {
    return new ContenderDescription(
        "none",
        "gRPC "
            + Contender.version(Server.class)
            + ", one server, one stream per connection, one message per call, callbacks on the"
            + " event loop");
  }

  @Override
  public Replica start(ClusterUnderTestConfig setup, int node) {
    EventLoops loops = EventLoops.of(ProcessResources.SHARED);
    Server server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), setup.ports().get(node - 1)))
            .bossEventLoopGroup(loops.group())
            .workerEventLoopGroup(loops.group())
            .channelType(loops.serverChannelType())
            .directExecutor()
            .addService(
                ServerServiceDefinition.builder(SERVICE)
                    .addMethod(METHOD, ServerCalls.asyncBidiStreamingCall(Responder::new))
                    .build())
            .build();
    try {
      server.start();
      return new LibraryReplica(
          setup.machine(),
          () -> new Replica.Status(node == 1, 0, 0),
          server::shutdownNow,
          () -> {});
    } catch (IOException e) {
      throw new RunFailedException("failed to start the echo server: " + e, e);
    }
  }

  @Override
  public LoadClient connect(ClusterUnderTestConfig setup) {
    return new ConnectionPool(
        setup.connectionsOr(1), () -> new EchoLoadClient(setup.ports().getFirst()));
  }

  private record Responder(StreamObserver<BytesValue> responses)
      implements StreamObserver<BytesValue> {
    @Override
    public void onNext(BytesValue request) {
      responses.onNext(
          BytesValue.of(
              request.getValue().substring(0, Math.min(Long.BYTES, request.getValue().size()))));
    }

    @Override
    public void onError(Throwable failure) {
      // The client has disconnected, and there is no state to release.
    }

    @Override
    public void onCompleted() {
      responses.onCompleted();
    }
  }
}
