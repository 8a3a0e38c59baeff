// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import io.quorate.core.port.Actor;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Clock;
import io.quorate.core.sleep.WakeUpPacer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;

/**
 * Runs actors on the threads of a {@link ProcessResources}, with one {@link WorkerPool} for each
 * {@link Actor.Workload}. Other threads may also run an actor inline ({@link
 * ActorHost.Handle#wakeHere}), because waking a thread often costs more than the actor's work.
 */
public final class ThreadHost implements ActorHost {
  private static final ProcessResource<WakeUpPacer> ROUTINE_WORK =
      new ProcessResource<>(_ -> new WakeUpPacer(/* perSecond= */ 100, Duration.ofSeconds(5)));
  private static final ProcessResource<WakeUpPacer> POLLS =
      new ProcessResource<>(_ -> new WakeUpPacer(/* perSecond= */ 40, Duration.ofMinutes(1)));
  private static final ProcessResource<Pools> POOLS =
      new ProcessResource<>(Pools::create, Pools::releaseThreads);

  record Pools(
      WorkerPool protocol,
      WorkerPool general,
      WorkerPool disk,
      WorkerPool slowDisk,
      WorkerPool slow) {
    static Pools create(ProcessResources owner) {
      int processors = owner.processors();
      // The number of blocking calls, such as the fsyncs of different groups, that can overlap.
      int blocking = Math.max(16, processors);
      return new Pools(
          new WorkerPool(
              owner, "quorate-protocol", Math.max(3, processors), Duration.ofMillis(100)),
          new WorkerPool(owner, "quorate-general", Math.max(4, processors), Duration.ofMillis(100)),
          new WorkerPool(owner, "quorate-disk", blocking, Duration.ofMillis(400)),
          new WorkerPool(owner, "quorate-slow-disk", blocking, Duration.ofMillis(400)),
          new WorkerPool(owner, "quorate-slow", blocking, Duration.ofMillis(400)));
    }

    void releaseThreads() {
      List.of(protocol, general, disk, slowDisk, slow).forEach(WorkerPool::releaseThreads);
    }

    /**
     * Returns the pool for an actor. Slow actors are moved, so that fast ones do not queue behind
     * them. Log I/O never queues behind application code, because even healthy disks can be slow.
     */
    WorkerPool of(Actor.Workload workload, boolean wasSlow) {
      return switch (workload) {
        case PROTOCOL -> protocol;
        case GENERAL -> wasSlow ? slow : general;
        case DISK -> wasSlow ? slowDisk : disk;
        case SLOW -> slow;
      };
    }
  }

  private final Clock clock;
  private final Pools pools;
  private final ProcessResources resources;
  private final SharedTimer timer;
  private final ReplicaContext context;

  /** Creates a host that reads {@code clock} each time it runs an actor. */
  public ThreadHost(ProcessResources resources, Clock clock) {
    this(resources, clock, ReplicaContext.NONE);
  }

  /** Creates a host for the actors of one replica. */
  public ThreadHost(ProcessResources resources, Clock clock, ReplicaContext context) {
    this(resources, clock, context, resources.get(POOLS));
  }

  ThreadHost(ProcessResources resources, Clock clock, ReplicaContext context, Pools pools) {
    this.resources = resources;
    this.timer = SharedTimer.of(resources);
    this.context = context;
    this.clock = clock;
    this.pools = pools;
  }

  @Override
  public Handle host(String name, Actor actor, FailureHandler onFailure) {
    ActorRunner runner = new ActorRunner(name, context, actor, onFailure, clock, pools, timer);
    runner.wake();
    return runner;
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    Future<?> scheduled =
        timer.schedule(delayNanos, () -> pools.general().execute(context.wrap(task)));
    return () -> scheduled.cancel(false);
  }

  @Override
  public long reserveRoutineWork() {
    return resources.get(ROUTINE_WORK).reserve(System.nanoTime());
  }

  @Override
  public long reservePoll() {
    return resources.get(POLLS).reserve(System.nanoTime());
  }
}
