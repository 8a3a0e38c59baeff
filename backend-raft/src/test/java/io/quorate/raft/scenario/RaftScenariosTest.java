// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.scenario;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.RaftConfig;
import io.quorate.raft.RaftConfig.Pipeline;
import io.quorate.raft.RaftConfig.Snapshots;
import io.quorate.raft.backend.RaftBackend;
import io.quorate.raft.world.RaftSimPlugin;
import io.quorate.raft.world.RaftWorlds;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimMachines;
import io.quorate.sim.contract.FailoverContract;
import io.quorate.sim.contract.SmallLimits;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the shared scenarios and those of Raft. */
public final class RaftScenariosTest implements FailoverContract {
  @Override
  public SimBackend backend() {
    return new RaftSimPlugin().backend();
  }

  @Override
  public SimBackend withDefaults() {
    return RaftWorlds.with(RaftConfig.defaults());
  }

  @Override
  public SimBackend withLeases() {
    return RaftWorlds.with(
        RaftConfig.defaults().with(new RaftConfig.Safeguards(true, true, true, 0.01)));
  }

  @Override
  public SimBackend withSingleEntries() {
    return RaftWorlds.with(
        RaftConfig.defaults().with(new Pipeline(1, 1, 1, 32, 16 << 20, 64 << 20)));
  }

  @Override
  public List<String> ownScenarioFiles() {
    return List.of("quorum/any-leader", "raft/failures", "raft/log-repair", "raft/lost-votes");
  }

  @Override
  public Scenario.Builder setup(String name) {
    RaftConfig defaults = RaftConfig.defaults();
    // These replicas cache very few entries, so that they read them from disk.
    RaftConfig tinyCache = defaults.with(new Pipeline(4_000, 8, 64_000, 32, 1 << 20, 1_000));
    RaftConfig compacting = tinyCache.with(new Snapshots(1 << 16, 0, 0));
    return switch (name) {
      case "one-by-one" ->
          Scenario.of(
              RaftWorlds.with(defaults.with(new Pipeline(1, 1, 1 << 20, 8, 1 << 20, 1 << 20))));
      case "no-invariants" -> Scenario.of(SimBackend.of("raft", _ -> new RaftBackend(defaults)));
      case "tiny-snapshots" -> tinySnapshots(1 << 16, 2);
      case "small-chunks" -> tinySnapshots(64, 2);
      case "one-snapshot" -> tinySnapshots(4, 1);
      case "tiny-cache" -> scrubbing(tinyCache, 1 << 30, Duration.ZERO);
      case "scrub-every-second" -> scrubbing(tinyCache, 1 << 30, ofSeconds(1));
      case "scrub-every-two-seconds" -> scrubbing(tinyCache, 1 << 30, ofSeconds(2));
      case "eager-compaction" -> scrubbing(compacting, 1 << 30, Duration.ZERO);
      case "tiny-cache-and-snapshots" -> scrubbing(compacting, 3_000, Duration.ZERO);
      default -> FailoverContract.super.setup(name);
    };
  }

  private static Scenario.Builder tinySnapshots(int chunkBytes, int kept) {
    RaftConfig config = RaftConfig.defaults().with(new Snapshots(chunkBytes, 0, 0));
    return Scenario.of(RaftWorlds.with(config)).limits(SmallLimits.of(3_000, kept, 4_000));
  }

  private static Scenario.Builder scrubbing(RaftConfig config, long snapshotBytes, Duration every) {
    return Scenario.of(RaftWorlds.with(config))
        .limits(SmallLimits.of(snapshotBytes, 2, 1_000).withScrubEvery(every));
  }

  @Test
  public void anUnmonitoredPeerIsNotLeftOutBetweenRareHeartbeats() {
    var timing =
        new RaftConfig.Timing(
            ofSeconds(6), ofSeconds(12), ofSeconds(12), ofSeconds(2), ofSeconds(20), Duration.ZERO);
    Scenario s = Scenario.of(RaftWorlds.with(RaftConfig.defaults().with(timing))).startCold();
    var machines = new SimMachines(List.of(s.cluster()));
    s.until(() -> s.cluster().leader() != null, ofSeconds(30), "a leader is elected");
    machines.disableHeartbeats(s.follower(1).id());
    s.run(ofSeconds(30));

    assertThat(s.cluster().network().namesSeen()).doesNotContain("Sleep");
  }
}
