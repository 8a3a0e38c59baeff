// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.Attributes;
import io.grpc.Status;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.FrameStream;
import io.quorate.grpc.codec.MessageStream;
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
 */
final class VirtualStream implements MessageStream<Frame> {
  private static final Logger log = LoggerFactory.getLogger(VirtualStream.class);

  /** A sender may start a message while fewer bytes are undelivered. Part of the wire protocol. */
  static final int WINDOW_BYTES = 4 << 20;

  final SharedStream shared;
  final long number;
  volatile long lastMessageBytes;

  /** The position in the queue of a congested shared stream. Guarded by that stream. */
  long turnAtBytes;

  private final AtomicLong windowBytes = new AtomicLong(WINDOW_BYTES);
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile @Nullable Listener<Frame> listener;

  /** The group to which this side opens the stream, or null if the other side has opened it. */
  private final @Nullable String group;

  private final Queue<Packet.Data> inbound = new ArrayDeque<>(1); // guarded by this
  private long requested; // guarded by this
  private long inboundBytes;
  private long uncreditedBytes;

  VirtualStream(SharedStream shared, long number, @Nullable String group) {
    this.shared = shared;
    this.number = number;
    this.group = group;
  }

  @Override
  public void start(Listener<Frame> to) {
    listener = to;
    request();
    if (group == null) {
      shared.writer.write(PacketCodec.ACCEPT, number, new byte[0]);
      onAccepted();
    } else {
      shared.add(this);
      shared.writer.write(PacketCodec.OPEN, number, group.getBytes(StandardCharsets.US_ASCII));
    }
  }

  @Override
  public Attributes attributes() {
    return shared.attributes();
  }

  @Override
  public boolean isMonitored() {
    return !isEnded() && shared.isResponsive();
  }

  private boolean isEnded() {
    return ended.get();
  }

  @Override
  public boolean isReady() {
    return !isEnded() && windowBytes.get() > 0 && shared.isReadyFor(this);
  }

  @Override
  public void write(FrameStream body) {
    if (isEnded()) {
      return;
    }
    long bytes = (long) PacketCodec.HEADER_BYTES + body.available();
    if (bytes > shared.remoteMessageBytesMax) {
      // The receiver would close the shared stream, and disconnect the other groups too.
      close(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "a message of %s bytes exceeds the receiver's limit of %s bytes. Increase quorate.grpc.message"
                  .formatted(bytes, shared.remoteMessageBytesMax)));
      return;
    }
    windowBytes.addAndGet(-bytes);
    lastMessageBytes = bytes;
    shared.writer.write(PacketCodec.DATA, number, body);
  }

  @Override
  public synchronized void request() {
    if (requested == 0 && !inbound.isEmpty()) {
      shared.loop.execute(this::deliver);
    }
    requested++;
  }

  /** Ends the stream after the messages sent so far, and notifies the listeners on both sides. */
  @Override
  public void close(Status status) {
    if (!ended.getAndSet(true)) {
      shared.writer.write(PacketCodec.END, number, PacketCodec.encodeEnd(status));
      shared.loop.execute(() -> finish(status));
    }
  }

  void onEnd(Status status) {
    if (!ended.getAndSet(true)) {
      finish(status);
    }
  }

  private void finish(Status status) {
    shared.remove(this);
    synchronized (this) {
      inbound.clear();
    }
    Listener<Frame> to = listener;
    if (to != null) {
      runIsolated(() -> to.onClose(status));
    }
  }

  void onData(Packet.Data data) {
    if (inboundBytes >= WINDOW_BYTES) {
      close(
          Status.RESOURCE_EXHAUSTED.withDescription("the sender exceeded its flow control window"));
      return;
    }
    inboundBytes += data.bytes();
    synchronized (this) {
      inbound.add(data);
    }
    deliver();
  }

  private void deliver() {
    for (Packet.Data data = nextRequested(); data != null; data = nextRequested()) {
      inboundBytes -= data.bytes();
      uncreditedBytes += data.bytes();
      if (uncreditedBytes >= WINDOW_BYTES / 8) {
        shared.writer.write(PacketCodec.CREDIT, number, PacketCodec.encodeLong(uncreditedBytes));
        uncreditedBytes = 0;
      }
      Frame message = data.message();
      runIsolated(() -> Objects.requireNonNull(listener).onMessage(message));
    }
  }

  private synchronized Packet.@Nullable Data nextRequested() {
    if (requested == 0 || inbound.isEmpty() || isEnded()) {
      return null;
    }
    requested--;
    return inbound.remove();
  }

  void onCredit(long bytes) {
    if (windowBytes.getAndAdd(bytes) <= 0) {
      notifyListener(Listener::onReady);
    }
  }

  void onAccepted() {
    notifyListener(to -> to.onOpen(shared.remoteMessageBytesMax));
  }

  void notifyListener(Consumer<Listener<Frame>> event) {
    Listener<Frame> to = listener;
    if (to != null && !isEnded()) {
      runIsolated(() -> event.accept(to));
    }
  }

  /** Runs a group's code. If that throws, only this stream ends. */
  void runIsolated(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) {
      log.error("closing a stream because its listener failed", e);
      close(Status.INTERNAL.withDescription("the stream's listener failed").withCause(e));
    }
  }
}
