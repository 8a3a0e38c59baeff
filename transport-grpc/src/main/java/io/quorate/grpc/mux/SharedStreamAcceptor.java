// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.mux;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.MessageStream;
import io.quorate.grpc.codec.GroupHeader;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.codec.MessageLimit;
import java.io.InputStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the shared streams of a port. Each virtual stream is routed like a separate gRPC call,
 * with the token and the TLS session of its shared stream.
 */
public final class SharedStreamAcceptor extends HandlerRegistry {
  private final HandlerRegistry groups;
  private final int messageBytesMax;
  private final Set<SharedStream<?>> open = ConcurrentHashMap.newKeySet();

  /** Adds the shared variants of the streaming methods to a port's registry. */
  public SharedStreamAcceptor(HandlerRegistry groups, int messageBytesMax) {
    this.groups = groups;
    this.messageBytesMax = messageBytesMax;
  }

  @Override
  public List<ServerServiceDefinition> getServices() {
    return groups.getServices();
  }

  @Override
  public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
      String name, @Nullable String authority) {
    if (name.equals(PacketCodec.sharedName(GrpcMethodDescriptors.EXCHANGE))) {
      return define(GrpcMethodDescriptors.EXCHANGE);
    }
    if (name.equals(PacketCodec.sharedName(GrpcMethodDescriptors.PRIORITY))) {
      return define(GrpcMethodDescriptors.PRIORITY);
    }
    if (name.equals(PacketCodec.sharedName(GrpcMethodDescriptors.CALLS))) {
      return define(GrpcMethodDescriptors.CALLS);
    }
    return groups.lookupMethod(name, authority);
  }

  private <T> ServerMethodDefinition<?, ?> define(MethodDescriptor<T, T> method) {
    return ServerMethodDefinition.create(
        PacketCodec.serverMethod(method),
        (call, headers) -> new InboundCall<>(method, call, headers).start());
  }

  /** Ends all shared streams, so that the server need not wait for them when it shuts down. */
  public void closeStreams() {
    Status status = Status.UNAVAILABLE.withDescription("the server is closing");
    open.forEach(stream -> stream.loop.execute(() -> stream.close(status)));
  }

  private final class InboundCall<T> extends ServerCall.Listener<List<Packet<T>>> {
    private final ServerCall<List<Packet<T>>, InputStream> call;
    private final Metadata headers;
    private final SharedStream<T> shared;

    InboundCall(
        MethodDescriptor<T, T> method,
        ServerCall<List<Packet<T>>, InputStream> call,
        Metadata headers) {
      this.call = call;
      this.headers = headers;
      shared =
          new SharedStream<>(
              method,
              new MessageStream.Accepted<>(call),
              this::accept,
              call.getAttributes(),
              headers,
              EventLoops.get().serial());
    }

    InboundCall<T> start() {
      open.add(shared);
      call.setOnReadyThreshold(SharedStream.READY_BELOW_BYTES);
      call.sendHeaders(MessageLimit.headers(messageBytesMax));
      call.request(1);
      shared.start();
      return this;
    }

    private void accept(VirtualStream<T> stream, String group) {
      @SuppressWarnings("unchecked") // Methods with the same name have the same types.
      var target =
          (ServerMethodDefinition<T, T>) groups.lookupMethod(shared.method.getFullMethodName());
      if (target == null) {
        stream.end(
            Status.UNAVAILABLE.withDescription("the replica is starting or closing"),
            new Metadata());
      } else {
        new VirtualServerCall<>(stream)
            .start(target.getServerCallHandler(), GroupHeader.with(headers, group));
      }
    }

    @Override
    public void onMessage(List<Packet<T>> packets) {
      shared.onFrame(packets);
      call.request(1);
    }

    @Override
    public void onReady() {
      shared.onReady();
    }

    @Override
    public void onHalfClose() {
      shared.close(Status.OK);
    }

    @Override
    public void onCancel() {
      open.remove(shared);
      shared.close(Status.CANCELLED);
    }

    @Override
    public void onComplete() {
      open.remove(shared);
      shared.close(Status.OK);
    }
  }
}
