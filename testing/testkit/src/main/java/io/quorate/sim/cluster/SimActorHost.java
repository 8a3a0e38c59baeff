// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.protocol.Now;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.world.SimulatedCrash;
import io.quorate.sim.world.Violation;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the actors of one process on the event queue instead of threads. An actor runs one iteration
 * of its loop (a turn) shortly after it is woken, or when its deadline is reached.
 */
public final class SimActorHost implements ActorHost {

  /** The scheduling behavior of the machine that hosts the process. */
  public interface HostMachine {
    /** Returns the scheduling delay between waking an actor and running it. */
    long delayNanos(String actor);

    /** Returns the virtual time before which the actor must not run. */
    default long heldUntilNanos(String actor) {
      return 0;
    }

    /** Returns true if the actor must wait for {@link SimActorHost#resume}. */
    default boolean frozen(String actor) {
      return false;
    }

    /** Called when a simulated power failure interrupts a running actor. */
    void onPowerCut(SimulatedCrash crash);

    /** Called when an actor throws an exception, after the actor's own failure handler has run. */
    void onFailure(String actor, Throwable failure);
  }

  private static final int BUSY_TURNS_MAX = 20_000;

  private final World world;
  private final SimClock clock;
  private final HostMachine machine;
  private final List<HostedActor> hosted = new ArrayList<>();

  /** Creates a host without actors. */
  public SimActorHost(World world, SimClock clock, HostMachine machine) {
    this.world = world;
    this.clock = clock;
    this.machine = machine;
  }

  @Override
  public Handle host(String name, Actor actor, FailureHandler onFailure) {
    HostedActor added = new HostedActor(name, actor, onFailure);
    hosted.add(added);
    return added;
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    return world.after(delayNanos, task)::cancel;
  }

  /** Stops all actors immediately, as a power failure does. */
  public void stopAll() {
    hosted.forEach(HostedActor::close);
  }

  /**
   * Pauses the process. Some actors are paused in the middle of a loop iteration, after they have
   * read the clock, and so continue with an outdated time when the process resumes.
   *
   * @param isInsideTurn decides for each actor whether it is paused mid-turn
   */
  void pause(BooleanSupplier isInsideTurn) {
    for (HostedActor each : hosted) {
      if (!each.closed && isInsideTurn.getAsBoolean()) {
        each.beginTurn();
        each.parked = true;
      }
    }
  }

  /**
   * Reschedules the actors that were interrupted by the pause or became runnable during it.
   *
   * @param resumeDelayNanos supplies the extra delay for an actor that was paused mid-turn
   */
  void resume(LongSupplier resumeDelayNanos) {
    for (HostedActor each : hosted) {
      if (each.parked) {
        each.parked = false;
        long behind = each.iterationStart == null ? 0 : resumeDelayNanos.getAsLong();
        each.scheduleAt(world.now() + behind + machine.delayNanos(each.name));
      }
    }
  }

  private final class HostedActor implements Handle {
    private final String name;
    private final Actor actor;
    private final FailureHandler onFailure;
    private World.@Nullable Timer next;
    private boolean closed;
    private boolean parked;
    private int busyTurns;
    private long busyUntilNanos;

    /**
     * The time that the actor read just before it was paused in the middle of an iteration, or null
     * if no iteration is in progress.
     */
    private @Nullable Now iterationStart;

    /** Whether the actor was woken during its current iteration and must therefore run again. */
    private boolean woken;

    HostedActor(String name, Actor actor, FailureHandler onFailure) {
      this.name = name;
      this.actor = actor;
      this.onFailure = onFailure;
    }

    @Override
    public void wake() {
      if (iterationStart != null) {
        woken = true; // Run again after the paused iteration completes.
        return;
      }
      if (closed || (next != null && next.nanos() <= world.now() + 1)) {
        return;
      }
      scheduleAt(world.now() + machine.delayNanos(name));
    }

    @Override
    public void close() {
      closed = true;
      World.Timer due = next;
      if (due != null) {
        due.cancel();
        next = null;
      }
    }

    private void scheduleAt(long at) {
      World.Timer due = next;
      if (closed || (due != null && due.nanos() <= at)) {
        return;
      }
      if (due != null) {
        due.cancel();
      }
      next = world.at(at, this::run);
    }

    private void run() {
      next = null;
      if (machine.frozen(name)) {
        parked = true;
        return;
      }
      long held = Math.max(busyUntilNanos, machine.heldUntilNanos(name));
      if (held > world.now()) {
        scheduleAt(held);
        return;
      }
      turn();
    }

    /**
     * Collects the actor's input and then reads the clock, in the same order as the production
     * hosts.
     */
    private Now beginTurn() {
      Now known = iterationStart;
      if (known == null) {
        actor.gather();
        known = clock.now();
        iterationStart = known;
      }
      return known;
    }

    private void fail(Throwable failure) {
      closed = true;
      SimulatedCrash crash = null;
      try {
        onFailure.onFailure(failure);
      } catch (SimulatedCrash e) { // A halting replica still sends messages, to wake its peers.
        crash = e;
      }
      machine.onFailure(name, failure);
      if (crash != null) {
        machine.onPowerCut(crash);
      }
    }

    @SuppressWarnings("CatchAndPrintStackTrace") // Exceptions are passed to the failure handler.
    private void turn() {
      Now now = beginTurn();
      iterationStart = null;
      boolean again = woken;
      woken = false;
      long due;
      try {
        due = actor.turn(now);
      } catch (SimulatedCrash crash) {
        machine.onPowerCut(crash);
        return;
      } catch (Throwable failure) { // Catch everything, as the production host does.
        fail(failure);
        return;
      } finally {
        busyUntilNanos = clock.endTurn();
      }
      busyTurns = due <= now.monotonicNanos() + 1_000 ? busyTurns + 1 : 0;
      if (busyTurns > BUSY_TURNS_MAX) {
        world.fail(
            Violation.Kind.ENDLESS_ACTIVITY,
            name
                + " is busy-looping: it ran "
                + busyTurns
                + " consecutive iterations without waiting");
      } else if (again || due <= now.monotonicNanos()) {
        scheduleAt(world.now() + machine.delayNanos(name));
      } else if (due != Long.MAX_VALUE) {
        scheduleAt(Math.max(clock.worldTimeOf(due), world.now() + 1));
      }
    }
  }
}
