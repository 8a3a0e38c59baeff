// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.quorate.api.ReadConsistency;
import io.quorate.api.ReplicatedLog;
import io.quorate.api.error.Closed;
import io.quorate.api.error.CommandFailed;
import io.quorate.api.error.CommandTooLarge;
import io.quorate.api.error.ConsensusException;
import io.quorate.api.error.ReadRefused;
import io.quorate.api.error.ResultDropped;
import io.quorate.api.typed.TypedLog;
import io.quorate.api.watch.Watch;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log, threads and open resources that the objects of one {@link Coordination} share. */
final class GroupClient {
  static final Logger LOG = LoggerFactory.getLogger(Coordination.class);
  static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /** Platform threads, so that an application that occupies all carriers cannot delay renewals. */
  private static final Executor THREADS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          /* keepAliveTime= */ 1,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().name("quorate-coordination-", 1).factory());

  private final TypedLog<Command, Result, Query> log;
  private final ClientClock clock;
  private final Map<Object, Runnable> resources = new LinkedHashMap<>();
  private boolean closing;
  private volatile boolean closed;

  GroupClient(ReplicatedLog log, ClientClock clock) {
    this.clock = clock;
    this.log =
        TypedLog.of(
            log, Command.CODEC, CoordinationStateMachine.RESULTS, CoordinationStateMachine.QUERIES);
  }

  TypedLog<Command, Result, Query> log() {
    if (closed) {
      throw closedError();
    }
    return log;
  }

  ClientClock clock() {
    return clock;
  }

  long submit(Command command) {
    return join(log().submit(command)).result().number();
  }

  Optional<Value> get(Table table, String key) {
    return Optional.ofNullable(read(table, Optional.of(key)).entries().get(key));
  }

  Result read(Table table, Optional<String> key) {
    return join(log().read(new Query(table, key), ReadConsistency.LINEARIZABLE));
  }

  Watch watchAfter(long index) {
    return log().log().watch(index + 1);
  }

  synchronized void register(Object resource, Runnable close) {
    if (closing) {
      throw closedError();
    }
    resources.put(resource, close);
  }

  synchronized void unregister(Object resource) {
    resources.remove(resource);
  }

  void close() {
    List<Runnable> open;
    synchronized (this) {
      if (closing) {
        return;
      }
      closing = true;
      open = List.copyOf(resources.values());
    }
    // In parallel, because each one may wait for an unavailable group.
    open.stream().map(close -> start("closing", close)).toList().forEach(CompletableFuture::join);
    closed = true;
  }

  static Closed closedError() {
    return new Closed("the coordination client is closed");
  }

  /** Runs a task on its own thread, and logs its failure. */
  static CompletableFuture<Void> start(String what, Runnable task) {
    return CompletableFuture.runAsync(() -> runLogged(what, task), THREADS);
  }

  static void runLogged(String what, Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      LOG.error("{} failed", what, e);
    }
  }

  /**
   * Waits for cleanup work, even on an interrupted thread. The work continues after the timeout.
   */
  static void awaitAtMost(CompletableFuture<Void> work, Duration timeout) {
    work.thenApply(unused -> true).completeOnTimeout(false, timeout.toNanos(), NANOSECONDS).join();
  }

  /** Returns true if the same call may succeed later. */
  static boolean isTemporary(RuntimeException failure) {
    return switch (failure) {
      case ReadRefused refused -> refused.reason() == ReadRefused.Reason.UNAVAILABLE;
      case Closed e -> false;
      case CommandFailed e -> false;
      case CommandTooLarge e -> false;
      case ResultDropped e -> false; // Results are tiny, so the group runs another state machine.
      default -> failure instanceof ConsensusException;
    };
  }

  static RuntimeException unwrap(Exception wrapper) {
    return wrapper.getCause() instanceof RuntimeException cause
        ? cause
        : new IllegalStateException(wrapper);
  }

  static <T> T join(CompletableFuture<T> future) {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw unwrap(e);
    }
  }

  /** Repeats a call until it succeeds or fails permanently. */
  static <T> T retry(Supplier<T> call) {
    while (true) {
      try {
        return call.get();
      } catch (ConsensusException e) {
        if (!isTemporary(e)) {
          throw e;
        }
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      }
    }
  }
}
