// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.s3.S3Config;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests when the leader sends its next batch. */
final class BatchSchedulerTest {
  private static final long MS = 1_000_000L;

  private BatchScheduler scheduler = newScheduler(4, 20, 0, 1);

  private static BatchScheduler newScheduler(
      int window, int lingerMillis, int perSecond, int burst) {
    return new BatchScheduler(
        new S3Config.Append(
            window,
            1_000,
            1_000,
            100,
            Duration.ofMillis(lingerMillis),
            Duration.ofSeconds(2),
            perSecond,
            burst));
  }

  @Test
  void waitEndsWhenAllCallersResubmit() {
    scheduler.onSent(0);
    scheduler.setQueuedCommands(
        30); // Another 30 commands arrive while the batch of 100 is in flight.
    scheduler.onCommitted(1, 100, 40 * MS);
    scheduler.setQueuedCommands(129);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 41 * MS)).isEqualTo(43 * MS);
    scheduler.setQueuedCommands(130);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 41 * MS)).isLessThanOrEqualTo(41 * MS);
  }

  @Test
  void waitsForCallersOfBothSlots() {
    scheduler.onCommitted(1, 100, 40 * MS);
    scheduler.onCommitted(2, 100, 40 * MS);
    scheduler.setQueuedCommands(199);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 41 * MS)).isEqualTo(43 * MS);
    scheduler.setQueuedCommands(200);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 41 * MS)).isLessThanOrEqualTo(41 * MS);
  }

  @Test
  void stopsWaitingForCallersThatLeft() {
    scheduler.onCommitted(1, 100, 40 * MS);
    scheduler.setQueuedCommands(60);
    scheduler.onSent(43 * MS);
    scheduler.onCommitted(2, 60, 80 * MS);
    scheduler.setQueuedCommands(60);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 81 * MS)).isLessThanOrEqualTo(81 * MS);
  }

  @Test
  void budgetIsLowAfterHalfTheBurst() {
    scheduler = newScheduler(4, 20, 10, 9);
    for (int put = 0; put < 5; put++) {
      scheduler.onSent(0);
      assertThat(scheduler.isBudgetLow(0)).isFalse();
    }
    scheduler.onRetry(0);
    assertThat(scheduler.isBudgetLow(0)).isTrue();
    assertThat(scheduler.isBudgetLow(100 * MS)).isFalse();
  }

  @Test
  void budgetIsNeverLowWithoutRateLimit() {
    scheduler.onSent(0);
    scheduler.onSent(0);
    assertThat(scheduler.isBudgetLow(0)).isFalse();
  }

  @Test
  void firstBatchAfterPauseIsSentImmediately() {
    assertThat(scheduler.nextSendNanos(false, 0, 0, 5 * MS)).isLessThanOrEqualTo(5 * MS);
    scheduler.onSent(5 * MS);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 6 * MS)).isLessThanOrEqualTo(6 * MS);
  }

  @Test
  void batchLingersWhileAnotherIsInFlight() {
    scheduler.onSent(5 * MS);
    assertThat(scheduler.nextSendNanos(false, 1, 10, 6 * MS)).isEqualTo(25 * MS);
    assertThat(scheduler.nextSendNanos(false, 1, 10, 25 * MS)).isLessThanOrEqualTo(25 * MS);
  }

  @Test
  void waitsForCallersToResubmit() {
    scheduler.onSent(0);
    scheduler.onCommitted(1, 100, 40 * MS);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 40 * MS))
        .isEqualTo(43 * MS); // The scheduler waits 20 µs per caller, plus 1 ms.
    assertThat(scheduler.nextSendNanos(true, 0, 0, 40 * MS)).isLessThanOrEqualTo(40 * MS);
    scheduler.onApplied(0, 40 * MS);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 40 * MS)).isEqualTo(43 * MS);
    // Applying the batch took 0.5 ms. The scheduler waits twice that long, plus 1 ms.
    scheduler.onApplied(1, 40 * MS + MS / 2);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 41 * MS)).isEqualTo(42 * MS);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 42 * MS)).isLessThanOrEqualTo(42 * MS);
  }

  @Test
  void waitForCallersIsCappedByLinger() {
    scheduler.onCommitted(1, 10_000, 0);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 0)).isEqualTo(20 * MS);
    scheduler.onApplied(1, 500 * MS);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 500 * MS)).isLessThanOrEqualTo(500 * MS);
  }

  @Test
  void doesNotWaitForSingleCaller() {
    scheduler.onCommitted(1, 1, 0);
    assertThat(scheduler.nextSendNanos(false, 0, 0, 0)).isLessThanOrEqualTo(0);
  }

  @Test
  void fullBatchIsSentImmediately() {
    scheduler.onSent(5 * MS);
    assertThat(scheduler.nextSendNanos(true, 1, 10, 6 * MS)).isLessThanOrEqualTo(6 * MS);
  }

  @Test
  void fullWindowBlocksBatches() {
    scheduler = newScheduler(2, 0, 0, 1);
    scheduler.onSent(0);
    scheduler.onSent(0);
    assertThat(scheduler.nextSendNanos(true, 2, 20, MS)).isEqualTo(Long.MAX_VALUE);
    assertThat(scheduler.nextSendNanos(true, 1, 10, MS)).isLessThanOrEqualTo(MS);
    assertThat(scheduler.nextSendNanos(true, 1, 1_000, MS)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void emptyWindowAlwaysAllowsOneBatch() {
    scheduler = newScheduler(1, 0, 0, 1);
    assertThat(scheduler.nextSendNanos(true, 0, 0, MS)).isLessThanOrEqualTo(MS);
  }

  @Test
  void rateLimitDelaysFullBatch() {
    scheduler = newScheduler(4, 20, 10, 2);
    scheduler.onSent(0);
    scheduler.onSent(0);
    assertThat(scheduler.nextSendNanos(true, 0, 0, MS)).isEqualTo(100 * MS);
    assertThat(scheduler.nextSendNanos(false, 1, 10, MS)).isEqualTo(100 * MS);
  }

  @Test
  void retryConsumesAToken() {
    scheduler = newScheduler(4, 0, 10, 1);
    scheduler.onSent(0);
    scheduler.onRetry(0);
    assertThat(scheduler.nextSendNanos(true, 0, 0, 0)).isEqualTo(200 * MS);
  }

  @Test
  void throttlingShrinksWindowAndGrowsLinger() {
    scheduler = newScheduler(8, 20, 0, 1);
    scheduler.onThrottled(1, 2);
    assertThat(scheduler.window()).isEqualTo(4);
    assertThat(scheduler.lingerNanos()).isEqualTo(40 * MS);
    scheduler.onThrottled(1, 3);
    assertThat(scheduler.window()).isEqualTo(4);
    assertThat(scheduler.lingerNanos()).isEqualTo(40 * MS);
    for (int i = 0; i < 1_000; i++) {
      scheduler.onStored();
    }
    assertThat(scheduler.window()).isEqualTo(8);
    assertThat(scheduler.lingerNanos()).isEqualTo(20 * MS);
  }
}
