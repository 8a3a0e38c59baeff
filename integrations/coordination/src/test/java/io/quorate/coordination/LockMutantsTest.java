// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;

/** Checks that the tests detect a lock that passes on too early or out of order. */
final class LockMutantsTest implements MutantSuite {
  private static final String CLOCK = LeaseClock.class.getName();
  private static final String CLAIM = ClaimState.class.getName();
  private static final String QUEUES = LockQueues.class.getName();

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        detectedBy(
            "timeBetweenLeadersDoesNotShortenALease",
            SourceMutant.named("trust the clock of a new leader")
                .replace(CLOCK, " && context.epoch() == epoch", "")),
        detectedBy(
            "renewalEndsTheCountdown",
            SourceMutant.named("confirm a renewal without extending the lease")
                .replace(QUEUES, "claim.with(NONE, null)", "claim")),
        detectedBy(
            "recoveryEndsLeasesAndWaitsForUnknownHolders",
            SourceMutant.named("grant right after a recovery")
                .replace(QUEUES, "pausedUntilNanos == NONE && ", "")),
        detectedBy(
            "grantsInOrderWithRisingTokens",
            SourceMutant.named("grant to the latest waiter")
                .replace(QUEUES, "sequencedEntrySet()", "sequencedEntrySet().reversed()")),
        detectedBy(
            "revokedLeaseRunsOutDespiteRenewals",
            SourceMutant.named("renew a revoked lease")
                .replace(QUEUES, " || claim.mark() == Mark.REVOKED", "")),
        MutantCase.story(
            SourceMutant.named("grant to a parked waiter")
                .replace(QUEUES, "if (claim.mark() == Mark.PARKED) {", "if (false) {"),
            CoordinationStateMachineTest.class,
            "handoverWakesOnlyTheNextWaiter",
            "could not find"),
        MutantCase.story(
            SourceMutant.named("let entries use all timers")
                .replace(Tables.class.getName(), "expiring >= EXPIRING_MAX", "false"),
            CoordinationStateMachineTest.class,
            "expiringEntriesLeaveTimersForLocks",
            "to raise a throwable"),
        simulated(
            "passed on",
            SourceMutant.named("release a running job's lock on close")
                .replace(
                    CLAIM,
                    "} else if (phase == Phase.HELD) {",
                    "} else if (phase == Phase.HELD) { lose(); release(); } else if (false) {")),
        simulated(
            "overwrote",
            SourceMutant.named("apply the write of a deposed holder")
                .replace(
                    CoordinationStateMachine.class.getName(), "locks.checkGuard(guarded);", "")),
        simulated(
            "passed on",
            SourceMutant.named("count a lease from the response")
                .replace(
                    CLAIM,
                    "nowNanos - sentNanos < lease.toNanos() / 2",
                    "(sentNanos = nowNanos) > 0")),
        simulated(
            "still waits",
            SourceMutant.named("stay parked after a handover")
                .replace(CLAIM, "woken.contains(id)", "false")));
  }

  private static MutantCase simulated(String found, SourceMutant mutant) {
    return new MutantCase(
        mutant, new MutantCase.Worlds(LockSimulationTest.OnRaft.class, 5, 100), found);
  }

  private static MutantCase detectedBy(String test, SourceMutant mutant) {
    return MutantCase.story(mutant, CoordinationStateMachineTest.class, test, "expected");
  }
}
