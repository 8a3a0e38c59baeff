// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.core.client.ProxyClient;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.grpc.codec.GrpcMethodDescriptors;
import io.quorate.grpc.plain.PlainServices;
import io.quorate.grpc.proto.HostGrpc;
import io.quorate.grpc.proto.KvGrpc;
import io.quorate.grpc.proto.LocksGrpc;
import io.quorate.grpc.proto.LogGrpc;
import io.quorate.grpc.proto.ReplicaGrpc;
import io.quorate.grpc.proto.health.HealthCheckRequest;
import io.quorate.grpc.proto.health.HealthCheckResponse;
import io.quorate.grpc.proto.health.HealthCheckResponse.ServingStatus;
import io.quorate.grpc.proto.health.HealthGrpc;
import java.util.Set;
import java.util.function.Supplier;

/** Implements gRPC health checks, reporting whether the replica can currently serve clients. */
final class HealthService extends HealthGrpc.HealthImplBase {
  private static final Set<String> ALWAYS_OFFERED =
      Set.of(
          "",
          HealthGrpc.SERVICE_NAME,
          HostGrpc.SERVICE_NAME,
          ReplicaGrpc.SERVICE_NAME,
          GrpcMethodDescriptors.CLIENT_SERVICE,
          GrpcMethodDescriptors.PEER_SERVICE,
          "grpc.reflection.v1.ServerReflection",
          "grpc.reflection.v1alpha.ServerReflection");

  private final ClientService clients;
  private final Supplier<PlainServices> plain;

  /** Creates the service. It uses {@code plain} only once the replica serves clients. */
  HealthService(ClientService clients, Supplier<PlainServices> plain) {
    this.clients = clients;
    this.plain = plain;
  }

  @Override
  public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> reply) {
    String service = request.getService();
    LocalGateway handler = clients.isOpen() ? clients.handler() : null;
    ReplicaReport report = handler == null ? null : handler.report();
    boolean serves = report != null && report.canServe();
    if (ALWAYS_OFFERED.contains(service)) {
      respond(reply, serves);
    } else if (service.equals(LogGrpc.SERVICE_NAME)
        || service.equals(KvGrpc.SERVICE_NAME)
        || service.equals(LocksGrpc.SERVICE_NAME)) {
      ProxyClient proxy =
          serves && handler instanceof ProxyClient.Source source ? source.proxy() : null;
      if (proxy == null) {
        respond(reply, false);
      } else {
        var _ =
            plain
                .get()
                .supports(service, proxy.stateMachine())
                .whenComplete((supported, failure) -> respond(reply, failure == null && supported));
      }
    } else {
      String unknown = "unknown service. Use an empty service name to check the whole server";
      reply.onError(Status.NOT_FOUND.withDescription(unknown).asRuntimeException());
    }
  }

  private static void respond(StreamObserver<HealthCheckResponse> reply, boolean serves) {
    reply.onNext(
        HealthCheckResponse.newBuilder()
            .setStatus(serves ? ServingStatus.SERVING : ServingStatus.NOT_SERVING)
            .build());
    reply.onCompleted();
  }
}
