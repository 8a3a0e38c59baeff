// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import io.quorate.core.runtime.loop.LeaderBalancer;
import io.quorate.core.runtime.loop.SleepingCore;
import io.quorate.core.verify.StateComparator;
import io.quorate.sim.Simulation;
import io.quorate.sim.mutant.MutantCase;
import io.quorate.sim.mutant.MutantSuite;
import io.quorate.sim.mutant.SourceMutant;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Checks that the features of random runs detect bugs in the code that they reach. */
class FeatureMutantsTest implements MutantSuite {
  private static final String RUNNER = "io.quorate.core.runtime.callback.LeaderTaskRunner";

  static final class Clients implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return run("raft", seed, "submit,leader-tasks", "takeover");
    }
  }

  static final class Replicas implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return run("raft", seed, "defaults,sleep,reworded,preferred", "none");
    }
  }

  static final class StoreOutages implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      return run("s3", seed, "leader-tasks", "store-outage");
    }
  }

  private static @Nullable String run(String backend, long seed, String features, String faults) {
    return Simulation.of(backend)
        .features(features)
        .faults(faults)
        .nodes(3)
        .time(Duration.ofSeconds(6))
        .seed(seed)
        .run()
        .failure();
  }

  @Override
  public List<MutantCase> mutants() {
    MutantCase.Worlds clients = new MutantCase.Worlds(Clients.class, 1, 30);
    MutantCase.Worlds replicas = new MutantCase.Worlds(Replicas.class, 1, 30);
    return List.of(
        new MutantCase(
            SourceMutant.named("take an idle follower for a stalled one")
                .replace(
                    "io.quorate.core.runtime.shared.ReplicationStallDetector",
                    "applied < groupCommitSlot",
                    "applied <= groupCommitSlot"),
            new MutantCase.Worlds(Replicas.class, 3, 30),
            "reports a stall"),
        new MutantCase(
            SourceMutant.named("keep the same epoch after a store outage")
                .replace("io.quorate.s3.protocol.LeaderState", "probe.poll(now, out);", ""),
            new MutantCase.Worlds(StoreOutages.class, 1, 100),
            "does not run its leader task"),
        new MutantCase(
            SourceMutant.named("keep the task of a deposed leader running")
                .replace(RUNNER, "current.end();", ""),
            clients,
            "keeps running without leadership"),
        new MutantCase(
            SourceMutant.named("begin a leader task without a linearizable read")
                .replace(RUNNER, "confirmLeadership(next)", "task.begin(next)"),
            clients,
            "began before earlier entries were applied"),
        new MutantCase(
            SourceMutant.named("reorder the commands that wait for a session")
                .replace(
                    "io.quorate.core.client.ManagedSession",
                    "open.enqueue(waiting.drain(),",
                    "open.enqueue(waiting.drain().reversed(),"),
            clients,
            "applied out of order"),
        new MutantCase(
            SourceMutant.named("treat equal states as different")
                .replace(StateComparator.class, "StateHash.match(own, exchange.theirs)", "false"),
            replicas,
            "diverged"),
        new MutantCase(
            SourceMutant.named("ignore the offers of a preferred leader")
                .replace(LeaderBalancer.class, "&& checkRanking(from, offer)", "&& false"),
            replicas,
            "does not take over"),
        new MutantCase(
            SourceMutant.named("keep sleeping although the leader's process is overdue")
                .replace(SleepingCore.class, "overdue.add(late.peer());", ""),
            replicas,
            "elects no new leader"));
  }
}
