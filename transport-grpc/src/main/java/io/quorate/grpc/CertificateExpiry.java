// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import com.google.common.collect.Comparators;
import io.quorate.node.config.Endpoint;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds the expiry time of a certificate and generates expiry warnings.
 *
 * @param subject a description such as "the certificate of 10.0.0.1:7101"
 * @param lifetime the length of the certificate's validity period
 */
record CertificateExpiry(String subject, Instant end, Duration lifetime) {
  /** Returns the earliest expiry in a certificate chain. */
  static CertificateExpiry of(String subject, X509Certificate... chain) {
    X509Certificate first =
        Collections.min(List.of(chain), Comparator.comparing(X509Certificate::getNotAfter));
    Instant end = first.getNotAfter().toInstant();
    return new CertificateExpiry(
        subject, end, Duration.between(first.getNotBefore().toInstant(), end));
  }

  /**
   * Returns the expiry of the remote certificate if the connection failed because it has expired.
   *
   * @param from the remote address
   */
  static Optional<CertificateExpiry> fromFailure(@Nullable Throwable failure, Endpoint from) {
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof CertPathValidatorException invalid
          && invalid.getReason() == BasicReason.EXPIRED
          && invalid.getCertPath() != null
          && invalid.getIndex() >= 0) {
        int index = invalid.getIndex();
        Certificate expired = invalid.getCertPath().getCertificates().get(index);
        if (expired instanceof X509Certificate certificate) {
          String subject =
              index == 0
                  ? "the certificate of " + from
                  : "the certificate of "
                      + certificate.getSubjectX500Principal()
                      + ", a CA of "
                      + from
                      + ",";
          return Optional.of(CertificateExpiry.of(subject, certificate));
        }
      }
    }
    return Optional.empty();
  }

  boolean isExpired(Instant now) {
    return !now.isBefore(end);
  }

  /** Returns how many of the expiry warning thresholds have been crossed at the given time. */
  int warningsDue(Instant now) {
    int due = 0;
    for (Duration before : warningThresholds()) {
      due += now.isBefore(end.minus(before)) ? 0 : 1;
    }
    return due;
  }

  /**
   * Returns the thresholds, as time remaining until expiry, at which a warning is logged.
   * cert-manager renews a certificate when a third of its lifetime remains. All thresholds are
   * lower than that, so a timely renewal causes no warning.
   */
  private List<Duration> warningThresholds() {
    return List.of(
        Comparators.min(lifetime.dividedBy(4), Duration.ofDays(30)),
        Comparators.min(lifetime.dividedBy(10), Duration.ofDays(7)),
        Comparators.min(lifetime.dividedBy(50), Duration.ofDays(1)),
        Duration.ZERO);
  }

  /** Returns a warning if the certificate has expired or expires soon. */
  Optional<String> warning(Instant now) {
    return warningsDue(now) == 0 ? Optional.empty() : Optional.of(message(now));
  }

  /**
   * Formats a message such as "the certificate tls/node.pem expires in 12 days, at
   * 2026-12-29T08:00:00Z".
   */
  String message(Instant now) {
    Instant date = end.truncatedTo(ChronoUnit.SECONDS);
    return isExpired(now)
        ? subject + " expired at " + date + ". Renew it; no restart is needed"
        : subject + " expires in " + formatDuration(Duration.between(now, end)) + ", at " + date;
  }

  private static String formatDuration(Duration remaining) {
    if (remaining.toDays() > 0) {
      return pluralize(remaining.toDays(), "day");
    }
    return remaining.toHours() > 0
        ? pluralize(remaining.toHours(), "hour")
        : pluralize(Math.max(1, remaining.toMinutes()), "minute");
  }

  private static String pluralize(long number, String unit) {
    return number + " " + unit + (number == 1 ? "" : "s");
  }
}
