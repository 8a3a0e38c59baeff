// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.aeron;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.driver.MediaDriver;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.Header;
import io.quorate.api.error.Indeterminate;
import io.quorate.api.error.Overloaded;
import io.quorate.bench.compare.ClusterUnderTestConfig;
import io.quorate.bench.compare.LoadClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sends benchmark requests through a single Aeron Cluster client, which is confined to one thread.
 * A call that the client did not accept is known not to have been applied. The outcome of an
 * accepted call is unknown if it times out or the leader changes before the response. Such calls
 * are not retried, because Aeron Cluster does not deduplicate requests.
 */
final class AeronLoadClient implements LoadClient, EgressListener {
  private static final long CALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
  private static final long KEEP_ALIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long CLOSE_MILLIS_MAX = 20_000;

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
  private final IdleStrategy idle = new BackoffIdleStrategy();
  private final Thread owner;
  private @Nullable Call next;
  private long numbers;
  private long keptAlive;
  private volatile boolean closing;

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

    void unclear(String why) {
      answer.completeExceptionally(new Indeterminate(why));
    }
  }

  AeronLoadClient(ClusterUnderTestConfig setup) {
    this.setup = setup;
    this.owner = Thread.ofPlatform().name("aeron-client").daemon().start(this::run);
  }

  @Override
  public CompletableFuture<byte[]> write(int client, byte[] command) {
    return send(new Call(MessageCodec.COMMAND, command));
  }

  @Override
  public CompletableFuture<byte[]> readLinearizable(byte[] query) {
    return send(new Call(MessageCodec.QUERY, query));
  }

  private CompletableFuture<byte[]> send(Call call) {
    poller.offer(call);
    if (!owner.isAlive()) {
      call.refuse();
    }
    return call.answer;
  }

  @Override
  public void close() {
    closing = true;
    try {
      owner.join(CLOSE_MILLIS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try (MediaDriver driver =
        MediaDriver.launch(
            AeronContender.driver(AeronContender.driverDirectory(setup, "client")))) {
      while (!closing) {
        try (AeronCluster client = connected(driver.aeronDirectoryName())) {
          if (client != null) {
            serve(client);
          }
        } catch (AeronException e) {
          AeronContender.LOG.debug("the cluster client failed", e);
        }
        failInFlight("the client session ended");
      }
    } finally {
      failInFlight("the client was closed");
      for (Call call = head(); call != null; call = head()) {
        next = null;
        call.refuse();
      }
    }
  }

  /**
   * Returns a connected Aeron client, or null if this instance is closed before the connection is
   * established.
   */
  private @Nullable AeronCluster connected(String driver) {
    AeronCluster.Context context =
        new AeronCluster.Context()
            .aeronDirectoryName(driver)
            .ingressChannel(AeronContender.CLIENT_CHANNEL)
            .ingressEndpoints(AeronContender.ingressEndpoints(setup))
            .egressChannel(AeronContender.CLIENT_CHANNEL + "|endpoint=127.0.0.1:0")
            .egressListener(this)
            .newLeaderTimeoutNs(NEW_LEADER_NANOS_MAX)
            .errorHandler(AeronContender.QUIET);
    try (AeronCluster.AsyncConnect connecting = AeronCluster.asyncConnect(context)) {
      while (!closing) {
        AeronCluster client = connecting.poll();
        if (client != null) {
          return client;
        }
        expireQueued(System.nanoTime());
        idle.idle(0);
      }
      return null;
    }
  }

  private void serve(AeronCluster client) {
    while (!closing && !client.isClosed()) {
      int work = client.pollEgress() + offer(client);
      long now = System.nanoTime();
      if (now - keptAlive > KEEP_ALIVE_NANOS) {
        keptAlive = now;
        client.sendKeepAlive();
        expireInFlight(now);
      }
      idle.idle(work);
    }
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

  private void expireInFlight(long now) {
    expireQueued(now);
    List<Call> late = new ArrayList<>();
    taken
        .values()
        .removeIf(call -> {
          boolean isLate = call.isLate(now);
          if (isLate) {
            late.add(call);
          }
          return isLate;
        });
    late.forEach(call -> call.unclear("the request timed out"));
  }

  /** Fails all accepted calls as indeterminate. */
  private void failInFlight(String why) {
    List<Call> all = new ArrayList<>(taken.values());
    taken.clear();
    all.forEach(call -> call.unclear(why));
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
    failInFlight("the leader changed before the response arrived");
  }
}
