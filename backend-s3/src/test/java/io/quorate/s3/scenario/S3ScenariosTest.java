// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import io.quorate.s3.S3Config;
import io.quorate.s3.guice.TestConfig;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.s3.world.S3SimPlugin;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.contract.BackendContract;
import io.quorate.sim.objectstore.StoreOptions;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * Runs the backend-independent scenarios on the S3 backend, along with related S3-specific
 * scenarios.
 */
public final class S3ScenariosTest extends S3ScenarioTestBase implements BackendContract {
  @Override
  public SimBackend backend() {
    return new S3SimPlugin().backend();
  }

  @Override
  public SimBackend withDefaults() {
    return S3SimBackends.with(config());
  }

  @Override
  public SimBackend withDefaultTimeouts() {
    return S3SimBackends.with(S3Config.defaults());
  }

  @Override
  public SimBackend withLeases() {
    return S3SimBackends.with(configWithLease(Duration.ofSeconds(1)));
  }

  @Override
  public Scenario group() {
    start(3, S3Config.defaults());
    return s;
  }

  @Override
  public Duration failoverMax() {
    return Duration.ofSeconds(1);
  }

  @Override
  public List<String> scenarioFiles() {
    return List.of("backend/slow-replicas", "s3/failures", "s3/unreachable-peers");
  }

  @Override
  public Scenario.Builder setup(String name) {
    return switch (name) {
      case "defaults" -> builder(S3Config.defaults());
      case "amazon" ->
          builder(S3Config.defaults())
              .store(new StoreOptions(15_000_000, 10_000_000, 0.05, 100_000_000, 0, 1_000));
      case "short-timeouts" -> builder(config());
      case "long-lease" -> builder(configWithLease(Duration.ofSeconds(2)));
      case "early-step-down" -> builder(TestConfig.of("step-down-after = 2 s"));
      case "late-step-down" -> builder(TestConfig.of("step-down-after = 10 s"));
      case "short-lease" -> builder(configWithLease(Duration.ofMillis(500)));
      case "hedging" ->
          builder(config("backoff-min = 5 ms, backoff-max = 20 ms, hedge = true"))
              .store(new StoreOptions(6_000_000, 2_000_000, 0.2, 300_000_000, 0.5, 1_000));
      default -> BackendContract.super.setup(name);
    };
  }

  @Override
  public Map<String, Supplier<Object>> scenarioValues() {
    return Map.of("rootEpoch", () -> root().epoch(), "snapshotSlot", this::snapshotSlot);
  }

  /**
   * A leader publishes a snapshot and then dies. Followers that later read the updated root
   * manifest must not treat it as evidence that the leader is alive.
   */
  @Test
  public void publishedSnapshotDoesNotDelayFailover() {
    start(3, S3Config.defaults());
    s.await(s.client(1).put(1, 10));
    s.run(Duration.ofSeconds(5));
    publishSnapshot();
    SimNode old = s.leader();
    List<SimNode> followers = List.of(s.follower(1), s.follower(2));

    s.crash(old);
    followers.forEach(node -> node.loseConnection(old.id()));

    s.untilAnotherLeads(Duration.ofSeconds(1), old);
    s.check();
  }
}
