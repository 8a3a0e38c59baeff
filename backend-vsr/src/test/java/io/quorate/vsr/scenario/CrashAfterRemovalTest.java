// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.scenario;

import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * Tests a primary that crashes after it has applied a removal, but before it has persisted that.
 */
public final class CrashAfterRemovalTest extends VsrTestCluster {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  CrashAfterRemovalTest() {
    start(2, 7);
  }

  @Test // Rule: Remember an applied configuration across restarts
  public void remainingVoterDoesNotWaitForTheRemovedOne() {
    crashWhen(
        "the removal is applied",
        () -> !Objects.requireNonNull(old.membership()).configuration().has(second.id()));
  }

  @Test
  public void committedRemovalSurvivesACrash() {
    crashWhen("the removal commits", () -> s.cluster().oracle().isRemoved(second.id()));
  }

  private void crashWhen(String what, BooleanSupplier condition) {
    s.await(s.client(1).put(1, 1));
    s.happens("remove " + second.id());
    s.until(condition, TIMEOUT, what);
    s.crash(second);
    s.crash(old);
    s.restart(old);

    s.until(old::isLeader, TIMEOUT, "the remaining voter leads");
    s.await(s.client(1).put(1, 2));
  }
}
