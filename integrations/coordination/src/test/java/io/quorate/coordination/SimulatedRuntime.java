// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.error.ConsensusException;
import io.quorate.api.typed.TypedReceipt;
import io.quorate.api.watch.Event;
import io.quorate.api.watch.Watch;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** A client process in virtual time. Its clock drifts, and it can pause or die. */
final class SimulatedRuntime implements ClientRuntime {
  private static final long POLL_NANOS = 20_000_000;

  /** Together with the drift of the replicas, this is the 5% that the guide allows. */
  private static final long DRIFT_PPM_MAX = 45_000;

  private final World world;
  private final SimClock clock;
  private final Runnable onToken;
  private long pausedUntilNanos;
  private boolean dead;

  /** The callback runs just before the process handles a response with a token. */
  SimulatedRuntime(World world, SimRandom random, Runnable onToken) {
    this.onToken = onToken;
    this.world = world;
    clock =
        new SimClock(world, random.between(1, 1L << 40), 0, random.between(-1, 1) * DRIFT_PPM_MAX);
  }

  void pause(long nanos) {
    pausedUntilNanos = Math.max(pausedUntilNanos, world.now() + nanos);
  }

  void kill() {
    dead = true;
  }

  boolean isRunning() {
    return !dead && world.now() > pausedUntilNanos;
  }

  @Override
  public long nanos() {
    return clock.now().monotonicNanos();
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    var cancelled = new AtomicBoolean();
    runAt(delayNanos <= 0 ? world.now() : clock.worldTimeOf(nanos() + delayNanos), task, cancelled);
    return () -> cancelled.set(true);
  }

  private void runAt(long worldNanos, Runnable task, AtomicBoolean cancelled) {
    world.at(
        worldNanos,
        () -> {
          if (world.now() < pausedUntilNanos) {
            runAt(pausedUntilNanos, task, cancelled);
          } else if (!dead && !cancelled.get()) {
            task.run();
          }
        });
  }

  @Override
  public void whenDone(CompletableFuture<?> call, Runnable task) {
    var _ =
        call.whenComplete((response, failure) -> {
          if (response instanceof TypedReceipt<?> receipt
              && ((Result) receipt.result()).number() > 1) {
            onToken.run();
          }
          execute(task);
        });
  }

  @Override
  public CompletableFuture<Void> start(String what, Runnable task) {
    return CompletableFuture.runAsync(task, this::execute);
  }

  @Override
  public void follow(Watch watch, Consumer<Event> onEvent, Consumer<Throwable> onEnd) {
    schedule(
        POLL_NANOS,
        () -> {
          try {
            for (Event event = watch.next(Duration.ZERO);
                event != null;
                event = watch.next(Duration.ZERO)) {
              if (isChange(event)) {
                onEvent.accept(event);
              }
            }
            follow(watch, onEvent, onEnd);
          } catch (ConsensusException | InterruptedException e) {
            onEnd.accept(e);
          }
        });
  }

  /** The simulated operator publishes its own events in the same group. */
  private static boolean isChange(Event event) {
    try {
      return Change.CODEC.decode(event.payload()) != null;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
