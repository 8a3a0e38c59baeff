// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.GroupId;
import io.quorate.api.HostedGroup;
import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupPast;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.grpc.BearerToken;
import io.quorate.grpc.ConnectionFailureReason;
import io.quorate.grpc.ConnectionFailureReason.Kind;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.GrpcChannelFactory;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.codec.GroupHeader;
import io.quorate.grpc.codec.HostedGroupCodec;
import io.quorate.grpc.codec.RefusalCodec;
import io.quorate.grpc.codec.StatusReportCodec;
import io.quorate.grpc.proto.GroupsRequest;
import io.quorate.grpc.proto.HostGrpc;
import io.quorate.grpc.proto.MembersRequest;
import io.quorate.grpc.proto.ReplicaGrpc;
import io.quorate.grpc.proto.StatusRequest;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network.Introduction;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends status and membership requests, each on its own connection unless a shared one is open.
 * Futures complete on an event loop, and fail with {@link ConnectionFailedException} if there is no
 * response within the timeout.
 */
public final class GrpcStatusClient {
  private static final int MESSAGE_BYTES_MAX = 16 << 20;

  private final EventLoops loops;
  private final @Nullable TlsFiles tls;
  private final @Nullable GroupId group;
  private final @Nullable BearerToken token;
  private final @Nullable GrpcGateway gateway;

  /**
   * Creates a client.
   *
   * @param tls the TLS files, or null for plaintext
   * @param group the target group if several share a port, or null for the group whose name sorts
   *     first
   * @param token the client's token, or null to use its certificate or stay anonymous
   * @param gateway a gateway with the same credentials whose connections may be reused, or null. If
   *     there is one, all requests must go to its address
   */
  public GrpcStatusClient(
      EventLoops loops,
      @Nullable TlsFiles tls,
      @Nullable GroupId group,
      @Nullable BearerToken token,
      @Nullable GrpcGateway gateway) {
    this.loops = loops;
    this.gateway = gateway;
    this.token = token;
    this.tls = tls;
    this.group = group;
  }

  /** Fetches the status of the groups at an address that the caller may read. */
  public CompletableFuture<List<HostedGroup>> fetchGroups(Endpoint endpoint, Duration timeout) {
    return call(
        endpoint,
        null,
        timeout,
        HostGrpc.getGroupsMethod(),
        GroupsRequest.getDefaultInstance(),
        HostedGroupCodec::decode);
  }

  /** Fetches a replica's status report. */
  public CompletableFuture<ReplicaReport> fetchReport(Endpoint endpoint, Duration timeout) {
    return call(
        endpoint,
        null,
        timeout,
        ReplicaGrpc.getStatusMethod(),
        StatusRequest.getDefaultInstance(),
        StatusReportCodec::decode);
  }

  /**
   * Fetches a replica's identity and the addresses of its group's members. Unlike {@link
   * #fetchReport}, this also works while the replica is starting.
   */
  public CompletableFuture<Introduction> fetchMembers(Endpoint endpoint, Duration timeout) {
    return fetchMembers(endpoint, null, timeout);
  }

  /** Like {@link #fetchMembers(Endpoint, Duration)}, on the given connection unless it is null. */
  public CompletableFuture<Introduction> fetchMembers(
      Endpoint endpoint, @Nullable Channel open, Duration timeout) {
    return call(
        endpoint,
        open,
        timeout,
        ReplicaGrpc.getMembersMethod(),
        MembersRequest.getDefaultInstance(),
        reply ->
            new Introduction(
                GroupId.of(reply.getGroup()),
                NodeId.of(reply.getNode()),
                StatusReportCodec.decode(reply.getMembersList()),
                new GroupHistory(
                    new GroupIdentity(reply.getGroupId()),
                    reply.getAncestorIdsList().stream().map(GroupIdentity::new).toList()),
                StatusReportCodec.decode(reply.getAnnouncedList()),
                new GroupPast(reply.getAncestorsKnown(), reply.getPastAddressesList())));
  }

  private <Q, R, T> CompletableFuture<T> call(
      Endpoint endpoint,
      @Nullable Channel open,
      Duration timeout,
      MethodDescriptor<Q, R> method,
      Q message,
      Function<R, T> decode) {
    CompletableFuture<T> future = new CompletableFuture<>();

    if (loops.group().isShuttingDown()) {
      return CompletableFuture.failedFuture(new IOException("the runtime is closed"));
    }
    // One timeout covers the DNS lookup, reading certificates, connecting and the response.
    ScheduledFuture<?> end =
        loops.schedule(
            () -> future.completeExceptionally(timeoutFailure(endpoint)), timeout.toNanos());
    var _ = future.whenComplete((value, failure) -> end.cancel(false));
    BiConsumer<Channel, Runnable> send =
        (channel, release) -> {
          ClientCall<Q, R> call =
              channel.newCall(
                  method,
                  CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
          call.start(listener(endpoint, call, decode, release, future), GroupHeader.of(group));
          call.request(1);
          call.sendMessage(message);
          call.halfClose();
        };
    Channel shared = open != null || gateway == null ? open : gateway.sharedConnection();
    if (shared != null) {
      send.accept(shared, () -> {});
      return future;
    }
    GrpcChannelFactory.open(
        loops,
        endpoint,
        0,
        tls,
        token,
        MESSAGE_BYTES_MAX,
        channel -> send.accept(channel, () -> release(channel)),
        status -> future.completeExceptionally(failure(endpoint, status, new Metadata())));
    return future;
  }

  private void release(ManagedChannel channel) {
    if (gateway == null) {
      channel.shutdownNow();
    } else {
      gateway.release(channel);
    }
  }

  private static ConnectionFailedException timeoutFailure(Endpoint endpoint) {
    return new ConnectionFailedException(
        Kind.UNREACHABLE, "timed out waiting for a response from " + endpoint);
  }

  private <R, T> ClientCall.Listener<R> listener(
      Endpoint endpoint,
      ClientCall<?, R> call,
      Function<R, T> decode,
      Runnable release,
      CompletableFuture<T> future) {
    return new ClientCall.Listener<>() {
      @Override
      public void onMessage(R reply) {
        if (tls != null) {
          tls.recordPeerCertificate(endpoint, call.getAttributes());
        }
        try {
          future.complete(decode.apply(reply));
        } catch (IllegalArgumentException e) {
          future.completeExceptionally(
              new ConnectionFailedException(
                  Kind.OTHER_VERSION,
                  "the response from " + endpoint + " is malformed: " + e.getMessage()));
        }
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        release.run();
        if (!future.isDone()) {
          future.completeExceptionally(failure(endpoint, status, trailers));
        }
      }
    };
  }

  private ConnectionFailedException failure(Endpoint endpoint, Status status, Metadata trailers) {
    Refusal written = RefusalCodec.fromTrailers(status, trailers);
    if (written != null) {
      return written.code().general() == RefusalCode.UNSUPPORTED
          ? new ConnectionFailedException(Kind.NOT_ALLOWED, written.text())
          : new ConnectionFailedException(Kind.NOT_READY, endpoint + ": " + written.text());
    }
    return switch (status.getCode()) {
      case OK ->
          new ConnectionFailedException(
              Kind.UNREACHABLE, endpoint + " closed the call without a response");
      case DEADLINE_EXCEEDED -> timeoutFailure(endpoint);
      default -> new ConnectionFailedException(ConnectionFailureReason.of(endpoint, status, tls));
    };
  }
}
