// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.access.CallerIdentity;
import io.quorate.grpc.codec.RefusalCodec;
import io.quorate.grpc.proto.ReplicaGrpc;

/**
 * Requires read permission for status requests. Member discovery is open to all callers, because
 * clients must find the members before they can authenticate, and a joining replica does not have a
 * member's rights yet.
 */
final class StatusAccessInterceptor implements ServerInterceptor {
  private final ServerConfig config;
  private final ClientService clients;

  StatusAccessInterceptor(ServerConfig config, ClientService clients) {
    this.config = config;
    this.clients = clients;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String method = call.getMethodDescriptor().getFullMethodName();
    if (method.equals(ReplicaGrpc.getStatusMethod().getFullMethodName())) {
      CallerIdentity caller =
          new CallerIdentity(config.access(), config.group(), clients::members, call, headers);
      if (!caller.hasAccess(AccessLevel.READ)) {
        return RefusalCodec.reject(call, caller.refusal(AccessLevel.READ));
      }
    }
    return next.startCall(call, headers);
  }
}
