// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.ObjectResult;
import org.junit.jupiter.api.Test;

final class StoreLivenessTrackerTest {
  private final StoreLivenessTracker tracker = new StoreLivenessTracker();

  @Test
  void idleStoreIsNotUnresponsive() {
    assertThat(tracker.unresponsiveSince(Long.MAX_VALUE, 10)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void errorsDoNotCountAsContact() {
    tracker.recordResult(new ObjectResult.Unclear("reset"), 150);
    tracker.recordResult(new ObjectResult.Refused("no permission"), 160);
    assertThat(tracker.unresponsiveSince(100, 10)).isEqualTo(100);
  }

  @Test
  void anyDefiniteResponseCountsAsContact() {
    tracker.recordResult(new ObjectResult.PreconditionFailed(), 150);
    assertThat(tracker.unresponsiveSince(100, 10)).isEqualTo(150);
    assertThat(tracker.unresponsiveSince(200, 10)).isEqualTo(200);
  }

  /**
   * A 503 response counts as contact with the store only for a limited time, because a gateway that
   * cannot reach the store returns 503 indefinitely while other replicas may be unaffected.
   */
  @Test
  void throttlingCountsAsContactForSixTimeouts() {
    tracker.recordResult(new ObjectResult.Throttled(), 120);
    assertThat(tracker.unresponsiveSince(100, 10)).isEqualTo(120);
    tracker.recordResult(new ObjectResult.Throttled(), 1_000);
    assertThat(tracker.unresponsiveSince(100, 10)).isEqualTo(150);
  }
}
