// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.aws;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The clock of a store, as the {@code Date} headers of its responses show it. Thread-safe. */
final class StoreClock {
  /** The header is rounded down to a second, so the middle of that second is the best estimate. */
  private static final long ROUNDING_NANOS = 500_000_000;

  private record Sample(String header, long offsetNanos) {}

  private volatile @Nullable Sample latest;

  void onDateHeader(String header, long monotonicNanos) {
    Sample known = latest;
    if (known != null && known.header.equals(header)) {
      return;
    }
    try {
      Instant date = DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from);
      long dateNanos = TimeUnit.SECONDS.toNanos(date.getEpochSecond());
      latest = new Sample(header, dateNanos + ROUNDING_NANOS - monotonicNanos);
    } catch (DateTimeParseException e) {
      latest = null; // The response is still valid. Only the replicas then vote on the time.
    }
  }

  OptionalLong wallNanos(long monotonicNanos) {
    Sample known = latest;
    return known == null
        ? OptionalLong.empty()
        : OptionalLong.of(known.offsetNanos + monotonicNanos);
  }
}
