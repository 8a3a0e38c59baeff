// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.world;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class CrashSwitchTest {
  @Test
  void crashesAtTheScheduledCall() {
    CrashSwitch power = new CrashSwitch();
    power.arm(2);
    power.call("first");
    assertThatThrownBy(() -> power.call("second")).isInstanceOf(SimulatedCrash.class);
  }
}
