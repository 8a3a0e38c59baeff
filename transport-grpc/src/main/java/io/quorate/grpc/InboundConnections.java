// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ReflectiveChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ThreadPools;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the inbound connections of all ports in this process. Thread-safe.
 *
 * <p>Refusing connections at the limit would let idle ones lock out peers and clients. A new
 * connection therefore evicts the oldest one that is not protected. All peers are protected, and
 * authorized clients up to three quarters of the limit.
 */
public final class InboundConnections extends ServerTransportFilter {
  private static final Logger log = LoggerFactory.getLogger(InboundConnections.class);
  private static final Attributes.Key<Connection> KEY = Attributes.Key.create("quorate-connection");

  /** Always allowed, so that new connections have time for their handshakes. */
  private static final int EVICTABLE_MIN = 16;

  /** Half of the heap, at 64 KiB per connection. */
  private static final long EVICTABLE_MAX = Runtime.getRuntime().maxMemory() / (128 << 10);

  private static final long MEASURE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long WARN_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long ACCEPT_RETRY_MILLIS = 100;
  private static final ProcessResource<Executor> WORKER =
      new ProcessResource<>(owner -> ThreadPools.bounded(owner, "quorate-connections", 1));
  private static final InboundConnections PROCESS = new InboundConnections();

  private record Addresses(@Nullable SocketAddress local, @Nullable SocketAddress remote) {}

  private static final class Connection {
    final Channel channel;
    volatile boolean authorized;

    Connection(Channel channel) {
      this.channel = channel;
    }
  }

  private final Map<Addresses, Connection> open = new ConcurrentHashMap<>();

  // Guarded by this. A connection that is in neither set is being accepted or closed.
  private final SequencedSet<Connection> evictable = new LinkedHashSet<>();
  private final Set<Connection> kept = new HashSet<>();
  private long warnedNanos = System.nanoTime() - WARN_INTERVAL_NANOS;

  private volatile int limit = ConnectionBudget.measure(0);
  private volatile long measuredNanos = System.nanoTime();

  private InboundConnections() {}

  /** Applies the limit to a server, and sets its channel type. */
  public static void install(NettyServerBuilder server, EventLoops loops) {
    server.addTransportFilter(PROCESS).channelFactory(serverChannels(loops));
  }

  /** Returns a factory of listening sockets whose connections count towards the limit. */
  public static ChannelFactory<ServerChannel> serverChannels(EventLoops loops) {
    var channels = new ReflectiveChannelFactory<ServerChannel>(loops.serverChannelType());
    return () -> {
      ServerChannel channel = channels.newChannel();
      channel.pipeline().addFirst(PROCESS.new Acceptor(loops.resources()));
      return channel;
    };
  }

  /** Records that a connection has completed the handshake of a peer. */
  public static void onPeer(Attributes attributes) {
    Connection connection = attributes.get(KEY);
    if (connection != null) {
      PROCESS.authorize(connection, Integer.MAX_VALUE);
    }
  }

  /** Records that a caller on a connection has some permission. */
  public static void onAuthorizedClient(Attributes attributes) {
    Connection connection = attributes.get(KEY);
    if (connection != null && !connection.authorized) {
      PROCESS.authorize(connection, Math.max(EVICTABLE_MIN, PROCESS.limit / 4 * 3));
    }
  }

  /** Returns true if a peer or an authorized client has used a connection. */
  public static boolean isAuthorized(Attributes attributes) {
    Connection connection = attributes.get(KEY);
    return connection != null && connection.authorized;
  }

  private synchronized void authorize(Connection connection, int keptMax) {
    connection.authorized = true;
    if (kept.size() < keptMax && connection.channel.isOpen()) {
      evictable.remove(connection);
      kept.add(connection);
    }
  }

  @Override
  public Attributes transportReady(Attributes attributes) {
    Connection connection =
        open.get(
            new Addresses(
                attributes.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
    return connection == null ? attributes : attributes.toBuilder().set(KEY, connection).build();
  }

  private synchronized void onRegistered(Connection connection) {
    if (!kept.contains(connection)) {
      evictable.add(connection);
    }
  }

  private synchronized void onClosed(Addresses addresses, Connection connection) {
    open.remove(addresses, connection);
    evictable.remove(connection);
    kept.remove(connection);
  }

  private synchronized @Nullable Connection nextToEvict() {
    if (evictable.size() <= Math.max(EVICTABLE_MIN, Math.min(EVICTABLE_MAX, limit - kept.size()))) {
      return null;
    }
    warn(
        "closing old connections, because "
            + open.size()
            + " are open. Find the client that leaks them, or raise 'ulimit -n' and the heap size");
    return evictable.removeFirst();
  }

  private synchronized void warn(String text) {
    if (System.nanoTime() - warnedNanos >= WARN_INTERVAL_NANOS) {
      warnedNanos = System.nanoTime();
      log.warn(text);
    }
  }

  /** Sees the sockets that a port accepts before gRPC does. Confined to the port's event loop. */
  private final class Acceptor extends ChannelInboundHandlerAdapter {
    private final ProcessResources resources;

    Acceptor(ProcessResources resources) {
      this.resources = resources;
    }

    @Override
    public void channelRead(ChannelHandlerContext port, Object accepted) {
      Channel channel = (Channel) accepted;
      Connection connection = new Connection(channel);
      Addresses addresses = new Addresses(channel.localAddress(), channel.remoteAddress());
      open.put(addresses, connection);
      port.fireChannelRead(channel); // Assigns the event loop, without which it cannot be closed.
      onRegistered(connection);
      var _ = channel.closeFuture().addListener(closed -> onClosed(addresses, connection));
      if (port.channel().config().isAutoRead()) {
        enforceLimit(port);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext port, Throwable failure) {
      // Netty would report this through java.util.logging, which may need to open a file.
      warn("cannot accept a connection: " + failure.getMessage());
      port.channel().config().setAutoRead(false);
      var _ =
          port.executor()
              .schedule(() -> enforceLimit(port), ACCEPT_RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void enforceLimit(ChannelHandlerContext port) {
      if (open.size() <= EVICTABLE_MIN
          || System.nanoTime() - measuredNanos < MEASURE_INTERVAL_NANOS) {
        evict(port);
        return;
      }
      measuredNanos = System.nanoTime();
      var _ =
          CompletableFuture.runAsync(
                  () -> limit = ConnectionBudget.measure(open.size()), resources.get(WORKER))
              .whenCompleteAsync((measured, failure) -> evict(port), port.executor());
      port.channel().config().setAutoRead(false);
    }

    /** Accepts nothing until the surplus is closed, or accepting could outpace closing. */
    private void evict(ChannelHandlerContext port) {
      Connection oldest = nextToEvict();
      port.channel().config().setAutoRead(oldest == null);
      if (oldest != null) {
        var _ =
            oldest
                .channel
                .eventLoop()
                .submit(() -> abort(oldest.channel))
                .addListener(closed -> port.executor().execute(() -> evict(port)));
      }
    }
  }

  /** Bypasses the handlers for HTTP/2 and TLS, which would wait for the other side. */
  private static void abort(Channel channel) {
    ChannelHandlerContext first = channel.pipeline().firstContext();
    var _ = first == null ? channel.close() : first.close();
  }
}
