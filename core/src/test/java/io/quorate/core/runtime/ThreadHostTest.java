// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost.Handle;
import io.quorate.core.port.Clock;
import io.quorate.core.protocol.Now;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ThreadHostTest {
  private final ThreadHost host = new ThreadHost(ProcessResources.SHARED, new SystemClock());

  private final Thread testThread = Thread.currentThread();

  /** A host whose threads exit as soon as they are idle. */
  private final ThreadHost noLingerHost =
      hostOn(
          new WorkerPool(
              ProcessResources.SHARED, "test", 1, Duration.ofDays(1), Duration.ofNanos(1)));

  private static ThreadHost hostOn(WorkerPool pool) {
    return new ThreadHost(
        ProcessResources.SHARED,
        new SystemClock(),
        ReplicaContext.NONE,
        new ThreadHost.Pools(pool, pool, pool, pool, pool));
  }

  private static Handle start(ThreadHost host, Actor actor) {
    return host.host("test", actor, failure -> {});
  }

  private static Handle start(ThreadHost host, String name, Runnable turn) {
    return host.host(
        name,
        now -> {
          turn.run();
          return Long.MAX_VALUE;
        },
        failure -> {});
  }

  @Test
  void busyActorsTakeTurnsOnFewThreads() throws Exception {
    ThreadHost small =
        hostOn(new WorkerPool(ProcessResources.SHARED, "test", 2, Duration.ofDays(1)));
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    CountDownLatch served = new CountDownLatch(1_000);
    List<Handle> handles = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      AtomicLong turns = new AtomicLong();
      Actor busy =
          now -> {
            threads.add(Thread.currentThread());
            if (turns.incrementAndGet() == 3) {
              served.countDown();
            }
            return now.monotonicNanos();
          };
      handles.add(small.host("busy", busy, failure -> {}));
    }
    served.await();
    handles.forEach(Handle::close);
    assertThat(threads).hasSizeLessThanOrEqualTo(2);
  }

  @Test
  void hungActorsDoNotStallOthers() throws Exception {
    Semaphore release = new Semaphore(0);
    CountDownLatch entered = new CountDownLatch(100);
    List<Handle> hung = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      hung.add(
          start(
              host,
              "hung",
              () -> {
                entered.countDown();
                release.acquireUninterruptibly();
              }));
    }
    entered.await();
    noWakeIsLost(host, 100);
    assertThat(hung.getFirst().close(Duration.ZERO)).isFalse();
    release.release(hung.size());
    hung.forEach(Handle::close);
  }

  @Test
  void slowDiskDoesNotWaitBehindSlowStateMachines() throws Exception {
    WorkerPool free = new WorkerPool(ProcessResources.SHARED, "test", 1, Duration.ofDays(1));
    WorkerPool occupied = new WorkerPool(ProcessResources.SHARED, "test", 1, Duration.ofDays(1));
    Semaphore release = new Semaphore(0);
    occupied.execute(release::acquireUninterruptibly);
    CountDownLatch synced = new CountDownLatch(6);
    Actor writer =
        new Actor() {
          @Override
          public Workload workload() {
            return Workload.DISK;
          }

          @Override
          public long turn(Now now) {
            LockSupport.parkNanos(15_000_000); // An fsync on a hard disk.
            synced.countDown();
            return System.nanoTime() + 10_000_000;
          }
        };
    var pools = new ThreadHost.Pools(free, free, free, free, occupied);
    Handle handle =
        new ThreadHost(ProcessResources.SHARED, new SystemClock(), ReplicaContext.NONE, pools)
            .host("log", writer, failure -> {});
    try {
      assertThat(synced.await(20, TimeUnit.SECONDS)).isTrue();
    } finally {
      release.release();
      handle.close();
    }
  }

  @Test
  void queuedActorClosesWithoutAThread() throws Exception {
    Semaphore release = new Semaphore(0);
    AtomicInteger turns = new AtomicInteger();
    start(noLingerHost, "hung", release::acquireUninterruptibly);
    start(noLingerHost, "queued", turns::incrementAndGet).close();
    release.release();
    noWakeIsLost(noLingerHost, 1);
    assertThat(turns).hasValue(0);
  }

  @Test
  void actorsDoNotShareNameClassLoaderOrInterrupt() throws Exception {
    ThreadHost single =
        hostOn(new WorkerPool(ProcessResources.SHARED, "test", 1, Duration.ofDays(1)));
    BlockingQueue<List<Object>> seen = new LinkedBlockingQueue<>();
    Runnable turn =
        () -> {
          Thread thread = Thread.currentThread();
          seen.add(
              List.of(thread.getName(), thread.getContextClassLoader(), thread.isInterrupted()));
          thread.interrupt();
        };
    ClassLoader original = testThread.getContextClassLoader();
    ClassLoader other = new ClassLoader(original) {};
    testThread.setContextClassLoader(other);
    start(single, "first", turn);
    testThread.setContextClassLoader(original);
    start(single, "second", turn);
    assertThat(seen.take()).containsExactly("first", other, false);
    assertThat(seen.take()).containsExactly("second", original, false);
  }

  @Test
  void actorRunsAtPostponedDeadline() throws Exception {
    AtomicLong due = new AtomicLong(System.nanoTime() + 20_000_000);
    BlockingQueue<Long> turns = new LinkedBlockingQueue<>();
    Actor actor =
        now -> {
          long next = due.get();
          turns.add(now.monotonicNanos());
          return now.monotonicNanos() < next ? next : Long.MAX_VALUE;
        };
    try (Handle handle = host.host("test", actor, failure -> {})) {
      turns.take();
      due.addAndGet(20_000_000);
      handle.wake();
      int early = 0;
      while (turns.take() < due.get()) {
        early++;
      }
      assertThat(early).isLessThanOrEqualTo(2);
    }
  }

  @Test
  void noWakeIsLost() throws Exception {
    noWakeIsLost(host, 20_000);
  }

  @Test
  void noWakeIsLostWhileThreadsRestart() throws Exception {
    noWakeIsLost(noLingerHost, 5_000);
  }

  private static void noWakeIsLost(ThreadHost host, int wakes) throws Exception {
    AtomicInteger offered = new AtomicInteger();
    AtomicInteger taken = new AtomicInteger();
    SynchronousQueue<Integer> answers = new SynchronousQueue<>();
    Handle handle =
        start(
            host,
            now -> {
              while (taken.get() < offered.get()) {
                try {
                  answers.put(taken.incrementAndGet());
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                  return Long.MAX_VALUE;
                }
              }
              return Long.MAX_VALUE;
            });
    for (int i = 1; i <= wakes; i++) {
      offered.incrementAndGet();
      handle.wake();
      assertThat(answers.poll(30, TimeUnit.SECONDS)).isEqualTo(i);
    }
    handle.close();
  }

  @Test
  void noWakeIsLostWithInlineTurns() throws Exception {
    assertNoInlineWakeIsLost(host, 10_000);
  }

  @Test
  void noWakeIsLostWithInlineTurnsWhileThreadsRestart() throws Exception {
    assertNoInlineWakeIsLost(noLingerHost, 1_000);
  }

  private static void assertNoInlineWakeIsLost(ThreadHost host, int wakes) throws Exception {
    AtomicInteger offered = new AtomicInteger();
    AtomicInteger taken = new AtomicInteger();
    AtomicInteger running = new AtomicInteger();
    AtomicInteger maxConcurrent = new AtomicInteger();
    Handle handle =
        start(
            host,
            now -> {
              maxConcurrent.accumulateAndGet(running.incrementAndGet(), Math::max);
              taken.set(offered.get());
              running.decrementAndGet();
              return Long.MAX_VALUE;
            });
    Thread[] callers = new Thread[3];
    for (int caller = 0; caller < callers.length; caller++) {
      boolean runsInline = caller != 0;
      callers[caller] =
          new Thread(() -> {
            for (int i = 0; i < wakes; i++) {
              int own = offered.incrementAndGet();
              if (runsInline) {
                handle.wakeHere();
              } else {
                handle.wake();
              }
              while (taken.get() < own) {
                Thread.onSpinWait(); // Wait until the actor has seen the update.
              }
            }
          });
      callers[caller].start();
    }
    for (Thread caller : callers) {
      caller.join();
    }
    handle.close();
    assertThat(taken).hasValue(3 * wakes);
    assertThat(maxConcurrent).hasValue(1);
  }

  @Test
  void inlineTurnUpdatesDeadline() throws Exception {
    CompletableFuture<Void> deadlineTurn = new CompletableFuture<>();
    AtomicInteger turns = new AtomicInteger();
    Handle handle =
        start(
            host,
            now -> {
              if (turns.incrementAndGet() == 3) {
                deadlineTurn.complete(null);
              }
              return turns.get() == 2 ? now.monotonicNanos() + 1_000_000 : Long.MAX_VALUE;
            });
    while (turns.get() == 0) {
      Thread.onSpinWait(); // Wait for the actor's first run, which happens on a pool thread.
    }
    handle.wakeHere();
    // If the deadline passes before wakeHere returns, its turn also runs on this thread.
    assertThat(deadlineTurn).succeedsWithin(30, TimeUnit.SECONDS);
    handle.close();
  }

  @Test
  void inlineTurnsAreLimited() throws Exception {
    AtomicInteger inline = new AtomicInteger();
    AtomicInteger turns = new AtomicInteger();
    Thread testThread = Thread.currentThread();
    Handle handle =
        start(
            host,
            now -> {
              turns.incrementAndGet();
              if (Thread.currentThread().equals(testThread)) {
                inline.incrementAndGet();
              }
              return turns.get() > 1 && turns.get() < 100 ? now.monotonicNanos() : Long.MAX_VALUE;
            });
    while (turns.get() == 0) {
      Thread.onSpinWait();
    }
    handle.wakeHere();
    while (turns.get() < 100) {
      Thread.onSpinWait(); // The remaining iterations run on a pool thread.
    }
    assertThat(inline.get()).isBetween(0, 2);
    handle.close();
  }

  @Test
  void inputIsGatheredBeforeClockIsRead() throws Exception {
    AtomicLong nanos = new AtomicLong();
    Clock counting = () -> new Now(nanos.incrementAndGet(), 0);
    BlockingQueue<Boolean> inOrder = new LinkedBlockingQueue<>();
    Actor actor =
        new Actor() {
          private long gatheredNanos = Long.MAX_VALUE;

          @Override
          public void gather() {
            gatheredNanos = counting.now().monotonicNanos();
          }

          @Override
          public long turn(Now now) {
            inOrder.add(now.monotonicNanos() > gatheredNanos);
            gatheredNanos = Long.MAX_VALUE;
            return Long.MAX_VALUE;
          }
        };
    Handle handle =
        new ThreadHost(ProcessResources.SHARED, counting).host("test", actor, failure -> {});
    assertThat(inOrder.take()).isTrue();
    handle.wakeHere();
    assertThat(inOrder.take()).isTrue();
    handle.close();
  }

  @Test
  void actorRunsAtDeadlineWithoutWakeup() throws Exception {
    CountDownLatch turns = new CountDownLatch(3);
    Handle handle =
        start(
            host,
            now -> {
              turns.countDown();
              return now.monotonicNanos() + 1_000_000;
            });
    assertThat(turns.await(30, TimeUnit.SECONDS)).isTrue();
    handle.close();
  }

  /** Starts an idle actor that records the current thread each time it runs. */
  private Handle startRecordingActor(BlockingQueue<Thread> runThreads) {
    return start(
        noLingerHost,
        now -> {
          runThreads.add(Thread.currentThread());
          return Long.MAX_VALUE;
        });
  }

  @Test
  void idleThreadExitsAndRestartsOnWake() throws Exception {
    BlockingQueue<Thread> runThreads = new LinkedBlockingQueue<>();
    Handle handle = startRecordingActor(runThreads);
    Thread first = runThreads.take();
    first.join();
    assertThat(runThreads).isEmpty();
    handle.wake();
    Thread second = runThreads.take();
    assertThat(second).isNotSameAs(first);
    second.join();
    handle.wakeHere();
    assertThat(runThreads.take()).isSameAs(Thread.currentThread());
    handle.close();
    assertThat(runThreads).isEmpty();
  }

  @Test
  void exitedThreadRestartsAtDeadline() throws Exception {
    // Try increasing delays, because on a busy machine a short delay can elapse before the idle
    // thread exits.
    assertThat(restartsAfter(50) || restartsAfter(500) || restartsAfter(5_000)).isTrue();
  }

  /** Schedules an actor to run after a delay, and returns true if it then ran on a new thread. */
  private boolean restartsAfter(long delayMillis) throws InterruptedException {
    BlockingQueue<Thread> runThreads = new LinkedBlockingQueue<>();
    BlockingQueue<Long> due = new LinkedBlockingQueue<>();
    Handle handle =
        start(
            noLingerHost,
            now -> {
              runThreads.add(Thread.currentThread());
              if (due.isEmpty()) {
                due.add(now.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(delayMillis));
              }
              return now.monotonicNanos() < due.element() ? due.element() : Long.MAX_VALUE;
            });
    Thread first = runThreads.take();
    first.join();
    Thread second = runThreads.take();
    assertThat(System.nanoTime()).isGreaterThanOrEqualTo(due.element());
    handle.close();
    return !second.equals(first);
  }

  @Test
  void inlineTurnWithDeadlineRestartsThread() throws Exception {
    BlockingQueue<Thread> runThreads = new LinkedBlockingQueue<>();
    Handle handle =
        start(
            noLingerHost,
            now -> {
              runThreads.add(Thread.currentThread());
              boolean inline = Thread.currentThread().equals(testThread);
              return inline ? now.monotonicNanos() + 1_000_000 : Long.MAX_VALUE;
            });
    runThreads.take().join();
    handle.wakeHere();
    assertThat(runThreads.take()).isSameAs(testThread);
    assertThat(runThreads.take().getName()).isEqualTo("test");
    handle.close();
  }

  @Test
  void closedActorWithoutThreadDoesNotRun() throws Exception {
    BlockingQueue<Thread> runThreads = new LinkedBlockingQueue<>();
    Handle handle = startRecordingActor(runThreads);
    runThreads.take().join();
    handle.close();
    handle.wake();
    handle.wakeHere();
    assertThat(runThreads).isEmpty();
  }

  @Test
  void exceptionStopsActorAndIsReported() throws Exception {
    CompletableFuture<Throwable> reported = new CompletableFuture<>();
    Handle handle =
        host.host(
            "test",
            now -> {
              throw new IllegalStateException("bug");
            },
            reported::complete);
    assertThat(reported.get(30, TimeUnit.SECONDS)).hasMessage("bug");
    handle.wake();
    handle.close();
  }

  @Test
  void closeReturnsAfterTheLastTurn() {
    AtomicInteger turns = new AtomicInteger();
    Handle handle =
        start(
            host,
            now -> {
              turns.incrementAndGet();
              return now.monotonicNanos();
            });
    handle.close();
    int after = turns.get();
    handle.wake();
    assertThat(turns.get()).isEqualTo(after);
  }
}
