// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs randomized tests of the protocol core without the runtime. The simulator tests cover both
 * together.
 */
class ProtocolFuzzerTest {
  private static final long FIRST = Long.getLong("s3.seed", 1);
  private static final long SEEDS = Long.getLong("s3.seeds", 25);

  @Test
  @Tag("full")
  void replicasCommitTheSameLog() {
    run(FIRST, SEEDS);
  }

  @Test
  @Tag("slow")
  void replicasCommitTheSameLogForManySeeds() {
    run(FIRST + SEEDS, 20 * SEEDS);
  }

  private static void run(long first, long seeds) {
    long acknowledged = 0;
    long epochs = 0;
    long installs = 0;
    long refused = 0;
    long reads = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      ProtocolFuzzer fuzzer = new ProtocolFuzzer(seed);
      try {
        fuzzer.run();
      } catch (RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
      acknowledged += fuzzer.acknowledged;
      epochs += fuzzer.epochs;
      installs += fuzzer.installs;
      refused += fuzzer.notCommitted;
      reads += fuzzer.readsServed;
    }
    // Check that the runs exercised takeovers, snapshots, rejections and reads.
    assertThat(acknowledged).isGreaterThan(seeds * 50);
    assertThat(epochs).isGreaterThan(seeds * 2);
    assertThat(installs).isPositive();
    assertThat(refused).isPositive();
    assertThat(reads).isGreaterThan(seeds * 10);
  }
}
