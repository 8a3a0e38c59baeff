// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.SimulatedCrash;
import io.quorate.sim.world.World;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides when the actors of a {@link SimNode} run, and simulates pauses of its process. */
public final class NodeScheduler implements SimActorHost.HostMachine {
  /** How often a held state machine checks for an early release. */
  private static final long HOLD_STEP_NANOS = 100_000_000;

  private final SimCluster cluster;
  private final World world;
  private final SimNode node;
  private final SimRandom random;
  private final SimRandom verifierRandom;
  private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
  private @Nullable SimActorHost host;
  private boolean paused;
  private boolean ioContinues;
  private long applyHeldUntilNanos;

  NodeScheduler(SimCluster cluster, SimNode node, SimRandom random) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.node = node;
    this.random = random;
    this.verifierRandom = world.random("verifier/" + node.machine());
  }

  /** Creates the actor host for a new process. */
  SimActorHost newHost() {
    host = new SimActorHost(world, node.clock(), this);
    return host;
  }

  SimActorHost host() {
    return Objects.requireNonNull(host);
  }

  boolean hasHost() {
    return host != null;
  }

  void stopActors() {
    SimActorHost running = host;
    if (running != null) {
      running.stopAll();
    }
  }

  /** Discards the state of a process that has crashed. */
  void reset() {
    host = null;
    paused = false;
    applyHeldUntilNanos = 0;
    deferred.clear();
  }

  boolean isPaused() {
    return paused;
  }

  /** Queues a task to run when the paused process resumes. */
  void defer(Runnable task) {
    deferred.add(task);
  }

  void pause(boolean ioContinues) {
    if (paused) {
      return;
    }
    paused = true;
    this.ioContinues = ioContinues;
    world.trace(TraceKind.LIFE, node.machine().value(), "pauses", 0);
    SimActorHost running = host;
    if (running != null) {
      running.pause(this::isInsideTurn);
    }
  }

  private boolean isInsideTurn() {
    boolean inside = random.chance(0.7);
    if (inside) {
      world.coverage().hit("node.frozen inside a turn");
    }
    return inside;
  }

  void resume() {
    if (!paused) {
      return;
    }
    paused = false;
    world.coverage().hit("node.resumed");
    world.trace(TraceKind.LIFE, node.machine().value(), "resumes", 0);
    SimActorHost running = host;
    if (running != null) {
      running.resume(() -> random.below(200_000));
    }
    while (!deferred.isEmpty()) {
      world.after(random.below(50_000), deferred.removeFirst());
    }
  }

  @Override
  public long delayNanos(String actor) {
    ClusterOptions options = cluster.options();
    if (actor.endsWith("-verify")) {
      return 1_000 + verifierRandom.exponential(options.turnMeanNanos());
    }
    if (actor.endsWith("-log") || actor.endsWith("-snapshot")) {
      return options.syncLeastNanos() + random.exponential(options.syncMeanNanos());
    }
    if (actor.endsWith("-catch-up")) {
      return options.syncLeastNanos() / 4 + random.exponential(options.syncMeanNanos() / 4 + 1);
    }
    return 1_000 + random.exponential(options.turnMeanNanos());
  }

  /** Keeps the state machine of this process busy until the given time, as a long restore does. */
  public void holdApply(long untilNanos) {
    applyHeldUntilNanos = untilNanos;
  }

  /** Returns true while {@link #holdApply} is in effect. */
  public boolean isApplyHeld() {
    return applyHeldUntilNanos > world.now();
  }

  @Override
  public long heldUntilNanos(String actor) {
    if (isApplyHeld() && actor.endsWith("-apply")) {
      return Math.min(applyHeldUntilNanos, world.now() + HOLD_STEP_NANOS);
    }
    boolean writes =
        actor.endsWith("-log") || actor.endsWith("-switch") || actor.endsWith("-snapshot");
    return writes ? node.disk().stalledUntilNanos() : 0;
  }

  @Override
  public boolean frozen(String actor) {
    if (!paused) {
      return false;
    }
    if (ioContinues && actor.endsWith("-log")) {
      ioContinues = false; // Let only the sync in progress complete.
      return false;
    }
    return true;
  }

  @Override
  public void onPowerCut(SimulatedCrash cut) {
    node.process().onPowerCut(cut);
  }

  @Override
  public void onFailure(String actor, Throwable failure) {
    // A backend switch restores a snapshot in its own actor, so that may fail too.
    if (failure instanceof StorageFault) {
      world.coverage().hit("node.halted by storage");
    } else if (!(failure instanceof FatalApplyException
        && node.process().mayHalt(String.valueOf(failure.getMessage())))) {
      world.fail(failure, actor + " failed: " + ExceptionFormatter.describe(failure));
    }
  }
}
