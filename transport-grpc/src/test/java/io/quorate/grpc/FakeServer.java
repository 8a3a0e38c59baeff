// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.util.MutableHandlerRegistry;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.FrameStream;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.mux.StreamAcceptor;
import io.quorate.node.config.Endpoint;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A gRPC server whose streams never read more than the handshake. */
public final class FakeServer implements AutoCloseable {
  private final List<MessageStream<Frame>> streams = new CopyOnWriteArrayList<>();
  private final Server server;

  /**
   * Starts the server.
   *
   * @param reply returns the response to a handshake, or null for none
   */
  public FakeServer(Supplier<@Nullable FrameStream> reply) throws IOException {
    var acceptor =
        new StreamAcceptor(
            TestConfig.LOOPS,
            new MutableHandlerRegistry(),
            (_, stream, _) -> accept(stream, reply),
            80 << 20);
    server =
        TestNetwork.bareServer(0, InsecureServerCredentials.create())
            .fallbackHandlerRegistry(acceptor)
            .build()
            .start();
  }

  private void accept(MessageStream<Frame> stream, Supplier<@Nullable FrameStream> reply) {
    streams.add(stream);
    stream.start(
        new MessageStream.Listener<>() {
          @Override
          public void onMessage(Frame frame) {
            Optional.ofNullable(reply.get()).ifPresent(stream::write);
          }

          @Override
          public void onReady() {}

          @Override
          public void onClose(Status status) {}
        });
  }

  /** Returns the server's listen address. */
  public Endpoint endpoint() {
    return new Endpoint("127.0.0.1", server.getPort());
  }

  /** Closes all streams with an error to simulate a crash. */
  public void breakStreams() {
    streams.forEach(
        stream -> stream.close(Status.UNAVAILABLE.withDescription("broken by the test")));
    streams.clear();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
