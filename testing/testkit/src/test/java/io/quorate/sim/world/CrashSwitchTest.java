// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class CrashSwitchTest {
  @Test
  void reportsAScheduledCrashUntilItHappens() {
    CrashSwitch power = new CrashSwitch();
    assertThat(power.armed()).isFalse();

    power.arm(2);
    assertThat(power.armed()).isTrue();
    assertThat(power.cutsNextCall()).isFalse();
    power.call("first");
    assertThat(power.cutsNextCall()).isTrue();

    assertThatThrownBy(() -> power.call("second")).isInstanceOf(SimulatedCrash.class);
    assertThat(power.armed()).isFalse();
  }
}
