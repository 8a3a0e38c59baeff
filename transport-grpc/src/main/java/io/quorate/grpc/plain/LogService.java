// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import com.google.protobuf.ByteString;
import io.grpc.ServiceDescriptor;
import io.quorate.api.SessionOptions;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.CommandRejected;
import io.quorate.api.error.ResultDropped;
import io.quorate.api.error.SessionExpired;
import io.quorate.core.client.ProxyClient;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.proto.CloseSessionResponse;
import io.quorate.grpc.proto.Event;
import io.quorate.grpc.proto.Failure;
import io.quorate.grpc.proto.LogGrpc;
import io.quorate.grpc.proto.OpenSessionRequest;
import io.quorate.grpc.proto.ReadRequest;
import io.quorate.grpc.proto.ReadResponse;
import io.quorate.grpc.proto.Session;
import io.quorate.grpc.proto.SubmitRequest;
import io.quorate.grpc.proto.SubmitResponse;
import io.quorate.grpc.proto.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Implements {@code log.proto}. */
final class LogService implements PlainService {
  @Override
  public ServiceDescriptor descriptor() {
    return LogGrpc.getServiceDescriptor();
  }

  @Override
  public List<PlainMethod<?, ?>> methods() {
    return List.of(
        new PlainMethod<>(LogGrpc.getOpenSessionMethod(), AccessLevel.WRITE, LogService::open),
        new PlainMethod<>(LogGrpc.getCloseSessionMethod(), AccessLevel.WRITE, LogService::close),
        new PlainMethod<>(LogGrpc.getSubmitMethod(), AccessLevel.WRITE, LogService::submit),
        new PlainMethod<>(LogGrpc.getReadMethod(), AccessLevel.READ, LogService::read),
        new PlainMethod<>(LogGrpc.getWatchMethod(), AccessLevel.READ, LogService::watch));
  }

  @Override
  public boolean supports(String stateMachine) {
    return true;
  }

  private static void open(OpenSessionRequest request, PlainCall<?, Session> call) {
    long seconds = Integer.toUnsignedLong(request.getExpireAfterSeconds());
    // Concurrent calls may pass through different replicas, so they have no order to preserve.
    var options = new SessionOptions(SessionOptions.Order.NONE, Duration.ofSeconds(seconds));
    List<String> owner = call.principal();
    ByteString secret = SessionToken.newSecret();
    Nonce nonce = SessionToken.nonce(secret, owner);
    call.respondWith(
        call.group().proxy().openSession(nonce, options, call.timeoutNanos()),
        receipt -> {
          var opened = OpenSessionCommand.decodeResult(receipt.result());
          var token = new SessionToken(opened.group(), opened.session(), secret);
          return Session.newBuilder().setToken(token.encode(owner)).build();
        });
  }

  private static void close(Session request, PlainCall<?, CloseSessionResponse> call) {
    var closed = CloseSessionResponse.getDefaultInstance();
    ProxyClient proxy = call.group().proxy();
    call.recoverWith(e -> e instanceof SessionExpired ? Optional.of(closed) : Optional.empty());
    Operations.inSession(
        call,
        request.getToken(),
        session ->
            call.respondWith(proxy.closeSession(session, call.timeoutNanos()), receipt -> closed));
  }

  private static void submit(SubmitRequest request, PlainCall<?, SubmitResponse> call) {
    var response = SubmitResponse.newBuilder();
    call.recoverWith(e ->
        e instanceof ResultDropped
            ? Optional.of(response.setResultDropped(true).build())
            : failureOf(e).map(failure -> response.setFailure(failure).build()));
    Operations.submit(
        call,
        new Operations.CommandId(
            request.getSession(), request.getSequence(), request.getFirstPending()),
        request.getCommand().toByteArray(),
        receipt ->
            SubmitResponse.newBuilder()
                .setIndex(receipt.index())
                .setEpoch(receipt.epoch())
                .setResult(ByteString.copyFrom(receipt.result()))
                .build());
  }

  private static void read(ReadRequest request, PlainCall<?, ReadResponse> call) {
    call.recoverWith(
        e -> failureOf(e).map(failure -> ReadResponse.newBuilder().setFailure(failure).build()));
    Operations.read(
        call,
        request.hasLocalMinIndex() ? request.getLocalMinIndex() : null,
        request.getQuery().toByteArray(),
        receipt ->
            ReadResponse.newBuilder()
                .setIndex(receipt.index())
                .setResult(ByteString.copyFrom(receipt.result()))
                .build());
  }

  private static void watch(WatchRequest request, PlainCall<?, Event> call) {
    Operations.watch(
        call,
        request.getFromIndex(),
        request.getFromOrdinal(),
        new Operations.WatchMessages<>(
            event ->
                Optional.of(
                    Event.newBuilder()
                        .setIndex(event.index())
                        .setOrdinal(event.ordinal())
                        .setPayload(ByteString.copyFrom(event.payload()))
                        .build()),
            request.getProgress() ? LogService::progress : null));
  }

  private static Event progress(long nextIndex, int nextOrdinal) {
    return Event.newBuilder().setIndex(nextIndex).setOrdinal(nextOrdinal).setProgress(true).build();
  }

  private static Optional<Failure> failureOf(Throwable e) {
    if (!(e instanceof CommandFailed)) {
      return Optional.empty();
    }
    String reason = e instanceof CommandRejected rejected ? rejected.reason() : "";
    return Optional.of(
        Failure.newBuilder().setReason(reason).setMessage(String.valueOf(e.getMessage())).build());
  }
}
