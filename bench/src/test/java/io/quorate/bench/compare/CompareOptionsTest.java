// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bench.compare.BenchmarkRunConfig.Durability;
import io.quorate.bench.compare.BenchmarkRunConfig.Layout;
import io.quorate.bench.compare.CompareOptions.Fault;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CompareOptionsTest {
  private static CompareOptions options(
      List<String> contenders, Fault fault, BenchmarkRunConfig mode) {
    return OptionsBuilder.of(contenders.toArray(String[]::new)).fault(fault).mode(mode).options();
  }

  private static void assertRefused(
      List<String> contenders, Fault fault, BenchmarkRunConfig mode, String... words) {
    assertThatThrownBy(() -> options(contenders, fault, mode))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(words);
  }

  @Test
  void pauseRequiresProcessLayout() {
    assertRefused(
        List.of("raft"),
        Fault.PAUSE_LEADER,
        BenchmarkRunConfig.DEFAULT,
        "pause-leader",
        "--layout process");
    assertThat(
            options(
                    List.of("raft"),
                    Fault.PAUSE_LEADER,
                    new BenchmarkRunConfig(Layout.PROCESS, Durability.FSYNC, "local"))
                .fault())
        .isEqualTo(Fault.PAUSE_LEADER);
  }

  @Test
  void rejectsPartitionOfOtherLibraries() {
    assertRefused(
        List.of("raft", "jraft"),
        Fault.PARTITION_LEADER,
        BenchmarkRunConfig.DEFAULT,
        "partition-leader",
        "jraft",
        "network namespaces");
  }

  @Test
  void diskStallRequiresQuorateDiskBackend() {
    assertRefused(
        List.of("raft", "aeron"),
        Fault.STALL_DISK,
        BenchmarkRunConfig.DEFAULT,
        "stall-disk is not supported for aeron",
        "cannot be intercepted");
    assertRefused(
        List.of("vsr", "s3"),
        Fault.STALL_DISK,
        BenchmarkRunConfig.DEFAULT,
        "stall-disk",
        "--backends raft,vsr");
  }

  @Test
  void throttlingRequiresEmbeddedStore() {
    assertRefused(
        List.of("raft", "s3"), Fault.S3_503, BenchmarkRunConfig.DEFAULT, "s3-503", "--backends s3");
  }

  @Test
  void otherLibrariesRequireLinearizableReads() {
    assertRefused(
        List.of("ratis"),
        Fault.NONE,
        new BenchmarkRunConfig(Layout.LOCAL, Durability.FSYNC, "bounded:10"),
        "--consistency",
        "ratis");
  }

  @Test
  void rejectsOsDurabilityForS3() {
    assertRefused(
        List.of("s3"),
        Fault.NONE,
        new BenchmarkRunConfig(Layout.LOCAL, Durability.OS, "linearizable"),
        "--durability os",
        "s3");
  }

  @Test
  void validatesReadConsistency() {
    assertThatThrownBy(() -> new BenchmarkRunConfig(Layout.LOCAL, Durability.FSYNC, "bounded:soon"))
        .hasMessageContainingAll("--consistency", "bounded:100", "bounded:soon");
    assertThat(
            new BenchmarkRunConfig(Layout.LOCAL, Durability.FSYNC, "lease").readsAreLinearizable())
        .isTrue();
    assertThat(
            new BenchmarkRunConfig(Layout.LOCAL, Durability.FSYNC, "local").readsAreLinearizable())
        .isFalse();
  }

  @Test
  void automaticWarmUpRoundRunsAtFullSpeed() {
    OptionsBuilder builder =
        OptionsBuilder.of("raft").ratePerSecond(10).roundTrip(Duration.ofMillis(60));
    assertThat(builder.options().hasWarmUpRound()).isFalse();

    CompareOptions automatic = builder.autoWarmup().options();
    assertThat(automatic.hasWarmUpRound()).isTrue();
    assertThat(automatic.forWarmUpRound().ratePerSecond()).isZero();
    assertThat(automatic.forWarmUpRound().deployment().roundTrip())
        .isPositive()
        .isLessThan(Duration.ofMillis(1));
  }
}
