// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.callback;

import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.effect.EffectOptions;
import io.quorate.api.effect.GivenUp;
import io.quorate.api.effect.RetryLaterException;
import io.quorate.core.port.EffectHost;
import io.quorate.core.runtime.ProcessResource;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ReplicaContext;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.ThreadPools;
import io.quorate.core.runtime.shared.UserFailureLog;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs handlers on platform threads that the whole process shares, and interrupts them on timeout.
 */
public final class ThreadPoolEffectExecutor implements EffectHost {
  private static final Logger LOG = ReplicaLogger.of(ThreadPoolEffectExecutor.class);
  private static final ProcessResource<ExecutorService> THREADS =
      ProcessResource.cached("quorate-effect");
  private static final ProcessResource<ScheduledExecutorService> TIMEOUTS =
      ProcessResource.timer("quorate-effect-timeout");

  /**
   * The number of extra threads per effect type, which compensate for handler calls that keep
   * running after they are interrupted.
   */
  static final int STUCK_CALLS_MAX = 64;

  /** A handler, its options and the maximum age of its effects. */
  public record Registration(
      EffectHandler handler, EffectOptions options, Optional<Duration> maxAge) {}

  /** A handler, its context class loader and the number of calls that have not returned. */
  private record HandlerPool(
      Registration registration,
      @Nullable ClassLoader loader,
      AtomicInteger running,
      UserFailureLog failureLog) {
    boolean isExhausted() {
      return running.get() - registration.options().atOnce() >= STUCK_CALLS_MAX;
    }
  }

  private final Map<String, HandlerPool> pools = new TreeMap<>();
  private final Map<String, EffectOptions> types = new TreeMap<>();
  private final ProcessResources resources;

  /** Creates an executor with the given handlers, keyed by effect type. */
  public ThreadPoolEffectExecutor(ProcessResources resources, Map<String, Registration> handlers) {
    this.resources = resources;
    handlers.forEach((type, registration) -> {
      types.put(type, registration.options());
      ClassLoader loader = Thread.currentThread().getContextClassLoader();
      pools.put(
          type,
          new HandlerPool(registration, loader, new AtomicInteger(), new UserFailureLog(LOG)));
    });
  }

  @Override
  public Map<String, EffectOptions> types() {
    return types;
  }

  @Override
  public Optional<Duration> maxAge(String type) {
    return Optional.ofNullable(pools.get(type)).flatMap(pool -> pool.registration().maxAge());
  }

  @Override
  public Running begin(String type, byte[] payload, Attempt attempt, Listener listener) {
    HandlerPool pool = pools.get(type);
    if (pool == null) {
      throw new IllegalArgumentException("no handler is registered for effects of type " + type);
    }
    Call call = new Call(type, pool, payload, attempt, listener);
    call.start();
    return call;
  }

  @Override
  public void onExpired(String type, String key, String reason) {
    LOG.warn("effect {} of type {} became a dead letter: {}", key, type, reason);
  }

  /**
   * A single call to an effect handler. Only the first of completion, timeout and cancellation
   * takes effect.
   */
  private final class Call implements Running {
    private final String type;
    private final HandlerPool pool;
    private final byte[] payload;
    private final Attempt attempt;
    private final Listener listener;
    private final AtomicBoolean finished = new AtomicBoolean();
    private final FutureTask<Boolean> task = new FutureTask<>(this::runHandler, true);
    private volatile @Nullable Future<?> timeout;

    Call(String type, HandlerPool pool, byte[] payload, Attempt attempt, Listener listener) {
      this.type = type;
      this.pool = pool;
      this.payload = payload;
      this.attempt = attempt;
      this.listener = listener;
    }

    void start() {
      if (pool.isExhausted()) {
        fail(
            pool.running().get()
                + " earlier calls of the handler have not returned. Set a timeout on its blocking"
                + " calls",
            false);
        return;
      }
      try {
        ReplicaContext context = ReplicaContext.current();
        long timeoutNanos = TimeUnit.NANOSECONDS.convert(attempt.timeout());
        timeout =
            resources
                .get(TIMEOUTS)
                .schedule(context.wrap(this::timeOut), timeoutNanos, TimeUnit.NANOSECONDS);
        resources.get(THREADS).execute(context.wrap(task));
      } catch (OutOfMemoryError e) {
        fail("cannot start a thread for the effect handler: " + e.getMessage(), false);
      }
    }

    private void runHandler() {
      ThreadPools.setContext("quorate-effect-" + type, pool.loader());
      pool.running().incrementAndGet();
      try {
        byte[] answer = pool.registration().handler().handle(payload, attempt);
        if (finish()) {
          listener.done(answer);
        }
      } catch (GivenUp e) {
        fail(String.valueOf(e.getMessage()), true);
      } catch (RetryLaterException e) {
        postpone(String.valueOf(e.getMessage()), e.delay());
      } catch (Throwable e) { // Even an Error in user code fails only this attempt.
        if (finished.get()) {
          LOG.debug("the handler for effects of type {} failed after its attempt ended", type, e);
        } else {
          pool.failureLog().warn("the handler for effects of type " + type + " failed", e);
        }
        fail(String.valueOf(e), false);
      } finally {
        pool.running().decrementAndGet();
      }
    }

    /**
     * Fails the attempt. A handler that ignores the interrupt keeps running, but its result is
     * discarded.
     */
    private void timeOut() {
      fail("the handler timed out after " + attempt.timeout().toMillis() + " ms", false);
      // An interrupt waits for the handler's file I/O, which must not delay the other timeouts.
      resources.get(THREADS).execute(() -> task.cancel(true));
    }

    /** Cancels the attempt's timeout. Returns false if the attempt had already finished. */
    private boolean finish() {
      Future<?> scheduled = timeout;
      if (scheduled != null) {
        scheduled.cancel(false);
      }
      return finished.compareAndSet(false, true);
    }

    private void fail(String error, boolean permanent) {
      if (finish()) {
        logFailure(error, permanent);
        listener.failed(error, permanent);
      }
    }

    private void postpone(String error, Duration delay) {
      if (finish()) {
        logFailure(error, false);
        listener.retryAfter(error, delay);
      }
    }

    private void logFailure(String error, boolean permanent) {
      if (permanent || attempt.last()) {
        LOG.warn(
            "effect {} of type {} became a dead letter after attempt {}: {}",
            attempt.key(),
            type,
            attempt.number(),
            error);
      } else {
        LOG.info(
            "effect {} of type {} failed on attempt {}: {}",
            attempt.key(),
            type,
            attempt.number(),
            error);
      }
    }

    @Override
    public void stop() {
      if (finish()) {
        task.cancel(true);
      }
    }
  }
}
