// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.peers.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import io.quorate.bench.compare.BenchmarkStateMachine;
import io.quorate.bench.compare.Replica;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the counter state machine to Aeron Cluster. One thread applies commands, while other
 * threads read the client statistics.
 */
final class CounterService implements ClusteredService {
  /**
   * The maximum time to retry sending a response. It limits how long a slow client can block other
   * clients.
   */
  private static final long OFFER_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final BenchmarkStateMachine counters;
  private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
  private @Nullable Cluster cluster;
  private volatile boolean isLeader;
  private final AtomicLong applied = new AtomicLong();

  CounterService(BenchmarkStateMachine counters) {
    this.counters = counters;
  }

  /** Counts applied client messages, which is the same for replicas at the same log position. */
  Replica.Status status() {
    return new Replica.Status(isLeader, 0, applied.get());
  }

  @Override
  public void onStart(Cluster cluster, @Nullable Image snapshot) {
    this.cluster = cluster;
  }

  @Override
  public void onSessionMessage(
      @Nullable ClientSession session,
      long timestamp,
      DirectBuffer buffer,
      int offset,
      int length,
      Header header) {
    byte[] body = MessageCodec.bodyOfCall(buffer, offset, length);
    boolean query = MessageCodec.kind(buffer, offset) == MessageCodec.QUERY;
    byte[] answer = query ? counters.queryLocked(body) : counters.applyLocked(body);
    applied.incrementAndGet();
    if (session != null) {
      send(session, MessageCodec.answer(out, MessageCodec.number(buffer, offset), answer));
    }
  }

  /**
   * Sends a response to a client. On a follower, Aeron discards the response and reports success.
   */
  private void send(ClientSession session, int length) {
    Cluster replica = cluster;
    long end = System.nanoTime() + OFFER_NANOS_MAX;
    while (replica != null) {
      long position = session.offer(out, 0, length);
      if (position > 0
          || position == Publication.CLOSED
          || position == Publication.MAX_POSITION_EXCEEDED
          || System.nanoTime() > end) {
        return;
      }
      replica.idleStrategy().idle();
    }
  }

  @Override
  public void onRoleChange(Cluster.Role role) {
    isLeader = role == Cluster.Role.LEADER;
  }

  @Override
  public void onTakeSnapshot(ExclusivePublication snapshot) {
    throw new UnsupportedOperationException("snapshots are not supported by this benchmark");
  }

  @Override
  public void onSessionOpen(ClientSession session, long timestamp) {}

  @Override
  public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {}

  @Override
  public void onTimerEvent(long correlationId, long timestamp) {}

  @Override
  public void onTerminate(Cluster cluster) {}
}
