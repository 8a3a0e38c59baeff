// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.Session;
import io.quorate.api.watch.Watch;
import io.quorate.sim.contract.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Increments, reads and watches a {@link PausableCounter}, and fails if any call fails.
 *
 * <p>The values of a counter define the order of its operations. The history is therefore
 * linearizable if the increments return each value from 1 to N once, and no call is ordered before
 * one that had completed when it started.
 */
final class CounterWorkload implements AutoCloseable {
  private static final int WRITERS = 4;
  private static final byte[] REQUEST = {0};

  private final ReplicatedLog log;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> callers = new ArrayList<>();
  private final Future<?> watcher;
  private final Set<Long> values = ConcurrentHashMap.newKeySet();
  private final AtomicLong highestSeen = new AtomicLong();
  private final AtomicLong watched = new AtomicLong();
  private volatile boolean stopping;

  CounterWorkload(ReplicatedLog log) {
    this.log = log;
    watcher = threads.submit(this::watch);
    callers.add(threads.submit(this::read));
    for (int i = 0; i < WRITERS; i++) {
      callers.add(threads.submit(this::write));
    }
  }

  private void write() {
    try (Session session = log.openSession().join()) {
      Receipt previous = new Receipt(0, 0, REQUEST);
      while (!stopping) {
        long before = highestSeen.get();
        Receipt receipt = session.submit(REQUEST).join();
        long value = PausableCounter.decode(receipt.result());
        highestSeen.accumulateAndGet(value, Math::max);
        assertThat(value).as("the result of an increment").isGreaterThan(before);
        assertThat(values.add(value)).as("%s is returned only once", value).isTrue();
        assertThat(receipt.index())
            .as("log index of the increment")
            .isGreaterThan(previous.index());
        assertThat(receipt.epoch())
            .as("epoch of the increment")
            .isGreaterThanOrEqualTo(previous.epoch());
        previous = receipt;
      }
    }
  }

  private void read() {
    while (!stopping) {
      long before = highestSeen.get();
      long value = readCounter();
      highestSeen.accumulateAndGet(value, Math::max);
      assertThat(value).as("the result of a read").isGreaterThanOrEqualTo(before);
    }
  }

  private long readCounter() {
    return PausableCounter.decode(log.read(REQUEST, ReadConsistency.LINEARIZABLE).join());
  }

  private void watch() {
    try (Watch watch = log.watch(1)) {
      while (true) {
        assertThat(PausableCounter.decode(watch.next().payload()))
            .as("counter value in the next event")
            .isEqualTo(watched.get() + 1);
        watched.incrementAndGet();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits until the watcher has received the given number of further increments. */
  void awaitMore(long increments) {
    awaitEvent(highestSeen.get() + increments);
  }

  private void awaitEvent(long value) {
    Await.until(
        () -> {
          callers.forEach(CounterWorkload::assertNotFailed);
          assertNotFailed(watcher);
          return watched.get() >= value;
        },
        () -> "the watcher received " + watched + " of " + value + " events");
  }

  private static void assertNotFailed(Future<?> task) {
    if (task.state() == Future.State.FAILED) {
      throw new AssertionError("a client failed", task.exceptionNow());
    }
  }

  /** Stops the load, verifies the history, and returns the number of increments. */
  long stopAndVerify() {
    stopping = true;
    callers.forEach(caller -> assertThat(caller).succeedsWithin(Await.TIMEOUT));
    long total = values.size();
    assertThat(highestSeen).hasValue(total);
    assertThat(readCounter()).isEqualTo(total);
    awaitEvent(total);
    return total;
  }

  @Override
  public void close() {
    stopping = true;
    threads.shutdownNow();
  }
}
