// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A pool of outbound connections for the groups that share a port, with one connection per remote
 * address. Connections are reference-counted: each user shuts down its own handle, and the last one
 * closes the connection. If a connection is broken when a handle is released, it is not reused.
 */
public final class ChannelPool {

  /** A connection and its reference count. */
  private static final class PooledChannel {
    private final ManagedChannel channel;
    private int referenceCount;

    PooledChannel(ManagedChannel channel) {
      this.channel = channel;
    }
  }

  private final @Nullable TlsFiles tls;
  private final int messageBytesMax;
  private final Map<Endpoint, PooledChannel> open = new HashMap<>(); // guarded by this

  /**
   * Creates an empty pool.
   *
   * @param tls the TLS files, or null for plaintext
   * @param messageBytesMax the maximum inbound message size
   */
  public ChannelPool(@Nullable TlsFiles tls, int messageBytesMax) {
    this.tls = tls;
    this.messageBytesMax = messageBytesMax;
  }

  /** Like {@link GrpcChannelFactory#open}, but reuses an existing connection if there is one. */
  public void open(
      Endpoint endpoint,
      int attempt,
      Consumer<ManagedChannel> onOpened,
      Consumer<Status> onFailure) {
    ManagedChannel known = acquire(endpoint, null);
    if (known != null) {
      try {
        onOpened.accept(known);
      } catch (Throwable e) {
        // Report every failure, or the caller would wait forever.
        known.shutdownNow();
        onFailure.accept(
            Status.INTERNAL.withDescription(String.valueOf(e.getMessage())).withCause(e));
      }
      return;
    }
    GrpcChannelFactory.open(
        endpoint,
        attempt,
        tls,
        null,
        messageBytesMax,
        channel -> {
          ManagedChannel handle = acquire(endpoint, channel);
          if (handle != null) {
            onOpened.accept(handle);
          }
        },
        onFailure);
  }

  /**
   * Returns a handle to the pooled connection for an endpoint. If the pool has no such connection,
   * the channel {@code newChannel} is added to it. Returns null if neither is available.
   */
  private synchronized @Nullable ManagedChannel acquire(
      Endpoint endpoint, @Nullable ManagedChannel newChannel) {
    PooledChannel shared = open.get(endpoint);
    if (shared == null) {
      if (newChannel == null) {
        return null;
      }
      shared = new PooledChannel(newChannel);
      open.put(endpoint, shared);
    } else if (newChannel != null) {
      newChannel.shutdownNow();
    }
    shared.referenceCount++;
    return new ChannelHandle(endpoint, shared);
  }

  private synchronized void release(Endpoint endpoint, PooledChannel shared) {
    shared.referenceCount--;
    boolean broken = shared.channel.getState(false) != ConnectivityState.READY;
    if (shared.referenceCount == 0 || broken) {
      open.remove(endpoint, shared);
    }
    if (shared.referenceCount == 0) {
      shared.channel.shutdownNow();
    }
  }

  /** A handle to a shared connection. Shutting it down does not affect other handles. */
  private final class ChannelHandle extends ManagedChannel {
    private final Endpoint endpoint;
    private final PooledChannel shared;
    private final List<ClientCall<?, ?>> calls = new ArrayList<>();
    private boolean shutdown;

    ChannelHandle(Endpoint endpoint, PooledChannel shared) {
      this.endpoint = endpoint;
      this.shared = shared;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      ClientCall<Q, R> call = shared.channel.newCall(method, options);
      synchronized (ChannelPool.this) {
        calls.add(call);
      }
      return call;
    }

    @Override
    public String authority() {
      return shared.channel.authority();
    }

    @Override
    public ManagedChannel shutdown() {
      return shutdownNow();
    }

    @Override
    public ManagedChannel shutdownNow() {
      synchronized (ChannelPool.this) {
        if (shutdown) {
          return this;
        }
        shutdown = true;
      }
      calls.forEach(call -> call.cancel("the connection is no longer used", null));
      release(endpoint, shared);
      return this;
    }

    @Override
    public boolean isShutdown() {
      synchronized (ChannelPool.this) {
        return shutdown;
      }
    }

    @Override
    public boolean isTerminated() {
      return isShutdown();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return isShutdown();
    }
  }
}
