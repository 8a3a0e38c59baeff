// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** A replica that lags is waited for while it gets on. Each look at it takes ten seconds. */
final class WaitingTest {
  private long seconds;
  private final Waiting waiting =
      new Waiting("raft", () -> seconds += 10, () -> SECONDS.toNanos(seconds));

  @Test
  void aSlowReplicaMayTakeLongerThanThePatience() {
    waiting.untilApplied("n3", () -> seconds / 20, 5, SECONDS.toNanos(30));
    assertThat(seconds).isEqualTo(100);
  }

  @Test
  void aReplicaThatStandsStillIsNamedWithWhereItStands() {
    assertThatThrownBy(() ->
            waiting.untilApplied("n3", () -> Math.min(2, seconds / 20), 5, SECONDS.toNanos(30)))
        .isInstanceOf(ContenderFailure.class)
        .hasMessage("raft: n3 did not catch up: it has applied 2 of 5, and no more within 30 s");
  }
}
