// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class DurableStateTest {
  @Test
  void uncertainHeadImpliesLostLogTail() {
    assertThat(state(true).memory()).isEqualTo(Memory.WHOLE);
    assertThat(state(false).memory()).isEqualTo(Memory.END_LOST);
    assertThat(state(false).headCertain()).isFalse();
    assertThat(state(false).committed()).isZero();
  }

  private static DurableState state(boolean headCertain) {
    LogBase base = LogBase.EMPTY;
    LogHead head = LogHead.behind(base, null);
    Memory memory = headCertain ? Memory.WHOLE : Memory.END_LOST;
    return new DurableState(
        null, base, head, new EpochRuns(base), List.of(), List.of(), List.of(), null, memory, 0);
  }
}
