// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.codec;

import io.grpc.Attributes;
import io.grpc.Status;

/**
 * One end of an ordered stream of messages in both directions, with flow control. It is a whole
 * gRPC call, or one group's share of one. One thread at a time may write to it or close it.
 *
 * @param <T> the type of inbound messages
 */
public interface MessageStream<T> {
  /** Receives the events of a stream on its event loop. */
  interface Listener<T> {
    /** Called once both ends have started, with the largest message that the other end accepts. */
    default void onOpen(int remoteMessageBytesMax) {}

    /** Called with a message. The next one arrives only after a {@link MessageStream#request}. */
    void onMessage(T message);

    /** Called when the stream may have become ready. */
    void onReady();

    /** Called once, when either end has closed the stream or the connection is lost. */
    void onClose(Status status);

    /** Called if a caller has stopped sending without closing, which no Quorate process does. */
    default void onInputEnded() {}

    /** Called when the process at the other end of a monitored stream has missed its heartbeats. */
    default void onOverdue(long silentNanos) {}

    /** Called when an overdue process has sent a heartbeat. */
    default void onResumed() {}
  }

  /**
   * Opens or accepts the stream, and requests the first message. To reject it, close it instead.
   */
  void start(Listener<T> listener);

  /** Returns true if the stream can take a message without excessive buffering. */
  boolean isReady();

  /** Sends a message, whose arrays the caller may reuse afterwards. */
  void write(FrameStream message);

  /** Requests the next inbound message. Thread-safe. */
  void request();

  /** Ends the stream. Called at most once. */
  void close(Status status);

  /** Returns the addresses and the TLS session of the connection. */
  default Attributes attributes() {
    return Attributes.EMPTY;
  }

  /**
   * Returns true if the stream is open, and carries heartbeats that arrive on time. Thread-safe.
   */
  default boolean isMonitored() {
    return false;
  }
}
