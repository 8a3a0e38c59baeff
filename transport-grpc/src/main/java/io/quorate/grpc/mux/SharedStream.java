// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Status;
import io.quorate.api.GroupId;
import io.quorate.core.sleep.CongestionDetector;
import io.quorate.core.sleep.ProcessFailureDetector;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.codec.FrameStream;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.StreamType;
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
final class SharedStream implements MessageStream.Listener<List<Packet>> {
  private static final Logger log = LoggerFactory.getLogger(SharedStream.class);

  final Executor loop;
  final PacketWriter writer;
  private final EventLoops loops;
  private final StreamType type;
  private final MessageStream<List<Packet>> call;
  private final AtomicLong lastNumber = new AtomicLong();

  /** Starts or ends a virtual stream that the other side has opened to a group. */
  private final BiConsumer<VirtualStream, String> acceptor;

  private final Map<Long, VirtualStream> streams = new ConcurrentHashMap<>();
  private final NavigableSet<VirtualStream> waiting = // guarded by this
      new TreeSet<>(
          Comparator.<VirtualStream>comparingLong(stream -> stream.turnAtBytes)
              .thenComparingLong(stream -> stream.number));
  private final AtomicLong sentBytes = new AtomicLong();
  private ProcessFailureDetector detector = new ProcessFailureDetector(System.nanoTime());
  private volatile boolean responsive;
  private volatile @Nullable Status endStatus;

  /** Negative until the other side has accepted the stream. */
  volatile int remoteMessageBytesMax = -1;

  private Runnable onOpened = () -> {};
  private Consumer<Status> onClosed = _ -> {};

  SharedStream(
      StreamType type,
      MessageStream<List<Packet>> call,
      EventLoops loops,
      Executor loop,
      BiConsumer<VirtualStream, String> acceptor) {
    this.loops = loops;
    this.type = type;
    this.call = call;
    this.loop = loop;
    this.acceptor = acceptor;
    writer = new PacketWriter(this::write, loop);
  }

  /** Starts the call, unless this stream has been closed already. */
  void start(Runnable opened, Consumer<Status> closed) {
    onOpened = opened;
    onClosed = closed;
    if (endStatus == null) {
      call.start(this);
    }
  }

  /** Starts the heartbeats if this is the priority stream, where no entries can delay them. */
  @Override
  public void onOpen(int messageBytesMax) {
    remoteMessageBytesMax = messageBytesMax;
    if (type == StreamType.PRIORITY && endStatus == null) {
      responsive = true;
      detector = new ProcessFailureDetector(System.nanoTime()); // It counts from now.
      heartbeat();
    }
    onOpened.run();
  }

  boolean isOpen() {
    return remoteMessageBytesMax >= 0;
  }

  Attributes attributes() {
    return call.attributes();
  }

  /** Returns a stream to a group, or to any group if it is null. */
  VirtualStream newStream(@Nullable GroupId group) {
    return new VirtualStream(
        this, lastNumber.incrementAndGet(), group == null ? "" : group.value());
  }

  private void heartbeat() {
    if (endStatus != null) {
      return;
    }
    loops.scheduleHere(this::heartbeat, ProcessFailureDetector.INTERVAL_NANOS);
    long nowNanos = System.nanoTime();
    CongestionDetector congestion = loops.congestion();
    if (responsive || call.isReady()) {
      writer.write(
          PacketCodec.HEARTBEAT, 0, PacketCodec.encodeLong(congestion.ownDelayNanos(nowNanos)));
    }
    if (detector.check(nowNanos, congestion.processTimeoutNanos(streams.size(), nowNanos))) {
      responsive = false;
      long silentNanos = detector.silentNanos(nowNanos);
      streams
          .values()
          .forEach(stream -> stream.notifyListener(listener -> listener.onOverdue(silentNanos)));
    }
  }

  private void onHeartbeat(long congestionNanos) {
    long nowNanos = System.nanoTime();
    CongestionDetector congestion = loops.congestion();
    congestion.onPeerDelay(congestionNanos, nowNanos);
    congestion.onHeartbeat(detector.silentNanos(nowNanos), streams.size(), nowNanos);
    if (detector.onHeartbeat(nowNanos)) {
      responsive = true;
      streams.values().forEach(stream -> stream.notifyListener(MessageStream.Listener::onResumed));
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

  void add(VirtualStream stream) {
    streams.put(stream.number, stream);
    Status status = endStatus;
    if (status != null) { // A concurrent close may have missed the stream.
      stream.close(status);
    }
  }

  synchronized void remove(VirtualStream stream) {
    streams.remove(stream.number);
    waiting.remove(stream);
  }

  /**
   * Returns true if gRPC can take a frame. Otherwise the stream is notified when it has its turn.
   */
  synchronized boolean isReadyFor(VirtualStream stream) {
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

  @Override
  public void onReady() {
    for (VirtualStream next = nextWaiting(); next != null; next = nextWaiting()) {
      next.notifyListener(MessageStream.Listener::onReady);
    }
  }

  private synchronized @Nullable VirtualStream nextWaiting() {
    return waiting.isEmpty() || !call.isReady() ? null : waiting.pollFirst();
  }

  @Override
  public void onMessage(List<Packet> packets) {
    for (Packet packet : packets) {
      if (endStatus != null) {
        return;
      }
      switch (packet) {
        case Packet.Data data -> ifOpen(data.stream(), stream -> stream.onData(data));
        case Packet.Credit credit ->
            ifOpen(credit.stream(), stream -> stream.onCredit(credit.bytes()));
        case Packet.Open open -> accept(open);
        case Packet.Accept accept -> ifOpen(accept.stream(), VirtualStream::onAccepted);
        case Packet.End end -> ifOpen(end.stream(), stream -> stream.onEnd(end.status()));
        case Packet.Heartbeat heartbeat -> onHeartbeat(heartbeat.congestionNanos());
        case Packet.Malformed malformed -> fail(malformed.reason());
      }
    }
    call.request();
  }

  @Override
  public void onInputEnded() {
    close(Status.OK);
  }

  @Override
  public void onClose(Status status) {
    onClosed.accept(status);
    close(status);
  }

  /** Ignores packets that were in flight when this side ended their stream. */
  private void ifOpen(long number, Consumer<VirtualStream> action) {
    VirtualStream stream = streams.get(number);
    if (stream != null) {
      action.accept(stream);
    }
  }

  private void accept(Packet.Open open) {
    if (streams.containsKey(open.stream())) {
      fail("a duplicate stream number");
      return;
    }
    VirtualStream stream = new VirtualStream(this, open.stream(), null);
    add(stream);
    stream.runIsolated(() -> acceptor.accept(stream, open.group()));
  }

  private void fail(String received) {
    log.warn(
        "closing the connection to {}: received {}",
        attributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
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
      call.close(status);
    } finally {
      loops.forEachInBatches(List.copyOf(streams.values()), stream -> stream.onEnd(status));
    }
  }
}
