// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.cluster.SimBackend;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests restores and forced recoveries while clients keep running. See {@link
 * DisasterRecoverySimulation}.
 */
public interface DisasterRecoveryScenarios {

  /** Returns the backend under test. */
  SimBackend backend();

  /**
   * Returns the procedure that restores a group into a bucket, or null if the log is on the
   * replicas' disks.
   */
  default DisasterRecoverySimulation.@Nullable BucketRestore bucketRestore() {
    return null;
  }

  /** Runs three seeds, or the number given by {@code -Dquorate.disasters}. */
  @Test
  default void noTokenIsReusedAndNoLaterWriteIsLost() {
    long recoveries = 0;
    for (long seed = 1; seed <= Long.getLong("quorate.disasters", 3); seed++) {
      var world = DisasterRecoverySimulation.run(backend(), bucketRestore(), seed);
      assertThat(world.failure()).as("seed %s", seed).isNull();
      recoveries +=
          world.coverage().count("disaster.force") + world.coverage().count("disaster.restore");
    }
    assertThat(recoveries).isPositive();
  }
}
