// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.plain;

import com.google.protobuf.MessageLite;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.quorate.grpc.proto.HostGrpc;
import io.quorate.grpc.proto.KvGrpc;
import io.quorate.grpc.proto.LogGrpc;
import io.quorate.grpc.proto.ReplicaGrpc;
import io.quorate.grpc.proto.health.HealthGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The plain services and server reflection of one port. They are created on first use, and all
 * groups on the port share them.
 */
public final class PlainServices extends HandlerRegistry {
  private final Function<Metadata, PlainGroup> groups;
  private List<ServerServiceDefinition> services = List.of(); // Guarded by this.

  /**
   * Creates the registry of a port.
   *
   * @param groups finds the group of a call, or throws a {@link StatusRuntimeException}
   */
  public PlainServices(Function<Metadata, PlainGroup> groups) {
    this.groups = groups;
  }

  /** Returns true if a method belongs to these services. This loads none of their classes. */
  public static boolean includes(String method) {
    return method.startsWith(LogGrpc.SERVICE_NAME + "/")
        || method.startsWith(KvGrpc.SERVICE_NAME + "/")
        || method.startsWith("grpc.reflection.");
  }

  @Override
  public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
      String name, @Nullable String authority) {
    for (ServerServiceDefinition service : getServices()) {
      ServerMethodDefinition<?, ?> method = service.getMethod(name);
      if (method != null) {
        return method;
      }
    }
    return null;
  }

  @Override
  @SuppressWarnings("deprecation") // Many clients know only version v1alpha of reflection.
  public synchronized List<ServerServiceDefinition> getServices() {
    if (services.isEmpty()) {
      List<ServerServiceDefinition> all = new ArrayList<>();
      all.add(bind(new LogService()));
      ServiceLoader.load(PlainService.class, PlainService.class.getClassLoader())
          .forEach(service -> all.add(bind(service)));
      all.add(ProtoReflectionServiceV1.newInstance().bindService());
      all.add(ProtoReflectionService.newInstance().bindService());
      // Each group implements these services itself. They are here so that reflection lists them.
      all.add(HealthGrpc.bindService(new HealthGrpc.AsyncService() {}));
      all.add(ReplicaGrpc.bindService(new ReplicaGrpc.AsyncService() {}));
      all.add(HostGrpc.bindService(new HostGrpc.AsyncService() {}));
      services = List.copyOf(all);
    }
    return services;
  }

  private ServerServiceDefinition bind(PlainService service) {
    var definition = ServerServiceDefinition.builder(service.descriptor());
    service.methods().forEach(method -> definition.addMethod(bind(service, method)));
    return definition.build();
  }

  private <Q extends MessageLite, R extends MessageLite> ServerMethodDefinition<Q, R> bind(
      PlainService service, PlainMethod<Q, R> method) {
    return ServerMethodDefinition.create(
        method.descriptor(),
        (call, headers) -> {
          try {
            return new PlainCall<>(groups.apply(headers), method, call, headers).start(service);
          } catch (StatusRuntimeException e) {
            call.close(e.getStatus(), new Metadata());
            return new ServerCall.Listener<>() {};
          }
        });
  }
}
