// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.effect.EffectOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Scenarios for timers and effects that every backend must pass. */
public interface OutboxContract {
  Duration EFFECT_TIMEOUT = Duration.ofSeconds(20);
  Duration BACKOFF = Duration.ofMillis(100);

  /** Returns the backend under test. */
  SimBackend backend();

  /**
   * Checks that an isolated leader does not retry a failed effect. It cannot confirm its
   * leadership, so it leaves the effect to the next leader.
   */
  @Test
  default void aLeaderThatCannotProveItAttemptsNothing() {
    Scenario s = groupWithEffects();
    s.receiver().refuse();
    s.await(s.client(1).emit(1));
    s.until(() -> s.count("effect.failed") == 1, EFFECT_TIMEOUT, "an attempt fails");
    s.run(Duration.ofMillis(20));
    SimNode old = s.leader();
    s.isolate(old);
    if (s.cluster().bucket() != null) {
      s.happens("store-cut " + old.id());
    }
    long attempts = s.count("effect.attempted");
    s.run(BACKOFF);
    assertThat(old.isLeader()).isTrue();
    assertThat(s.count("effect.attempted")).isEqualTo(attempts);
    s.receiver().heal();
    s.untilAnotherLeads(EFFECT_TIMEOUT, old);
    s.until(
        () -> s.count("effect.done") == 1, EFFECT_TIMEOUT, "the new leader completes the effect");
    s.check();
    assertThat(s.count("effect.repeated")).isZero();
  }

  /** Checks that an outage of the whole group counts toward the maximum age of an effect. */
  @Test
  default void effectExpiresDuringOutage() {
    Scenario s = groupWithEffects();
    s.receiver().setMaxAge(Duration.ofMinutes(1));
    s.receiver().refuse();
    s.await(s.client(1).emit(1));
    s.until(() -> s.count("effect.failed") == 1, EFFECT_TIMEOUT, "an attempt fails");
    s.cluster().nodes().forEach(s::crash);
    s.run(Duration.ofMinutes(2));
    long attempts = s.count("effect.attempted");
    s.receiver().heal();
    s.cluster().nodes().forEach(s::restart);
    s.until(() -> s.count("effect.dead letter") == 1, EFFECT_TIMEOUT, "the effect expires");
    assertThat(s.count("effect.attempted")).isEqualTo(attempts);
    s.check();
  }

  /** Checks that a timer fires on time in an idle group, although all wall clocks are stepped. */
  @Test
  default void aTimerFiresInAnIdleGroupWhereverClocksAreSet() {
    Scenario s = groupWithEffects();
    s.await(s.client(1).schedule(1, Duration.ofSeconds(10)));
    s.run(Duration.ofSeconds(1));
    s.cluster().nodes().forEach(node -> node.clock().step(Duration.ofHours(1).toNanos()));
    s.run(Duration.ofSeconds(8));
    assertThat(s.count("timer.fired")).isZero();
    s.cluster().nodes().forEach(node -> node.clock().step(Duration.ofHours(-2).toNanos()));
    s.run(Duration.ofSeconds(2));
    assertThat(s.count("timer.fired")).isEqualTo(1);
    s.check();
  }

  private Scenario groupWithEffects() {
    EffectOptions fixedBackoff = EffectOptions.DEFAULT.withAttempts(100, BACKOFF, BACKOFF);
    return Scenario.of(backend().ordinarily()).effects(fixedBackoff).start();
  }
}
