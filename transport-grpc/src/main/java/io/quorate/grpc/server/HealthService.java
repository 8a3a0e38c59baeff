// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.grpc.proto.health.HealthCheckRequest;
import io.quorate.grpc.proto.health.HealthCheckResponse;
import io.quorate.grpc.proto.health.HealthCheckResponse.ServingStatus;
import io.quorate.grpc.proto.health.HealthGrpc;

/** Implements gRPC health checks, reporting whether the replica can currently serve clients. */
final class HealthService extends HealthGrpc.HealthImplBase {
  private final ClientService clients;

  HealthService(ClientService clients) {
    this.clients = clients;
  }

  @Override
  public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> reply) {
    if (!request.getService().isEmpty()) {
      String unknown = "unknown service. Use an empty service name to check the whole server";
      reply.onError(Status.NOT_FOUND.withDescription(unknown).asRuntimeException());
      return;
    }
    ReplicaDoor handler = clients.isOpen() ? clients.handler() : null;
    boolean serves = handler != null && handler.report().isServed();
    reply.onNext(
        HealthCheckResponse.newBuilder()
            .setStatus(serves ? ServingStatus.SERVING : ServingStatus.NOT_SERVING)
            .build());
    reply.onCompleted();
  }
}
