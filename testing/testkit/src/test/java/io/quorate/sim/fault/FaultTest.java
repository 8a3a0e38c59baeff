// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FaultTest {
  @Test
  void timedFaultEndsAfterDuration() {
    Fault fault = Fault.parse("at 1s isolate n1 for 300ms");

    assertThat(fault.kind().lasts()).isTrue();
    assertThat(fault.endNanos()).isEqualTo(1_300_000_000L);
  }

  @Test
  void oneShotFaultHasNoDuration() {
    assertThat(FaultKind.RESTART.lasts()).isFalse();
    assertThat(FaultKind.DROP.lasts()).isFalse();
  }
}
