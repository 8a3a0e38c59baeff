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
 * Connections that the groups behind one port of this process have with other processes: one for
 * each address, whatever the number of groups. Whoever uses one shuts it when it is done; it ends
 * with the last of them. A broken one is lent to nobody any more.
 */
public final class SharedChannels {

  /** A connection and how many use it. */
  private static final class Shared {
    private final ManagedChannel channel;
    private int users;

    Shared(ManagedChannel channel) {
      this.channel = channel;
    }
  }

  private final @Nullable TlsFiles tls;
  private final int messageBytesMax;
  private final Map<Endpoint, Shared> open = new HashMap<>(); // guarded by this

  /**
   * None yet.
   *
   * @param tls null for plain text
   * @param messageBytesMax largest message accepted
   */
  public SharedChannels(@Nullable TlsFiles tls, int messageBytesMax) {
    this.tls = tls;
    this.messageBytesMax = messageBytesMax;
  }

  /** As {@link Channels#open}; what it opens may be in use by others already. */
  public void open(
      Endpoint endpoint, int attempt, Consumer<ManagedChannel> opened, Consumer<Status> failed) {
    ManagedChannel known = join(endpoint, null);
    if (known != null) {
      try {
        opened.accept(known);
      } catch (Throwable e) { // who waits for the connection must not wait for ever
        known.shutdownNow();
        failed.accept(Status.INTERNAL.withDescription(String.valueOf(e.getMessage())).withCause(e));
      }
      return;
    }
    Channels.open(
        endpoint,
        attempt,
        tls,
        null,
        messageBytesMax,
        channel -> {
          ManagedChannel lent = join(endpoint, channel);
          if (lent != null) {
            opened.accept(lent);
          }
        },
        failed);
  }

  /** Lends the connection to an address; the given one unless somebody else was quicker. */
  private synchronized @Nullable ManagedChannel join(
      Endpoint endpoint, @Nullable ManagedChannel made) {
    Shared shared = open.get(endpoint);
    if (shared == null) {
      if (made == null) {
        return null;
      }
      shared = new Shared(made);
      open.put(endpoint, shared);
    } else if (made != null) {
      made.shutdownNow();
    }
    shared.users++;
    return new Lent(endpoint, shared);
  }

  private synchronized void giveBack(Endpoint endpoint, Shared shared) {
    shared.users--;
    boolean broken = shared.channel.getState(false) != ConnectivityState.READY;
    if (shared.users == 0 || broken) {
      open.remove(endpoint, shared);
    }
    if (shared.users == 0) {
      shared.channel.shutdownNow();
    }
  }

  /** What one user sees of a connection: shut for this one only. */
  private final class Lent extends ManagedChannel {
    private final Endpoint endpoint;
    private final Shared shared;
    private final List<ClientCall<?, ?>> calls = new ArrayList<>();
    private boolean shut;

    Lent(Endpoint endpoint, Shared shared) {
      this.endpoint = endpoint;
      this.shared = shared;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      ClientCall<Q, R> call = shared.channel.newCall(method, options);
      synchronized (SharedChannels.this) {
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
      synchronized (SharedChannels.this) {
        if (shut) {
          return this;
        }
        shut = true;
      }
      calls.forEach(call -> call.cancel("the connection is no longer used", null));
      giveBack(endpoint, shared);
      return this;
    }

    @Override
    public boolean isShutdown() {
      synchronized (SharedChannels.this) {
        return shut;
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
