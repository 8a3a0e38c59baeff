// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Uses a fake clock that advances ten seconds per poll. */
final class ConditionPollerTest {
  private long seconds;
  private final ConditionPoller poller =
      new ConditionPoller("raft", () -> seconds += 10, () -> SECONDS.toNanos(seconds));

  @Test
  void waitsAsLongAsReplicaMakesProgress() {
    poller.awaitApplied("n3", () -> seconds / 20, 5, SECONDS.toNanos(30));
    assertThat(seconds).isEqualTo(100);
  }

  @Test
  void reportsPositionOfStalledReplica() {
    assertThatThrownBy(() ->
            poller.awaitApplied("n3", () -> Math.min(2, seconds / 20), 5, SECONDS.toNanos(30)))
        .isInstanceOf(RunFailedException.class)
        .hasMessage("raft: n3 applied 2 of 5 entries and made no progress within 30 s");
  }
}
