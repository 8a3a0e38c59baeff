// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.events;

import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Holds requests while their connection {@linkplain ReplySink#isBackedUp is backed up}, so that
 * responses are not built faster than they are sent. The transport limits the number of requests.
 * Confined to the apply loop.
 *
 * @param <T> the type of request
 */
public final class SlowReaderQueue<T> {
  private static final long POLL_NANOS = 1_000_000;
  private static final Refusal TIMED_OUT =
      Refusal.of(
          RefusalCode.OVERLOADED, "timed out waiting for the client to receive earlier responses");

  private final Map<ReplySink, ArrayDeque<T>> waiting = new LinkedHashMap<>();
  private final ToLongFunction<T> deadlineNanos;
  private final Consumer<T> serve;
  private final BiConsumer<T, Refusal> reject;

  /** Creates an empty queue. The callbacks must not add to it. */
  public SlowReaderQueue(
      ToLongFunction<T> deadlineNanos, Consumer<T> serve, BiConsumer<T, Refusal> reject) {
    this.deadlineNanos = deadlineNanos;
    this.serve = serve;
    this.reject = reject;
  }

  /** Returns true if the connection is backed up, or has earlier requests in this queue. */
  public boolean mustWait(ReplySink sink) {
    return sink.isBackedUp() || (!waiting.isEmpty() && waiting.containsKey(sink));
  }

  /** Queues a request behind the others of its connection. */
  public void add(ReplySink sink, T request) {
    waiting.computeIfAbsent(sink, _ -> new ArrayDeque<>()).add(request);
  }

  /**
   * Serves or rejects the requests that need not wait any longer, and returns when to call again.
   */
  public long turn(long nowNanos) {
    if (waiting.isEmpty()) {
      return Long.MAX_VALUE;
    }
    for (Iterator<Map.Entry<ReplySink, ArrayDeque<T>>> each = waiting.entrySet().iterator();
        each.hasNext(); ) {
      Map.Entry<ReplySink, ArrayDeque<T>> connection = each.next();
      drain(connection.getKey(), connection.getValue(), nowNanos);
      if (connection.getValue().isEmpty()) {
        each.remove();
      }
    }
    return waiting.isEmpty() ? Long.MAX_VALUE : nowNanos + POLL_NANOS;
  }

  private void drain(ReplySink sink, ArrayDeque<T> requests, long nowNanos) {
    for (T request = requests.peek(); request != null; request = requests.peek()) {
      if (!sink.isBackedUp()) {
        serve.accept(request); // If this throws, the request must stay queued.
      } else if (deadlineNanos.applyAsLong(request) <= nowNanos) {
        reject.accept(request, TIMED_OUT);
      } else {
        return;
      }
      requests.remove();
    }
  }

  /** Rejects all waiting requests. */
  public void rejectAll(Refusal refusal) {
    waiting.values().forEach(requests -> requests.forEach(each -> reject.accept(each, refusal)));
    waiting.clear();
  }
}
