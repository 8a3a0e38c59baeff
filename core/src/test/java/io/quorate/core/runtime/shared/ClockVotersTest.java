// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.Now;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class ClockVotersTest {
  @Test
  void aPauseDoesNotMakeTheStoreSeemAhead() {
    Now beforePause = new Now(100, 5_000);
    Now afterPause = new Now(1_000, 5_900);
    var voters =
        new SharedState.ClockVoters(
            null, () -> OptionalLong.of(afterPause.wallNanos()), () -> afterPause);

    assertThat(voters.storeNanos(beforePause.monotonicNanos())).hasValue(beforePause.wallNanos());
  }
}
