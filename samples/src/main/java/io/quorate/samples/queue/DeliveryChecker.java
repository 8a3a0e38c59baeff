// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.queue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Records the messages that producers send and workers receive, and checks them against the queue's
 * delivery guarantees. All times come from the local clock.
 */
final class DeliveryChecker {
  /** Tolerance factor for drift between the local clock and consensus time. */
  private static final double RATE = 0.99;

  /**
   * A received message.
   *
   * @param requestNanos when the worker sent the request
   * @param responseNanos when the worker got the response
   */
  record Delivery(Message message, long requestNanos, long responseNanos) {}

  private final Duration visibilityTimeout;
  private final Map<Long, String> sent = new ConcurrentHashMap<>();
  private final Set<Long> deleted = ConcurrentHashMap.newKeySet();
  private final ConcurrentLinkedQueue<Delivery> received = new ConcurrentLinkedQueue<>();
  private final AtomicInteger receives = new AtomicInteger();

  DeliveryChecker(Duration visibilityTimeout) {
    this.visibilityTimeout = visibilityTimeout;
  }

  void sent(long id, String body) {
    sent.put(id, body);
  }

  void received(Delivery one) {
    received.add(one);
    receives.incrementAndGet();
  }

  void deleted(long id) {
    deleted.add(id);
  }

  int sent() {
    return sent.size();
  }

  int deleted() {
    return deleted.size();
  }

  int receives() {
    return receives.get();
  }

  /** Returns one sentence for each violation. */
  List<String> violations(Set<String> deadLetters) {
    List<String> violations = new ArrayList<>();
    sent.forEach((id, body) -> {
      if (!deleted.contains(id) && !deadLetters.contains(body)) {
        violations.add(body + " was sent but neither deleted nor dead-lettered");
      }
    });
    if (new TreeSet<>(sent.values()).size() < sent.size()) {
      violations.add("a duplicate message was not deduplicated");
    }
    List<Delivery> inOrder = new ArrayList<>(received);
    inOrder.sort(
        Comparator.comparingLong((Delivery one) -> one.message().id())
            .thenComparingInt(one -> one.message().receiveCount()));
    Map<String, Delivery> lastOfGroup = new TreeMap<>();
    Delivery before = null;
    for (Delivery one : inOrder) {
      Message message = one.message();
      if (before != null && before.message().id() == message.id()) {
        long visible = before.requestNanos() + (long) (visibilityTimeout.toNanos() * RATE);
        if (before.message().receiveCount() == message.receiveCount()) {
          violations.add(message.body() + " was delivered twice with the same receive count");
        } else if (one.responseNanos() < visible) {
          long early = (visible - one.responseNanos()) / 1_000_000;
          violations.add(message.body() + " was received again " + early + " ms too early");
        }
      }
      Delivery previous = message.group().isEmpty() ? null : lastOfGroup.put(message.group(), one);
      if (previous != null && one.responseNanos() < previous.requestNanos()) {
        violations.add(message.body() + " was received before " + previous.message().body());
      }
      before = one;
    }
    return violations;
  }
}
