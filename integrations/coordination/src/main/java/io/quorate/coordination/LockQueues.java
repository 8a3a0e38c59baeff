// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.Objects.requireNonNull;

import io.quorate.api.statemachine.ApplyContext;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The replicated queue of each lock. The first claim holds the lock, except during the pause after
 * a recovery. Waiters have leases too, so dead waiters expire together instead of one after the
 * other.
 */
final class LockQueues {
  private static final long NONE = 0;

  /** A holder or waiter. It has a deadline on the {@link LeaseClock} only while it is overdue. */
  record Claim(String owner, Duration lease, long deadlineNanos) {}

  record State(
      SortedMap<String, SequencedMap<UUID, Claim>> queues,
      LeaseClock clock,
      Duration longestLease,
      long pausedUntilNanos) {}

  private final Tables tables;
  private final SortedMap<String, SequencedMap<UUID, Claim>> queues;
  private LeaseClock clock;
  private Duration longestLease;
  private long pausedUntilNanos;

  LockQueues(Tables tables) {
    this(tables, new State(new TreeMap<>(), LeaseClock.START, LeaseTiming.DEFAULT, NONE));
  }

  LockQueues(Tables tables, State state) {
    this.tables = tables;
    queues = state.queues();
    clock = state.clock();
    longestLease = state.longestLease();
    pausedUntilNanos = state.pausedUntilNanos();
  }

  State capture() {
    SortedMap<String, SequencedMap<UUID, Claim>> copy = new TreeMap<>(queues);
    copy.replaceAll((lock, queue) -> new LinkedHashMap<>(queue));
    return new State(copy, clock, longestLease, pausedUntilNanos);
  }

  /** Must be called before every command. */
  void advance(ApplyContext context) {
    boolean recovered = clock.followsRecovery(context);
    clock = clock.advance(context);
    if (recovered) {
      // The lost history may have granted any lock to a client that is still running. The recovered
      // tokens are therefore stale, and no lock is free until such a client has given up.
      queues.keySet().forEach(lock -> tables.remove(Table.lock(lock), Table.ONLY_KEY, context));
      queues.clear();
      pausedUntilNanos = clock.elapsedNanos() + LeaseTiming.countdownNanos(longestLease);
      resumeGrants(context);
    }
  }

  /**
   * Returns true between a recovery and the first command, which removes the recovered holders. A
   * group with a holder has no other long gaps, because each claim keeps causing commands.
   */
  boolean hasStaleHolders(long index) {
    return clock.hasGapTo(index);
  }

  void resumeGrants(ApplyContext context) {
    long remainingNanos = pausedUntilNanos - clock.elapsedNanos();
    if (remainingNanos > 0) {
      context.schedule(
          "resume grants",
          context.time().plusNanos(remainingNanos),
          Command.CODEC.encode(new Command.ResumeGrants()));
    } else {
      pausedUntilNanos = NONE;
      queues.keySet().forEach(lock -> grant(lock, context));
    }
  }

  long acquire(Command.Acquire acquire, ApplyContext context) {
    String lock = acquire.lock();
    put(lock, acquire.claim(), new Claim(acquire.owner(), acquire.lease(), NONE), context);
    if (acquire.lease().compareTo(longestLease) > 0) {
      longestLease = acquire.lease();
    }
    grant(lock, context);
    long token = token(lock, acquire.claim());
    if (token == 0 && !acquire.waits()) {
      release(lock, acquire.claim(), context);
    }
    return token;
  }

  long renew(String lock, UUID id, ApplyContext context) {
    Claim claim = queue(lock).get(id);
    if (claim == null) {
      return 0;
    }
    put(lock, id, new Claim(claim.owner(), claim.lease(), NONE), context);
    return token(lock, id);
  }

  void release(String lock, UUID id, ApplyContext context) {
    if (token(lock, id) != 0) {
      tables.remove(Table.lock(lock), Table.ONLY_KEY, context);
    }
    context.cancel(timer(id));
    queue(lock).remove(id);
    if (queue(lock).isEmpty()) {
      queues.remove(lock);
    } else {
      grant(lock, context);
    }
  }

  /**
   * Starts or continues the countdown of an overdue claim. It does not start at the renewal's own
   * timestamp, which a leader that was paused may have read before the client sent the renewal.
   */
  void check(String lock, UUID id, ApplyContext context) {
    Claim claim = queue(lock).get(id);
    if (claim == null) {
      return;
    }
    long deadlineNanos =
        claim.deadlineNanos() == NONE
            ? clock.elapsedNanos() + LeaseTiming.countdownNanos(claim.lease())
            : claim.deadlineNanos();
    if (clock.elapsedNanos() < deadlineNanos) {
      put(lock, id, new Claim(claim.owner(), claim.lease(), deadlineNanos), context);
    } else {
      release(lock, id, context);
    }
  }

  private void put(String lock, UUID id, Claim claim, ApplyContext context) {
    // Checking often limits how much of a countdown is lost when the leader changes.
    long delayNanos = LeaseTiming.overdueNanos(claim.lease());
    if (claim.deadlineNanos() != NONE) {
      delayNanos = Math.min(delayNanos, claim.deadlineNanos() - clock.elapsedNanos());
    }
    // This throws at the limit of timers, so it comes first.
    context.schedule(
        timer(id),
        context.time().plusNanos(delayNanos),
        Command.CODEC.encode(new Command.CheckClaim(lock, id)));
    queues.computeIfAbsent(lock, unused -> new LinkedHashMap<>()).put(id, claim);
  }

  private void grant(String lock, ApplyContext context) {
    if (pausedUntilNanos == NONE && holder(lock).isEmpty()) {
      var first = requireNonNull(queue(lock).firstEntry());
      byte[] grant = Grant.CODEC.encode(new Grant(first.getKey(), first.getValue().owner()));
      tables.write(Table.lock(lock), Table.ONLY_KEY, grant, Optional.empty(), context);
    }
  }

  private long token(String lock, UUID id) {
    return holder(lock)
        .filter(value -> Grant.of(value).claim().equals(id))
        .map(Value::version)
        .orElse(0L);
  }

  private Optional<Value> holder(String lock) {
    return tables.get(Table.lock(lock), Table.ONLY_KEY);
  }

  private SequencedMap<UUID, Claim> queue(String lock) {
    return queues.getOrDefault(lock, new LinkedHashMap<>());
  }

  private static String timer(UUID id) {
    return "claim " + id;
  }
}
