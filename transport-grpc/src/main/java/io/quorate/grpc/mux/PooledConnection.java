// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.api.GroupId;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.GroupHeader;
import io.quorate.grpc.codec.MessageLimit;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.StreamType;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A connection that several groups use. They share its streams, unless it has a single client.
 *
 * <p>All methods except {@link #channel} and {@link #mode} must be called on the connection's event
 * loop.
 */
final class PooledConnection {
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
  private static final Status NOT_THE_DIALER =
      Status.UNIMPLEMENTED.withDescription("only the dialer may open streams");

  private final EventLoops loops;
  private final ManagedChannel channel;
  private final ConnectionTarget target;
  private final Map<StreamType, SharedStream> streams = new EnumMap<>(StreamType.class);
  private volatile Mode mode = Mode.UNDECIDED;
  private int users;
  private int acceptedUsers;
  private int rejections;

  PooledConnection(EventLoops loops, ManagedChannel channel, ConnectionTarget target) {
    this.loops = loops;
    this.target = target;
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
  void negotiate(Runnable onShared, Consumer<Status> onBroken) {
    mode = Mode.NEGOTIATING;
    for (StreamType type :
        target.peer()
            ? List.of(StreamType.PEER, StreamType.PRIORITY)
            : List.of(StreamType.CLIENT)) {
      var call =
          new DialedCall<>(
              channel,
              type.sharedMethod(),
              in -> PacketCodec.parse(type, in),
              MessageLimit.headers(target.messageBytesMax()));
      streams.put(
          type,
          new SharedStream(
              type, call, loops, loops.serial(), (stream, _) -> stream.close(NOT_THE_DIALER)));
    }
    Runnable onOpened =
        () -> {
          if (streams.values().stream().allMatch(SharedStream::isOpen)) {
            mode = Mode.SHARED;
            onShared.run();
          }
        };
    streams
        .values()
        .forEach(stream -> stream.start(onOpened, onBroken.andThen(this::closeStreams)));
  }

  private void closeStreams(Status status) {
    streams.values().forEach(stream -> stream.close(status));
  }

  /** Returns a stream that has not been started, to a group or to any group if it is null. */
  MessageStream<Frame> newStream(StreamType type, @Nullable GroupId group) {
    if (mode == Mode.SHARED) {
      return Objects.requireNonNull(streams.get(type)).newStream(group);
    }
    Metadata headers = GroupHeader.of(group);
    headers.merge(MessageLimit.headers(target.messageBytesMax()));
    return new DialedCall<>(channel, type.method(), type::parse, headers);
  }

  Channel channel() {
    return channel;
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
    if (!target.peer() && mode == Mode.SHARED) {
      // Let the short calls that have borrowed this connection start and finish.
      closeStreams(Status.CANCELLED.withDescription("closing"));
      loops.scheduleHere(channel::shutdown, BORROW_GRACE_NANOS);
    } else {
      channel.shutdownNow();
    }
  }
}
