// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import com.google.common.base.Throwables;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.Receipt;
import io.quorate.api.error.CommandTooLarge;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.runtime.SharedTimer;
import io.quorate.grpc.ByteBudget;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.access.CallerIdentity;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call of a plain service. Confined to the event loop of its connection.
 *
 * <p>The request counts against the group's memory until both the stream and the work that it
 * started have ended, so cancelling calls does not evade the limit. A response counts until the
 * network has taken it.
 */
public final class PlainCall<Q extends MessageLite, R extends MessageLite>
    extends ServerCall.Listener<InputStream> {
  /** An estimate for the stream and this object, including a small response. */
  private static final int OVERHEAD_BYTES = 4 << 10;

  private static final int READY_BELOW_BYTES = 64 << 10;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** How long to wait for the local replica to get through an election or a backend switch. */
  private static final long LOCAL_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final Metadata.Key<String> GROUP_ID =
      Metadata.Key.of("quorate-group-id", Metadata.ASCII_STRING_MARSHALLER);

  private final PlainGroup group;
  private final @Nullable String expectedId;
  private final PlainMethod<Q, R> method;
  private final ServerCall<InputStream, InputStream> call;
  private final CallerIdentity caller;
  private final boolean unary;
  private final ByteBudget memory;
  private final Executor loop;
  private final @Nullable Deadline deadline = Context.current().getDeadline();

  private Function<Throwable, Optional<R>> recovery = failure -> Optional.empty();
  private @Nullable Future<?> command;
  private @Nullable Runnable whenReady;
  private boolean received;
  private boolean closed;
  private long requestBytes;
  private long unsentBytes;

  /** Counts the stream and the unanswered requests to replicas. */
  private int references = 1;

  PlainCall(
      PlainGroup group,
      PlainMethod<Q, R> method,
      ServerCall<InputStream, InputStream> call,
      Metadata headers) {
    this.group = group;
    this.loop = group.loops().serial();
    expectedId = headers.get(GROUP_ID);
    this.method = method;
    this.call = call;
    caller = group.callers().apply(call.getAttributes(), headers);
    unary = method.descriptor().getType().serverSendsOneMessage();
    memory =
        !unary
            ? group.watches()
            : method.access() == AccessLevel.WRITE ? group.commands() : group.reads();
  }

  /** Admits the call before its request is read, or throws. */
  PlainCall<Q, R> start(PlainService service) {
    checkAccess();
    if (expectedId != null) {
      checkGroupId(expectedId);
    }
    String machine = group.proxy().stateMachine();
    if (!service.supports(machine)) {
      throw Statuses.error(
          Status.UNIMPLEMENTED,
          "group " + group.name() + " runs the state machine " + machine + ". Use quorate.v1.Log");
    }
    reserve(OVERHEAD_BYTES);
    RequestMeter.listen(bytes -> run(() -> onRequestBytes(bytes)));
    call.setOnReadyThreshold(READY_BELOW_BYTES);
    call.request(1);
    return this;
  }

  private void checkGroupId(String text) {
    GroupIdentity expected;
    try {
      expected = GroupIdentity.parseGiven(text);
    } catch (IllegalArgumentException e) {
      throw Statuses.error(Status.INVALID_ARGUMENT, "quorate-group-id " + e.getMessage());
    }
    boolean ancestorsKnown = group.proxy().local().past().ancestorsKnown();
    GroupHistory own = group.history().get();
    if (own.id().equals(expected) || own.ancestors().contains(expected)) {
      return;
    }
    throw ancestorsKnown
        ? Statuses.error(
            Status.FAILED_PRECONDITION,
            "this group has id %s, not %s. Correct the address, or omit quorate-group-id to use it"
                .formatted(own.id(), expected))
        : Statuses.error(Status.UNAVAILABLE, "the replica has not confirmed its group id yet");
  }

  /** Throws unless the replica is serving and the caller has the permission for this method. */
  void checkAccess() {
    if (!group.open().getAsBoolean()) {
      throw Statuses.error(Status.UNAVAILABLE, "the replica is closing");
    }
    if (!caller.hasAccess(method.access())) {
      throw principal().isEmpty()
          ? Statuses.error(
              Status.UNAUTHENTICATED,
              "the token is missing or unknown. Send the header 'authorization: Bearer TOKEN' with"
                  + " a token listed in quorate.access."
                  + method.access().key())
          : Statuses.error(Status.PERMISSION_DENIED, caller.refusal(method.access()).text());
    }
  }

  /** Rejects a payload here, because a huge one could break the shared connection to the leader. */
  void checkSize(long payloadBytes) {
    long limit = group.proxy().commandBytesMax();
    if (payloadBytes > limit) {
      throw new CommandTooLarge(
          "the request exceeds the limit of "
              + limit
              + " bytes (limits.command). Split it, or raise the limit on all nodes");
    }
  }

  private void onRequestBytes(long bytes) {
    // The second overhead allows for the fields around the payload.
    checkSize(requestBytes + bytes - 2L * OVERHEAD_BYTES);
    reserve(bytes);
  }

  PlainGroup group() {
    return group;
  }

  List<String> principal() {
    return caller.principal();
  }

  long timeoutNanos() {
    return deadline == null
        ? TIMEOUT_NANOS
        : Math.clamp(deadline.timeRemaining(TimeUnit.NANOSECONDS), 1, TIMEOUT_NANOS);
  }

  /** Sets the function that turns some failures into regular responses. */
  void recoverWith(Function<Throwable, Optional<R>> function) {
    recovery = function;
  }

  /** Responds with the outcome of a forwarded request. */
  void respondWith(CompletableFuture<Receipt> outcome, Function<Receipt, R> response) {
    // An abandoned command must not be retried. A read is left to finish, because the replica holds
    // its query until then.
    command = method.access() == AccessLevel.WRITE ? outcome : null;
    await(outcome, receipt -> send(response.apply(receipt)), this::fail);
  }

  /**
   * Sends a request to the local replica, and repeats it while the replica is briefly unavailable.
   */
  void askLocal(BiConsumer<LocalGateway, ReplySink> request, Consumer<Receipt> then) {
    askLocal(request, then, Deadline.after(LOCAL_RETRY_NANOS, TimeUnit.NANOSECONDS));
  }

  private void askLocal(
      BiConsumer<LocalGateway, ReplySink> request, Consumer<Receipt> then, Deadline retryUntil) {
    checkAccess();
    CompletableFuture<Receipt> outcome = group.proxy().askLocal(request);
    Future<?> timeout =
        schedule(
            TIMEOUT_NANOS,
            () -> close(Status.UNAVAILABLE.withDescription("the state machine does not respond")));
    var _ = outcome.whenComplete((receipt, failure) -> timeout.cancel(false));
    await(
        outcome,
        then,
        failure -> {
          // Watchers all receive a page at the same moment, so one that finds no memory waits its
          // turn.
          Status status = Statuses.of(failure);
          boolean retry =
              unary ? status.getCode() == Status.Code.UNAVAILABLE : Statuses.isTransient(status);
          if (retry && !retryUntil.isExpired()) {
            var _ = schedule(RETRY_DELAY_NANOS, () -> askLocal(request, then, retryUntil));
          } else {
            fail(failure);
          }
        });
  }

  private Future<?> schedule(long delayNanos, Runnable step) {
    return SharedTimer.of(group.loops().resources())
        .schedule(delayNanos, () -> loop.execute(() -> run(step)));
  }

  private void await(
      CompletableFuture<Receipt> outcome,
      Consumer<Receipt> onResult,
      Consumer<Throwable> onFailure) {
    references++;
    // Count a result on the thread that produced it, which may be faster than the event loop.
    var _ =
        outcome.whenComplete((receipt, failure) -> {
          if (failure != null) {
            resume(0, () -> onFailure.accept(failure));
          } else if (receipt.result().length > OVERHEAD_BYTES && memory.available() <= 0) {
            resume(0, () -> onFailure.accept(memoryFull()));
          } else {
            resume(receipt.result().length, () -> onResult.accept(receipt));
          }
        });
  }

  private void resume(long heldBytes, Runnable step) {
    memory.add(heldBytes);
    loop.execute(() -> {
      try {
        run(step);
      } finally {
        memory.add(-heldBytes);
        release();
      }
    });
  }

  private void run(Runnable step) {
    try {
      if (!closed) {
        step.run();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  /**
   * Sends the headers of a stream. A unary call sends them with its response, because gRPC clients
   * do not retry a call that has received headers.
   */
  void sendHeaders() {
    Metadata headers = new Metadata();
    GroupIdentity id = group.history().get().id();
    if (id.isKnown()) {
      headers.put(GROUP_ID, id.toString());
    }
    call.sendHeaders(headers);
  }

  /** Sends a response, which ends a unary call. */
  void send(R response) {
    unsentBytes += response.getSerializedSize();
    memory.add(response.getSerializedSize());
    if (unary) {
      sendHeaders();
    }
    call.sendMessage(method.descriptor().streamResponse(response));
    if (unary) {
      close(Status.OK);
    }
  }

  boolean isReady() {
    return call.isReady();
  }

  /** Runs a step once the client has taken most of the earlier responses. */
  void whenReady(Runnable step) {
    whenReady = step;
    if (!call.isReady()) {
      // The stream may already have held this much when it was last ready.
      unsentBytes += READY_BELOW_BYTES;
      memory.add(READY_BELOW_BYTES);
    }
    onReady();
  }

  @Override
  public void onReady() {
    Runnable step = whenReady;
    if (step != null && call.isReady()) {
      whenReady = null;
      memory.add(-unsentBytes);
      unsentBytes = 0;
      run(step);
    }
  }

  @Override
  public void onMessage(InputStream message) {
    received = true;
    run(() -> {
      checkAccess();
      method
          .handler()
          .accept(parse(message instanceof KnownLength ? message : inflate(message)), this);
    });
  }

  /** Reads a compressed request, which is larger than the bytes that were counted on arrival. */
  private InputStream inflate(InputStream message) {
    try {
      byte[] bytes = message.readNBytes((int) group.proxy().commandBytesMax() + OVERHEAD_BYTES + 1);
      onRequestBytes(Math.max(0, bytes.length - requestBytes + OVERHEAD_BYTES));
      return new ByteArrayInputStream(bytes);
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  private Q parse(InputStream message) {
    try {
      return method.descriptor().parseRequest(message);
    } catch (StatusRuntimeException e) {
      throw malformed(Throwables.getRootCause(e));
    }
  }

  private static StatusRuntimeException malformed(Throwable cause) {
    return Statuses.error(
        Status.INVALID_ARGUMENT, "the request is malformed: " + cause.getMessage());
  }

  @Override
  public void onHalfClose() {
    if (!received) {
      close(Status.INVALID_ARGUMENT.withDescription("the call has no request"));
    }
  }

  @Override
  public void onCancel() {
    onComplete();
    if (command != null) {
      command.cancel(false);
    }
  }

  @Override
  public void onComplete() {
    closed = true;
    release();
  }

  private void fail(Throwable failure) {
    recovery
        .apply(failure)
        .ifPresentOrElse(this::send, () -> close(Statuses.truncate(Statuses.of(failure))));
  }

  private void close(Status status) {
    if (!closed) {
      closed = true;
      boolean late = Statuses.isTransient(status) && deadline != null && deadline.isExpired();
      call.close(
          late ? Status.DEADLINE_EXCEEDED.withDescription(status.getDescription()) : status,
          new Metadata());
    }
  }

  private void reserve(long bytes) {
    if (bytes > 0 && memory.available() <= 0) {
      throw memoryFull();
    }
    requestBytes += bytes;
    memory.add(bytes);
  }

  private void release() {
    if (--references == 0) {
      memory.add(-requestBytes - unsentBytes);
    }
  }

  private StatusRuntimeException memoryFull() {
    group.refusals().increment();
    return Statuses.error(
        Status.RESOURCE_EXHAUSTED,
        "the replica's memory for clients is full. Send fewer calls at once, or increase its heap");
  }
}
