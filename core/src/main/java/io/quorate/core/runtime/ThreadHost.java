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
 * Runs actors on the threads of the {@link ProcessResources} that created this host, with one
 * {@link WorkerPool} for each {@link Actor.Workload}. Other threads may also run an actor inline
 * ({@link ActorHost.Handle#wakeHere}), because waking a thread often costs more than the actor's
 * work.
 */
public final class ThreadHost implements ActorHost {
  private static final ProcessResource<WakeUpPacer> ROUTINE_WORK =
      new ProcessResource<>(() -> new WakeUpPacer(/* perSecond= */ 100, Duration.ofSeconds(5)));
  private static final ProcessResource<WakeUpPacer> POLLS =
      new ProcessResource<>(() -> new WakeUpPacer(/* perSecond= */ 40, Duration.ofMinutes(1)));
  private static final ProcessResource<Pools> POOLS =
      new ProcessResource<>(Pools::create, Pools::releaseThreads);

  record Pools(
      WorkerPool protocol,
      WorkerPool general,
      WorkerPool disk,
      WorkerPool slowDisk,
      WorkerPool slow) {
    static Pools create() {
      int processors = ProcessResources.current().processors();
      // The number of blocking calls, such as the fsyncs of different groups, that can overlap.
      int blocking = Math.max(16, processors);
      return new Pools(
          new WorkerPool("quorate-protocol", Math.max(3, processors), Duration.ofMillis(100)),
          new WorkerPool("quorate-general", Math.max(4, processors), Duration.ofMillis(100)),
          new WorkerPool("quorate-disk", blocking, Duration.ofMillis(400)),
          new WorkerPool("quorate-slow-disk", blocking, Duration.ofMillis(400)),
          new WorkerPool("quorate-slow", blocking, Duration.ofMillis(400)));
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
  private final ProcessResources resources = ProcessResources.current();
  private final ReplicaContext context;

  /** Creates a host that reads {@code clock} each time it runs an actor. */
  public ThreadHost(Clock clock) {
    this(clock, ReplicaContext.NONE);
  }

  /** Creates a host for the actors of one replica. */
  public ThreadHost(Clock clock, ReplicaContext context) {
    this(clock, context, POOLS.get());
  }

  ThreadHost(Clock clock, ReplicaContext context, Pools pools) {
    this.context = context;
    this.clock = clock;
    this.pools = pools;
  }

  @Override
  public Handle host(String name, Actor actor, FailureHandler onFailure) {
    ActorRunner runner =
        resources.call(() -> new ActorRunner(name, context, actor, onFailure, clock, pools));
    runner.wake();
    return runner;
  }

  @Override
  public Runnable schedule(long delayNanos, Runnable task) {
    Future<?> timer =
        resources
            .call(SharedTimer::get)
            .schedule(delayNanos, () -> pools.general().execute(context.wrap(task)));
    return () -> timer.cancel(false);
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
