// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.quorate.grpc.mux.StreamAcceptor;
import io.quorate.grpc.plain.PlainGroup;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The gRPC services of one group. Services may be added while the port is listening. */
final class ServiceRegistry {
  final StreamAcceptor.Handler streams;
  private final Map<String, ServerMethodDefinition<?, ?>> methods = new ConcurrentHashMap<>();
  private @Nullable Supplier<@Nullable PlainGroup> plainFactory; // Guarded by this.
  private @Nullable PlainGroup plain; // Guarded by this.

  ServiceRegistry(StreamAcceptor.Handler streams) {
    this.streams = streams;
  }

  synchronized void servePlainCalls(Supplier<@Nullable PlainGroup> factory) {
    plainFactory = factory;
  }

  /** Returns the target of plain calls, which is created on first use, or null during startup. */
  synchronized @Nullable PlainGroup plain() {
    if (plain == null && plainFactory != null) {
      plain = plainFactory.get();
    }
    return plain;
  }

  /** Registers a service, replacing any methods with the same names. */
  void add(ServerServiceDefinition service) {
    for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
      methods.put(method.getMethodDescriptor().getFullMethodName(), method);
    }
  }

  /** Returns a method's definition, or null if it is not registered. */
  @Nullable ServerMethodDefinition<?, ?> method(String name) {
    return methods.get(name);
  }
}
