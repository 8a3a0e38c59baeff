// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.s3.S3Config.Append;
import io.quorate.s3.S3Config.ReadBarrier;
import io.quorate.s3.S3Config.Reads;
import io.quorate.s3.S3Config.Requests;
import io.quorate.s3.S3Config.Snapshots;
import io.quorate.s3.S3Config.Timing;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class S3ConfigTest {
  private static final Timing TIMING = Timing.defaults();

  private static Duration ms(long millis) {
    return Duration.ofMillis(millis);
  }

  private static Duration s(long seconds) {
    return Duration.ofSeconds(seconds);
  }

  @Test
  void defaultsMatchTheDocumentation() {
    S3Config config = S3Config.defaults();
    assertThat(config.prefix()).isEmpty();
    assertThat(config.timing())
        .isEqualTo(new Timing(ms(250), ms(1_500), ms(250), ms(750), s(10), s(10)));
    assertThat(config.append())
        .isEqualTo(new Append(4, 16 << 20, 4 << 20, 10_000, ms(20), s(2), 20, 40));
    assertThat(config.reads()).isEqualTo(new Reads(Duration.ZERO, 0.01, ReadBarrier.SENT));
    assertThat(config.requests())
        .isEqualTo(new Requests(ms(500), s(10), ms(100), s(5), true, 16, 16 << 20, ms(50), s(2)));
    assertThat(config.snapshots())
        .isEqualTo(new Snapshots(2_000, 8 << 20, 200, Duration.ofHours(1)));
  }

  /**
   * With the default settings, a three-node group must detect a leader failure early enough to fail
   * over within 3 s.
   */
  @Test
  void defaultsDetectLeaderFailureInTime() {
    Duration detected = TIMING.failureTimeout().plus(TIMING.rankStagger().multipliedBy(2));
    assertThat(detected).isLessThanOrEqualTo(s(2));
    assertThat(TIMING.tailQuiet()).isLessThanOrEqualTo(TIMING.failureTimeout());
  }

  @Test
  void leaseWaitAllowsForClockDrift() {
    S3Config config = S3Config.defaults().with(new Reads(ms(5_000), 0.01, ReadBarrier.SENT));
    assertThat(config.leaseWaitNanos(5_000)).isEqualTo(ms(5_050).toNanos());
    assertThat(config.leaseWaitNanos(0)).isZero();
  }

  @Test
  void validationErrorsNameTheKey() {
    assertRejected(
        "heartbeat-interval", () -> new Timing(ms(501), ms(1_500), ms(1), ms(0), ms(1), ms(1)));
    assertRejected("takeover-stagger", () -> new Timing(ms(1), ms(3), ms(0), ms(0), ms(1), ms(1)));
    assertRejected("log-idle-timeout", () -> new Timing(ms(1), ms(3), ms(1), ms(-1), ms(1), ms(1)));
    assertRejected("step-down-after", () -> new Timing(ms(1), ms(3), ms(1), ms(0), ms(0), ms(1)));
    assertRejected(
        "root-poll-interval", () -> new Timing(ms(1), ms(3), ms(1), ms(0), ms(1), ms(0)));
    assertRejected("puts-in-flight", () -> new Append(0, 1, 1, 1, ms(0), ms(0), 0, 1));
    assertRejected("puts-in-flight", () -> new Append(17, 1, 1, 1, ms(0), ms(0), 0, 1));
    assertRejected("put-bytes-in-flight-max", () -> new Append(1, 0, 1, 1, ms(0), ms(0), 0, 1));
    assertRejected("batch-size-max", () -> new Append(1, 1, 0, 1, ms(0), ms(0), 0, 1));
    assertRejected("batch-commands-max", () -> new Append(1, 1, 1, 0, ms(0), ms(0), 0, 1));
    assertRejected("linger", () -> new Append(1, 1, 1, 1, ms(-1), ms(0), 0, 1));
    assertRejected("linger-max", () -> new Append(1, 1, 1, 1, ms(5), ms(4), 0, 1));
    assertRejected("linger-max", () -> new Append(1, 1, 1, 1, ms(5), ms(2_001), 0, 1));
    assertRejected("max-puts-per-second", () -> new Append(1, 1, 1, 1, ms(0), ms(0), -1, 1));
    assertRejected("put-burst", () -> new Append(1, 1, 1, 1, ms(0), ms(0), 1, 0));
    assertRejected("lease", () -> new Reads(ms(-1), 0, ReadBarrier.SENT));
    assertRejected("lease", () -> new Reads(s(61), 0, ReadBarrier.SENT));
    assertRejected("clock-drift-max", () -> new Reads(s(1), 0.51, ReadBarrier.SENT));
    assertRejected("attempt-timeout", () -> requests(ms(0), ms(1), ms(1), ms(1), 1, ms(1), ms(1)));
    assertRejected(
        "attempt-timeout-max", () -> requests(ms(2), ms(1), ms(1), ms(1), 1, ms(1), ms(1)));
    assertRejected("backoff-max", () -> requests(ms(1), ms(1), ms(2), ms(1), 1, ms(1), ms(1)));
    assertRejected("gets-in-flight", () -> requests(ms(1), ms(1), ms(1), ms(1), 65, ms(1), ms(1)));
    assertRejected("tail-poll-max", () -> requests(ms(1), ms(1), ms(1), ms(1), 1, ms(2), ms(1)));
    assertRejected("snapshot-every-slots", () -> new Snapshots(0, 1, 0, s(1)));
    assertRejected("snapshot-part", () -> new Snapshots(1, 0, 0, s(1)));
    assertRejected("retain-slots", () -> new Snapshots(1, 1, -1, s(1)));
    assertRejected("sweep-interval", () -> new Snapshots(1, 1, 0, ms(0)));
  }

  private static Requests requests(
      Duration timeout,
      Duration timeoutMax,
      Duration backoff,
      Duration backoffMax,
      int gets,
      Duration poll,
      Duration pollMax) {
    return new Requests(timeout, timeoutMax, backoff, backoffMax, true, gets, 1, poll, pollMax);
  }

  private static void assertRejected(String key, ThrowingCallable action) {
    assertThatThrownBy(action)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("quorate.s3." + key + " must ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/prod", "prod/", "a//b", "a b", "ä", "a/../b c"})
  void rejectsInvalidPrefix(String prefix) {
    assertRejected("prefix", () -> S3Config.defaults().with(prefix));
  }
}
