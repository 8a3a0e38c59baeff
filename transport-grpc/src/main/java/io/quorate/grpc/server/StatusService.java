// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupPast;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.access.CallerIdentity;
import io.quorate.grpc.codec.RefusalCodec;
import io.quorate.grpc.codec.StatusReportCodec;
import io.quorate.grpc.proto.MembersReply;
import io.quorate.grpc.proto.MembersRequest;
import io.quorate.grpc.proto.ReplicaGrpc;
import io.quorate.grpc.proto.StatusReply;
import io.quorate.grpc.proto.StatusRequest;
import java.util.function.UnaryOperator;

/** Serves status and membership requests. */
final class StatusService extends ReplicaGrpc.ReplicaImplBase {
  private final ServerConfig config;
  private final ClientService clients;
  private final UnaryOperator<ReplicaReport> addNetworkStatus;

  /**
   * Creates the service for one replica.
   *
   * @param addNetworkStatus adds transport information to a report
   */
  StatusService(
      ServerConfig config, ClientService clients, UnaryOperator<ReplicaReport> addNetworkStatus) {
    this.config = config;
    this.clients = clients;
    this.addNetworkStatus = addNetworkStatus;
  }

  /**
   * Returns the service, which requires read permission for status requests. Member discovery is
   * open to all callers, because clients must find the members before they can authenticate, and a
   * joining replica does not have a member's rights yet.
   */
  ServerServiceDefinition withAccessCheck() {
    return ServerInterceptors.intercept(this, this::checkAccess);
  }

  private <Q, R> ServerCall.Listener<Q> checkAccess(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String method = call.getMethodDescriptor().getFullMethodName();
    if (method.equals(ReplicaGrpc.getStatusMethod().getFullMethodName())) {
      CallerIdentity caller = clients.identify(call.getAttributes(), headers);
      if (!caller.hasAccess(AccessLevel.READ)) {
        return RefusalCodec.reject(call, caller.refusal(AccessLevel.READ));
      }
    }
    return next.startCall(call, headers);
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusReply> reply) {
    LocalGateway handler = clients.handler();
    if (handler == null) {
      reply.onError(
          RefusalCodec.toStatus(
              Refusal.of(RefusalCode.NOT_READY, "node " + config.self() + " is starting")));
      return;
    }
    reply.onNext(StatusReportCodec.encode(addNetworkStatus.apply(handler.report())));
    reply.onCompleted();
  }

  @Override
  public void members(MembersRequest request, StreamObserver<MembersReply> reply) {
    LocalGateway handler = clients.handler();
    // Read this first, because the ancestors may become known in between.
    GroupPast past = handler == null ? GroupPast.UNKNOWN : handler.past();
    GroupHistory history = clients.history();
    reply.onNext(
        MembersReply.newBuilder()
            .setGroupId(history.id().value())
            .addAllAncestorIds(history.ancestors().stream().map(GroupIdentity::value).toList())
            .setGroup(config.group().value())
            .setNode(config.self().value())
            .addAllMembers(StatusReportCodec.encode(clients.members()))
            .addAllAnnounced(StatusReportCodec.encode(clients.announcedAddresses()))
            .setAncestorsKnown(past.ancestorsKnown())
            .addAllPastAddresses(past.addresses())
            .build());
    reply.onCompleted();
  }
}
