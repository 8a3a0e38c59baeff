// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class BackendSwitchPauseEstimatorTest {
  private static final long STATE_BYTES = 1000L << 20;

  @Test
  void usesMeasuredSnapshotTimeIfAvailable() {
    assertThat(BackendSwitchPauseEstimator.estimate(STATE_BYTES, Duration.ofSeconds(3), false))
        .hasSeconds(4);
    assertThat(BackendSwitchPauseEstimator.estimate(STATE_BYTES, null, false)).hasSeconds(11);
  }

  @Test
  void includesUploadTime() {
    assertThat(BackendSwitchPauseEstimator.estimate(STATE_BYTES, Duration.ofSeconds(3), true))
        .hasSeconds(14);
  }

  @Test
  void warnsAtHalfOfDefaultTimeout() {
    assertThat(BackendSwitchPauseEstimator.warning(Duration.ofSeconds(14))).isEmpty();
    assertThat(BackendSwitchPauseEstimator.warning(Duration.ofSeconds(15)).orElseThrow())
        .contains("pause the group for 15 s", "timeout is 30 s");
  }
}
