// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.vsr.VsrConfig;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * Tests a primary that crashes after it has applied a removal, but before it has persisted that.
 */
public final class CrashAfterRemovalTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Scenario s = VsrTestCluster.start(VsrConfig.defaults(), 2, 7).scenario();
  private final SimNode remaining = s.leader();
  private final SimNode removed = s.follower(1);

  @Test // Rule: Remember an applied configuration across restarts
  public void remainingVoterDoesNotWaitForTheRemovedOne() {
    crashWhen(
        "the removal is applied",
        () -> !Objects.requireNonNull(remaining.membership()).configuration().has(removed.id()));
  }

  @Test
  public void committedRemovalSurvivesACrash() {
    crashWhen("the removal commits", () -> s.cluster().oracle().isRemoved(removed.id()));
  }

  private void crashWhen(String what, BooleanSupplier condition) {
    s.await(s.client(1).put(1, 1));
    s.happens("remove " + removed.id());
    s.until(condition, TIMEOUT, what);
    s.crash(removed);
    s.crash(remaining);
    s.restart(remaining);

    s.until(remaining::isLeader, TIMEOUT, "the remaining voter leads");
    s.await(s.client(1).put(1, 2));
  }
}
