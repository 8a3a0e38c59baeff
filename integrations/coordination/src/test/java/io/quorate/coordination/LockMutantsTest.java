// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.util.List;

/** Checks that the tests detect a lock that passes on too early or out of order. */
final class LockMutantsTest implements MutantSuite {
  private static final String CLOCK = LeaseClock.class.getName();
  private static final String CLAIM = ClaimState.class.getName();
  private static final String QUEUES = LockQueues.class.getName();

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("trust the clock of a new leader")
            .replace(CLOCK, " && context.epoch() == epoch", "")
            .failsTest(
                CoordinationStateMachineTest.class,
                "timeBetweenLeadersDoesNotShortenALease",
                "expected"),
        named("confirm a renewal without extending the lease")
            .replace(QUEUES, "claim.with(NONE, null)", "claim")
            .failsTest(CoordinationStateMachineTest.class, "renewalEndsTheCountdown", "expected"),
        named("grant right after a recovery")
            .replace(QUEUES, "pausedUntilNanos == NONE && ", "")
            .failsTest(
                CoordinationStateMachineTest.class,
                "recoveryEndsLeasesAndWaitsForUnknownHolders",
                "expected"),
        named("grant to the latest waiter")
            .replace(QUEUES, "sequencedEntrySet()", "sequencedEntrySet().reversed()")
            .failsTest(
                CoordinationStateMachineTest.class, "grantsInOrderWithRisingTokens", "expected"),
        named("renew a revoked lease")
            .replace(QUEUES, " || claim.mark() == Mark.REVOKED", "")
            .failsTest(
                CoordinationStateMachineTest.class,
                "revokedLeaseRunsOutDespiteRenewals",
                "expected"),
        named("grant to a parked waiter")
            .replace(QUEUES, "if (claim.mark() == Mark.PARKED) {", "if (false) {")
            .failsTest(
                CoordinationStateMachineTest.class,
                "handoverWakesOnlyTheNextWaiter",
                "could not find"),
        named("let entries use all timers")
            .replace(Tables.class.getName(), "expiring >= EXPIRING_MAX", "false")
            .failsTest(
                CoordinationStateMachineTest.class,
                "expiringEntriesLeaveTimersForLocks",
                "to raise a throwable"),
        named("release a running job's lock on close")
            .replace(
                CLAIM,
                "} else if (phase == Phase.HELD) {",
                "} else if (phase == Phase.HELD) { lose(); release(); } else if (false) {")
            .failsSeeds(
                seed -> LockSimulationTest.run("raft", seed).failure(), 5, 100, "passed on"),
        named("apply the write of a deposed holder")
            .replace(CoordinationStateMachine.class.getName(), "locks.checkGuard(guarded);", "")
            .failsSeeds(
                seed -> LockSimulationTest.run("raft", seed).failure(), 5, 100, "overwrote"),
        named("count a lease from the response")
            .replace(
                CLAIM, "nowNanos - sentNanos < lease.toNanos() / 2", "(sentNanos = nowNanos) > 0")
            .failsSeeds(
                seed -> LockSimulationTest.run("raft", seed).failure(), 5, 100, "passed on"),
        named("stay parked after a handover")
            .replace(CLAIM, "woken.contains(id)", "false")
            .failsSeeds(
                seed -> LockSimulationTest.run("raft", seed).failure(), 5, 100, "still waits"));
  }
}
