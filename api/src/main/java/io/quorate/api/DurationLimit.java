// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api;

import java.time.Duration;

/** Caps durations so that they can be added to a nanosecond timestamp without overflow. */
final class DurationLimit {
  private static final Duration MAX = Duration.ofDays(36_500);

  private DurationLimit() {}

  static Duration cap(Duration duration) {
    return duration.compareTo(MAX) > 0 ? MAX : duration;
  }
}
