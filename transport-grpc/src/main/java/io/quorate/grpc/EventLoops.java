// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SelectStrategyFactory;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadEventLoop;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollChannelOption;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.util.ResourceLeakDetector;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.quorate.core.runtime.BusyPoller;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.sleep.CongestionDetector;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.slf4j.LoggerFactory;

/**
 * The I/O threads shared by all servers and clients of a {@link ProcessResources}. They are daemon
 * threads that are created on first use. This module's callbacks run on them and must not block.
 */
public final class EventLoops {
  private static final int BATCH_SIZE = 64;
  private static final long BATCH_PAUSE_NANOS = 1_000_000;
  private static final long UNSENT_BYTES = 128 << 10;
  private static final String SHADED = "io.grpc.netty.shaded.io.netty.";

  /**
   * The logger to which gRPC writes a stack trace for every invalid inbound connection. It is held
   * in a field because java.util.logging loses the level of an unreferenced logger.
   */
  private static final Logger CONNECTION_LOGGER =
      Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerTransport.connections");

  /** The logger to which gRPC writes a stack trace for every call that a client leaves unread. */
  private static final Logger STREAM_LOGGER =
      Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler");

  private static final ProcessResource<EventLoops> INSTANCE =
      new ProcessResource<>(EventLoops::create, EventLoops::shutDown);

  private final CongestionDetector congestion = new CongestionDetector();
  private final boolean usesHeap = HeapAllocator.isNeeded();
  private final ProcessResources resources;
  private final EventLoopGroup group;
  private final Class<? extends Channel> channelType;
  private final Class<? extends ServerChannel> serverChannelType;

  // Use deprecated Netty APIs, because their replacements require Netty 4.2, which gRPC bundles
  // only since version 1.83.
  @SuppressWarnings("deprecation")
  private EventLoops(ProcessResources resources) {
    this.resources = resources;
    int threads = Math.clamp(resources.processors() / 2, 2, 4);
    ThreadFactory factory = resources.own(new DefaultThreadFactory("quorate-grpc", true));
    SelectStrategyFactory strategies =
        () -> new PollingSelectStrategy(new BusyPoller(resources), this::hasTasksHere);
    if (!usesHeap && Epoll.isAvailable()) {
      group = new EpollEventLoopGroup(threads, factory, strategies);
      channelType = EpollSocketChannel.class;
      serverChannelType = EpollServerSocketChannel.class;
    } else {
      group = new NioEventLoopGroup(threads, factory, SelectorProvider.provider(), strategies);
      channelType = NioSocketChannel.class;
      serverChannelType = NioServerSocketChannel.class;
    }
  }

  /** Returns the loops of an owner. */
  public static EventLoops of(ProcessResources owner) {
    return owner.get(INSTANCE);
  }

  /** Returns the owner of these loops, which also has the threads for work that may block. */
  public ProcessResources resources() {
    return resources;
  }

  /**
   * Returns the options for a connection. With epoll, they limit the amount of unsent data in the
   * kernel's send buffer, because priority messages have to wait behind that data.
   */
  public Map<ChannelOption<Object>, Object> options() {
    if (usesHeap) {
      return option(ChannelOption.ALLOCATOR, HeapAllocator.INSTANCE);
    }
    return channelType == EpollSocketChannel.class
        ? option(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES)
        : Map.of();
  }

  @SuppressWarnings("unchecked") // The value has the type of its option.
  private static <T> Map<ChannelOption<Object>, Object> option(ChannelOption<T> option, T value) {
    return Map.of((ChannelOption<Object>) option, value);
  }

  /** Returns the detector for the connections that share these threads. */
  public CongestionDetector congestion() {
    return congestion;
  }

  /** Returns the event loop group, for gRPC's builders. */
  public EventLoopGroup group() {
    return group;
  }

  /** Returns the socket channel type that matches the event loops. */
  public Class<? extends Channel> channelType() {
    return channelType;
  }

  /** Returns the server socket channel type that matches the event loops. */
  public Class<? extends ServerChannel> serverChannelType() {
    return serverChannelType;
  }

  /**
   * Returns the caller's event loop, or the whole group if the caller is not on one. Calling this
   * from a connection's callback keeps further work for that connection on the same thread.
   */
  public Executor current() {
    return currentOrAll();
  }

  private boolean hasTasksHere() {
    return currentOrAll() instanceof SingleThreadEventLoop loop && loop.pendingTasks() > 0;
  }

  /** Like {@link #current}, for gRPC's builders. */
  EventLoopGroup currentOrAll() {
    for (EventExecutor each : group) {
      if (each.inEventLoop()) {
        return (EventLoopGroup) each;
      }
    }
    return group;
  }

  /**
   * Returns the caller's event loop, or any one loop. It discards tasks after {@link #shutDown}.
   */
  public Executor serial() {
    return discardingAfterShutdown(currentOrAll().next());
  }

  /** Returns the event loops in turn. They discard tasks after {@link #shutDown}. */
  public Executor next() {
    return discardingAfterShutdown(group.next());
  }

  private static Executor discardingAfterShutdown(EventExecutor loop) {
    return task -> {
      try {
        loop.execute(task);
      } catch (RejectedExecutionException e) {
        if (!loop.isShuttingDown()) {
          throw e;
        }
      }
    };
  }

  /** Runs a short task on the caller's event loop after a delay. */
  public void scheduleHere(Runnable task, long delayNanos) {
    if (!group.isShuttingDown()) {
      var _ = currentOrAll().schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }
  }

  /**
   * Applies an action to all items on the caller's event loop. The first batch is handled at once.
   * The loop serves its sockets between batches, so that thousands of groups do not delay
   * heartbeats.
   */
  public <T> void forEachInBatches(List<T> items, Consumer<T> action) {
    int end = Math.min(items.size(), BATCH_SIZE);
    for (T item : items.subList(0, end)) {
      try {
        action.accept(item);
      } catch (Throwable e) { // The other groups would otherwise wait forever.
        LoggerFactory.getLogger(EventLoops.class).error("a connection callback failed", e);
      }
    }
    if (end < items.size()) {
      scheduleHere(
          () -> forEachInBatches(items.subList(end, items.size()), action), BATCH_PAUSE_NANOS);
    }
  }

  /**
   * Waits until closed sockets have released their addresses. With NIO, that happens only when the
   * loop next polls its selector, which it does before it runs a newly scheduled task.
   */
  public void awaitClosedSockets(long timeoutMillis) {
    for (EventExecutor loop : group) {
      if (!loop.inEventLoop() && !loop.isShuttingDown()) {
        var _ =
            loop.schedule(() -> {}, 1, TimeUnit.MILLISECONDS).awaitUninterruptibly(timeoutMillis);
      }
    }
  }

  /** Runs a short task on an event loop after a delay. */
  public ScheduledFuture<?> schedule(Runnable task, long delayNanos) {
    return group.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
  }

  /** Sets Netty's native library properties first, because Netty reads them only once. */
  private static EventLoops create(ProcessResources owner) {
    if (!canLoadNativeWithoutWarning()) {
      // Keep Netty from loading its native libraries, which would trigger JVM warnings.
      setIfAbsent(SHADED + "transport.noNative");
      setIfAbsent(SHADED + "handler.ssl.noOpenSsl");
    }
    if (System.getProperty(SHADED + "leakDetection.level") == null) {
      // Netty would record a stack trace for every 128th buffer. Only gRPC uses this copy of Netty.
      ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }
    if (CONNECTION_LOGGER.getLevel() == null) {
      CONNECTION_LOGGER.setLevel(Level.WARNING);
    }
    if (STREAM_LOGGER.getFilter() == null) {
      STREAM_LOGGER.setFilter(entry ->
          !(entry.getThrown() instanceof Http2Exception e
              && e.error() == Http2Error.STREAM_CLOSED));
    }
    return new EventLoops(owner);
  }

  private static void setIfAbsent(String property) {
    if (System.getProperty(property) == null) {
      System.setProperty(property, "true");
    }
  }

  /** Returns true if native libraries can be loaded without a JVM warning. */
  private static boolean canLoadNativeWithoutWarning() {
    return Epoll.class.getModule().isNativeAccessEnabled();
  }

  /**
   * Stops the event loop threads permanently. Call this just before the process exits, because the
   * JVM otherwise waits 300 ms for threads that are blocked in native code.
   */
  public void shutDown() {
    var _ =
        group
            .shutdownGracefully(0, 0, TimeUnit.MILLISECONDS)
            .awaitUninterruptibly(100, TimeUnit.MILLISECONDS);
  }
}
