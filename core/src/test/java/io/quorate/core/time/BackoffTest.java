// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.client.ClientOptions;
import java.time.Duration;
import java.util.Random;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Tests exponential backoff with the client's default range of 2 to 200 ms. */
final class BackoffTest {
  private static final long MS = 1_000_000;

  private final Backoff backoff =
      new Backoff(
          ClientOptions.DEFAULT.retryMin(), ClientOptions.DEFAULT.retryMax(), new Random(1));

  private static long sum(int times, LongSupplier pause) {
    long sum = 0;
    for (int i = 0; i < times; i++) {
      sum += pause.getAsLong();
    }
    return sum;
  }

  @Test
  void delayGrowsWithEachFailure() {
    assertThat(backoff.next()).isEqualTo(2 * MS);
    assertThat(sum(20, backoff::next)).isGreaterThan(Duration.ofSeconds(1).toNanos());
  }

  @Test
  void delayStaysShortDuringElection() {
    for (int i = 0; i < 13; i++) {
      assertThat(backoff.nextDuringElection()).isBetween(2 * MS, 8 * MS);
    }
    assertThat(sum(20, backoff::nextDuringElection)).isGreaterThan(Duration.ofSeconds(1).toNanos());
    backoff.reset();
    assertThat(sum(13, backoff::nextDuringElection)).isLessThan(100 * MS);
  }

  @Test
  void slowGrowthKeepsTheDelaySmallComparedToThePause() {
    backoff.growSlowly();
    long paused = sum(20, backoff::nextDuringElection);
    for (int i = 0; i < 100; i++) {
      long delay = backoff.nextDuringElection();
      assertThat(delay).isLessThan(paused / 4);
      paused += delay;
    }
    assertThat(paused).isGreaterThan(Duration.ofSeconds(5).toNanos());

    backoff.reset();
    assertThat(sum(33, backoff::nextDuringElection)).isGreaterThan(1_000 * MS);
  }

  @Test
  void onlyAStableConnectionResetsTheReconnectDelay() {
    for (long ceiling : new long[] {2, 4, 8, 16, 32, 64, 128, 200, 200}) {
      assertThat(backoff.afterDisconnect(1_000 * MS)).isBetween(ceiling * MS / 2, ceiling * MS);
    }
    assertThat(backoff.afterDisconnect(1_001 * MS)).isBetween(MS, 2 * MS);
  }
}
