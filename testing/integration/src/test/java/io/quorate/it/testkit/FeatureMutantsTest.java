// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static io.quorate.sim.mutant.SourceMutant.named;

import io.quorate.core.runtime.loop.LeaderBalancer;
import io.quorate.core.runtime.loop.SleepingCore;
import io.quorate.core.verify.StateComparator;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import java.time.Duration;
import java.util.List;

/** Checks that the features of random runs detect bugs in the code that they reach. */
class FeatureMutantsTest implements MutantSuite {
  private static final Simulation CLIENTS = simulation("raft", "submit,leader-tasks", "takeover");
  private static final Simulation REPLICAS =
      simulation("raft", "defaults,sleep,reworded,preferred", "none");

  private static Simulation simulation(String backend, String features, String faults) {
    return Simulation.of(backend)
        .features(features)
        .faults(faults)
        .nodes(3)
        .time(Duration.ofSeconds(6));
  }

  @Override
  public List<MutantCase> mutants() {
    return List.of(
        named("take an idle follower for a stalled one")
            .replace(
                "ReplicationStallDetector",
                "applied < groupCommitSlot",
                "applied <= groupCommitSlot")
            .failsSeeds(REPLICAS, 3, 30, "reports a stall"),
        named("keep the same epoch after a store outage")
            .replace("s3.protocol.LeaderState", "probe.poll(now, out);", "")
            .failsSeeds(
                simulation("s3", "leader-tasks", "store-outage"),
                1,
                100,
                "does not run its leader task"),
        named("keep the task of a deposed leader running")
            .replace("LeaderTaskRunner", "current.end();", "")
            .failsSeeds(CLIENTS, 1, 30, "keeps running without leadership"),
        named("begin a leader task without a linearizable read")
            .replace("LeaderTaskRunner", "confirmLeadership(next)", "task.begin(next)")
            .failsSeeds(CLIENTS, 1, 30, "began before earlier entries were applied"),
        named("reorder the commands that wait for a session")
            .replace(
                "ManagedSession",
                "open.enqueue(waiting.drain(),",
                "open.enqueue(waiting.drain().reversed(),")
            .failsSeeds(CLIENTS, 1, 30, "applied out of order"),
        named("treat equal states as different")
            .replace(StateComparator.class, "StateHash.match(own, exchange.theirs)", "false")
            .failsSeeds(REPLICAS, 1, 30, "diverged"),
        named("ignore the offers of a preferred leader")
            .replace(LeaderBalancer.class, "&& checkRanking(from, offer)", "&& false")
            .failsSeeds(REPLICAS, 1, 30, "does not take over"),
        named("keep sleeping although the leader's process is overdue")
            .replace(SleepingCore.class, "overdue.add(late.peer());", "")
            .failsSeeds(REPLICAS, 1, 30, "elects no new leader"));
  }
}
