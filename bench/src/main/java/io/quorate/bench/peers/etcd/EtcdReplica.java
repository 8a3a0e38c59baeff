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
import io.quorate.bench.compare.RunFailedException;
import io.quorate.bench.peers.LoopbackChannels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A running etcd process. */
final class EtcdReplica extends ChildProcessReplica {
  /** A range from the zero byte to the zero byte selects all keys. */
  private static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);

  private final ManagedChannel channel;
  private final Path log;

  EtcdReplica(Process process, int port, Path log) {
    super(process);

    this.channel = LoopbackChannels.open(port);
    this.log = log;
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
          status.getHeader().getRevision(),
          new TreeMap<>());
    } catch (StatusRuntimeException e) {
      return new Status(false, 0, 0, new TreeMap<>());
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
  public void check() {
    if (process.isAlive() || channel.isShutdown()) {
      return;
    }
    String problem = "etcd exited unexpectedly with status " + process.exitValue();
    try (Stream<String> lines = Files.lines(log)) {
      throw new RunFailedException(problem + ". " + lines.reduce("", (earlier, later) -> later));
    } catch (IOException e) {
      throw new RunFailedException(problem, e);
    }
  }

  @Override
  public CompletableFuture<Void> abort() {
    channel.shutdownNow();
    return process.destroyForcibly().onExit().thenAccept(exited -> {});
  }
}
