// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.bench.compare.ChildProcessReplica;
import io.quorate.bench.peers.LoopbackChannels;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A running etcd process. */
final class EtcdReplica extends ChildProcessReplica {
  /** A range from the zero byte to the zero byte selects all keys. */
  private static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);

  private final ManagedChannel channel;

  EtcdReplica(Process process, int port, Path log) {
    super("etcd", process, log);

    this.channel = LoopbackChannels.open(port);
  }

  /** Returns the status of a member, or an empty status if it does not respond in time. */
  static Status statusOf(ManagedChannel member) {
    try {
      StatusResponse status =
          MaintenanceGrpc.newBlockingStub(member)
              .withDeadlineAfter(2, TimeUnit.SECONDS)
              .status(StatusRequest.getDefaultInstance());
      return new Status(
          status.getLeader() == status.getHeader().getMemberId(),
          status.getRaftTerm(),
          status.getHeader().getRevision());
    } catch (StatusRuntimeException e) {
      return new Status(false, 0, 0);
    }
  }

  @Override
  public Status status() {
    return statusOf(channel);
  }

  /** Returns the member's own keys with their versions and revisions. */
  @Override
  public byte[] clientStats() {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(ALL_KEYS)
            .setRangeEnd(ALL_KEYS)
            .setKeysOnly(true)
            .setSerializable(true)
            .build();
    return KVGrpc.newBlockingStub(channel)
        .withDeadlineAfter(30, TimeUnit.SECONDS)
        .range(request)
        .toBuilder()
        .clearHeader()
        .build()
        .toByteArray();
  }

  @Override
  public CompletableFuture<Void> abort() {
    channel.shutdownNow();
    return super.abort();
  }
}
