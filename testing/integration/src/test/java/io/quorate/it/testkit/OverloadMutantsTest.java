// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.core.batch.WaitingTimeLimiter;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.util.List;

/** Checks that simulated bursts detect a missing defense against overload. */
class OverloadMutantsTest implements MutantSuite {
  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("take a lasting overload for a batch")
            .replace("LoadShedder", "backlog.onShed(timeoutNanos, nowNanos);", "")
            .failsTest(
                OverloadSimulationTest.class,
                "lastingOverloadIsNotTakenForABatch",
                "lasting overload"),
        named("let each session's queue grow to a third of the timeout again")
            .replace("LoadShedder", "shedding || backlog.isOverloaded(nowNanos)", "shedding")
            .failsTest(
                OverloadSimulationTest.class,
                "lastingOverloadIsNotTakenForABatch",
                "lasting overload"),
        named("count the commit latency as waiting time")
            .replace(WaitingTimeLimiter.class, "Math.min(nanos, lastCommitNanos)", "0")
            .failsTest(
                OverloadSimulationTest.class, "slowStoreIsNoOverload", "refusals without overload"),
        named("queue calls in the client until they time out")
            .replace("LoadShedder", "return false;", "return true;")
            .failsTest(OverloadSimulationTest.class, "sessionsRecoverFromBurst", "after recovery"),
        named("shed a batch that would complete in time")
            .replace("LoadShedder", "pending < batchPendingMax", "false")
            .failsTest(
                OverloadSimulationTest.class,
                "batchOfOneSessionCompletes",
                "failures in the batch"),
        named("predict the end of a batch from one session's share")
            .replace("Backlog", "this.totals = totals;", "this.totals = new Totals();")
            .failsTest(
                OverloadSimulationTest.class,
                "batchOfSeveralSessionsCompletes",
                "failures in the batch"),
        named("admit calls regardless of the waiting time")
            .replace(WaitingTimeLimiter.class, "return false;", "return true;")
            .failsTest(
                OverloadSimulationTest.class, "greedyClientDoesNotStarveOthers", "modest client"),
        named("reserve no share for other clients")
            .replace(WaitingTimeLimiter.class, "? LIMIT_NANOS", "? TARGET_NANOS")
            .failsTest(
                OverloadSimulationTest.class, "greedyClientDoesNotStarveOthers", "modest client"));
  }
}
