// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.rehearsal;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.local.LocalAddress;
import io.grpc.netty.shaded.io.netty.channel.local.LocalChannel;
import io.grpc.netty.shaded.io.netty.channel.local.LocalIoHandler;
import io.grpc.netty.shaded.io.netty.channel.local.LocalServerChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.codec.PeerFrame;
import io.quorate.grpc.codec.QuorateMethods;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Breaks a connection in memory, before one to a leader breaks. Until gRPC tells that a stream is
 * over it runs much code that nothing else needs, and the JVM would load and link all that while
 * the group has no leader. No port is opened.
 */
public final class BreakRehearsal {
  private static final Logger log = LoggerFactory.getLogger(BreakRehearsal.class);
  private static final AtomicBoolean PLANNED = new AtomicBoolean();

  /** A start has enough to do, and a command that ends sooner has no use for it. */
  private static final long DELAY_NANOS = 1_000_000_000;

  private static final int PATIENCE_SECONDS = 30;

  /** How the system tells that the other process is gone. */
  enum Break {
    /** It had read all that came. */
    END,
    /** It had not. */
    RESET
  }

  private final CompletableFuture<Channel> connection = new CompletableFuture<>();
  private final CompletableFuture<Void> accepted = new CompletableFuture<>();
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
  private final CompletableFuture<Status> closed = new CompletableFuture<>();

  private BreakRehearsal() {}

  /** Plays soon, on a thread of its own, once in the life of this process. */
  public static void plan() {
    if (!PLANNED.getAndSet(true)) {
      Thread player =
          Thread.ofPlatform().name("quorate-rehearsal").daemon().unstarted(BreakRehearsal::playAll);
      var unused = EventLoops.shared().schedule(player::start, DELAY_NANOS);
    }
  }

  private static void playAll() {
    try {
      for (Break how : Break.values()) {
        Status unused = play(how);
      }
      var unused = TcpInfoRehearsal.play();
    } catch (IOException
        | ReflectiveOperationException
        | RuntimeException
        | Error e) { // it is only a rehearsal
      log.debug("the rehearsal failed", e);
    }
  }

  /**
   * Opens a stream, breaks its connection, and waits until both sides know.
   *
   * @return what the side that dialled was told
   */
  static Status play(Break how) throws IOException {
    EventLoopGroup loop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("quorate-rehearsal", true), LocalIoHandler.newFactory());
    try {
      return new BreakRehearsal().play(how, loop);
    } finally {
      var unused = loop.shutdownGracefully(1, PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
  }

  private Status play(Break how, EventLoopGroup loop) throws IOException {
    LocalAddress address = new LocalAddress(BreakRehearsal.class);
    Server server = listen(address, loop);
    ManagedChannel channel = dial(address, loop);
    try {
      channel
          .newCall(QuorateMethods.EXCHANGE, CallOptions.DEFAULT)
          .start(new Dialling(), new Metadata());
      await(accepted);
      Channel line = await(connection);
      loop.execute(() -> {
        if (how == Break.RESET) {
          line.pipeline().fireExceptionCaught(new IOException("Connection reset by peer"));
        } else {
          line.unsafe().close(line.voidPromise()); // below HTTP/2, which would say goodbye
        }
      });
      await(cancelled);
      return await(closed);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private Server listen(LocalAddress address, EventLoopGroup loop) throws IOException {
    return NettyServerBuilder.forAddress(address)
        .bossEventLoopGroup(loop)
        .workerEventLoopGroup(loop)
        .channelType(LocalServerChannel.class)
        .directExecutor()
        .addService(
            ServerServiceDefinition.builder(QuorateMethods.PEER_SERVICE)
                .addMethod(QuorateMethods.EXCHANGE, new Accepting())
                .build())
        .build()
        .start();
  }

  private ManagedChannel dial(LocalAddress address, EventLoopGroup loop) {
    return NettyChannelBuilder.forAddress(address, InsecureChannelCredentials.create())
        .overrideAuthority("rehearsal")
        .eventLoopGroup(loop)
        .channelFactory(
            () -> {
              Channel made = new LocalChannel();
              connection.complete(made);
              return made;
            },
            LocalAddress.class)
        .directExecutor()
        .offloadExecutor(Runnable::run)
        .disableRetry()
        .build();
  }

  private static <T> T await(CompletableFuture<T> step) {
    return step.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
  }

  private final class Dialling extends ClientCall.Listener<PeerFrame> {
    @Override
    public void onHeaders(Metadata headers) {
      accepted.complete(null);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      closed.complete(status);
    }
  }

  private final class Accepting extends ServerCall.Listener<PeerFrame>
      implements ServerCallHandler<PeerFrame, PeerFrame> {
    @Override
    public ServerCall.Listener<PeerFrame> startCall(
        ServerCall<PeerFrame, PeerFrame> call, Metadata headers) {
      call.sendHeaders(new Metadata());
      return this;
    }

    @Override
    public void onCancel() {
      cancelled.complete(null);
    }
  }
}
