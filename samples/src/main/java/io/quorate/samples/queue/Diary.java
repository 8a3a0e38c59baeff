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

/** Records what producers and workers observe, timed by the local clock, and checks it. */
final class Diary {
  /** Tolerance factor for drift between the local clock and consensus time. */
  private static final double RATE = 0.99;

  /**
   * A received message.
   *
   * @param askedNanos when the worker sent the request
   * @param gotNanos when the worker got the response
   */
  record Received(Message message, long askedNanos, long gotNanos) {}

  private final Duration visibilityTimeout;
  private final Map<Long, String> sent = new ConcurrentHashMap<>();
  private final Set<Long> deleted = ConcurrentHashMap.newKeySet();
  private final ConcurrentLinkedQueue<Received> received = new ConcurrentLinkedQueue<>();
  private final AtomicInteger receives = new AtomicInteger();

  Diary(Duration visibilityTimeout) {
    this.visibilityTimeout = visibilityTimeout;
  }

  void sent(long id, String body) {
    sent.put(id, body);
  }

  void received(Received one) {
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
  List<String> faults(Set<String> deadLetters) {
    List<String> faults = new ArrayList<>();
    sent.forEach((id, body) -> {
      if (!deleted.contains(id) && !deadLetters.contains(body)) {
        faults.add(body + " is lost");
      }
    });
    if (new TreeSet<>(sent.values()).size() < sent.size()) {
      faults.add("a duplicate message was not deduplicated");
    }
    List<Received> inOrder = new ArrayList<>(received);
    inOrder.sort(
        Comparator.comparingLong((Received one) -> one.message().id())
            .thenComparingInt(one -> one.message().receiveCount()));
    Map<String, Received> lastOfGroup = new TreeMap<>();
    Received before = null;
    for (Received one : inOrder) {
      Message message = one.message();
      if (before != null && before.message().id() == message.id()) {
        long visible = before.askedNanos() + (long) (visibilityTimeout.toNanos() * RATE);
        if (before.message().receiveCount() == message.receiveCount()) {
          faults.add(message.body() + " was delivered twice with the same receive count");
        } else if (one.gotNanos() < visible) {
          long early = (visible - one.gotNanos()) / 1_000_000;
          faults.add(message.body() + " was received again " + early + " ms too early");
        }
      }
      Received previous = message.group().isEmpty() ? null : lastOfGroup.put(message.group(), one);
      if (previous != null && one.gotNanos() < previous.askedNanos()) {
        faults.add(message.body() + " was received before " + previous.message().body());
      }
      before = one;
    }
    return faults;
  }
}
