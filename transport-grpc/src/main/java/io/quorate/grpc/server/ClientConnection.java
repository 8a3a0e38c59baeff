// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.client.ClientHistoryCheck;
import io.quorate.core.client.ClientHistoryCheck.Need;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.outbox.Settlement;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.SessionOwner;
import io.quorate.core.session.SessionSlots;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.access.CallerIdentity;
import io.quorate.grpc.codec.Frame;
import io.quorate.grpc.codec.FrameListener;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.MessageLimit;
import io.quorate.grpc.codec.MessageStream;
import io.quorate.grpc.codec.RecordBatch;
import io.quorate.grpc.codec.RecordSender;
import io.quorate.grpc.codec.StatusReportCodec;
import io.quorate.grpc.proto.ClientHello;
import io.quorate.grpc.proto.ServerHello;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of one client stream. It passes calls directly from the frames to the replica and
 * batches responses into frames. Stream callbacks run on one event loop, while responses may come
 * from any thread.
 *
 * <p>Back-pressure bounds memory use: no further frame is requested while too many calls are
 * pending or too many responses are queued. See {@link ConnectionMemory}.
 */
final class ClientConnection extends FrameListener implements ReplySink, SessionOwner.Source {
  private static final Logger log = LoggerFactory.getLogger(ClientConnection.class);

  private static final Refusal NO_REQUEST_MEMORY =
      Refusal.of(
          RefusalCode.OVERLOADED,
          "the replica's memory for requests is full. Send fewer calls at once, or increase its"
              + " heap");
  private static final Refusal NO_RESPONSE_MEMORY =
      Refusal.of(
          RefusalCode.OVERLOADED,
          "the replica's memory for responses is full. Send fewer calls at once, or increase its"
              + " heap");

  /**
   * Acts like a lost response: the client retries, and gets the result from the session's cache.
   */
  private static final Refusal RESULT_NOT_SENT =
      Refusal.of(RefusalCode.INDETERMINATE, NO_RESPONSE_MEMORY.text());

  private static final Refusal TAG_TOO_LARGE =
      Refusal.of(RefusalCode.UNSUPPORTED, "the tag of a call must be a signed 32-bit integer");

  private static final Set<Gateway.Subject> OPERATOR_SUBJECTS =
      EnumSet.of(
          Gateway.Subject.SNAPSHOTS,
          Gateway.Subject.UPGRADE,
          Gateway.Subject.ACCEPT,
          Gateway.Subject.DESTROY,
          Gateway.Subject.SWITCH);

  private final ServerConfig config;
  private final ClientService service;
  private final LocalGateway handler;
  private final CallerIdentity caller;
  private final MessageStream<Frame> wire;
  private final RecordSender sender;
  private final AtomicInteger pendingCalls = new AtomicInteger();
  private final ConnectionMemory memory;
  private final AtomicBoolean paused = new AtomicBoolean();
  private final ReplySink watchSink = new WatchReplySink();
  private volatile boolean draining;
  private volatile SessionOwner sessionOwner = SessionOwner.named(List.of());
  private volatile int resultBytesMax;
  private boolean handshakeDone;
  private boolean fromReplica;

  /** The nonces that the client has announced on this stream. */
  private final SessionSlots<Nonce> nonces = new SessionSlots<>();

  private GroupIdentity sessionsOpenedIn = GroupIdentity.UNKNOWN;
  private final ClientHistoryCheck historyCheck;

  ClientConnection(
      ClientService service,
      LocalGateway handler,
      CallerIdentity caller,
      MessageStream<Frame> wire) {
    this.service = service;
    this.config = service.config;
    this.handler = handler;
    this.caller = caller;
    this.wire = wire;
    historyCheck = new ClientHistoryCheck(config.self(), handler);
    memory = new ConnectionMemory(service.memory());
    sender = new RecordSender(Long.MAX_VALUE, this::onBuffered);
  }

  void start() {
    wire.start(this);
    sender.attach(wire);
  }

  @Override
  public void onOpen(int remoteMessageBytesMax) {
    resultBytesMax = MessageLimit.payloadBytesMax(remoteMessageBytesMax);
  }

  /** Returns the status from which a client learns that the replica has ended its stream. */
  static Status rejection(String reason) {
    return Status.ABORTED.withDescription(reason);
  }

  /** Sends the queued responses and closes the stream. */
  void close() {
    sender.close(rejection("node " + config.self() + " is closing"));
  }

  /** Rejects new calls and closes the stream once the pending ones have completed. */
  void drain() {
    draining = true;
    if (pendingCalls.get() == 0) {
      close();
    }
  }

  @Override
  public void onReady() {
    sender.drain();
    resumeReading();
  }

  @Override
  protected boolean isEstablished() {
    return handshakeDone;
  }

  @Override
  protected void onRecords(RecordBatch records) {
    handleCalls(records);
    paused.set(true);
    resumeReading();
  }

  private void handleCalls(RecordBatch records) {
    // Count the frame as a pending call so that a graceful shutdown cannot close the stream while
    // the frame is being processed.
    pendingCalls.getAndIncrement();
    GroupIdentity own = service.history().id();
    while (records.advance()) {
      if (records.type() == RecordBatch.RecordType.EXPECTED_GROUP) {
        historyCheck.expect(new GroupIdentity(records.first()), records.second());
        continue;
      }
      if (records.type() == RecordBatch.RecordType.GROUP) {
        sessionsOpenedIn = new GroupIdentity(records.first());
        continue;
      }
      if (records.type() == RecordBatch.RecordType.NONCE) {
        Nonce nonce = records.detail() == 0 ? null : new Nonce(records.second(), records.third());
        nonces.set(records.first(), nonce);
        continue;
      }
      Refusal otherHistory = historyCheck.check(own, needOf(records));
      if (draining) {
        sender.sendRefusal(
            records.tag(), Refusal.of(RefusalCode.CLOSED, "node " + config.self() + " is closing"));
      } else if (otherHistory != null) {
        sender.sendRefusal(records.tag(), otherHistory);
      } else {
        admit(records);
      }
    }
    // Let the event loop read its other connections first, so that their calls share a batch.
    config.loops().serial().execute(handler::flushHere);
    sender.flush(); // Send any error responses that were queued above.
    onCallCompleted();
  }

  /**
   * Requests the next frame, unless too many calls are pending or too many responses are queued.
   */
  private void resumeReading() {
    if (paused.get() && tryResume()) {
      wire.request();
    }
  }

  private synchronized boolean tryResume() {
    return paused.get()
        && pendingCalls.get() <= config.limits().callsMax()
        && memory.mayRead()
        && paused.compareAndSet(true, false);
  }

  @Override
  protected void fail(String received) {
    log.warn("closing a client connection: received {}", received);
    sender.close(Status.INVALID_ARGUMENT.withDescription("received " + received));
  }

  @Override
  protected void onHello(byte[] message) throws InvalidProtocolBufferException {
    ClientHello hello = ClientHello.parseFrom(message);
    // Reply even if the version or group does not match, so that the client can report both the
    // expected and the actual value.
    sender.sendHandshake(
        ServerHello.newBuilder()
            .setProtocolVersion(GrpcMethodDescriptors.PROTOCOL_VERSION)
            .setGroup(config.group().value())
            .setNode(config.self().value())
            .addAllMembers(StatusReportCodec.encode(service.members()))
            .setGroupId(service.history().id().value())
            .build());
    if (hello.getProtocolVersion() != GrpcMethodDescriptors.PROTOCOL_VERSION) {
      sender.close(
          rejection(
              "the client uses protocol version %s, but node %s uses %s"
                  .formatted(
                      hello.getProtocolVersion(),
                      config.self(),
                      GrpcMethodDescriptors.PROTOCOL_VERSION)));
      return;
    }
    if (!hello.getGroup().isEmpty() && !hello.getGroup().equals(config.group().value())) {
      sender.close(
          rejection(
              "the client expects group \"%s\", but node %s belongs to group \"%s\""
                  .formatted(hello.getGroup(), config.self(), config.group())));
      return;
    }
    handshakeDone = true;
    fromReplica = hello.getReplica();
    if (hello.hasExpectedGroupId()) {
      historyCheck.expect(new GroupIdentity(hello.getExpectedGroupId()), 0);
    }
    sender.open(config.loops().current());
    wire.request();
  }

  private static Need needOf(RecordBatch record) {
    return switch (record.type()) {
      case RecordBatch.RecordType.COMMAND -> Need.LATEST_STATE;
      case RecordBatch.RecordType.READ ->
          Need.ofRead(decodeConsistency(record.detail(), record.first()));
      case RecordBatch.RecordType.ASK -> Need.ofSubject(Gateway.Subject.ofNumber(record.detail()));
      default -> Need.SAME_GROUP;
    };
  }

  private void admit(RecordBatch record) {
    boolean command = isUserCommand(record);
    long bytes = (long) record.payloadBytes() + (command ? memory.expectedResultBytes() : 0);
    long tag = CallTag.of((int) record.tag(), record.type(), bytes);
    boolean watch =
        record.type() == RecordBatch.RecordType.ASK
            && record.detail() == Gateway.Subject.EVENTS.number();
    boolean urgent = !command && !watch && record.type() != RecordBatch.RecordType.READ;
    AccessLevel needed = requiredAccess(record);
    if (!caller.hasAccess(needed)
        && !(fromReplica && service.switchAccess.allows(caller, record))) {
      sender.sendRefusal(record.tag(), caller.refusal(needed));
    } else if (CallTag.clientTag(tag) != record.tag()) {
      sender.sendRefusal(record.tag(), TAG_TOO_LARGE);
    } else if (!memory.tryAdmit(tag, watch, urgent)) {
      sender.sendRefusal(record.tag(), NO_REQUEST_MEMORY);
    } else if (watch) {
      handler.ask(Gateway.Subject.EVENTS, record.payload(), watchSink, tag);
    } else {
      pendingCalls.getAndIncrement();
      dispatch(record, tag);
    }
  }

  private static boolean isUserCommand(RecordBatch record) {
    return record.type() == RecordBatch.RecordType.COMMAND
        && isClientCommand(record.detail(), record)
        && CommandKind.ofNumber(record.detail()).isUserCommand();
  }

  private void dispatch(RecordBatch record, long tag) {
    switch (record.type()) {
      case RecordBatch.RecordType.COMMAND -> handleCommand(record, tag);
      case RecordBatch.RecordType.READ -> {
        ReadConsistency consistency = decodeConsistency(record.detail(), record.first());
        if (consistency == null) {
          refused(tag, unknownValueRefusal("read consistency", record.detail()));
        } else {
          handler.read(consistency, record.payload(), this, tag);
        }
      }
      case RecordBatch.RecordType.ADMIN -> handleAdmin(record, tag);
      case RecordBatch.RecordType.ASK -> {
        Gateway.Subject subject = Gateway.Subject.ofNumber(record.detail());
        if (subject == null) {
          refused(tag, unknownValueRefusal("subject", record.detail()));

        } else {
          handler.ask(subject, record.payload(), this, tag);
        }
      }
      default -> refused(tag, unknownValueRefusal("call type", record.type()));
    }
  }

  private static AccessLevel requiredAccess(RecordBatch record) {
    return switch (record.type()) {
      case RecordBatch.RecordType.COMMAND ->
          record.detail() == CommandKind.EFFECT.number() ? AccessLevel.OPERATE : AccessLevel.WRITE;
      case RecordBatch.RecordType.ADMIN -> AccessLevel.OPERATE;
      case RecordBatch.RecordType.ASK ->
          OPERATOR_SUBJECTS.contains(Gateway.Subject.ofNumber(record.detail()))
              ? AccessLevel.OPERATE
              : AccessLevel.READ;
      default -> AccessLevel.READ;
    };
  }

  private void handleCommand(RecordBatch record, long tag) {
    int kind = record.detail();
    if (!isClientCommand(kind, record)) {
      refused(tag, unknownValueRefusal("command type", kind));
      return;
    }

    SessionOwner owner = caller.sessionOwner(fromReplica);
    if (!owner.equals(sessionOwner)) {
      sessionOwner = owner;
    }
    var command =
        new SubmitRequest(
            sessionsOpenedIn,
            nonces.get(record.first()),
            CommandKind.ofNumber(kind),
            record.first(),
            record.second(),
            record.third(),
            record.bytes(),
            record.payloadOffset(),
            record.payloadBytes());
    handler.submit(command, this, tag);
  }

  /**
   * Returns true if clients may submit this kind of command. Only the leader may expire sessions,
   * fire timers and report effect outcomes, and an unknown kind would halt the replica.
   */
  private static boolean isClientCommand(int kind, RecordBatch record) {
    return kind >= CommandKind.SESSION.number() && kind < CommandKind.EXPIRE_SESSIONS.number()
        || kind == CommandKind.UNDER_EPOCH.number()
        || kind == CommandKind.EFFECT.number()
            && Settlement.isOperators(
                record.bytes(), record.payloadOffset(), record.payloadBytes());
  }

  private void handleAdmin(RecordBatch record, long tag) {
    switch (record.detail()) {
      case 1 -> {
        NodeId target = null;
        if (record.payloadBytes() > 0) {
          try {
            target = NodeId.of(new String(record.payload(), StandardCharsets.UTF_8));
          } catch (IllegalArgumentException e) {
            refused(tag, Refusal.of(RefusalCode.UNSUPPORTED, String.valueOf(e.getMessage())));
            return;
          }
        }
        handler.admin(new AdminCommand.TransferLeadership(target), this, tag);
      }
      case 2 -> handler.admin(new AdminCommand.TakeSnapshot(), this, tag);
      case 3 -> {
        try {
          handler.admin(
              new AdminCommand.ChangeMembers(ChangeRequest.decode(record.payload())), this, tag);
        } catch (IllegalArgumentException e) {
          refused(tag, Refusal.of(RefusalCode.UNSUPPORTED, String.valueOf(e.getMessage())));
        }
      }
      default -> refused(tag, unknownValueRefusal("administrative request", record.detail()));
    }
  }

  private static @Nullable ReadConsistency decodeConsistency(int detail, long argument) {
    return switch (detail) {
      case 1 -> ReadConsistency.LINEARIZABLE;
      case 2 -> ReadConsistency.LEASE;
      case 3 -> argument > 0 ? ReadConsistency.bounded(Duration.ofNanos(argument)) : null;
      case 4 -> argument >= 0 ? ReadConsistency.local(argument) : null;
      default -> null;
    };
  }

  private Refusal unknownValueRefusal(String field, int number) {
    return Refusal.of(
        RefusalCode.UNSUPPORTED,
        "node "
            + config.self()
            + " does not support "
            + field
            + " "
            + number
            + "; it runs a different release");
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    sendResult(tag, false, index, epoch, result);
    onCallCompleted();
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    sendRefusal(tag, false, refusal);
    onCallCompleted();
  }

  @Override
  public boolean isBackedUp() {
    return memory.isBackedUp();
  }

  @Override
  public SessionOwner sessionOwner() {
    return sessionOwner;
  }

  private void sendResult(long tag, boolean watch, long index, long epoch, byte[] result) {
    boolean command = CallTag.type(tag) == RecordBatch.RecordType.COMMAND;
    if (result.length > resultBytesMax) {
      sendRefusal(tag, watch, tooLarge(command, watch, result.length));
      return;
    }
    if (command) {
      memory.onCommandResult(result.length);
    }
    if (!memory.canSend(tag, watch, result.length)) {
      sendRefusal(tag, watch, command ? RESULT_NOT_SENT : NO_RESPONSE_MEMORY);
      return;
    }
    memory.onAnswered(tag, watch);
    int clientTag = CallTag.clientTag(tag);
    var _ =
        sender.offer(
            RecordBatch.RecordType.DONE, 0, clientTag, index, epoch, 0, result, 0, result.length);
  }

  /** Returns a refusal that the client does not retry, because the result would be the same. */
  private Refusal tooLarge(boolean command, boolean watch, int bytes) {
    String subject =
        command
            ? "the command was applied, but its result"
            : watch ? "the next event" : "the result";
    return Refusal.of(
        command ? RefusalCode.RESULT_DROPPED : RefusalCode.UNSUPPORTED,
        ("%s has %s bytes, which exceeds the limit of %s bytes. Make it smaller, or raise"
                + " grpc.message on the replicas and clients")
            .formatted(subject, bytes, resultBytesMax));
  }

  private void sendRefusal(long tag, boolean watch, Refusal refusal) {
    memory.onAnswered(tag, watch);
    sender.sendRefusal(CallTag.clientTag(tag), refusal);
  }

  private void onCallCompleted() {
    int left = pendingCalls.decrementAndGet();
    if (draining && left == 0) {
      close();
    } else if (paused.get()) {
      resumeReading();
    }
  }

  @Override
  public void flush() {
    sender.flush();
  }

  @Override
  public void onInputEnded() {
    sender.close(Status.OK);
  }

  @Override
  public void onClose(Status status) {
    sender.onStreamEnded(tag -> {});
    memory.close();
    service.onClosed(this);
  }

  /**
   * Sends responses to watch requests. These are long polls, so they do not count as pending calls.
   * A graceful shutdown does not wait for them, because watchers fail over to another replica.
   */
  private final class WatchReplySink implements ReplySink {
    @Override
    public void done(long tag, long index, long epoch, byte[] result) {
      sendResult(tag, true, index, epoch, result);
    }

    @Override
    public void refused(long tag, Refusal refusal) {
      sendRefusal(tag, true, refusal);
    }

    @Override
    public boolean isBackedUp() {
      return memory.isBackedUp();
    }

    @Override
    public void flush() {
      sender.flush();
    }
  }

  private void onBuffered(long bytes) {
    memory.onResponsesBuffered(bytes);
    if (bytes < 0) {
      resumeReading();
    }
  }
}
