// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.coordination;

import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;

/** Checks that the tests detect a lock that passes on too early or out of order. */
final class LockMutantsTest implements MutantSuite {
  private static final String CLOCK = LeaseClock.class.getName();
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
                .replace(QUEUES, "new Claim(claim.owner(), claim.lease(), NONE)", "claim")),
        detectedBy(
            "recoveryEndsLeasesAndWaitsForUnknownHolders",
            SourceMutant.named("grant right after a recovery")
                .replace(QUEUES, "pausedUntilNanos == NONE && ", "")),
        detectedBy(
            "grantsInOrderWithRisingTokens",
            SourceMutant.named("grant to the latest waiter")
                .replace(QUEUES, "firstEntry()", "lastEntry()")));
  }

  private static MutantCase detectedBy(String test, SourceMutant mutant) {
    return MutantCase.story(mutant, CoordinationStateMachineTest.class, test, "expected");
  }
}
