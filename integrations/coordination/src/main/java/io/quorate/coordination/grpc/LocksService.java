// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.quorate.api.Receipt;
import io.quorate.coordination.LockEncoding;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.plain.Operations;
import io.quorate.grpc.plain.PlainCall;
import io.quorate.grpc.plain.PlainMethod;
import io.quorate.grpc.plain.PlainService;
import io.quorate.grpc.proto.AcquireLockRequest;
import io.quorate.grpc.proto.LockClaim;
import io.quorate.grpc.proto.LockResponse;
import io.quorate.grpc.proto.LocksGrpc;
import io.quorate.grpc.proto.ReleaseLockResponse;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Implements {@code locks.proto}. */
public final class LocksService implements PlainService {
  @Override
  public ServiceDescriptor descriptor() {
    return LocksGrpc.getServiceDescriptor();
  }

  @Override
  public List<PlainMethod<?, ?>> methods() {
    return List.of(
        new PlainMethod<>(LocksGrpc.getAcquireMethod(), AccessLevel.WRITE, LocksService::acquire),
        new PlainMethod<>(LocksGrpc.getRenewMethod(), AccessLevel.WRITE, LocksService::renew),
        new PlainMethod<>(LocksGrpc.getReleaseMethod(), AccessLevel.WRITE, LocksService::release));
  }

  @Override
  public boolean supports(String stateMachine) {
    return stateMachine.equals(LockEncoding.STATE_MACHINE);
  }

  private static void acquire(AcquireLockRequest request, PlainCall<?, LockResponse> call) {
    long millis = Integer.toUnsignedLong(request.getLeaseMillis());
    submit(
        call,
        () ->
            LockEncoding.acquire(
                request.getLock(),
                request.getClaim(),
                request.getOwner(),
                millis,
                request.getWait()),
        LocksService::token);
  }

  private static void renew(LockClaim request, PlainCall<?, LockResponse> call) {
    submit(
        call, () -> LockEncoding.renew(request.getLock(), request.getClaim()), LocksService::token);
  }

  private static void release(LockClaim request, PlainCall<?, ReleaseLockResponse> call) {
    submit(
        call,
        () -> LockEncoding.release(request.getLock(), request.getClaim()),
        receipt -> ReleaseLockResponse.getDefaultInstance());
  }

  private static <R extends MessageLite> void submit(
      PlainCall<?, R> call, Supplier<byte[]> encoder, Function<Receipt, R> response) {
    byte[] command;
    try {
      command = encoder.get();
    } catch (IllegalArgumentException e) {
      throw Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException();
    }
    Operations.submit(call, new Operations.CommandId(ByteString.EMPTY, 0, 0), command, response);
  }

  private static LockResponse token(Receipt receipt) {
    return LockResponse.newBuilder().setToken(LockEncoding.token(receipt.result())).build();
  }
}
