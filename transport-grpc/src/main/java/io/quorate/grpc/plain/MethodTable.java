// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import com.google.common.reflect.Reflection;
import io.grpc.BindableService;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.quorate.grpc.codec.RefusalCodec;
import io.quorate.grpc.proto.HostGrpc;
import io.quorate.grpc.proto.ReplicaGrpc;
import io.quorate.grpc.proto.health.HealthGrpc;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Function;

/** The methods of the {@link PlainServices}. Immutable, and slow to create. */
final class MethodTable implements ServerCallHandler<InputStream, InputStream> {
  private final Map<String, ServerCallHandler<InputStream, InputStream>> handlers = new HashMap<>();
  private final List<ServerServiceDefinition> services = new ArrayList<>();
  private final Map<String, PlainService> byName = new HashMap<>();

  @SuppressWarnings("deprecation") // Many clients know only version v1alpha of reflection.
  MethodTable(Function<Metadata, PlainGroup> groups) {
    add(new LogService(), groups);
    ServiceLoader.load(PlainService.class, PlainService.class.getClassLoader())
        .forEach(service -> add(service, groups));
    add(ProtoReflectionServiceV1.newInstance());
    add(ProtoReflectionService.newInstance());
    // Each group implements these services itself.
    describe(HealthGrpc.getServiceDescriptor());
    describe(ReplicaGrpc.getServiceDescriptor());
    describe(HostGrpc.getServiceDescriptor());
    // Load more of what the first calls would load on an event loop.
    Reflection.initialize(PlainCall.class, Operations.class, Statuses.class);
    var _ = SessionToken.nonce(SessionToken.newSecret(), List.of());
  }

  private void add(PlainService service, Function<Metadata, PlainGroup> groups) {
    describe(service.descriptor());
    byName.put(service.descriptor().getName(), service);
    for (PlainMethod<?, ?> method : service.methods()) {
      handlers.put(
          method.descriptor().getFullMethodName(),
          (call, headers) ->
              new PlainCall<>(groups.apply(headers), method, call, headers).start(service));
    }
  }

  @SuppressWarnings("unchecked") // useInputStreamMessages gives all methods these types.
  private void add(BindableService service) {
    ServerServiceDefinition definition = service.bindService();
    describe(definition.getServiceDescriptor());
    for (var method : ServerInterceptors.useInputStreamMessages(definition).getMethods()) {
      var handler = (ServerCallHandler<InputStream, InputStream>) method.getServerCallHandler();
      handlers.put(
          method.getMethodDescriptor().getFullMethodName(),
          (call, headers) ->
              new SimpleForwardingServerCallListener<>(handler.startCall(call, headers)) {
                @Override
                public void onCancel() {
                  // Reflection would replace the status of an oversized request with CANCELLED.
                }
              });
    }
  }

  /** Lists a service for reflection, which needs only its name and schema. */
  private void describe(ServiceDescriptor service) {
    if (service.getSchemaDescriptor() instanceof ProtoFileDescriptorSupplier schema) {
      var _ = schema.getFileDescriptor().toProto().toByteString(); // Loads the schema.
      var listed = ServiceDescriptor.newBuilder(service.getName()).setSchemaDescriptor(schema);
      services.add(ServerServiceDefinition.builder(listed.build()).build());
    }
  }

  boolean supports(String service, String stateMachine) {
    PlainService found = byName.get(service);
    return found != null && found.supports(stateMachine);
  }

  List<ServerServiceDefinition> services() {
    return List.copyOf(services);
  }

  @Override
  public ServerCall.Listener<InputStream> startCall(
      ServerCall<InputStream, InputStream> call, Metadata headers) {
    String name = call.getMethodDescriptor().getFullMethodName();
    try {
      var handler = handlers.get(name);
      if (handler == null) {
        throw Statuses.error(Status.UNIMPLEMENTED, "this replica has no method " + name);
      }
      return handler.startCall(call, headers);
    } catch (StatusRuntimeException e) {
      return RefusalCodec.reject(call, Statuses.truncate(e.getStatus()));
    }
  }
}
