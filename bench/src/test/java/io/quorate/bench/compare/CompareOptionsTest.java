// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bench.compare.BenchmarkRunConfig.Durability;
import io.quorate.bench.compare.BenchmarkRunConfig.Layout;
import io.quorate.bench.compare.CompareOptions.Fault;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CompareOptionsTest {
  private final CompareOptions.Builder options = new CompareOptions.Builder("raft", "s3");

  private <T> List<T> sweep(String text, Function<CompareOptions, T> value) {
    return ParameterSweep.parse(text, options.build()).points().stream().map(value).toList();
  }

  @Test
  void eachSweepPointDiffersInOneOption() {
    assertThat(sweep("clients=1,16,1024", CompareOptions::clients)).containsExactly(1, 16, 1024);
    assertThat(sweep("clients=1,16", CompareOptions::replicas)).containsExactly(3, 3);
    assertThat(sweep("replicas=1,3,5", CompareOptions::replicas)).containsExactly(1, 3, 5);
    assertThat(sweep("payload=64B,4KiB", CompareOptions::payloadBytes)).containsExactly(64, 4096);
    assertThat(sweep("linger=0ms,5ms", each -> each.settings().get("quorate.s3.linger")))
        .containsExactly("0ms", "5ms");
    options.repeat = 2;
    assertThat(ParameterSweep.parse("clients=1,16,1024", options.build()).runs()).isEqualTo(12);
    assertThat(ParameterSweep.none(options.build()).runs()).isEqualTo(4);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          clients       | --sweep must be
          clients=      | --sweep must be
          clients=1,,2  | values must be positive integers, was ""
          clients=0     | values must be positive integers, was "0"
          clients=16,16 | names 16 twice
          clients=5000  | --clients must be between 1 and 4096
          linger=soon   | values must be durations such as 0ms or 20ms, was "soon"
          """)
  void rejectsInvalidSweeps(String text, String message) {
    assertThatThrownBy(() -> ParameterSweep.parse(text, options.build()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({"lease, true", "local, false"})
  void onlyLinearizableReadsAreChecked(String reads, boolean checked) {
    options.mode = new BenchmarkRunConfig(Layout.PROCESS, Durability.FSYNC, reads);
    options.fault = Fault.PAUSE_LEADER; // This layout allows it.
    assertThat(options.build().mode().readsAreLinearizable()).isEqualTo(checked);
  }

  @Test
  void automaticWarmUpRoundRunsAtFullSpeed() {
    options.ratePerSecond = 10;
    options.roundTrip = Duration.ofMillis(60);
    assertThat(options.build().hasWarmUpRound()).isFalse();
    options.autoWarmup = true;
    assertThat(options.build().hasWarmUpRound()).isTrue();
    CompareOptions round = options.build().forWarmUpRound();
    assertThat(round.ratePerSecond()).isZero();
    assertThat(round.roundTrip()).isPositive().isLessThan(Duration.ofMillis(1));
  }
}
