// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Now;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that consensus time follows a majority of the wall clocks. */
final class GroupClockTest {
  private static final long MILLI = 1_000_000;
  private static final long WALL = 1_700_000_000_000_000_000L;
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");

  private static Now at(long monotonicMillis, long wallAheadMillis) {
    return new Now(monotonicMillis * MILLI, WALL + (monotonicMillis + wallAheadMillis) * MILLI);
  }

  private static void observe(GroupClock clock, NodeId node, long at, long aheadMillis) {
    clock.recordSample(node, (at - 2) * MILLI, WALL + (at - 1 + aheadMillis) * MILLI, at(at, 0));
  }

  @Test
  void findsIntervalSharedByMostSources() {
    ClockInterval.Overlap agreed =
        ClockInterval.findBestOverlap(
            List.of(
                new ClockInterval(8, 12), new ClockInterval(11, 13), new ClockInterval(14, 15)));
    assertThat(agreed).isEqualTo(new ClockInterval.Overlap(new ClockInterval(11, 12), 2));
    assertThat(
            ClockInterval.findBestOverlap(List.of(new ClockInterval(1, 2), new ClockInterval(5, 9)))
                .interval())
        .isEqualTo(new ClockInterval(1, 2));
    assertThat(
            ClockInterval.findBestOverlap(
                List.of(
                    new ClockInterval(1, 10), new ClockInterval(2, 9), new ClockInterval(3, 8))))
        .isEqualTo(new ClockInterval.Overlap(new ClockInterval(3, 8), 3));
  }

  @Test
  void singleClockIsMajority() {
    GroupClock clock = new GroupClock(1, 5 * MILLI);
    assertThat(clock.isSynchronized(at(100, 0))).isTrue();
    assertThat(clock.nextTimestamp(0, at(100, 0))).isEqualTo(WALL + 100 * MILLI);
  }

  @Test
  void usesMedianIfClocksDisagree() {
    GroupClock clock = new GroupClock(3, 5 * MILLI);
    assertThat(clock.isSynchronized(at(100, 0))).isFalse();
    observe(clock, N2, 100, 1_000);
    observe(clock, N3, 100, -9_000_000);
    assertThat(clock.isSynchronized(at(100, 0))).isFalse();
    assertThat(clock.nextTimestamp(77, at(100, 0))).isEqualTo(WALL + 100 * MILLI);
  }

  @Test
  void advancesSteadilyDespiteClockJumps() {
    GroupClock clock = new GroupClock(3, 5 * MILLI);
    observe(clock, N2, 100, 0);
    long before = clock.nextTimestamp(0, at(100, 0));
    observe(clock, N2, 1_100, 7_200_000);
    long ahead = clock.nextTimestamp(before, at(1_100, 7_200_000));
    assertThat(ahead - before).isBetween(1_000 * MILLI, 1_010 * MILLI);
    observe(clock, N2, 2_100, -7_200_000);
    long back = clock.nextTimestamp(ahead, at(2_100, -7_200_000));
    assertThat(back - ahead).isBetween(990 * MILLI, 1_000 * MILLI);
  }

  @Test
  void majorityOverridesLocalClockJump() {
    GroupClock clock = new GroupClock(3, 5 * MILLI);
    observe(clock, N2, 100, 0);
    observe(clock, N3, 100, 1);
    long stamp = clock.nextTimestamp(0, at(100, 60_000));
    assertThat(stamp).isBetween(WALL + 90 * MILLI, WALL + 110 * MILLI);
    assertThat(clock.isSynchronized(at(100, 60_000))).isTrue();
  }

  @Test
  void twoDivergentClocksAreNotSynchronized() {
    GroupClock clock = new GroupClock(2, 5 * MILLI);
    observe(clock, N2, 100, 1_000);
    assertThat(clock.isSynchronized(at(100, 0))).isFalse();
    assertThat(clock.nextTimestamp(WALL, at(100, 0))).isEqualTo(WALL + 100 * MILLI);
  }

  @Test
  void timestampsAreMonotonic() {
    GroupClock clock = new GroupClock(1, 5 * MILLI);
    assertThat(clock.nextTimestamp(WALL + 5_000 * MILLI, at(100, 0)))
        .isEqualTo(WALL + 5_000 * MILLI);
  }

  @Test
  void ignoresExpiredSamples() {
    GroupClock clock = new GroupClock(3, 5 * MILLI);
    observe(clock, N2, 100, 0);
    assertThat(clock.hasSample(N2, at(9_000, 0))).isTrue();
    assertThat(clock.hasSample(N2, at(10_200, 0))).isFalse();
    assertThat(clock.isSynchronized(at(10_200, 0))).isFalse();
  }
}
