// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class CertificateExpiryTest {
  private static final Instant END = Instant.parse("2026-12-29T08:00:00.5Z");
  private static final CertificateExpiry EXPIRY =
      new CertificateExpiry("the certificate tls/node.pem", END, Duration.ofDays(365));

  private static Instant before(Duration left) {
    return END.minus(left);
  }

  @Test
  void warnsMonthWeekAndDayBeforeExpiry() {
    assertThat(EXPIRY.warningsDue(before(Duration.ofDays(31)))).isZero();
    assertThat(EXPIRY.warningsDue(before(Duration.ofDays(30)))).isEqualTo(1);
    assertThat(EXPIRY.warningsDue(before(Duration.ofDays(8)))).isEqualTo(1);
    assertThat(EXPIRY.warningsDue(before(Duration.ofDays(7)))).isEqualTo(2);
    assertThat(EXPIRY.warningsDue(before(Duration.ofHours(24)))).isEqualTo(3);
    assertThat(EXPIRY.warningsDue(before(Duration.ZERO))).isEqualTo(4);
    assertThat(EXPIRY.warning(before(Duration.ofDays(31)))).isEmpty();
  }

  @Test
  void reportsRemainingTime() {
    assertThat(EXPIRY.warning(before(Duration.ofHours(12 * 24 + 5))))
        .contains("the certificate tls/node.pem expires in 12 days, at 2026-12-29T08:00:00Z");
    assertThat(EXPIRY.message(before(Duration.ofHours(25)))).contains("expires in 1 day,");
    assertThat(EXPIRY.message(before(Duration.ofHours(5)))).contains("expires in 5 hours,");
    assertThat(EXPIRY.message(before(Duration.ofSeconds(3)))).contains("expires in 1 minute,");
    assertThat(EXPIRY.message(END))
        .isEqualTo(
            "the certificate tls/node.pem expired at 2026-12-29T08:00:00Z. Renew it; no restart is"
                + " needed");
  }

  @Test
  void scalesWarningsToShortLifetime() {
    CertificateExpiry daily = new CertificateExpiry("the certificate", END, Duration.ofDays(1));

    assertThat(daily.warning(before(Duration.ofHours(7)))).isEmpty();
    assertThat(daily.warningsDue(before(Duration.ofHours(6)))).isEqualTo(1);
    assertThat(daily.warningsDue(before(Duration.ofHours(2)))).isEqualTo(2);
    assertThat(daily.warningsDue(before(Duration.ofMinutes(20)))).isEqualTo(3);
  }
}
