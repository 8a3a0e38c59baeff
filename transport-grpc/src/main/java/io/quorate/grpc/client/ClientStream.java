// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import static io.quorate.core.port.ReplyUtils.reject;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Channel;
import io.grpc.Status;
import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupPast;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.CallbackExecutor;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.SessionSlots;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.ConnectionFailureReason.Kind;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.FrameListener;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.MessageLimit;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.RecordBatch;
import io.quorate.grpc.codec.RecordBatch.RecordType;
import io.quorate.grpc.codec.RecordSender;
import io.quorate.grpc.codec.RecordSender.OfferResult;
import io.quorate.grpc.codec.RefusalCodec;
import io.quorate.grpc.codec.StatusReportCodec;
import io.quorate.grpc.codec.StreamType;
import io.quorate.grpc.mux.SharedConnector;
import io.quorate.grpc.proto.ClientHello;
import io.quorate.grpc.proto.ServerHello;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network.Introduction;
import java.time.Duration;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A single client connection, which is not reused after it closes. Calls are queued from the start
 * and sent once the handshake succeeds.
 */
final class ClientStream extends FrameListener {
  private static final Logger log = LoggerFactory.getLogger(ClientStream.class);

  /** The tag for records that do not expect a response. */
  private static final long NO_CALL = -1;

  /** Notified once when the stream ends. */
  interface CloseListener {
    void onEnd(ClientStream stream, @Nullable ConnectionFailureReason problem, long uptimeNanos);
  }

  private final ClientConfig config;
  private final CallbackExecutor callbacks;
  private final Endpoint endpoint;
  private final @Nullable ExpectedHistory expected;
  private final CloseListener owner;
  private final AtomicInteger replicaMessageBytesMax;
  private final SharedConnector.Member member;
  private final Duration handshakeTimeout;
  private final RecordSender sender;
  private final PendingCallTable table;
  private final CompletableFuture<Introduction> handshake = new CompletableFuture<>();

  // These exist only after the host is resolved. They are set while holding this object's lock.
  private volatile SharedConnector.@Nullable Lease lease;
  private volatile @Nullable MessageStream<Frame> wire;

  private boolean ended; // Guarded by this.
  private final AtomicBoolean flushQueued = new AtomicBoolean();
  private volatile boolean closing;
  private volatile Refusal closedRefusal;
  private @Nullable ConnectionFailureReason mismatch;
  private long connectedNanos;

  /**
   * Ensures that no other thread queues a record between a GROUP record and the command to which it
   * applies.
   */
  private final Object sendLock = new Object();

  private @Nullable GroupHistory lastSentHistory; // Guarded by sendLock.

  /** A nonce is sent again only after another session has used its slot. Guarded by sendLock. */
  private final SessionSlots<Nonce> sentNonces = new SessionSlots<>();

  private long lastSentGroupId; // Guarded by sendLock.

  ClientStream(
      ClientConfig config,
      Endpoint endpoint,
      @Nullable ExpectedHistory expected,
      SharedConnector.Member member,
      Duration handshakeTimeout,
      AtomicInteger replicaMessageBytesMax,
      CloseListener owner) {
    this.config = config;
    this.callbacks = CallbackExecutor.of(config.loops().resources());
    this.endpoint = endpoint;
    this.expected = expected;
    this.member = member;
    this.handshakeTimeout = handshakeTimeout;
    this.replicaMessageBytesMax = replicaMessageBytesMax;
    this.owner = owner;
    closedRefusal =
        Refusal.of(RefusalCode.NOT_READY, "the connection to " + endpoint + " was lost");
    sender = new RecordSender(config.limits().callQueueBytesMax(), _ -> {});
    table = new PendingCallTable(config.limits().callsMax());
  }

  void start() {
    member.open(
        handshakeTimeout,
        this::start,
        problem -> {
          mismatch = problem;
          onClose(Status.UNAVAILABLE);
        });
  }

  private void start(SharedConnector.Lease newLease) {
    MessageStream<Frame> stream = newLease.newStream(StreamType.CLIENT, config.group());
    stream.start(this);
    stream.request(); // Stay one frame ahead.
    synchronized (this) {
      if (ended) {
        stream.close(Status.CANCELLED.withDescription("closing"));
        newLease.release();
        return;
      }
      lease = newLease;
      wire = stream;
    }
    sender.attach(stream);
    String late = "the handshake did not complete within " + handshakeTimeout.toMillis() + " ms";
    Future<?> timeout = config.loops().schedule(() -> end(late), handshakeTimeout.toNanos());
    var _ = handshake.whenComplete((_, _) -> timeout.cancel(false));
    if (expected == null) {
      sendHello();
    } else {
      // The handshake carries the expected history for calls that were queued before it was known.
      var _ = expected.ready().thenRun(this::sendHello);
    }
  }

  private void sendHello() {
    GroupId wanted = config.group();
    ClientHello.Builder hello =
        ClientHello.newBuilder()
            .setProtocolVersion(GrpcMethodDescriptors.PROTOCOL_VERSION)
            .setGroup(wanted == null ? "" : wanted.value())
            .setReplica(config.replica());
    if (expected != null) {
      hello.setExpectedGroupId(expected.current().id().value());
    }
    sender.sendHandshake(hello.build());
  }

  /**
   * Returns a future that completes when the handshake succeeds, or fails with {@link
   * ConnectionFailedException}.
   */
  CompletableFuture<Introduction> handshake() {
    return handshake;
  }

  /**
   * Queues a call.
   *
   * @param openedIn the group in which the call's session was opened, or null if it has no session
   */
  void offer(
      @Nullable GroupIdentity openedIn,
      @Nullable Nonce nonce,
      int type,
      int detail,
      long first,
      long second,
      long third,
      byte[] payload,
      int offset,
      int payloadBytes,
      ReplySink sink,
      long tag,
      boolean changesState) {
    int most = MessageLimit.payloadBytesMax(replicaMessageBytesMax.get());
    if (payloadBytes > most) {
      reject(
          sink,
          tag,
          Refusal.of(
              RefusalCode.TOO_LARGE,
              "a request of %s bytes exceeds the limit of %s bytes (grpc.message). Split it"
                  .formatted(payloadBytes, most)));
      return;
    }
    int number = table.add(sink, tag, changesState);
    if (number < 0) {
      reject(
          sink,
          tag,
          Refusal.of(
              RefusalCode.OVERLOADED,
              "too many pending calls to "
                  + endpoint
                  + " (limit: "
                  + config.limits().callsMax()
                  + ")"));
      return;
    }
    OfferResult offer;
    synchronized (sendLock) {
      offer = sendContext(openedIn, first, nonce);
      if (offer == OfferResult.ACCEPTED) {
        offer =
            sender.offer(type, detail, number, first, second, third, payload, offset, payloadBytes);
      }
    }
    if (offer != OfferResult.ACCEPTED && table.remove(number)) {
      reject(
          sink,
          tag,
          offer == OfferResult.FULL
              ? Refusal.of(RefusalCode.OVERLOADED, "the send queue is full for " + endpoint)
              : closedRefusal);
    }
  }

  /** Sends what the replica must know before a call, unless this stream has already carried it. */
  private OfferResult sendContext(
      @Nullable GroupIdentity openedIn, long session, @Nullable Nonce nonce) {
    // The handshake covers the calls that are queued before the client is ready.
    if (expected != null && expected.ready().isDone()) {
      GroupHistory history = expected.current();
      if (!history.equals(lastSentHistory)) {
        OfferResult offer =
            send(RecordType.EXPECTED_GROUP, 0, history.id().value(), expected.seenIndex(), 0);
        if (offer != OfferResult.ACCEPTED) {
          return offer;
        }
        lastSentHistory = history;
      }
    }
    if (openedIn != null && openedIn.value() != lastSentGroupId) {
      OfferResult offer = send(RecordType.GROUP, 0, openedIn.value(), 0, 0);
      if (offer != OfferResult.ACCEPTED) {
        return offer;
      }
      lastSentGroupId = openedIn.value();
    }
    if (openedIn != null && !Objects.equals(nonce, sentNonces.get(session))) {
      OfferResult offer =
          nonce == null
              ? send(RecordType.NONCE, 0, session, 0, 0)
              : send(RecordType.NONCE, 1, session, nonce.high(), nonce.low());
      if (offer != OfferResult.ACCEPTED) {
        return offer;
      }
      sentNonces.set(session, nonce);
    }
    return OfferResult.ACCEPTED;
  }

  private OfferResult send(int type, int detail, long first, long second, long third) {
    return sender.offer(type, detail, NO_CALL, first, second, third, new byte[0], 0, 0);
  }

  /**
   * Sends the queued calls. Response callbacks often issue new calls, so the flush is deferred
   * until a whole batch of callbacks has run. The new calls can then share a frame and a log entry.
   */
  void flush() {
    Executor batch = CallbackExecutor.currentBatch();
    if (batch == null) {
      sender.flush();
    } else if (!flushQueued.get() && flushQueued.compareAndSet(false, true)) {
      batch.execute(() -> {
        flushQueued.set(false);
        sender.flush();
      });
    }
  }

  @Nullable Channel channel() {
    SharedConnector.Lease current = lease;
    return current == null ? null : current.channel();
  }

  /** Returns true if no call waits for a response. */
  boolean isIdle() {
    return table.isEmpty();
  }

  /** Prevents later streams from using this connection. Returns false if there is none yet. */
  boolean leavePool() {
    SharedConnector.Lease current = lease;
    if (current != null) {
      current.discard();
    }
    return current != null;
  }

  /** Ends the stream, and prevents the next one from using the same connection. */
  void discardConnection() {
    if (leavePool()) {
      end("another replica responds at this address");
    }
  }

  /** Closes the stream at the client's request. */
  void close() {
    closing = true;
    rejectAll("the client was closed", RefusalCode.CLOSED);
    end("closing");
    if (wire == null) { // The stream has not started yet, as during a slow DNS lookup.
      onClose(Status.CANCELLED.withDescription("closing"));
    }
  }

  private void end(String reason) {
    sender.close(Status.CANCELLED.withDescription(reason));
  }

  private void rejectAll(String reason, RefusalCode codeIfUnsent) {
    Refusal unsent = Refusal.of(codeIfUnsent, reason + " before the call was sent");
    closedRefusal = unsent;
    sender.onStreamEnded(number -> table.reject(number, unsent, unsent));
    String text = reason + " before the response arrived";
    table.rejectAll(
        Refusal.of(RefusalCode.INDETERMINATE, text), Refusal.of(RefusalCode.NOT_READY, text));
  }

  @Override
  public void onOpen(int remoteMessageBytesMax) {
    replicaMessageBytesMax.set(Math.min(config.limits().messageBytesMax(), remoteMessageBytesMax));
  }

  @Override
  public void onReady() {
    sender.drain();
  }

  @Override
  protected boolean isEstablished() {
    return handshake.isDone() && !handshake.isCompletedExceptionally();
  }

  @Override
  protected void onRecords(RecordBatch responses) {
    callbacks.collect(() -> deliver(responses), config.loops().serial());
    Objects.requireNonNull(wire).request();
  }

  private void deliver(RecordBatch responses) {
    int unmatched = table.deliverResponses(responses);
    if (unmatched > 0 && !closing) {
      log.debug(
          "ignoring {} response(s) from {} with no matching pending call", unmatched, endpoint);
    }
  }

  @Override
  protected void fail(String received) {
    log.warn("closing the connection to {}: received {}", endpoint, received);
    end("received " + received);
  }

  @Override
  protected void onHello(byte[] message) throws InvalidProtocolBufferException {
    ServerHello hello = ServerHello.parseFrom(message);
    Introduction found;
    try {
      found =
          new Introduction(
              GroupId.of(hello.getGroup()),
              NodeId.of(hello.getNode()),
              StatusReportCodec.decode(hello.getMembersList()),
              GroupHistory.of(new GroupIdentity(hello.getGroupId())),
              new TreeMap<>(),
              GroupPast.UNKNOWN);
    } catch (IllegalArgumentException e) {
      throw new InvalidProtocolBufferException(e);
    }
    mismatch = check(hello);
    if (mismatch != null) {
      end(mismatch.text());
      return;
    }
    MessageStream<Frame> stream = Objects.requireNonNull(wire);
    TlsFiles tls = config.tls();
    if (tls != null) {
      tls.recordPeerCertificate(endpoint, stream.attributes());
    }
    Objects.requireNonNull(lease).onEstablished();
    connectedNanos = System.nanoTime();
    handshake.complete(found);
    sender.open(config.loops().current());
    stream.request();
  }

  private @Nullable ConnectionFailureReason check(ServerHello hello) {
    if (hello.getProtocolVersion() != GrpcMethodDescriptors.PROTOCOL_VERSION) {
      return new ConnectionFailureReason(
          Kind.OTHER_VERSION,
          ("node %s at %s uses protocol version %s, but this client uses %s. Run the same"
                  + " release on both sides")
              .formatted(
                  hello.getNode(),
                  endpoint,
                  hello.getProtocolVersion(),
                  GrpcMethodDescriptors.PROTOCOL_VERSION));
    }
    GroupId wanted = config.group();
    if (wanted != null && !hello.getGroup().equals(wanted.value())) {
      return new ConnectionFailureReason(
          Kind.OTHER_GROUP,
          ("node %s at %s belongs to group \"%s\", but this client expects group \"%s\"."
                  + " Correct the address or the group name")
              .formatted(hello.getNode(), endpoint, hello.getGroup(), wanted));
    }
    return null;
  }

  @Override
  public void onClose(Status status) {
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
      if (lease != null) {
        lease.release();
      }
    }
    boolean connected = isEstablished();
    ConnectionFailureReason problem = mismatch;
    try {
      if (problem == null && !connected) {
        // Only a replica ends a stream with this code, and the description is its reason.
        problem =
            status.getCode() == Status.Code.ABORTED
                ? new ConnectionFailureReason(
                    Kind.NOT_READY, endpoint + ": " + status.getDescription())
                : ConnectionFailureReason.of(endpoint, status, config.tls());
      }
      if (problem != null) {
        handshake.completeExceptionally(new ConnectionFailedException(problem));
        rejectAll(problem.text() + ". The connection ended", RefusalCode.NOT_READY);
      } else {
        rejectAll(
            "the connection to " + endpoint + " was lost (" + RefusalCodec.describe(status) + ")",
            RefusalCode.NOT_READY);
      }
    } finally {
      // Always notify the owner of this stream, so that it can schedule a reconnect.
      owner.onEnd(this, problem, connected ? System.nanoTime() - connectedNanos : 0);
    }
  }
}
