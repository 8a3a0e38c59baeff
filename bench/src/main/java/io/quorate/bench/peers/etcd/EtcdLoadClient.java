// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.etcd;

import static io.quorate.bench.compare.BenchmarkStateMachine.encode;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.bench.compare.LoadClient;
import io.quorate.bench.peers.LoopbackChannels;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Sends each command to the etcd leader as a put. The version of a key counts its puts, so it
 * serves as the counter. Failed calls are not retried, because etcd does not deduplicate them.
 */
final class EtcdLoadClient implements LoadClient {
  private static final long CALL_SECONDS_MAX = 10;
  private static final long SEARCH_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** How long calls may get no response before the search starts. An election takes longer. */
  private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final int connections;
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile long lastProgressNanos;
  private volatile boolean closed;

  /** The newest term with a known leader. Guarded by this. */
  private long term;

  /** The channels to that leader, which open their sockets when first used. Guarded by this. */
  private List<ManagedChannel> leaderChannels = List.of();

  /**
   * The channels for new calls. Calls wait during an election, because a follower would forward
   * them to the failed leader, where they would time out.
   */
  private volatile CompletableFuture<List<ManagedChannel>> leader = unknownLeader();

  EtcdLoadClient(List<Integer> ports, int connections) {
    this.connections = connections;
    ports.forEach(port -> Thread.startVirtualThread(() -> poll(port)));
  }

  private static CompletableFuture<List<ManagedChannel>> unknownLeader() {
    return new CompletableFuture<List<ManagedChannel>>()
        .orTimeout(CALL_SECONDS_MAX, TimeUnit.SECONDS);
  }

  /** Polls a member while the leader is unknown or silent, so a healthy group has no extra load. */
  private void poll(int port) {
    ManagedChannel member = LoopbackChannels.open(port);
    while (!closed) {
      boolean stalled = inFlight.get() > 0 && System.nanoTime() - lastProgressNanos > STALL_NANOS;
      if (stalled || !leader.isDone()) {
        var status = EtcdReplica.statusOf(member);
        if (status.isLeader()) {
          onLeader(port, status.epoch());
        }
      }
      LockSupport.parkNanos(SEARCH_PAUSE_NANOS);
    }
    member.shutdownNow();
  }

  private void onLeader(int port, long leaderTerm) {
    CompletableFuture<List<ManagedChannel>> waiting;
    List<ManagedChannel> obsolete = List.of();
    List<ManagedChannel> current;
    synchronized (this) {
      if (closed || leaderTerm < term) {
        return;
      }
      if (leaderTerm > term) {
        term = leaderTerm;
        obsolete = leaderChannels;
        leaderChannels =
            Stream.generate(() -> LoopbackChannels.open(port)).limit(connections).toList();
      }
      current = leaderChannels;
      waiting = leader;
      leader = CompletableFuture.completedFuture(current);
    }
    // This fails the calls that a paused leader would hold until their deadline.
    obsolete.forEach(ManagedChannel::shutdownNow);
    waiting.complete(current);
  }

  private synchronized void forgetLeader() {
    if (leader.isDone()) {
      leader = unknownLeader();
    }
  }

  @Override
  public CompletableFuture<byte[]> write(int client, byte[] command) {
    // The key follows the client's number; see BenchmarkStateMachine.
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFrom(command, Integer.BYTES, Integer.BYTES))
            .setValue(ByteString.copyFrom(command))
            .setPrevKv(true)
            .build();
    return call(client, KVGrpc.getPutMethod(), put)
        .thenApply(response -> encode(response.getPrevKv().getVersion() + 1));
  }

  @Override
  public CompletableFuture<byte[]> read(int client, byte[] query) {
    RangeRequest get =
        RangeRequest.newBuilder().setKey(ByteString.copyFrom(query)).setKeysOnly(true).build();
    return call(client, KVGrpc.getRangeMethod(), get)
        .thenApply(
            response -> encode(response.getKvsCount() == 0 ? 0 : response.getKvs(0).getVersion()));
  }

  @Override
  public CompletableFuture<byte[]> readLinearizable(byte[] query) {
    return read(0, query);
  }

  private <Q, R> CompletableFuture<R> call(int client, MethodDescriptor<Q, R> method, Q request) {
    if (inFlight.getAndIncrement() == 0) {
      lastProgressNanos = System.nanoTime();
    }
    return leader
        .thenCompose(channels -> send(channels.get(client % channels.size()), method, request))
        .whenComplete((response, failure) -> {
          lastProgressNanos = System.nanoTime();
          inFlight.decrementAndGet();
          if (failure != null) {
            forgetLeader();
          }
        });
  }

  private static <Q, R> CompletableFuture<R> send(
      ManagedChannel channel, MethodDescriptor<Q, R> method, Q request) {
    CompletableFuture<R> response = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(
            method, CallOptions.DEFAULT.withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)),
        request,
        new Completion<>(response));
    return response;
  }

  private record Completion<R>(CompletableFuture<R> future) implements StreamObserver<R> {
    @Override
    public void onNext(R response) {
      future.complete(response);
    }

    @Override
    public void onError(Throwable failure) {
      future.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {}
  }

  @Override
  public synchronized void close() {
    closed = true;
    leaderChannels.forEach(ManagedChannel::shutdownNow);
  }
}
