// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.callback;

import io.quorate.api.effect.Attempt;
import io.quorate.api.effect.EffectHandler;
import io.quorate.api.effect.EffectOptions;
import io.quorate.api.effect.GivenUp;
import io.quorate.core.port.EffectHost;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs each handler call on its own virtual thread, and interrupts it on timeout. */
public final class VirtualThreadEffectHost implements EffectHost {
  private static final Logger LOG = LoggerFactory.getLogger(VirtualThreadEffectHost.class);

  /** A handler and its options. */
  public record Registration(EffectHandler handler, EffectOptions options) {}

  private final Map<String, Registration> handlers;
  private final Map<String, EffectOptions> types = new TreeMap<>();

  /** Creates a host with the given handlers, keyed by effect type. */
  public VirtualThreadEffectHost(Map<String, Registration> handlers) {
    this.handlers = Map.copyOf(handlers);
    handlers.forEach((type, registered) -> types.put(type, registered.options()));
  }

  @Override
  public Map<String, EffectOptions> types() {
    return types;
  }

  @Override
  public Running begin(String type, byte[] payload, Attempt attempt, Listener listener) {
    Registration registered = handlers.get(type);
    if (registered == null) {
      throw new IllegalArgumentException("no handler is registered for effects of type " + type);
    }
    return new Call(type, registered.handler(), payload, attempt, listener).start();
  }

  /**
   * A single call to an effect handler. Only the first of completion, timeout and cancellation
   * takes effect.
   */
  private static final class Call implements Running {
    private final String type;
    private final EffectHandler handler;
    private final byte[] payload;
    private final Attempt attempt;
    private final Listener listener;
    private final AtomicBoolean finished = new AtomicBoolean();
    private final Thread worker;

    Call(String type, EffectHandler handler, byte[] payload, Attempt attempt, Listener listener) {
      this.type = type;
      this.handler = handler;
      this.payload = payload;
      this.attempt = attempt;
      this.listener = listener;
      this.worker = Thread.ofVirtual().name("quorate-effect-" + type).unstarted(this::work);
    }

    Call start() {
      worker.start();
      Thread unused = Thread.ofVirtual().name("quorate-effect-timeout").start(this::watch);
      return this;
    }

    private void work() {
      try {
        byte[] answer = handler.handle(payload, attempt);
        if (finished.compareAndSet(false, true)) {
          listener.done(answer);
        }
      } catch (GivenUp e) {
        fail(String.valueOf(e.getMessage()), true);
      } catch (Throwable e) { // Even an Error in user code fails only this attempt.
        LOG.debug("the handler of {} failed", type, e);
        fail(String.valueOf(e), false);
      }
    }

    /**
     * Enforces the timeout. A handler that ignores the interrupt keeps running, but its result is
     * discarded.
     */
    private void watch() {
      try {
        if (!worker.join(attempt.timeout())) {
          fail("the handler timed out after " + attempt.timeout().toMillis() + " ms", false);
          worker.interrupt();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private void fail(String error, boolean permanent) {
      if (!finished.compareAndSet(false, true)) {
        return;
      }
      if (permanent || attempt.last()) {
        LOG.warn(
            "effect {} of type {} became a dead letter after attempt {}: {}",
            attempt.key(),
            type,
            attempt.number(),
            error);
      } else {
        LOG.info(
            "effect {} of type {} failed, attempt {}: {}",
            attempt.key(),
            type,
            attempt.number(),
            error);
      }
      listener.failed(error, permanent);
    }

    @Override
    public void stop() {
      finished.set(true);
      worker.interrupt();
    }
  }
}
