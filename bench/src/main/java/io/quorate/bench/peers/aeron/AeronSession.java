// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.aeron;

import io.aeron.Aeron;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.Header;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.Overloaded;
import io.quorate.bench.compare.ClusterUnderTestConfig;
import io.quorate.bench.compare.FreePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sends benchmark requests through a single Aeron Cluster client, which is confined to one thread.
 * A call that the client did not accept is known not to have been applied. The outcome of an
 * accepted call is unknown if it times out or the leader changes before the response. Such calls
 * are not retried, because Aeron Cluster does not deduplicate requests.
 */
final class AeronSession implements EgressListener {
  private static final long CALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
  private static final long KEEP_ALIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * The maximum wait for a new leader. It is longer than a failover with Aeron's default settings.
   */
  private static final long NEW_LEADER_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

  /** The maximum number of calls to send before polling for responses. */
  private static final int OFFERS_MAX = 64;

  private final ClusterUnderTestConfig setup;
  private final ManyToOneConcurrentLinkedQueue<Call> poller =
      new ManyToOneConcurrentLinkedQueue<>();
  private final Long2ObjectHashMap<Call> taken = new Long2ObjectHashMap<>();
  private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
  private AeronCluster.@Nullable AsyncConnect connecting;
  private @Nullable AeronCluster cluster;
  private @Nullable Call next;
  private long numbers;
  private long keptAlive;
  private volatile boolean closed;

  /**
   * A pending call. Once it is queued, all fields except {@code answer} are confined to the thread
   * that owns the Aeron client.
   */
  private static final class Call {
    private final byte kind;
    private final byte[] body;
    private final long deadlineNanos = System.nanoTime() + CALL_NANOS_MAX;
    private final CompletableFuture<byte[]> answer = new CompletableFuture<>();

    Call(byte kind, byte[] body) {
      this.kind = kind;
      this.body = body;
    }

    boolean isLate(long now) {
      return now - deadlineNanos > 0;
    }

    void refuse() {
      answer.completeExceptionally(
          new Overloaded("the cluster did not accept the request", Duration.ofMillis(5)));
    }
  }

  AeronSession(ClusterUnderTestConfig setup) {
    this.setup = setup;
  }

  /** Queues a call. This is the only method that other threads may call. */
  CompletableFuture<byte[]> send(byte kind, byte[] body) {
    Call call = new Call(kind, body);
    poller.offer(call);
    if (closed) {
      call.refuse();
    }
    return call.answer;
  }

  /** Connects, sends and receives without blocking, and returns the amount of work done. */
  int poll(Aeron aeron) {
    try {
      if (cluster == null) {
        connect(aeron);
        return 0;
      }
      if (!cluster.isClosed()) {
        return serve(cluster);
      }
    } catch (AeronException e) {
      AeronContender.LOG.debug("the cluster client failed", e);
    }
    disconnect();
    return 0;
  }

  void close() {
    closed = true;
    disconnect();
    for (Call call = head(); call != null; call = head()) {
      next = null;
      call.refuse();
    }
  }

  private void disconnect() {
    CloseHelper.closeAll(AeronContender.QUIET, cluster, connecting);
    cluster = null;
    connecting = null;
    failInFlight(_ -> true, "the client session ended");
  }

  private void connect(Aeron aeron) {
    expireQueued(System.nanoTime());
    if (connecting == null) {
      connecting =
          AeronCluster.asyncConnect(
              new AeronCluster.Context()
                  .aeron(aeron)
                  .ingressChannel(AeronContender.CLIENT_CHANNEL)
                  .ingressEndpoints(AeronContender.ingressEndpoints(setup))
                  .egressChannel(
                      AeronContender.CLIENT_CHANNEL
                          + "|endpoint=127.0.0.1:"
                          + FreePorts.find(1).getFirst())
                  .egressListener(this)
                  .newLeaderTimeoutNs(NEW_LEADER_NANOS_MAX)
                  .errorHandler(AeronContender.QUIET));
    }
    cluster = connecting.poll();
  }

  private int serve(AeronCluster client) {
    int work = client.pollEgress() + offer(client);
    long now = System.nanoTime();
    if (now - keptAlive > KEEP_ALIVE_NANOS) {
      keptAlive = now;
      client.sendKeepAlive();
      expireQueued(now);
      failInFlight(call -> call.isLate(now), "the request timed out");
    }
    return work;
  }

  /**
   * Offers queued calls until the cluster applies back-pressure or {@link #OFFERS_MAX} calls have
   * been sent.
   */
  private int offer(AeronCluster client) {
    int offered = 0;
    for (Call call = head(); call != null && offered < OFFERS_MAX; call = head()) {
      long number = numbers + 1;
      if (client.offer(out, 0, MessageCodec.call(out, number, call.kind, call.body)) <= 0) {
        return offered;
      }
      numbers = number;
      taken.put(number, call);
      next = null;
      offered++;
    }
    return offered;
  }

  /**
   * Returns the next call to send. The same call is returned until it has been accepted or
   * rejected.
   */
  private @Nullable Call head() {
    if (next == null) {
      next = poller.poll();
    }
    return next;
  }

  private void expireQueued(long now) {
    for (Call call = head(); call != null && call.isLate(now); call = head()) {
      next = null;
      call.refuse();
    }
  }

  /** Fails the selected accepted calls as indeterminate. */
  private void failInFlight(Predicate<Call> selected, String why) {
    List<Call> failed = new ArrayList<>();
    taken.values().removeIf(call -> selected.test(call) && failed.add(call));
    failed.forEach(call -> call.answer.completeExceptionally(new Indeterminate(why)));
  }

  @Override
  public void onMessage(
      long session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
    Call call = taken.remove(MessageCodec.number(buffer, offset));
    if (call != null) {
      call.answer.complete(MessageCodec.bodyOfAnswer(buffer, offset, length));
    }
  }

  /** Fails the calls that the previous leader accepted, because they will get no response. */
  @Override
  public void onNewLeader(long session, long term, int leader, String ingressEndpoints) {
    failInFlight(_ -> true, "the leader changed before the response arrived");
  }
}
