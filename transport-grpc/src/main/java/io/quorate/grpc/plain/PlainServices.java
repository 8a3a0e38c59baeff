// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.quorate.core.runtime.ThreadPools;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.proto.KvGrpc;
import io.quorate.grpc.proto.LocksGrpc;
import io.quorate.grpc.proto.LogGrpc;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The plain services and server reflection of one port, which all its groups share.
 *
 * <p>Loading their classes takes about as long as an election timeout, and the event loops also
 * carry heartbeats. The first call therefore starts a thread that loads them. gRPC needs the
 * description of a method before that, so it sees all messages as bytes.
 */
public final class PlainServices extends HandlerRegistry {

  private final EventLoops loops;
  private final Function<Metadata, PlainGroup> groups;
  private @Nullable CompletableFuture<MethodTable> table; // Guarded by this.

  /**
   * Creates the registry of a port.
   *
   * @param groups finds the group of a call, or throws a {@link StatusRuntimeException}
   */
  public PlainServices(EventLoops loops, Function<Metadata, PlainGroup> groups) {
    this.loops = loops;
    this.groups = groups;
  }

  /** Returns true if a method belongs to these services. This loads none of their classes. */
  public static boolean includes(String method) {
    return needsAccess(method) || method.startsWith("grpc.reflection.");
  }

  /** Returns true for the methods that check the caller's rights before they read a request. */
  public static boolean needsAccess(String method) {
    return method.startsWith(LogGrpc.SERVICE_NAME + "/")
        || method.startsWith(KvGrpc.SERVICE_NAME + "/")
        || method.startsWith(LocksGrpc.SERVICE_NAME + "/");
  }

  /** Finds out whether a group with the given state machine offers one of these services. */
  public CompletableFuture<Boolean> supports(String service, String stateMachine) {
    return table().thenApply(methods -> methods.supports(service, stateMachine));
  }

  @Override
  public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
    return ServerMethodDefinition.create(
        MethodDescriptor.newBuilder(GrpcMethodDescriptors.BYTES, GrpcMethodDescriptors.BYTES)
            .setFullMethodName(name)
            .setType(MethodDescriptor.MethodType.UNKNOWN)
            .build(),
        this::startCall);
  }

  private ServerCall.Listener<InputStream> startCall(
      ServerCall<InputStream, InputStream> call, Metadata headers) {
    CompletableFuture<MethodTable> methods = table();
    return methods.isDone() && !methods.isCompletedExceptionally()
        ? methods.resultNow().startCall(call, headers)
        : DeferredCall.start(loops, methods, call, headers);
  }

  /** Lists the services for reflection, which runs only after they have been loaded. */
  @Override
  public List<ServerServiceDefinition> getServices() {
    return table().join().services();
  }

  private synchronized CompletableFuture<MethodTable> table() {
    if (table == null) {
      table =
          CompletableFuture.supplyAsync(
              () -> new MethodTable(groups),
              ThreadPools.cached(loops.resources(), "quorate-plain-loader"));
    }
    return table;
  }
}
