// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.core.sleep.CongestionDetector;
import io.quorate.core.sleep.ProcessFailureDetector;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.MessageStream;
import io.quorate.grpc.codec.FrameStream;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.MessageLimit;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of a gRPC stream that carries the virtual streams of many groups. Inbound packets and all
 * callbacks are handled on the connection's event loop. Any thread may send.
 *
 * <p>There is no send queue. While gRPC's buffer is full, messages stay in the bounded queues of
 * their groups, which then take turns.
 */
final class SharedStream<T> {
  private static final Logger log = LoggerFactory.getLogger(SharedStream.class);

  /** The number of bytes that gRPC may buffer before the stream is no longer ready. */
  static final int READY_BELOW_BYTES = 256 << 10;

  final MethodDescriptor<T, T> method;
  final Attributes attributes;
  final Executor loop;
  final PacketWriter writer;
  final int remoteMessageBytesMax;
  private final MessageStream<InputStream> call;

  /** Starts or ends a virtual stream that the other side has opened to a group. */
  private final BiConsumer<VirtualStream<T>, String> acceptor;

  private final Map<Long, VirtualStream<T>> streams = new ConcurrentHashMap<>();
  private final NavigableSet<VirtualStream<T>> waiting = // guarded by this
      new TreeSet<>(
          Comparator.<VirtualStream<T>>comparingLong(stream -> stream.turnAtBytes)
              .thenComparingLong(stream -> stream.number));
  private final AtomicLong sentBytes = new AtomicLong();
  private final ProcessFailureDetector detector = new ProcessFailureDetector(System.nanoTime());
  private volatile boolean responsive;
  private volatile @Nullable Status endStatus;

  SharedStream(
      MethodDescriptor<T, T> method,
      MessageStream<InputStream> call,
      BiConsumer<VirtualStream<T>, String> acceptor,
      Attributes attributes,
      Metadata remoteHeaders,
      Executor loop) {
    this.method = method;
    this.call = call;
    this.acceptor = acceptor;
    this.attributes = attributes;
    this.loop = loop;
    remoteMessageBytesMax = MessageLimit.read(remoteHeaders);
    writer = new PacketWriter(this::write, loop, remoteMessageBytesMax);
  }

  /** Starts the heartbeats if this is the priority stream, where no entries can delay them. */
  void start() {
    if (method.equals(GrpcMethodDescriptors.PRIORITY)) {
      responsive = true;
      heartbeat();
    }
  }

  private void heartbeat() {
    if (endStatus != null) {
      return;
    }
    EventLoops.get().scheduleHere(this::heartbeat, ProcessFailureDetector.INTERVAL_NANOS);
    long nowNanos = System.nanoTime();
    CongestionDetector congestion = EventLoops.get().congestion();
    if (responsive || call.isReady()) {
      writer.write(
          PacketCodec.HEARTBEAT, 0, PacketCodec.encodeLong(congestion.ownDelayNanos(nowNanos)));
    }
    if (detector.check(nowNanos, congestion.processTimeoutNanos(streams.size(), nowNanos))) {
      responsive = false;
      long silentNanos = detector.silentNanos(nowNanos);
      streams
          .values()
          .forEach(stream -> stream.notifyObserver(observer -> observer.onOverdue(silentNanos)));
    }
  }

  private void onHeartbeat(long congestionNanos) {
    long nowNanos = System.nanoTime();
    CongestionDetector congestion = EventLoops.get().congestion();
    congestion.onPeerDelay(congestionNanos, nowNanos);
    congestion.onHeartbeat(detector.silentNanos(nowNanos), streams.size(), nowNanos);
    if (detector.onHeartbeat(nowNanos)) {
      responsive = true;
      streams.values().forEach(stream -> stream.notifyObserver(ProcessMonitor.Observer::onResumed));
    }
  }

  boolean isResponsive() {
    return responsive;
  }

  private void write(FrameStream frame) {
    try {
      sentBytes.addAndGet(frame.available());
      call.write(frame);
    } catch (RuntimeException | OutOfMemoryError e) {
      // The frame may have held packets of any group, so no virtual stream can continue.
      writer.close();
      loop.execute(
          () -> close(Status.INTERNAL.withDescription("failed to write to the stream: " + e)));
    }
  }

  void add(VirtualStream<T> stream) {
    streams.put(stream.number, stream);
    Status status = endStatus;
    if (status != null) { // A concurrent close may have missed the stream.
      stream.end(status, new Metadata());
    }
  }

  synchronized void remove(VirtualStream<T> stream) {
    streams.remove(stream.number);
    waiting.remove(stream);
  }

  /**
   * Returns true if gRPC can take a frame. Otherwise the stream is notified when it has its turn.
   */
  synchronized boolean isReadyFor(VirtualStream<T> stream) {
    if (call.isReady()) {
      return true;
    }
    if (!waiting.contains(stream)) {
      // The wait is twice the time that all groups would need for a message of this size.
      // Heartbeats thus overtake the snapshots of other groups, but every turn comes as the sent
      // bytes grow.
      stream.turnAtBytes = sentBytes.get() + 2 * stream.lastMessageBytes * (waiting.size() + 1);
      waiting.add(stream);
    }
    return false;
  }

  void onReady() {
    for (VirtualStream<T> next = nextWaiting(); next != null; next = nextWaiting()) {
      next.onReady();
    }
  }

  private synchronized @Nullable VirtualStream<T> nextWaiting() {
    return waiting.isEmpty() || !call.isReady() ? null : waiting.pollFirst();
  }

  void onFrame(List<Packet<T>> packets) {
    for (Packet<T> packet : packets) {
      if (endStatus != null) {
        return;
      }
      switch (packet) {
        case Packet.Data<T> data -> ifOpen(data.stream(), stream -> stream.onData(data));
        case Packet.Credit<T> credit ->
            ifOpen(credit.stream(), stream -> stream.onCredit(credit.bytes()));
        case Packet.Open<T> open -> onOpen(open);
        case Packet.Accept<T> accept -> ifOpen(accept.stream(), VirtualStream::onAccepted);
        case Packet.End<T> end ->
            ifOpen(end.stream(), stream -> stream.onEnd(end.status(), end.trailers()));
        case Packet.Heartbeat<T> heartbeat -> onHeartbeat(heartbeat.congestionNanos());
        case Packet.Malformed<T> malformed -> fail(malformed.reason());
      }
    }
  }

  /** Ignores packets that were in flight when this side ended their stream. */
  private void ifOpen(long number, Consumer<VirtualStream<T>> action) {
    VirtualStream<T> stream = streams.get(number);
    if (stream != null) {
      action.accept(stream);
    }
  }

  private void onOpen(Packet.Open<T> open) {
    if (streams.containsKey(open.stream())) {
      fail("a duplicate stream number");
      return;
    }
    VirtualStream<T> stream = new VirtualStream<>(this, open.stream());
    add(stream);
    stream.runIsolated(() -> acceptor.accept(stream, open.group()));
  }

  private void fail(String received) {
    log.warn(
        "closing the connection to {}: received {}",
        attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
        received);
    close(Status.INVALID_ARGUMENT.withDescription("received " + received));
  }

  /** Ends the gRPC call and all virtual streams. Must be called on the event loop. */
  void close(Status status) {
    if (endStatus != null) {
      return;
    }
    endStatus = status;
    responsive = false;
    writer.close();
    try {
      call.close(status, new Metadata());
    } finally {
      EventLoops.get()
          .forEachInBatches(
              List.copyOf(streams.values()), stream -> stream.onEnd(status, new Metadata()));
    }
  }
}
