// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class ParameterSweepTest {
  private static final CompareOptions BASE =
      OptionsBuilder.of("raft", "s3").clients(64).payloadBytes(256).keys(16).repeat(2).options();

  private static <T> List<T> values(String text, Function<CompareOptions, T> value) {
    return ParameterSweep.parse(text, BASE, size -> size.equals("4KiB") ? 4096 : 64)
        .points()
        .stream()
        .map(point -> value.apply(point.options()))
        .toList();
  }

  @Test
  void eachPointDiffersInOneOption() {
    assertThat(values("clients=1,16,1024", CompareOptions::clients)).containsExactly(1, 16, 1024);
    assertThat(values("clients=1,16", CompareOptions::replicas)).containsExactly(3, 3);
    assertThat(values("replicas=1,3,5", CompareOptions::replicas)).containsExactly(1, 3, 5);
    assertThat(values("payload=64B,4KiB", CompareOptions::payloadBytes)).containsExactly(64, 4096);
    assertThat(values("linger=0ms,5ms", each -> each.settings().get("quorate.s3.linger")))
        .containsExactly("0ms", "5ms");
    assertThat(ParameterSweep.parse("clients=1,16,1024", BASE, size -> 0).runs())
        .isEqualTo(3 * 2 * 2);
    assertThat(ParameterSweep.none(BASE).runs()).isEqualTo(4);
  }

  @Test
  void rejectsInvalidSweeps() {
    assertRejected("clients", "--sweep must be");
    assertRejected("clients=", "--sweep must be");
    assertRejected("clients=1,,2", "values must be positive integers, was \"\"");
    assertRejected("clients=0", "values must be positive integers, was \"0\"");
    assertRejected("clients=16,16", "names 16 twice");
    assertRejected("clients=5000", "--clients must be between 1 and 4096");
    assertRejected("linger=soon", "values must be durations such as 0ms or 20ms, was \"soon\"");
  }

  private static void assertRejected(String text, String expectedMessage) {
    assertThatThrownBy(() -> ParameterSweep.parse(text, BASE, size -> 0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(expectedMessage);
  }
}
