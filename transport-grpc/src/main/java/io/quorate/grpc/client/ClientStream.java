// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import static io.quorate.core.port.ReplyUtils.reject;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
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
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.MessageStream;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.codec.CallFrame;
import io.quorate.grpc.codec.GroupHeader;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.MessageLimit;
import io.quorate.grpc.codec.RecordBatch;
import io.quorate.grpc.codec.RecordBatch.RecordType;
import io.quorate.grpc.codec.RecordSender;
import io.quorate.grpc.codec.RecordSender.OfferResult;
import io.quorate.grpc.codec.RefusalCodec;
import io.quorate.grpc.codec.StatusReportCodec;
import io.quorate.grpc.mux.SharedConnector;
import io.quorate.grpc.proto.ClientHello;
import io.quorate.grpc.proto.ServerHello;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network.Introduction;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A single client connection, which is not reused after it closes. Calls are queued from the start
 * and sent once the handshake succeeds.
 */
final class ClientStream extends ClientCall.Listener<CallFrame> {
  private static final Logger log = LoggerFactory.getLogger(ClientStream.class);
  private static final int READY_BELOW_BYTES = 256 << 10;

  /** The tag for records that do not expect a response. */
  private static final long NO_CALL = -1;

  /** Notified once when the stream ends. */
  interface CloseListener {
    void onEnd(ClientStream stream, @Nullable ConnectionFailureReason problem, long uptimeNanos);
  }

  private final ClientConfig config;
  private final Endpoint endpoint;
  private final @Nullable ExpectedHistory expected;
  private final CloseListener owner;
  private final AtomicInteger replicaMessageBytesMax;
  private final SharedConnector.Member member;
  private final Duration handshakeTimeout;
  private final ClientCallAdapter wire = new ClientCallAdapter();
  private final RecordSender sender;
  private final PendingCallTable table;
  private final CompletableFuture<Introduction> handshake = new CompletableFuture<>();
  private volatile @Nullable ScheduledFuture<?> timeout;
  private final AtomicBoolean ended = new AtomicBoolean();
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
    this.endpoint = endpoint;
    this.expected = expected;
    this.member = member;
    this.handshakeTimeout = handshakeTimeout;
    this.replicaMessageBytesMax = replicaMessageBytesMax;
    this.owner = owner;
    closedRefusal =
        Refusal.of(RefusalCode.NOT_READY, "the connection to " + endpoint + " was lost");
    ClientConfig.Limits limits = config.limits();
    sender = new RecordSender(wire, limits.frameBytes(), limits.queueBytesMax(), _ -> {});
    table = new PendingCallTable(limits.callsMax());
  }

  void start() {
    member.open(
        handshakeTimeout,
        this::start,
        problem -> {
          mismatch = problem;
          onClose(Status.UNAVAILABLE, new Metadata());
        });
  }

  private void startTimeout() {
    timeout =
        EventLoops.get()
            .schedule(
                () ->
                    abort(
                        "the handshake did not complete within "
                            + handshakeTimeout.toMillis()
                            + " ms"),
                handshakeTimeout.toNanos());
  }

  /** Ends the stream, even if the gRPC call has not started yet, as during a slow DNS lookup. */
  private void abort(String reason) {
    end(reason);
    if (!wire.isOpen()) {
      onClose(Status.CANCELLED.withDescription(reason), new Metadata());
    }
  }

  private void start(SharedConnector.Lease lease) {
    ClientCall<CallFrame, CallFrame> call =
        lease
            .channel()
            .newCall(
                GrpcMethodDescriptors.CALLS,
                CallOptions.DEFAULT.withOnReadyThreshold(READY_BELOW_BYTES));
    Metadata headers = GroupHeader.of(config.group());
    headers.merge(MessageLimit.headers(config.limits().messageBytesMax()));
    call.start(this, headers);
    call.request(2);
    if (!wire.open(lease, call)) {
      return; // The call has already been closed.
    }
    startTimeout();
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
    sender.sendHandshake(new CallFrame.Hello(hello.build().toByteArray()));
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
    SharedConnector.Lease lease = wire.lease;
    return lease == null ? null : lease.channel();
  }

  /** Returns true if no call waits for a response. */
  boolean isIdle() {
    return table.isEmpty();
  }

  /** Prevents later streams from using this connection. Returns false if there is none yet. */
  boolean leavePool() {
    SharedConnector.Lease lease = wire.lease;
    if (lease != null) {
      lease.discard();
    }
    return lease != null;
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
    abort("closing");
  }

  private void end(String reason) {
    sender.close(Status.CANCELLED.withDescription(reason), new Metadata());
  }

  private void rejectAll(String reason, RefusalCode codeIfUnsent) {
    Refusal unsent = Refusal.of(codeIfUnsent, reason + " before the call was sent");
    closedRefusal = unsent;
    sender.onStreamEnded(number -> table.reject(number, unsent));
    String text = reason + " before the response arrived";
    table.rejectAll(
        Refusal.of(RefusalCode.INDETERMINATE, text), Refusal.of(RefusalCode.NOT_READY, text));
  }

  @Override
  public void onHeaders(Metadata headers) {
    replicaMessageBytesMax.set(
        Math.min(config.limits().messageBytesMax(), MessageLimit.read(headers)));
  }

  @Override
  public void onReady() {
    sender.drain();
  }

  @Override
  public void onMessage(CallFrame frame) {
    switch (frame) {
      case CallFrame.Hello hello -> onHello(hello);
      case CallFrame.Batch traffic -> {
        if (!handshake.isDone()) {
          fail("responses before the handshake");
          return;
        }
        CallbackExecutor.collect(() -> deliver(traffic.records()), EventLoops.get().serial());
        wire.request();
      }
      case CallFrame.Malformed malformed -> fail(malformed.reason());
    }
  }

  private void deliver(RecordBatch responses) {
    int unmatched = table.deliverResponses(responses);
    if (unmatched > 0 && !closing) {
      log.debug(
          "ignoring {} response(s) from {} with no matching pending call", unmatched, endpoint);
    }
  }

  private void fail(String received) {
    log.warn("closing the connection to {}: received {}", endpoint, received);
    end("received " + received);
  }

  private void onHello(CallFrame.Hello frame) {
    if (handshake.isDone()) {
      fail("a second handshake");
      return;
    }
    ServerHello hello;
    NodeId node;
    GroupId group;
    SortedMap<NodeId, Endpoint> members;
    try {
      hello = ServerHello.parseFrom(frame.message());
      node = NodeId.of(hello.getNode());
      group = GroupId.of(hello.getGroup());
      members = StatusReportCodec.decode(hello.getMembersList());
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      fail("a malformed handshake: " + e.getMessage());
      return;
    }
    mismatch = check(hello);
    if (mismatch != null) {
      end(mismatch.text());
      return;
    }
    cancelTimeout();
    TlsFiles tls = config.tls();
    if (tls != null) {
      tls.recordPeerCertificate(endpoint, wire.attributes());
    }
    SharedConnector.Lease lease = wire.lease;
    if (lease != null) {
      lease.onEstablished();
    }
    connectedNanos = System.nanoTime();
    handshake.complete(
        new Introduction(
            group,
            node,
            members,
            GroupHistory.of(new GroupIdentity(hello.getGroupId())),
            new TreeMap<>(),
            GroupPast.UNKNOWN));
    sender.open(EventLoops.get().current());
    wire.request();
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
  public void onClose(Status status, Metadata trailers) {
    if (ended.getAndSet(true)) {
      return;
    }
    boolean connected = handshake.isDone() && !handshake.isCompletedExceptionally();
    ConnectionFailureReason problem = mismatch;
    try {
      cancelTimeout();
      wire.onEnded();
      if (problem == null && !connected) {
        problem = classifyFailure(status, trailers);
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

  private ConnectionFailureReason classifyFailure(Status status, Metadata trailers) {
    Refusal written = RefusalCodec.fromTrailers(status, trailers);
    return written == null
        ? ConnectionFailureReason.of(endpoint, status, config.tls())
        : new ConnectionFailureReason(Kind.NOT_READY, endpoint + ": " + written.text());
  }

  private void cancelTimeout() {
    ScheduledFuture<?> pending = timeout;
    if (pending != null) {
      pending.cancel(false);
    }
  }

  /** Wraps the gRPC call, which exists only after the host is resolved. */
  private static final class ClientCallAdapter implements MessageStream<CallFrame> {
    private volatile SharedConnector.@Nullable Lease lease;
    private volatile @Nullable ClientCall<CallFrame, CallFrame> call;
    private @Nullable Status cancelled;
    private boolean ended;

    /** Attaches the call. If the stream has already ended, cancels the call and returns false. */
    synchronized boolean open(
        SharedConnector.Lease newLease, ClientCall<CallFrame, CallFrame> newCall) {
      if (ended) {
        newCall.cancel("closing", null);
        newLease.release();
        return false;
      }
      lease = newLease;
      call = newCall;
      if (cancelled != null) {
        newCall.cancel(cancelled.getDescription(), null);
      }
      return true;
    }

    boolean isOpen() {
      return call != null;
    }

    @Override
    public void request() {
      ClientCall<CallFrame, CallFrame> present = call;
      if (present != null) {
        present.request(1);
      }
    }

    /** Returns the connection's attributes, which are empty until it is established. */
    Attributes attributes() {
      ClientCall<CallFrame, CallFrame> present = call;
      return present == null ? Attributes.EMPTY : present.getAttributes();
    }

    synchronized void onEnded() {
      ended = true;
      if (lease != null && call != null) {
        call.cancel("closing", null);
        lease.release();
      }
    }

    @Override
    public boolean isReady() {
      ClientCall<CallFrame, CallFrame> present = call;
      return present != null && present.isReady();
    }

    @Override
    public void write(CallFrame frame) {
      ClientCall<CallFrame, CallFrame> present = call;
      if (present != null) {
        present.sendMessage(frame);
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      cancelled = status;
      if (call != null) {
        call.cancel(status.getDescription(), null);
      }
    }
  }
}
