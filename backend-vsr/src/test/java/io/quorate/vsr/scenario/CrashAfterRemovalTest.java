// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.vsr.VsrConfig;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Tests a primary that crashes after it has applied a removal, but before it has persisted that.
 */
public final class CrashAfterRemovalTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Test // Rule: Remember an applied configuration across restarts
  public void remainingVoterDoesNotWaitForTheRemovedOne() {
    Scenario s = VsrTestCluster.start(VsrConfig.defaults(), 2, 7).scenario();
    SimNode remaining = s.leader();
    SimNode removed = s.follower(1);
    s.await(s.client(1).put(1, 1));
    s.happens("remove " + removed.id());
    s.until(
        () -> !Objects.requireNonNull(remaining.membership()).configuration().has(removed.id()),
        TIMEOUT,
        "the removal is applied");
    s.crash(removed);
    s.crash(remaining);

    s.restart(remaining);

    s.until(remaining::isLeader, TIMEOUT, "the remaining voter leads");
    s.await(s.client(1).put(1, 2));
  }

  @Test
  public void committedRemovalSurvivesACrash() {
    Scenario s = VsrTestCluster.start(VsrConfig.defaults(), 2, 7).scenario();
    SimNode remaining = s.leader();
    SimNode removed = s.follower(1);
    s.await(s.client(1).put(1, 1));
    s.happens("remove " + removed.id());
    s.until(() -> s.cluster().oracle().isRemoved(removed.id()), TIMEOUT, "the removal commits");
    s.crash(removed);
    s.crash(remaining);

    s.restart(remaining);

    s.until(remaining::isLeader, TIMEOUT, "the remaining voter leads");
    s.await(s.client(1).put(1, 2));
  }
}
