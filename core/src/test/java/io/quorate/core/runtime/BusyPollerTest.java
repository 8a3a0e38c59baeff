// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BusyPollerTest {
  private long nowMicros;
  private long yieldMicros = 1;
  private BusyPoller poller = newPoller(/* enabled= */ true);

  @Test
  void busyThreadPollsForUpToHalfAMillisecond() {
    becomeBusy();

    assertThat(polledMicros(300)).isEqualTo(300);
    assertThat(polledMicros(50_000)).isEqualTo(500);
    assertThat(polledMicros(300)).isZero();
  }

  @Test
  void occasionalLongWaitDoesNotEndPolling() {
    becomeBusy();

    assertThat(polledMicros(900)).isEqualTo(500);
    assertThat(polledMicros(300)).isEqualTo(300);
  }

  /** The steps of one request follow each other quickly, even if requests are rare. */
  @ParameterizedTest
  @CsvSource({"0, 600", "4, 1500", "4, 50000"})
  void lightlyLoadedThreadNeverPolls(int steps, long pauseMicros) {
    for (int request = 0; request < 100; request++) {
      for (int step = 0; step < steps; step++) {
        assertThat(polledMicros(300)).isZero();
      }
      assertThat(polledMicros(pauseMicros)).isZero();
    }
  }

  @Test
  void pollingPausesWhileOtherWorkNeedsTheProcessor() {
    becomeBusy();
    yieldMicros = 3_000;
    assertThat(polledMicros(300)).isEqualTo(3_000);
    yieldMicros = 1;

    for (int i = 0; i < 90; i++) {
      assertThat(polledMicros(300)).isZero();
    }
    assertThat(polledMicros(300)).isEqualTo(300);
  }

  @Test
  void disabledPollerNeverPolls() {
    poller = newPoller(/* enabled= */ false);
    becomeBusy();

    assertThat(polledMicros(300)).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"3 | 2", "00000000,000000f0 | 4", "ff,ffffffff,ffffffff | 72"})
  void countsTheProcessorsOfTheAffinityMask(String mask, int processors) {
    String status = "Name:\tjava\nCpus_allowed:\t" + mask + "\nCpus_allowed_list:\t0-1\n";

    assertThat(BusyPoller.processorsIn(status)).isEqualTo(processors);
  }

  private BusyPoller newPoller(boolean enabled) {
    return new BusyPoller(enabled, () -> nowMicros * 1_000, () -> nowMicros += yieldMicros);
  }

  private void becomeBusy() {
    for (int i = 0; i < 20; i++) {
      var _ = polledMicros(300);
    }
  }

  /** Waits for work that arrives after the given time, and returns the time spent polling. */
  private long polledMicros(long waitMicros) {
    long fromMicros = nowMicros;
    boolean polls = true;
    while (polls && nowMicros < fromMicros + waitMicros) {
      polls = poller.shouldPoll();
    }
    long polled = nowMicros - fromMicros;
    nowMicros = Math.max(nowMicros, fromMicros + waitMicros);
    poller.onWork();
    return polled;
  }
}
