// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.util.MutableHandlerRegistry;
import io.quorate.grpc.mux.SharedStreamAcceptor;
import io.quorate.node.config.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/** A gRPC server with a single streaming method that the test implements. */
public final class FakeServer implements AutoCloseable {
  private final Server server;
  private final List<ServerCall<?, ?>> calls = new CopyOnWriteArrayList<>();

  /**
   * Starts the server.
   *
   * @param onFrame called for each frame; it must request the next frame from the call
   */
  public <F> FakeServer(MethodDescriptor<F, F> method, BiConsumer<ServerCall<F, F>, F> onFrame) {
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(String.valueOf(method.getServiceName()));
    service.addMethod(
        method,
        (call, headers) -> {
          calls.add(call);
          call.sendHeaders(new Metadata());
          call.request(1);
          return new ServerCall.Listener<F>() {
            @Override
            public void onMessage(F frame) {
              onFrame.accept(call, frame);
            }
          };
        });
    var services = new MutableHandlerRegistry();
    services.addService(service.build());
    EventLoops loops = EventLoops.get();
    try {
      server =
          NettyServerBuilder.forAddress(
                  new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                  InsecureServerCredentials.create())
              .bossEventLoopGroup(loops.group())
              .workerEventLoopGroup(loops.group())
              .channelType(loops.serverChannelType())
              .directExecutor()
              .fallbackHandlerRegistry(new SharedStreamAcceptor(services, 16 << 20))
              .build()
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the server's listen address. */
  public Endpoint endpoint() {
    return new Endpoint("127.0.0.1", server.getPort());
  }

  /** Closes all streams with an error to simulate a crash. */
  public void breakStreams() {
    for (ServerCall<?, ?> call : calls) {
      call.close(Status.UNAVAILABLE.withDescription("broken by the test"), new Metadata());
    }
    calls.clear();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
