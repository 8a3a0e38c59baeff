// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.request;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TransferDeadlineTest {
  private static final long SECOND = 1_000_000_000;

  private final TransferDeadline deadline = new TransferDeadline(2 * SECOND, 0);

  @Test
  void expiresOnlyWithoutProgress() {
    for (long now = 0; now <= 100 * SECOND; now += SECOND) {
      assertThat(deadline.remainingNanos(now)).isPositive();
      deadline.onReceived(1, now);
    }
    assertThat(deadline.remainingNanos(102 * SECOND)).isZero();
  }

  @Test
  void allowsBoundedTimeForTheSendBuffer() {
    deadline.onSent(100, 0);
    assertThat(deadline.remainingNanos(0)).isEqualTo(2 * SECOND);
    deadline.onSent(100 << 20, 0);
    assertThat(deadline.remainingNanos(0)).isEqualTo(66 * SECOND);
  }
}
