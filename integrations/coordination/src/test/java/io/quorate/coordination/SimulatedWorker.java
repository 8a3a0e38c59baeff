// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.api.NodeId;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.net.Link;
import io.quorate.sim.workload.SimWorkload;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** A program that runs jobs under a lock, as the guide shows, and suffers random faults. */
final class SimulatedWorker {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  private final String name;
  private final SimCluster cluster;
  private final World world;
  private final SimRandom random;
  private final Supplier<LogClient> logs;
  private final LockChecker checker;
  private final long faultIntervalNanos;
  private Incarnation current;
  private boolean faulty = true;
  private boolean finished;

  SimulatedWorker(String name, SimCluster cluster, SimWorkload workload, LockChecker checker) {
    this.name = name;
    this.cluster = cluster;
    this.checker = checker;
    world = cluster.world();
    random = world.random("worker/" + name);
    faultIntervalNanos = random.logBetween(15 * SECOND, 200 * SECOND);
    logs = workload.addClient(name, ClientOptions.DEFAULT);
    current = new Incarnation();
    scheduleFault();
  }

  void endFaults() {
    faulty = false;
  }

  /** Acts as the operator who states the longest lease after each recovery. */
  void shortenPauses() {
    world.after(
        5 * SECOND,
        () -> {
          if (!finished) {
            current.send(new Command.ShortenPause(LeaseTiming.DEFAULT));
            shortenPauses();
          }
        });
  }

  Optional<String> describePendingWork() {
    return finished ? Optional.empty() : Optional.of(name + " still waits for the lock");
  }

  private void scheduleFault() {
    world.after(
        random.exponential(faultIntervalNanos),
        () -> {
          if (faulty) {
            injectFault(random.logBetween(200 * MILLI, 20 * SECOND));
            scheduleFault();
          }
        });
  }

  private void injectFault(long nanos) {
    switch (random.below(8)) {
      case 0, 1 -> current.runtime.pause(nanos);
      case 2, 3 -> disconnect(nanos);
      case 4 -> current.send(new Command.Revoke(LockChecker.LOCK, checker.latestToken()));
      case 5 -> {
        current.runtime.kill();
        current = new Incarnation();
      }
      default -> restart();
    }
  }

  private void disconnect(long nanos) {
    boolean requests = random.chance(0.7);
    for (NodeId machine : cluster.machines()) {
      Link link =
          requests
              ? cluster.network().link(name, machine.value())
              : cluster.network().link(machine.value(), name);
      link.cut();
      world.after(nanos, link::repair);
    }
  }

  /** Closes the client. A running job continues. */
  private void restart() {
    current.runtime.execute(current.client::stop);
    current = new Incarnation();
  }

  private final class Incarnation {
    private final SimulatedRuntime runtime = new SimulatedRuntime(world, random, this::maybePause);
    private final LogClient log = logs.get();
    private final GroupClient client =
        new GroupClient(log, runtime, () -> new UUID(random.nextLong(), random.nextLong()));

    Incarnation() {
      requestLater();
    }

    private void maybePause() {
      if (faulty && random.chance(0.08)) {
        runtime.pause(random.between(SECOND, 18 * SECOND));
      }
    }

    private void requestLater() {
      runtime.schedule(
          random.logBetween(10 * MILLI, 2 * SECOND),
          () -> {
            if (equals(current) && !finished) {
              request();
            }
          });
    }

    private void request() {
      if (log.isClosed()) {
        restart();
        return;
      }
      // A short lease may be too short for this group, so only the default waits without a limit.
      boolean limited = faulty && random.chance(0.7);
      Duration duration = limited ? Duration.ofSeconds(random.between(1, 4)) : LeaseTiming.DEFAULT;
      long waitNanos = limited ? random.between(0, 10) * SECOND : ClaimState.NEVER;
      LockRequest request =
          new Coordination(client)
              .lock(LockChecker.LOCK)
              .withOwner(name)
              .withLease(duration)
              .newRequest(waitNanos);
      client.register(request);
      var outcome = request.start(0).exceptionally(failure -> Optional.empty());
      runtime.whenDone(
          outcome,
          () ->
              outcome
                  .join()
                  .ifPresentOrElse(lease -> begin(request, lease, duration), this::requestLater));
    }

    private void begin(LockRequest request, Lease lease, Duration duration) {
      finished |= !faulty;
      long endNanos = world.now() + random.logBetween(50 * MILLI, 8 * SECOND);
      work(request, checker.enter(name, lease, duration, runtime), endNanos);
      if (faulty && random.chance(0.2)) {
        injectFault(random.between(0, 2 * duration.toNanos()));
      }
    }

    /** The job ignores the loss of its lease, like one that is stuck in a blocking call. */
    private void work(LockRequest request, LockChecker.Job job, long endNanos) {
      job.observe();
      if (world.now() >= endNanos || random.chance(0.2)) {
        send(job.saveCursor());
      }
      if (world.now() < endNanos) {
        runtime.schedule(50 * MILLI, () -> work(request, job, endNanos));
      } else {
        job.leave();
        request.update(ClaimState::release);
        requestLater();
      }
    }

    private void send(Command command) {
      var _ = client.log().submit(command);
    }
  }
}
