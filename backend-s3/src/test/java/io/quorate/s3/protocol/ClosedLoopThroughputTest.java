// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.s3.S3Config;
import io.quorate.s3.guice.TestConfig;
import io.quorate.s3.protocol.ClosedLoopSimulation.Throughput;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests throughput as a function of the PUT rate, with modeled S3 Standard latencies of 45 ms per
 * PUT.
 */
@Tag("full")
final class ClosedLoopThroughputTest {

  private static Throughput run(int callers, int lingerMs, int putsPerSecond, int microsEach) {
    S3Config config =
        TestConfig.of(
            "linger = %s ms, max-puts-per-second = %s".formatted(lingerMs, putsPerSecond));
    return new ClosedLoopSimulation(config, Duration.ofNanos(microsEach * 1_000L)).run(callers);
  }

  /**
   * Checks the table in docs/benchmarking/results.md: the throughput of 1,024 callers at each PUT
   * rate limit.
   */
  @ParameterizedTest
  @CsvSource({"5, 5_100", "10, 10_200", "15, 15_300", "0, 20_400"})
  void thousandCallersShareOneBatch(int putsPerSecond, String commands) {
    Throughput throughput = run(1_024, 20, putsPerSecond, 3);
    int expected = Integer.parseInt(commands.replace("_", ""));
    assertThat(throughput.commands()).isBetween(expected * 0.98, expected * 1.02);
    assertThat(throughput.puts()).isLessThan(21.2);
  }

  /**
   * Neither the linger delay nor hedged requests may reduce the throughput that the PUT rate limit
   * allows.
   */
  @Test
  void twentyPutsPerSecondCommitTwentyThousandCommands() {
    Throughput throughput = run(1_024, 20, 20, 3);
    assertThat(throughput.commands()).isGreaterThan(20_000);
    assertThat(throughput.puts()).as("PUT rate, including one burst").isLessThan(20.04);
  }

  /**
   * Without a linger time, callers are split into groups that use separate batches, and each group
   * has to wait for the PUTs of the others.
   */
  @Test
  void zeroLingerTriplesPutsAndHalvesThroughput() {
    Throughput throughput = run(1_024, 0, 0, 3);
    assertThat(throughput.commands()).isLessThan(12_000);
    assertThat(throughput.puts()).isGreaterThan(60);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 16, 64, 256})
  void latencyIsOnePutWithFewCallers(int callers) {
    Throughput throughput = run(callers, 20, 0, 3);
    assertThat(throughput.latencyMs(callers)).isLessThan(47);
    assertThat(throughput.puts()).isLessThan(24);
  }

  @Test
  void singleCallerNeverLingers() {
    Throughput throughput = run(1, 20, 0, 3);
    Throughput withoutLinger = run(1, 0, 0, 3);
    assertThat(throughput).isEqualTo(withoutLinger);
    assertThat(throughput.puts()).isLessThan(1.05 * throughput.commands());
  }
}
