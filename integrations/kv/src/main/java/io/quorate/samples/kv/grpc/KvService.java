// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.kv.grpc;

import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.quorate.api.Receipt;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.plain.Operations;
import io.quorate.grpc.plain.Operations.CommandId;
import io.quorate.grpc.plain.PlainCall;
import io.quorate.grpc.plain.PlainMethod;
import io.quorate.grpc.plain.PlainService;
import io.quorate.grpc.proto.CompareAndSetRequest;
import io.quorate.grpc.proto.CompareAndSetResponse;
import io.quorate.grpc.proto.DeleteRequest;
import io.quorate.grpc.proto.GetRequest;
import io.quorate.grpc.proto.GetResponse;
import io.quorate.grpc.proto.IncrementRequest;
import io.quorate.grpc.proto.IncrementResponse;
import io.quorate.grpc.proto.KeyChange;
import io.quorate.grpc.proto.KeyValue;
import io.quorate.grpc.proto.KvGrpc;
import io.quorate.grpc.proto.PutRequest;
import io.quorate.grpc.proto.ScanRequest;
import io.quorate.grpc.proto.ScanResponse;
import io.quorate.grpc.proto.WatchKeysRequest;
import io.quorate.grpc.proto.WriteResponse;
import io.quorate.samples.kv.KvCommand;
import io.quorate.samples.kv.KvQuery;
import io.quorate.samples.kv.KvResult;
import io.quorate.samples.kv.KvStateMachine;
import java.util.List;
import java.util.Optional;

/** Implements {@code kv.proto} by translating its messages to and from the store's own encoding. */
public final class KvService implements PlainService {
  @Override
  public ServiceDescriptor descriptor() {
    return KvGrpc.getServiceDescriptor();
  }

  @Override
  public List<PlainMethod<?, ?>> methods() {
    return List.of(
        new PlainMethod<>(KvGrpc.getPutMethod(), AccessLevel.WRITE, KvService::put),
        new PlainMethod<>(KvGrpc.getDeleteMethod(), AccessLevel.WRITE, KvService::delete),
        new PlainMethod<>(
            KvGrpc.getCompareAndSetMethod(), AccessLevel.WRITE, KvService::compareAndSet),
        new PlainMethod<>(KvGrpc.getIncrementMethod(), AccessLevel.WRITE, KvService::increment),
        new PlainMethod<>(KvGrpc.getGetMethod(), AccessLevel.READ, KvService::get),
        new PlainMethod<>(KvGrpc.getScanMethod(), AccessLevel.READ, KvService::scan),
        new PlainMethod<>(KvGrpc.getWatchMethod(), AccessLevel.READ, KvService::watch));
  }

  @Override
  public boolean supports(String stateMachine) {
    return stateMachine.equals(KvStateMachine.NAME);
  }

  private static void put(PutRequest request, PlainCall<?, WriteResponse> call) {
    Operations.submit(
        call,
        new CommandId(request.getSession(), request.getSequence(), request.getFirstPending()),
        KvCommand.encode(new KvCommand.Put(request.getKey(), request.getValue())),
        KvService::written);
  }

  private static void delete(DeleteRequest request, PlainCall<?, WriteResponse> call) {
    Operations.submit(
        call,
        new CommandId(request.getSession(), request.getSequence(), request.getFirstPending()),
        KvCommand.encode(new KvCommand.Delete(request.getKey())),
        KvService::written);
  }

  private static void compareAndSet(
      CompareAndSetRequest request, PlainCall<?, CompareAndSetResponse> call) {
    Optional<String> expected =
        request.hasExpected() ? Optional.of(request.getExpected()) : Optional.empty();
    Operations.submit(
        call,
        new CommandId(request.getSession(), request.getSequence(), request.getFirstPending()),
        KvCommand.encode(
            new KvCommand.CompareAndSet(request.getKey(), expected, request.getValue())),
        receipt -> {
          KvResult.Swap swap = decode(receipt, KvResult.Swap.class);
          var response = CompareAndSetResponse.newBuilder();
          swap.current().ifPresent(response::setCurrent);
          return response.setRevision(swap.revision()).setSwapped(swap.swapped()).build();
        });
  }

  private static void increment(IncrementRequest request, PlainCall<?, IncrementResponse> call) {
    Operations.submit(
        call,
        new CommandId(request.getSession(), request.getSequence(), request.getFirstPending()),
        KvCommand.encode(new KvCommand.Increment(request.getKey(), request.getDelta())),
        receipt -> {
          KvResult.Sum sum = decode(receipt, KvResult.Sum.class);
          return IncrementResponse.newBuilder()
              .setRevision(sum.revision())
              .setValue(sum.value())
              .build();
        });
  }

  private static void get(GetRequest request, PlainCall<?, GetResponse> call) {
    Operations.read(
        call,
        request.hasLocalMinIndex() ? request.getLocalMinIndex() : null,
        KvQuery.encode(new KvQuery.Get(request.getKey())),
        receipt -> {
          var response = GetResponse.newBuilder().setIndex(receipt.index());
          decode(receipt, KvResult.Found.class)
              .item()
              .map(KvService::encode)
              .ifPresent(response::setItem);
          return response.build();
        });
  }

  private static void scan(ScanRequest request, PlainCall<?, ScanResponse> call) {
    int limit = request.getLimit() > 0 ? request.getLimit() : KvStateMachine.ANSWER_ITEMS_MAX;
    Operations.read(
        call,
        request.hasLocalMinIndex() ? request.getLocalMinIndex() : null,
        KvQuery.encode(new KvQuery.Scan(request.getPrefix(), request.getAfter(), limit)),
        receipt -> {
          KvResult.Page page = decode(receipt, KvResult.Page.class);
          var response = ScanResponse.newBuilder().setIndex(receipt.index()).setMore(page.more());
          page.items().forEach(item -> response.addItems(encode(item)));
          return response.build();
        });
  }

  private static void watch(WatchKeysRequest request, PlainCall<?, KeyChange> call) {
    Operations.watch(
        call,
        request.getFromRevision(),
        0,
        new Operations.WatchMessages<>(
            event ->
                Optional.of(KvResult.Change.of(event))
                    .filter(change -> change.key().startsWith(request.getPrefix()))
                    .map(KvService::encode),
            request.getProgress() ? KvService::progress : null));
  }

  /** A command changes at most one key, so no change follows its first event. */
  private static KeyChange progress(long nextIndex, int nextOrdinal) {
    long revision = nextOrdinal == 0 ? nextIndex - 1 : nextIndex;
    return KeyChange.newBuilder().setRevision(revision).setProgress(true).build();
  }

  private static WriteResponse written(Receipt receipt) {
    KvResult.Written written = decode(receipt, KvResult.Written.class);
    return WriteResponse.newBuilder()
        .setRevision(written.revision())
        .setExisted(written.existed())
        .build();
  }

  private static KeyValue encode(KvResult.Item item) {
    return KeyValue.newBuilder()
        .setKey(item.key())
        .setValue(item.value())
        .setRevision(item.revision())
        .build();
  }

  private static KeyChange encode(KvResult.Change change) {
    var message = KeyChange.newBuilder().setKey(change.key()).setRevision(change.revision());
    change.value().ifPresent(message::setValue);
    return message.build();
  }

  private static <T extends KvResult> T decode(Receipt receipt, Class<T> type) {
    KvResult result = KvResult.decode(receipt.result());
    if (type.isInstance(result)) {
      return type.cast(result);
    }
    String problem =
        result instanceof KvResult.Refused refused
            ? refused.why()
            : "the sequence number was used for another command. Give each command its own number";
    throw Status.INVALID_ARGUMENT.withDescription(problem).asRuntimeException();
  }
}
