// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.quorate.api.GroupId;
import io.quorate.api.HostedGroup;
import io.quorate.api.NodeId;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ThreadPools;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.access.AccessControl;
import io.quorate.grpc.access.AccessLevel;
import io.quorate.grpc.access.CallerIdentity;
import io.quorate.grpc.codec.HostedGroupCodec;
import io.quorate.grpc.proto.GroupsReply;
import io.quorate.grpc.proto.GroupsRequest;
import io.quorate.grpc.proto.HostGrpc;
import io.quorate.node.config.Endpoint;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Lists the groups of a port. Each group's own rules decide whether the caller sees it. */
public final class HostService {
  private static final ProcessResource<HostService> INSTANCE =
      new ProcessResource<>(HostService::new);

  /** Collecting thousands of reports on an event loop would delay heartbeats. */
  private final Executor worker;

  private final Set<Listing> listings = ConcurrentHashMap.newKeySet();

  /** A replica in this process, which need not be running. */
  public record Listing(
      ListenAddress listen,
      GroupId group,
      Supplier<AccessControl> access,
      Supplier<SortedMap<NodeId, Endpoint>> members,
      Supplier<HostedGroup> status) {}

  private HostService(ProcessResources owner) {
    worker = ThreadPools.bounded(owner, "quorate-list", 1);
  }

  /** Returns the service for all ports of an owner. */
  public static HostService of(ProcessResources owner) {
    return owner.get(INSTANCE);
  }

  /** Lists a replica until the returned action is run. */
  public Runnable add(Listing listing) {

    listings.add(listing);
    return () -> listings.remove(listing);
  }

  /** Returns true if this process lists a replica of the group, which need not be running. */
  boolean lists(ListenAddress listen, String group) {
    return listings.stream()
        .anyMatch(each -> each.group().value().equals(group) && each.listen().equals(listen));
  }

  ServerServiceDefinition at(ListenAddress listen) {
    return ServerServiceDefinition.builder(HostGrpc.SERVICE_NAME)
        .addMethod(
            HostGrpc.getGroupsMethod(),
            (call, headers) -> {
              call.request(Integer.MAX_VALUE); // gRPC would buffer messages that are not requested.
              return new ServerCall.Listener<GroupsRequest>() {
                @Override
                public void onHalfClose() {
                  worker.execute(() -> respond(listen, call, headers));
                }
              };
            })
        .build();
  }

  private void respond(
      ListenAddress listen, ServerCall<GroupsRequest, GroupsReply> call, Metadata headers) {
    GroupsReply.Builder reply = GroupsReply.newBuilder();
    for (Listing each : listings) {
      if (call.isCancelled()) {
        return;
      }
      if (each.listen().equals(listen)
          && new CallerIdentity(
                  each.access().get(), each.group(), each.members(), call.getAttributes(), headers)
              .hasAccess(AccessLevel.READ)) {
        reply.addGroups(HostedGroupCodec.encode(each.status().get()));
      }
    }
    call.sendHeaders(new Metadata());
    call.sendMessage(reply.build());
    call.close(Status.OK, new Metadata());
  }
}
