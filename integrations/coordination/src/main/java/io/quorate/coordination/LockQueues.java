// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static java.util.stream.Collectors.toSet;

import io.quorate.api.error.CommandRejected;
import io.quorate.api.statemachine.ApplyContext;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The replicated queue of each lock. The first claim gets the lock, except during the pause after a
 * recovery. Waiters have leases too, so dead waiters expire together instead of one after the
 * other.
 *
 * <p>To save writes, a waiter may park while the lock is held. When its turn comes, an event wakes
 * it, and it must renew. The lock waits for it until it is overdue, and then skips it.
 */
final class LockQueues {
  private static final long NONE = LeaseClock.NONE;

  /**
   * How many more waiters are woken for each one that was skipped, so that dead waiters are found
   * together instead of one after the other. A change needs a new state machine version.
   */
  private static final long WOKEN_PER_SKIPPED = 100;

  enum Mark {
    PARKED,
    /** The claim was parked, and has not renewed since. Its client may be dead. */
    WOKEN,
    REVOKED
  }

  /**
   * A holder or waiter. It has a deadline on the {@link LeaseClock} only while it is overdue.
   * Without a mark, it has the encoding of version 1.
   */
  record Claim(String owner, Duration lease, long deadlineNanos, @Nullable Mark mark) {
    Claim with(long newDeadlineNanos, @Nullable Mark newMark) {
      return new Claim(owner, lease, newDeadlineNanos, newMark);
    }

    boolean hasMissedTurn() {
      return mark == Mark.WOKEN && deadlineNanos != NONE;
    }
  }

  record State(
      SortedMap<String, SequencedMap<UUID, Claim>> queues,
      LeaseClock clock,
      Duration longestLease,
      long pausedUntilNanos,
      @Nullable Long lastToken) {}

  private final Tables tables;
  private final SortedMap<String, SequencedMap<UUID, Claim>> queues;
  private LeaseClock clock;
  private Duration longestLease;
  private long pausedUntilNanos;
  private @Nullable Long lastToken;

  LockQueues(Tables tables) {
    this(tables, new State(new TreeMap<>(), LeaseClock.START, LeaseTiming.DEFAULT, NONE, null));
  }

  LockQueues(Tables tables, State state) {
    this.tables = tables;
    queues = state.queues();
    clock = state.clock();
    longestLease = state.longestLease();
    pausedUntilNanos = state.pausedUntilNanos();
    lastToken = state.lastToken();
  }

  State capture() {
    SortedMap<String, SequencedMap<UUID, Claim>> copy = new TreeMap<>(queues);
    copy.replaceAll((lock, queue) -> new LinkedHashMap<>(queue));
    return new State(copy, clock, longestLease, pausedUntilNanos, lastToken);
  }

  LeaseClock clock() {
    return clock;
  }

  /** Must be called before every command. */
  void advance(ApplyContext context) {
    boolean recovered = clock.followsRecovery(context);
    // The lost history may have granted longer leases than the recovered data has seen.
    boolean anyLease = context.version() >= 3 && clock.hasCertainGapTo(context.index());
    clock = clock.advance(context);
    if (recovered) {
      // The lost history may have granted any lock to a client that is still running. The recovered
      // tokens are therefore stale, and no lock is free until such a client has given up.
      queues.keySet().forEach(lock -> tables.remove(Table.lock(lock), Table.ONLY_KEY, context));
      queues.clear();
      pause(anyLease ? LeaseTiming.MAX : longestLease, context);
    }
  }

  private void pause(Duration lease, ApplyContext context) {
    pausedUntilNanos = Math.max(pausedUntilNanos, endOfCountdown(lease));
    resumeGrants(context);
  }

  private long endOfCountdown(Duration lease) {
    return clock.elapsedNanos() + LeaseTiming.countdownNanos(lease);
  }

  /** Extends a pause that began before version 3, as after the restore of an older backup. */
  void upgrade(ApplyContext context) {
    if (context.version() >= 3 && pausedUntilNanos != NONE) {
      advance(context);
      pause(LeaseTiming.MAX, context);
    }
  }

  /**
   * Must be called after every successful command. It sets the timer of a pause again, because the
   * timer is discarded if the command that began the pause was rejected.
   */
  void continuePause(ApplyContext context) {
    if (context.version() >= 3 && pausedUntilNanos != NONE) {
      resumeGrants(context);
    }
  }

  void shortenPause(Duration statedLease, ApplyContext context) {
    if (pausedUntilNanos != NONE) {
      long endNanos = Math.max(endOfCountdown(statedLease), endOfCountdown(longestLease));
      pausedUntilNanos = Math.min(pausedUntilNanos, endNanos);
      resumeGrants(context);
    }
  }

  /** Returns the rest of the pause as of the last command, or zero if locks are granted. */
  Duration remainingPause(long index) {
    return Duration.ofNanos(
        clock.hasCertainGapTo(index)
            ? LeaseTiming.countdownNanos(LeaseTiming.MAX)
            : Math.max(0, pausedUntilNanos - clock.elapsedNanos()));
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
    if (isRevoked(lock, acquire.claim())) {
      return 0;
    }
    put(lock, acquire.claim(), new Claim(acquire.owner(), acquire.lease(), NONE, null), context);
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
    if (claim == null || claim.mark() == Mark.REVOKED) {
      return 0;
    }
    put(lock, id, claim.with(NONE, null), context);
    grant(lock, context);
    return token(lock, id);
  }

  /** Requires another holder, because a waiter is woken only when the lock passes on. */
  boolean park(String lock, UUID id, ApplyContext context) {
    Claim claim = queue(lock).get(id);
    if (claim == null || holder(lock).isEmpty() || token(lock, id) != 0) {
      return false;
    }
    put(lock, id, claim.with(NONE, Mark.PARKED), context);
    return true;
  }

  /** The claim keeps its lock and its timer, because its client may not hear of this. */
  boolean revoke(String lock, long token) {
    Optional<Value> held = holder(lock).filter(value -> Grant.tokenOf(value) == token);
    held.ifPresent(value ->
        queue(lock)
            .computeIfPresent(
                Grant.of(value).claim(),
                (id, claim) -> claim.with(claim.deadlineNanos(), Mark.REVOKED)));
    return held.isPresent();
  }

  void checkGuard(Command.Guarded guard) {
    long token = token(guard.lock(), guard.claim());
    if (token == 0 || token != guard.token() || isRevoked(guard.lock(), guard.claim())) {
      throw new CommandRejected(
          "LEASE_ENDED",
          "token "
              + guard.token()
              + " does not hold lock "
              + guard.lock()
              + " in this group, so nothing was written");
    }
  }

  List<LockStatus> list() {
    return queues.keySet().stream().map(this::status).toList();
  }

  private LockStatus status(String lock) {
    var waiters = new LinkedHashMap<>(queue(lock));
    Optional<UUID> holding = holder(lock).map(value -> Grant.of(value).claim());
    holding.ifPresent(waiters::remove);
    return new LockStatus(
        lock,
        holder(lock).map(Holder::of),
        holding.isPresent() && isRevoked(lock, holding.get()),
        waiters.values().stream().map(Claim::owner).toList());
  }

  void release(String lock, UUID id, ApplyContext context) {
    if (token(lock, id) != 0) {
      tables.remove(Table.lock(lock), Table.ONLY_KEY, context);
      if (context.version() < 3) {
        var _ = wake(lock, Long.MAX_VALUE, context);
      }
    }
    context.cancel(timer(id));
    queue(lock).remove(id);
    if (queue(lock).isEmpty()) {
      queues.remove(lock);
    } else {
      grant(lock, context);
    }
  }

  /** Wakes the first parked waiters, and returns them. */
  private Set<UUID> wake(String lock, long count, ApplyContext context) {
    var parked =
        queue(lock).entrySet().stream()
            .filter(each -> each.getValue().mark() == Mark.PARKED)
            .limit(count)
            .toList();
    parked.forEach(
        each -> put(lock, each.getKey(), each.getValue().with(NONE, Mark.WOKEN), context));
    return parked.stream().map(Map.Entry::getKey).collect(toSet());
  }

  /** Starts or continues the countdown of an overdue claim. */
  void check(String lock, UUID id, ApplyContext context) {
    Claim claim = queue(lock).get(id);
    if (claim == null) {
      return;
    }
    long deadlineNanos = clock.countDown(claim.lease(), claim.deadlineNanos());
    if (clock.elapsedNanos() < deadlineNanos) {
      put(lock, id, claim.with(deadlineNanos, claim.mark()), context);
      boolean becomesOverdue = claim.deadlineNanos() == NONE && claim.mark() != Mark.WOKEN;
      if (context.version() >= 3 && becomesOverdue && token(lock, id) == 0) {
        // Its client may consider it parked, and no handover names a claim that has expired.
        publishWoken(lock, Set.of(id), context);
      }
      grant(lock, context);
    } else {
      release(lock, id, context);
    }
  }

  private void put(String lock, UUID id, Claim claim, ApplyContext context) {
    long delayNanos =
        claim.mark() == Mark.PARKED && claim.deadlineNanos() == NONE
            ? 2 * LeaseTiming.PARKED_RENEWAL.toNanos()
            : clock.checkDelayNanos(claim.lease(), claim.deadlineNanos());
    // This throws at the limit of timers, so it comes first.
    context.schedule(
        timer(id),
        context.time().plusNanos(delayNanos),
        Command.CODEC.encode(new Command.CheckClaim(lock, id)));
    queues.computeIfAbsent(lock, _ -> new LinkedHashMap<>()).put(id, claim);
  }

  private void grant(String lock, ApplyContext context) {
    if (pausedUntilNanos == NONE && holder(lock).isEmpty()) {
      int skipped = 0;
      for (var each : queue(lock).sequencedEntrySet()) {
        if (!each.getValue().hasMissedTurn()) {
          offer(lock, each.getKey(), each.getValue(), skipped, context);
          return;
        }
        skipped++;
      }
    }
  }

  private void offer(String lock, UUID id, Claim claim, int skipped, ApplyContext context) {
    if (claim.mark() == Mark.PARKED) {
      publishWoken(lock, wake(lock, Math.max(1, skipped * WOKEN_PER_SKIPPED), context), context);
    } else if (claim.mark() != Mark.WOKEN) {
      byte[] grant = Grant.CODEC.encode(new Grant(id, claim.owner(), nextToken(context)));
      tables.write(Table.lock(lock), Table.ONLY_KEY, grant, Optional.empty(), context);
    }
  }

  private void publishWoken(String lock, Set<UUID> woken, ApplyContext context) {
    context.publish(
        Change.CODEC.encode(new Change(Table.lock(lock), Table.ONLY_KEY, holder(lock), woken)));
  }

  /** Follows the clock, so that a recreated group continues above the tokens of the old one. */
  private @Nullable Long nextToken(ApplyContext context) {
    if (context.version() >= 3) {
      long floor =
          Math.max(context.index(), ChronoUnit.MICROS.between(Instant.EPOCH, context.time()));
      lastToken = lastToken == null ? floor : Math.max(floor, lastToken + 1);
    }
    return lastToken;
  }

  private boolean isRevoked(String lock, UUID id) {
    Claim claim = queue(lock).get(id);
    return claim != null && claim.mark() == Mark.REVOKED;
  }

  private long token(String lock, UUID id) {
    return holder(lock)
        .filter(value -> Grant.of(value).claim().equals(id))
        .map(Grant::tokenOf)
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
