// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuantitiesTest {
  @ParameterizedTest
  @CsvSource({
    "5 seconds, 5000000000",
    "5s, 5000000000",
    "5 S, 5000000000",
    "1.5 sec, 1500000000",
    ".5 s, 500000000",
    "500ms, 500000000",
    "500\u00A0ms, 500000000",
    "20 µs, 20000",
    "20 μs, 20000",
    "1 min, 60000000000",
    "1 M, 60000000000",
    "1 hr, 3600000000000"
  })
  void parsesCommonDurationUnits(String text, long nanos) {
    assertThat(Quantities.duration(text).toNanos()).isEqualTo(nanos);
  }

  @ParameterizedTest
  @CsvSource({
    "100 MB, 100000000",
    "100mb, 100000000",
    "100 megabytes, 100000000",
    "64 MiB, 67108864",
    "64mib, 67108864",
    "64M, 67108864",
    "64m, 67108864",
    "64k, 65536",
    "64 KB, 64000",
    "64 b, 64"
  })
  void parsesCommonSizeUnits(String text, long bytes) {
    assertThat(Quantities.size(text).bytes()).isEqualTo(bytes);
  }

  @ParameterizedTest
  @CsvSource(
      value = {"1,5 s", "1.000,5 s"},
      delimiter = '|')
  void rejectsCommaWithHint(String text) {
    assertThatThrownBy(() -> Quantities.duration(text))
        .hasMessage(
            "must be a duration with a unit, such as 150 ms, was \""
                + text
                + "\". Use a decimal point and no thousands separator");
  }
}
