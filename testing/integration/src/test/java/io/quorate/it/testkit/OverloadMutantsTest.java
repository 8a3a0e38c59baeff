// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import io.quorate.core.batch.WaitingTimeLimiter;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.util.List;

/** Checks that simulated bursts detect a missing defense against overload. */
class OverloadMutantsTest implements MutantSuite {
  @Override
  public List<MutantCase> mutants() {
    return List.of(
        MutantCase.story(
            SourceMutant.named("take a lasting overload for a batch")
                .replace(
                    "io.quorate.core.client.LoadShedder",
                    "backlog.onShed(timeoutNanos, nowNanos);",
                    ""),
            OverloadSimulationTest.class,
            "lastingOverloadIsNotTakenForABatch",
            "lasting overload"),
        MutantCase.story(
            SourceMutant.named("count the commit latency as waiting time")
                .replace(WaitingTimeLimiter.class, "Math.min(nanos, lastCommitNanos)", "0"),
            OverloadSimulationTest.class,
            "slowStoreIsNoOverload",
            "refusals without overload"),
        MutantCase.story(
            SourceMutant.named("queue calls in the client until they time out")
                .replace("io.quorate.core.client.LoadShedder", "return false;", "return true;"),
            OverloadSimulationTest.class,
            "sessionsRecoverFromBurst",
            "after recovery"),
        MutantCase.story(
            SourceMutant.named("shed a batch that would complete in time")
                .replace(
                    "io.quorate.core.client.LoadShedder", "pending < batchPendingMax", "false"),
            OverloadSimulationTest.class,
            "batchOfOneSessionCompletes",
            "failures in the batch"),
        MutantCase.story(
            SourceMutant.named("predict the end of a batch from one session's share")
                .replace(
                    "io.quorate.core.client.Backlog",
                    "this.totals = totals;",
                    "this.totals = new Totals();"),
            OverloadSimulationTest.class,
            "batchOfSeveralSessionsCompletes",
            "failures in the batch"),
        MutantCase.story(
            SourceMutant.named("admit calls regardless of the waiting time")
                .replace(WaitingTimeLimiter.class, "return false;", "return true;"),
            OverloadSimulationTest.class,
            "greedyClientDoesNotStarveOthers",
            "modest client"),
        MutantCase.story(
            SourceMutant.named("reserve no share for other clients")
                .replace(WaitingTimeLimiter.class, "? LIMIT_NANOS", "? TARGET_NANOS"),
            OverloadSimulationTest.class,
            "greedyClientDoesNotStarveOthers",
            "modest client"));
  }
}
