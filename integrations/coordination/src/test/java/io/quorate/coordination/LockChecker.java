// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static io.quorate.core.log.RecoveryStartPosition.PER_SECOND;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.sim.local.Proxies;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Checks the promises of {@code docs/using/coordination.md} in a simulated run. */
final class LockChecker {
  static final String LOCK = "job";
  private static final Table PROGRESS = new Table(Table.Kind.MAP, "progress");

  /** The commands between two recoveries. */
  private static final class Era {
    final NavigableMap<Long, Long> timesByIndex = new TreeMap<>();
    long firstNanos = Long.MAX_VALUE;
    long lastNanos;

    boolean recovered;

    /** Whether the operator has run two groups with these indexes, which thus reuse tokens. */
    boolean forked;
  }

  private final World world;
  private final Map<Long, Era> eras = new HashMap<>();
  private final Map<Long, Era> erasByToken = new HashMap<>();
  private final List<Job> jobs = new ArrayList<>();
  private long latestToken;

  LockChecker(World world) {
    this.world = world;
  }

  long latestToken() {
    return latestToken;
  }

  /** Applies a command, and checks that the cursor never goes back to an earlier holder. */
  byte[] apply(StateMachine machine, byte[] command, ApplyContext context) {
    Era era = eras.computeIfAbsent(context.index() / PER_SECOND, _ -> new Era());
    era.recovered = context.index() >= PER_SECOND;
    Long known = era.timesByIndex.putIfAbsent(context.index(), context.timeNanos());
    era.forked |=
        known == null ? context.index() < era.timesByIndex.lastKey() : known != context.timeNanos();
    if (known == null || known != context.timeNanos()) {
      era.firstNanos = Math.min(era.firstNanos, world.now());
      era.lastNanos = world.now();
    }
    long before = cursorOf(machine);
    byte[] result = machine.apply(command, context);
    if (cursorOf(machine) < before) {
      world.fail("token " + cursorOf(machine) + " overwrote the value of token " + before);
    }
    read(machine, Table.lock(LOCK))
        .values()
        .forEach(grant -> erasByToken.putIfAbsent(Grant.tokenOf(grant), era));
    return result;
  }

  Job enter(String worker, Lease lease, Duration duration, SimulatedRuntime runtime) {
    var job = new Job(worker, lease, duration, runtime);
    if (lease.isHeld()) {
      if (latestToken != 0 && areExclusive(latestToken, lease.token())) {
        boolean recovered = !eraOf(latestToken).equals(eraOf(lease.token()));
        world.coverage().hit(recovered ? "locks.handover after a recovery" : "locks.handover");
        if (!recovered && lease.token() <= latestToken) {
          world.fail("the lock passed on from token " + latestToken + " to " + lease.token());
        }
      }
      jobs.forEach(other -> other.checkHandover(job));
      latestToken = lease.token();
      jobs.add(job);
    }
    return job;
  }

  /** The guide requires that the old group is stopped before a recovered one starts. */
  private boolean areExclusive(long earlierToken, long laterToken) {
    Era earlier = eraOf(earlierToken);
    Era later = eraOf(laterToken);
    return earlier.equals(later)
        ? !earlier.forked
        : earlier.lastNanos <= later.firstNanos && later.recovered;
  }

  private Era eraOf(long token) {
    return Objects.requireNonNull(erasByToken.get(token), "no command has granted the token");
  }

  private static long cursorOf(StateMachine machine) {
    Value cursor = read(machine, PROGRESS).get("cursor");
    return cursor == null ? 0 : cursor.number();
  }

  static Map<String, Value> read(StateMachine machine, Table table) {
    byte[] query = CoordinationStateMachine.QUERIES.encode(new Query(table, Optional.empty()));
    return CoordinationStateMachine.RESULTS
        .decode(machine.query(query, Proxies.of(QueryContext.class, (proxy, index, none) -> 0L)))
        .entries();
  }

  /** The time between the grant of a lease and its release. */
  final class Job {
    private final String worker;
    private final Lease lease;
    private final Duration duration;
    private final SimulatedRuntime runtime;
    private long heldNanos;
    private boolean notified;

    private Job(String worker, Lease lease, Duration duration, SimulatedRuntime runtime) {
      this.worker = worker;
      this.lease = lease;
      this.duration = duration;
      this.runtime = runtime;
      lease.onLost(() -> notified = true);
    }

    void observe() {
      if (lease.isHeld()) {
        heldNanos = world.now();
      }
    }

    Command saveCursor() {
      return lease.guard(
          new Command.Put(
              PROGRESS, "cursor", Optional.of(Value.encode(lease.token())), Optional.empty()));
    }

    void leave() {
      jobs.remove(this);
    }

    /** A running holder is notified first, and has a tenth of its lease to stop. */
    private void checkHandover(Job next) {
      observe();
      boolean early =
          world.now() < heldNanos + duration.toNanos() / 10 || (runtime.isRunning() && !notified);
      if (early && areExclusive(lease.token(), next.lease.token())) {
        world.fail("the lock passed on to " + next + " too early for " + this);
      }
    }

    @Override
    public String toString() {
      return worker + " with token " + lease.token();
    }
  }
}
