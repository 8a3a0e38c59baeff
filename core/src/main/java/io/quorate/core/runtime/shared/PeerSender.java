// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.time.ClockReading;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Buffers outgoing messages and sends them in one batch per peer. About once per second, a batch
 * starts with a {@link ClockReading}, so comparing clocks needs no frames of its own. Not
 * thread-safe.
 */
public final class PeerSender {
  private static final long READING_INTERVAL_NANOS = 1_000_000_000;

  private final SharedState shared;
  private final List<Long> readingDueNanos = new ArrayList<>();
  private final List<NodeId> peers = new ArrayList<>();
  private final List<@Nullable List<ProtocolMessage>> pending = new ArrayList<>();
  private boolean wasLeading;

  public PeerSender(SharedState shared) {
    this.shared = shared;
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
    boolean leading = shared.time.isLeading();
    if (leading && !wasLeading) {
      // A successor must know this leader's time, even if it takes over within a second.
      Collections.fill(readingDueNanos, Long.MIN_VALUE);
    }
    wasLeading = leading;
    for (int peer = 0; peer < pending.size(); peer++) {
      List<ProtocolMessage> messages = pending.get(peer);
      if (messages != null) {
        pending.set(peer, null);
        shared.metrics.messagesSent().add(messages.size());
        long nowNanos = shared.clock.monotonicNanos();
        if (nowNanos >= readingDueNanos.get(peer)) {
          readingDueNanos.set(peer, nowNanos + READING_INTERVAL_NANOS);
          messages.addFirst(
              shared.time.readingForPeer(shared.clock.now(), messages.getFirst().mayOvertake()));
        }
        shared.transport.send(peers.get(peer), messages);
      }
    }
  }
}
