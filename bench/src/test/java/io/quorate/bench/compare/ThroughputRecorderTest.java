// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ThroughputRecorderTest {
  private static final long START_NANOS = -5_000_000_000L;
  private static final long INTERVAL = ThroughputRecorder.INTERVAL_NANOS;

  @Test
  void countsWholeIntervalsOnly() {
    ThroughputRecorder clock = new ThroughputRecorder(Duration.ofSeconds(1));
    clock.start(START_NANOS);

    clock.recordResponse(START_NANOS);
    clock.recordResponse(START_NANOS + INTERVAL - 1);
    clock.recordResponse(START_NANOS + 2 * INTERVAL);
    clock.recordFault(START_NANOS + 150_000_000L);
    clock.recordResponse(START_NANOS + 3 * INTERVAL);
    ThroughputTimeline timeline = clock.timelineUntil(START_NANOS + 3 * INTERVAL + 1);

    assertThat(timeline.answers()).containsExactly(2L, 0L, 1L);
    assertThat(timeline.faultMillis()).isEqualTo(150);
  }

  @Test
  void ignoresResponsesOutsideTheWindow() {
    ThroughputRecorder clock = new ThroughputRecorder(Duration.ofMillis(100));
    clock.start(START_NANOS);

    clock.recordResponse(START_NANOS - INTERVAL);
    clock.recordResponse(START_NANOS + Duration.ofHours(1).toNanos());
    ThroughputTimeline timeline = clock.timelineUntil(START_NANOS + Duration.ofHours(2).toNanos());

    assertThat(timeline.answers()).hasSize(601).containsOnly(0L);
    assertThat(timeline.faultMillis()).isNull();
  }

  @Test
  void pausesAreNotMeasured() {
    long interval = ThroughputRecorder.INTERVAL_NANOS;
    var turns = new ThroughputRecorder(Duration.ofSeconds(1));
    turns.pause(interval);
    turns.start(2 * interval);
    for (long start : List.of(5 * interval, 9 * interval)) {
      turns.resume(start);
      turns.recordResponse(start + 1);
      turns.pause(start + interval);
    }

    assertThat(turns.elapsedNanos(20 * interval)).isEqualTo(2 * interval);
    assertThat(turns.timelineUntil(20 * interval).answers()).containsExactly(1L, 1L);
  }
}
