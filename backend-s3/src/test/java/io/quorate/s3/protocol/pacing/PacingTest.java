// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.time.Backoff;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unit tests for the token bucket, in-flight window, linger time, backoff and latency estimate. */
final class PacingTest {
  private static final long MS = 1_000_000L;
  private static final long SECOND = 1_000 * MS;

  @Nested
  final class TokenBucketTest {
    @ParameterizedTest
    @ValueSource(longs = {0, 1, -5_000_000_000L, Long.MAX_VALUE - 100})
    void allowsBurstThenEnforcesRate(long start) {
      TokenBucket tokens = new TokenBucket(20, 5);
      for (int i = 0; i < 5; i++) {
        assertThat(tokens.nextTokenNanos(start) - start).isNotPositive();
        tokens.take(start);
      }
      assertThat(tokens.nextTokenNanos(start) - start).isEqualTo(50 * MS);
      tokens.take(start + 50 * MS);
      assertThat(tokens.nextTokenNanos(start + 50 * MS) - start).isEqualTo(100 * MS);
    }

    @Test
    void neverExceedsRatePlusBurst() {
      TokenBucket tokens = new TokenBucket(20, 40);
      Random random = new Random(7);
      long now = 0;
      long taken = 0;
      while (now < 100 * SECOND) {
        if (tokens.nextTokenNanos(now) <= now) {
          tokens.take(now);
          taken++;
        }
        now += random.nextInt((int) (20 * MS));
      }
      assertThat(taken).isBetween(1_990L, 2_040L);
    }

    @Test
    void capacityIsLimitedToBurst() {
      TokenBucket tokens = new TokenBucket(10, 2);
      tokens.take(0);
      long later = 3_600 * SECOND;
      tokens.take(later);
      tokens.take(later);
      assertThat(tokens.nextTokenNanos(later) - later).isEqualTo(100 * MS);
    }

    @Test
    void zeroIsNoLimit() {
      TokenBucket tokens = new TokenBucket(0, 1);
      for (int i = 0; i < 1_000; i++) {
        assertThat(tokens.nextTokenNanos(5)).isEqualTo(5);
        tokens.take(5);
      }
    }

    @Test
    void overdraftDelaysNextToken() {
      TokenBucket tokens = new TokenBucket(10, 1);
      tokens.take(0);
      tokens.take(0);
      tokens.take(0);
      assertThat(tokens.nextTokenNanos(0)).isEqualTo(300 * MS);
    }
  }

  @Nested
  final class WindowTest {
    @Test
    void halvesOnThrottlingAndGrowsAdditively() {
      CongestionWindow window = new CongestionWindow(16);
      assertThat(window.onThrottled(1, 10)).isTrue();
      assertThat(window.size()).isEqualTo(8);
      for (int i = 0; i < 8; i++) {
        assertThat(window.size()).isEqualTo(8);
        window.onStored();
      }
      assertThat(window.size()).isEqualTo(9);
      for (long now = 20; now < 30; now++) {
        window.onThrottled(now, now);
      }
      assertThat(window.size()).isEqualTo(1);
      assertThat(window.isReduced()).isTrue();
      window.onStored();
      assertThat(window.size()).isEqualTo(2);
    }

    @Test
    void shrinksOnceForConcurrentRequests() {
      CongestionWindow window = new CongestionWindow(16);
      assertThat(window.onThrottled(1, 100)).isTrue();
      assertThat(window.onThrottled(2, 101)).isFalse();
      assertThat(window.onThrottled(99, 102)).isFalse();
      assertThat(window.size()).isEqualTo(8);
      assertThat(window.onThrottled(100, 200)).isTrue();
      assertThat(window.size()).isEqualTo(4);
    }

    @Test
    void neverExceedsItsBound() {
      CongestionWindow window = new CongestionWindow(3);
      for (int i = 0; i < 100; i++) {
        window.onStored();
      }
      assertThat(window.size()).isEqualTo(3);
      assertThat(window.isReduced()).isFalse();
    }
  }

  @Nested
  final class LingerTest {
    @Test
    void doublesUpToMaxAndDecaysToBase() {
      AdaptiveLinger linger = new AdaptiveLinger(20 * MS, 2 * SECOND);
      linger.grow();
      assertThat(linger.nanos()).isEqualTo(40 * MS);
      for (int i = 0; i < 20; i++) {
        linger.grow();
      }
      assertThat(linger.nanos()).isEqualTo(2 * SECOND);
      linger.shrink();
      assertThat(linger.nanos()).isLessThan(2 * SECOND).isGreaterThan(SECOND);
      for (int i = 0; i < 200; i++) {
        linger.shrink();
      }
      assertThat(linger.nanos()).isEqualTo(20 * MS);
    }

    @Test
    void growsFromZero() {
      AdaptiveLinger linger = new AdaptiveLinger(0, 5 * MS);
      linger.shrink();
      assertThat(linger.nanos()).isZero();
      linger.grow();
      linger.grow();
      assertThat(linger.nanos()).isEqualTo(2 * MS);
    }

    @Test
    void respectsMaxSmallerThanMinimumStep() {
      AdaptiveLinger linger = new AdaptiveLinger(0, 0);
      linger.grow();
      assertThat(linger.nanos()).isZero();
    }
  }

  @Nested
  final class BackoffTest {
    @Test
    void usesExponentialBackoffWithFullJitter() {
      Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5), new Random(3));
      for (int attempt = 1; attempt <= 20; attempt++) {
        long bound = Math.min(5 * SECOND, 100 * MS << Math.min(10, attempt - 1));
        long least = Long.MAX_VALUE;
        long most = 0;
        for (int i = 0; i < 200; i++) {
          long nanos = backoff.afterAttempt(attempt);
          least = Math.min(least, nanos);
          most = Math.max(most, nanos);
        }
        assertThat(least).isBetween(1L, bound / 5);
        assertThat(most).isBetween(bound - bound / 5, bound);
      }
    }

    @Test
    void isDeterministicAndNeverOverflows() {
      Backoff one = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5), new Random(3));
      Backoff two = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5), new Random(3));
      for (int attempt : new int[] {0, 1, 2, 40, 63, 64, 1_000, Integer.MAX_VALUE}) {
        assertThat(one.afterAttempt(attempt))
            .isEqualTo(two.afterAttempt(attempt))
            .isBetween(1L, 5 * SECOND);
      }
    }
  }

  @Nested
  final class LatencyEstimateTest {
    @Test
    void requiresMinimumSampleCount() {
      LatencyEstimator estimate = new LatencyEstimator();
      for (int i = 0; i < 19; i++) {
        assertThat(estimate.hedgeDelayNanos()).isEqualTo(Long.MAX_VALUE);
        estimate.add(30 * MS);
      }
      estimate.add(30 * MS);
      assertThat(estimate.hedgeDelayNanos()).as("twice the median").isEqualTo(60 * MS);
    }

    @Test
    void fewRequestsExceedHedgeDelay() {
      LatencyEstimator estimate = new LatencyEstimator();
      Random random = new Random(9);
      int late = 0;
      for (int i = 0; i < 20_000; i++) {
        long nanos = (long) (30 * MS * Math.exp(random.nextGaussian()));
        late += nanos > estimate.hedgeDelayNanos() ? 1 : 0;
        estimate.add(nanos);
      }
      assertThat(late).isBetween(400, 700);
    }

    @Test
    void estimatesP99() {
      LatencyEstimator estimate = new LatencyEstimator();
      for (int i = 1; i <= 200; i++) {
        estimate.add(i * MS);
      }
      assertThat(estimate.p99Nanos()).isBetween(185 * MS, 198 * MS);
    }

    @Test
    void evictsOldSamples() {
      LatencyEstimator estimate = new LatencyEstimator();
      for (int i = 0; i < 300; i++) {
        estimate.add(SECOND);
      }
      for (int i = 0; i < 300; i++) {
        estimate.add(MS);
      }
      assertThat(estimate.p99Nanos()).isEqualTo(MS);
    }

    @Test
    void timeoutIsFourTimesP99WithinBounds() {
      LatencyEstimator estimate = new LatencyEstimator();
      assertThat(estimate.timeoutNanos(500 * MS, 10 * SECOND)).isEqualTo(500 * MS);
      for (int i = 0; i < 100; i++) {
        estimate.add(200 * MS);
      }
      assertThat(estimate.timeoutNanos(500 * MS, 10 * SECOND)).isEqualTo(800 * MS);
      for (int i = 0; i < 300; i++) {
        estimate.add(60 * SECOND);
      }
      assertThat(estimate.timeoutNanos(500 * MS, 10 * SECOND)).isEqualTo(10 * SECOND);
    }

    @Test
    void timeoutGrowsWithSlowStore() {
      LatencyEstimator estimate = new LatencyEstimator();
      long timeout = 0;
      for (int i = 0; i < 4; i++) {
        timeout = estimate.timeoutNanos(500 * MS, 10 * SECOND);
        estimate.add(timeout);
      }
      assertThat(timeout).isEqualTo(10 * SECOND);
    }
  }
}
