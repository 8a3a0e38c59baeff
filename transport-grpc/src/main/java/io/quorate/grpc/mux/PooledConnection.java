// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * A connection that several groups use. They share its streams, unless it has a single client.
 *
 * <p>All methods except {@link #newCall} must be called on the connection's event loop.
 */
final class PooledConnection extends Channel {
  /** How the connection carries new calls. */
  enum Mode {
    /** The server has not been asked for shared streams. */
    UNDECIDED,
    NEGOTIATING,
    SHARED
  }

  /** The retries of about three seconds. */
  private static final int REJECTIONS_MAX = 256;

  private static final long BORROW_GRACE_NANOS = 1_000_000_000;

  private final ManagedChannel channel;
  private final List<SharedStreamDialer<?>> streams = new CopyOnWriteArrayList<>();
  private volatile Mode mode = Mode.UNDECIDED;
  private boolean forClients;
  private int users;
  private int acceptedUsers;
  private int rejections;

  PooledConnection(ManagedChannel channel) {
    this.channel = channel;
  }

  Mode mode() {
    return mode;
  }

  /**
   * Opens the shared streams.
   *
   * @param onShared called when the server has accepted the streams
   * @param onBroken called at least once if the streams cannot be opened, or the connection ends
   */
  void negotiate(ConnectionTarget target, Runnable onShared, Consumer<Status> onBroken) {
    mode = Mode.NEGOTIATING;
    forClients = !target.peer();
    Runnable onAccepted =
        () -> {
          if (streams.stream().allMatch(SharedStreamDialer::isAccepted)) {
            mode = Mode.SHARED;
            onShared.run();
          }
        };
    Consumer<Status> onEnded =
        status -> {
          onBroken.accept(status);
          streams.forEach(stream -> stream.end(status));
        };
    if (target.peer()) {
      streams.add(
          new SharedStreamDialer<>(channel, GrpcMethodDescriptors.EXCHANGE, onAccepted, onEnded));
      streams.add(
          new SharedStreamDialer<>(channel, GrpcMethodDescriptors.PRIORITY, onAccepted, onEnded));
    } else {
      streams.add(
          new SharedStreamDialer<>(channel, GrpcMethodDescriptors.CALLS, onAccepted, onEnded));
    }
    streams.forEach(stream -> stream.start(target.messageBytesMax()));
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    if (mode == Mode.SHARED) {
      for (SharedStreamDialer<?> stream : streams) {
        ClientCall<Q, R> call = stream.newCall(method);
        if (call != null) {
          return call;
        }
      }
    }
    return channel.newCall(method, options);
  }

  @Override
  public String authority() {
    return channel.authority();
  }

  boolean isConnected() {
    return channel.getState(false) == ConnectivityState.READY;
  }

  void retain() {
    users++;
  }

  void onAccepted() {
    acceptedUsers++;
    rejections = 0;
  }

  void release(boolean accepted) {
    users--;
    if (accepted) {
      acceptedUsers--;
    } else if (acceptedUsers == 0) {
      rejections++;
    }
  }

  /**
   * Returns true if no group gets through its handshake, as when another process has taken the IP
   * address. The retries of many groups overlap, so the connection would never close as unused.
   */
  boolean rejectsAll() {
    return rejections >= REJECTIONS_MAX;
  }

  boolean isUnused() {
    return users == 0;
  }

  void closeIfUnused() {
    if (!isUnused()) {
      return;
    }
    if (forClients && mode == Mode.SHARED) {
      // Let the short calls that have borrowed this connection start and finish.
      streams.forEach(stream -> stream.end(Status.CANCELLED.withDescription("closing")));
      EventLoops.get().scheduleHere(channel::shutdown, BORROW_GRACE_NANOS);
    } else {
      channel.shutdownNow();
    }
  }
}
