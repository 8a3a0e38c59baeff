// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.effect.EffectOptions;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.time.Duration;

/** What timers and effects owe on every backend. */
public final class OutboxStories {
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final EffectOptions STEADY = EffectOptions.DEFAULT.withAttempts(100, PAUSE, PAUSE);

  private OutboxStories() {}

  /**
   * An effect is to be attempted again, but its leader reaches nobody any more: it takes itself for
   * the leader for a while, cannot prove it, and leaves the effect to the next one.
   */
  public static void aLeaderThatCannotProveItAttemptsNothing(SimBackend backend) {
    Scenario s = Scenario.of(backend).effects(STEADY).start();
    s.receiver().refuse();
    s.await(s.client(1).emit(1));
    s.until(() -> s.count("effect.failed") == 1, SOON, "an attempt fails");
    s.run(Duration.ofMillis(20));
    SimNode old = s.leader();
    s.isolate(old);
    if (s.cluster().bucket() != null) {
      s.happens("store-cut " + old.id());
    }
    long attempts = s.count("effect.attempted");
    s.run(PAUSE);
    assertThat(old.isLeader()).isTrue();
    assertThat(s.count("effect.attempted")).isEqualTo(attempts);
    s.receiver().heal();
    s.untilAnotherLeads(SOON, old);
    s.until(() -> s.count("effect.done") == 1, SOON, "the next leader has it done");
    s.check();
    assertThat(s.count("effect.repeated")).isZero();
  }

  /** Nobody calls, and all wall clocks are set: a timer fires once its time has passed. */
  public static void aTimerFiresInAnIdleGroupWhereverClocksAreSet(SimBackend backend) {
    Scenario s = Scenario.of(backend).effects(STEADY).start();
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
}
