// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.NodeId;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.Clock;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.time.ClockReading;
import io.quorate.core.time.ConsensusClock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Buffers outgoing messages and sends them in one batch per peer. About once per second, a batch
 * starts with a {@link ClockReading}, so comparing clocks needs no frames of its own. Not
 * thread-safe.
 */
public final class PeerSender {
  private static final long READING_INTERVAL_NANOS = 1_000_000_000;

  private final Transport transport;
  private final ConsensusClock time;
  private final Clock clock;
  private final List<Long> readingDueNanos = new ArrayList<>();
  private final ConsensusMetrics metrics;
  private final List<NodeId> peers = new ArrayList<>();
  private final List<@Nullable List<ProtocolMessage>> pending = new ArrayList<>();

  public PeerSender(
      Transport transport, ConsensusClock time, Clock clock, ConsensusMetrics metrics) {
    this.time = time;
    this.clock = clock;
    this.transport = transport;
    this.metrics = metrics;
  }

  public void enqueue(Outgoing message) {
    int peer = peers.indexOf(message.to());
    if (peer < 0) {
      peer = peers.size();
      peers.add(message.to());
      pending.add(null);
      readingDueNanos.add(Long.MIN_VALUE);
    }
    List<ProtocolMessage> messages = pending.get(peer);
    if (messages == null) {
      messages = new ArrayList<>(4);
      pending.set(peer, messages);
    }
    messages.add(message.message());
  }

  public void enqueue(List<Outgoing> messages) {
    for (Outgoing message : messages) {
      enqueue(message);
    }
  }

  public void flush() {
    for (int peer = 0; peer < pending.size(); peer++) {
      List<ProtocolMessage> messages = pending.get(peer);
      if (messages != null) {
        pending.set(peer, null);
        metrics.messagesSent().add(messages.size());
        long nowNanos = clock.monotonicNanos();
        if (nowNanos >= readingDueNanos.get(peer)) {
          readingDueNanos.set(peer, nowNanos + READING_INTERVAL_NANOS);
          messages.addFirst(time.readingForPeer(clock.now(), messages.getFirst().mayOvertake()));
        }
        transport.send(peers.get(peer), messages);
      }
    }
  }
}
