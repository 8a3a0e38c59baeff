// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.Simulation;
import io.quorate.sim.contract.RegressionSeedRunner;
import io.quorate.sim.contract.SwarmContract;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates groups under seeded random faults. Turn a failing seed into a scripted scenario before
 * fixing the bug.
 */
final class S3RandomizedTest implements SwarmContract {
  private static final Simulation SWARM =
      Simulation.of(S3SimBackends.randomized()).time(Duration.ofSeconds(10));

  private static final List<String> RARE_EVENTS =
      List.of(
          "node.frozen inside a turn",
          "snapshot.installed",
          "s3.take-over",
          "s3.root replacement lost",
          "s3.root replaced after its sender gave up",
          "s3.volley partly won",
          "s3.orphan above a seal",
          "s3.412 on own data",
          "s3.412 on a seal",
          "s3.junk slot read",
          "s3.late delete",
          "s3.outcome not committed",
          "s3.log truncated",
          "s3.registered again",
          "members.started",
          "members.stopped",
          "members.switched off",
          "store.409",
          "store.500 executed",
          "store.503",
          "store.answer lost",
          "store.late create took effect",
          "node.wiped",
          "session.command logged again",
          "node.crash inside a turn");

  @Override
  public Simulation swarm() {
    return SWARM;
  }

  @Override
  public List<String> rare() {
    return RARE_EVENTS;
  }

  // Replays seeds that exposed bugs. With seed 208, entries from the leader made a running snapshot
  // download obsolete. With seed 1189, taking a local snapshot discarded a partial download.
  @ParameterizedTest
  @ValueSource(longs = {208, 1189})
  void regressionSeeds(long seed) {
    RegressionSeedRunner.assertPasses(SWARM.seed(seed));
  }

  @Test
  @Tag("full")
  void followerReadsAreLinearizable() {
    runWithBarrier(15);
  }

  @Test
  @Tag("slow")
  void followerReadsAreLinearizableForManySeeds() {
    runWithBarrier(500);
  }

  private static void runWithBarrier(int seeds) {
    Simulation barrier =
        Simulation.of(S3SimBackends.randomizedWithBarrier()).time(Duration.ofSeconds(10));
    assertThat(SwarmContract.staysRight(barrier, 3_000, seeds))
        .containsKeys("s3.take-over", "snapshot.installed");
  }
}
