// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.Attributes;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.grpc.codec.FrameStream;
import io.quorate.grpc.codec.GroupHeader;
import io.quorate.grpc.codec.MessageLimit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One group's share of a {@link SharedStream}. It has its own flow control window, so a group that
 * stops reading blocks only its own sender. The methods named {@code on...} and the listener run on
 * the event loop. Any thread may call the others.
 *
 * <p>The dialing side uses this class as its gRPC call. The accepting side wraps it in a {@link
 * VirtualServerCall}.
 */
final class VirtualStream<T> extends ClientCall<T, T> implements ProcessMonitor {
  private static final Logger log = LoggerFactory.getLogger(VirtualStream.class);

  /** A sender may start a message while fewer bytes are undelivered. Part of the wire protocol. */
  static final int WINDOW_BYTES = 4 << 20;

  final SharedStream<T> shared;
  final long number;
  volatile long lastMessageBytes;

  /** The position in the queue of a congested shared stream. Guarded by that stream. */
  long turnAtBytes;

  private final AtomicLong windowBytes = new AtomicLong(WINDOW_BYTES);
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile Listener<T> listener = new Listener<>() {};
  private volatile @Nullable Observer observer;

  private final Queue<Packet.Data<T>> inbound = new ArrayDeque<>(1); // guarded by this
  private long requested; // guarded by this
  private long inboundBytes;
  private long uncreditedBytes;

  VirtualStream(SharedStream<T> shared, long number) {
    this.shared = shared;
    this.number = number;
  }

  @Override
  public void start(Listener<T> listener, Metadata headers) {
    listen(listener);
    shared.add(this);
    String group = Objects.toString(GroupHeader.read(headers), "");
    shared.writer.write(PacketCodec.OPEN, number, group.getBytes(StandardCharsets.US_ASCII));
  }

  void listen(Listener<T> listener) {
    this.listener = listener;
  }

  @Override
  public Attributes getAttributes() {
    return shared.attributes;
  }

  @Override
  public void observe(Observer observer) {
    this.observer = observer;
  }

  boolean isEnded() {
    return ended.get();
  }

  @Override
  public boolean isResponsive() {
    return !isEnded() && shared.isResponsive();
  }

  @Override
  public boolean isReady() {
    return !isEnded() && windowBytes.get() > 0 && shared.isReadyFor(this);
  }

  @Override
  public void sendMessage(T message) {
    if (isEnded()) {
      return;
    }
    FrameStream body = (FrameStream) shared.method.streamRequest(message);
    long bytes = (long) PacketCodec.HEADER_BYTES + body.available();
    if (bytes > shared.remoteMessageBytesMax) {
      // The receiver would close the shared stream, and disconnect the other groups too.
      end(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "a message of %s bytes exceeds the receiver's limit of %s bytes. Increase quorate.grpc.message"
                  .formatted(bytes, shared.remoteMessageBytesMax)),
          new Metadata());
      return;
    }
    windowBytes.addAndGet(-bytes);
    lastMessageBytes = bytes;
    shared.writer.write(PacketCodec.DATA, number, body);
  }

  @Override
  public synchronized void request(int messages) {
    if (requested == 0 && !inbound.isEmpty()) {
      shared.loop.execute(this::deliver);
    }
    requested += messages;
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    end(Status.CANCELLED.withDescription(message).withCause(cause), new Metadata());
  }

  @Override
  public void halfClose() {
    // The servers respond to a half-close by ending the call, so this skips a round trip.
    end(Status.OK, new Metadata());
  }

  /** Ends the stream after the messages sent so far, and notifies the listeners on both sides. */
  void end(Status status, Metadata trailers) {
    if (!ended.getAndSet(true)) {
      shared.writer.write(PacketCodec.END, number, PacketCodec.encodeEnd(status, trailers));
      shared.loop.execute(() -> finish(status, trailers));
    }
  }

  void onEnd(Status status, Metadata trailers) {
    if (!ended.getAndSet(true)) {
      finish(status, trailers);
    }
  }

  private void finish(Status status, Metadata trailers) {
    shared.remove(this);
    synchronized (this) {
      inbound.clear();
    }
    runIsolated(() -> listener.onClose(status, trailers));
  }

  void onData(Packet.Data<T> data) {
    if (inboundBytes >= WINDOW_BYTES) {
      end(
          Status.RESOURCE_EXHAUSTED.withDescription("the sender exceeded its flow control window"),
          new Metadata());
      return;
    }
    inboundBytes += data.bytes();
    synchronized (this) {
      inbound.add(data);
    }
    deliver();
  }

  private void deliver() {
    for (Packet.Data<T> data = nextRequested(); data != null; data = nextRequested()) {
      inboundBytes -= data.bytes();
      uncreditedBytes += data.bytes();
      if (uncreditedBytes >= WINDOW_BYTES / 8) {
        shared.writer.write(PacketCodec.CREDIT, number, PacketCodec.encodeLong(uncreditedBytes));
        uncreditedBytes = 0;
      }
      T message = data.message();
      runIsolated(() -> listener.onMessage(message));
    }
  }

  private synchronized Packet.@Nullable Data<T> nextRequested() {
    if (requested == 0 || inbound.isEmpty() || isEnded()) {
      return null;
    }
    requested--;
    return inbound.remove();
  }

  void onCredit(long bytes) {
    if (windowBytes.getAndAdd(bytes) <= 0) {
      onReady();
    }
  }

  void onAccepted() {
    runIsolated(() -> listener.onHeaders(MessageLimit.headers(shared.remoteMessageBytesMax)));
  }

  void onReady() {
    if (!isEnded()) {
      runIsolated(listener::onReady);
    }
  }

  void notifyObserver(Consumer<Observer> notification) {
    Observer known = observer;
    if (known != null && !isEnded()) {
      runIsolated(() -> notification.accept(known));
    }
  }

  /** Runs a group's code. If that throws, only this stream ends. */
  void runIsolated(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) {
      log.error("closing a stream because its listener failed", e);
      end(
          Status.INTERNAL.withDescription("the stream's listener failed").withCause(e),
          new Metadata());
    }
  }
}
