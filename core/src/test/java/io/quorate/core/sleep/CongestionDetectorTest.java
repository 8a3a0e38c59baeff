// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.sleep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CongestionDetectorTest {
  private static final long SECOND = 1_000_000_000;

  private final CongestionDetector detector = new CongestionDetector();

  @Test
  void delayOfAPeerAppliesForAWhileButIsNotPassedOn() {
    detector.onPeerDelay(4 * SECOND, 0);
    detector.onPeerDelay(0, SECOND);
    assertThat(detector.delayNanos(3 * SECOND)).isEqualTo(4 * SECOND);
    assertThat(detector.processTimeoutNanos(1, 3 * SECOND)).isEqualTo(4 * SECOND);
    assertThat(detector.ownDelayNanos(3 * SECOND)).isZero();
    assertThat(detector.delayNanos(4 * SECOND)).isZero();
    assertThat(detector.processTimeoutNanos(10_000, 4 * SECOND)).isEqualTo(3 * SECOND);
  }

  @Test
  void delayFollowsTheNumberOfAwakeReplicas() {
    var replicas = Stream.generate(detector::register).limit(1000).toList();
    replicas.subList(0, 127).forEach(replica -> replica.setAwake(true));
    assertThat(detector.delayNanos(0)).isZero();

    replicas.forEach(replica -> replica.setAwake(true));
    assertThat(detector.delayNanos(0)).isEqualTo(4 * SECOND);

    replicas.forEach(CongestionDetector.Registration::close);
    replicas.forEach(replica -> replica.setAwake(true));
    assertThat(detector.delayNanos(0)).isZero();
  }

  @Test
  void startsWaitOnlyWhileManyHandshakesAreOpen() {
    var ends = Stream.generate(detector::onHandshake).limit(33).toList();
    ends.getFirst().run();
    ends.getFirst().run();
    assertThat(detector.shouldDelayStart(0)).isTrue();

    ends.getLast().run();
    assertThat(detector.shouldDelayStart(0)).isFalse();
  }

  @Test
  void ignoresJitterAndProcessesWithFewGroups() {
    detector.onHeartbeat(SECOND / 5, 10_000, 0);
    detector.onHeartbeat(SECOND, 10, 0);
    assertThat(detector.hadGap(0)).isFalse();
  }

  @Test
  void congestionEndsSoonEvenAfterALongOutage() {
    detector.onHeartbeat(3600 * SECOND, 100, 0);
    assertThat(detector.hadGap(SECOND)).isTrue();
    assertThat(detector.hadGap(2 * SECOND)).isFalse();
  }

  @Test
  void longGapRaisesTheDelayForALimitedTime() {
    detector.onHeartbeat(3600 * SECOND, 100, 0);
    assertThat(detector.delayNanos(SECOND)).isEqualTo(8 * SECOND);
    assertThat(detector.delayNanos(2 * SECOND)).isZero();

    detector.onHeartbeat(SECOND / 4, 100, 7 * SECOND);
    assertThat(detector.delayNanos(7 * SECOND)).isEqualTo(8 * SECOND);
    assertThat(detector.delayNanos(8 * SECOND)).isEqualTo(2 * SECOND);
  }
}
