// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.time;

import java.util.ArrayList;
import java.util.List;

/**
 * A unit in which users write durations. No two names differ only in case.
 *
 * @param names the spellings that are accepted everywhere; the first is used for output
 * @param aliases further spellings that are accepted in configuration files and flags, but not in
 *     scenario files, where a word after a number can also be the next argument
 */
public record DurationUnit(long nanos, List<String> names, List<String> aliases) {
  /** All units, from the largest to the smallest. */
  public static final List<DurationUnit> ALL =
      List.of(
          of(86_400_000_000_000L, "", "d day days"),
          of(3_600_000_000_000L, "h hour hours", "hr hrs"),
          of(60_000_000_000L, "min m minute minutes", "mins"),
          of(1_000_000_000L, "s sec second seconds", "secs"),
          of(1_000_000L, "ms millis millisecond milliseconds", "msec milli"),
          of(1_000L, "us µs μs microsecond microseconds", "usec micro micros"),
          of(1L, "ns nanosecond nanoseconds", "nsec nano nanos"));

  private static DurationUnit of(long nanos, String names, String aliases) {
    return new DurationUnit(nanos, splitWords(names), splitWords(aliases));
  }

  private static List<String> splitWords(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" "));
  }

  /** Returns the names, followed by the aliases. */
  public List<String> spellings() {
    List<String> all = new ArrayList<>(names);
    all.addAll(aliases);
    return all;
  }
}
