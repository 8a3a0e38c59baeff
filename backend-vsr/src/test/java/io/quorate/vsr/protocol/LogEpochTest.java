// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.EpochRuns;
import io.quorate.core.log.LogBase;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.backend.VsrBackend;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.protocol.log.Superblock;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the view by which survivors are compared, for a log that ends with op 10 of view 2. */
final class LogEpochTest {
  private static long logEpoch(long lastNormalView, @Nullable LogSummary target) {
    LogBase end = new LogBase(10, 2, new ChainHash(1, 2));
    byte[] superblock = new Superblock(9, lastNormalView, false, target).encode();
    return new VsrBackend(VsrConfig.defaults())
        .logEpoch(
            new DurableState(
                superblock, end, new EpochRuns(end), List.of(), List.of(), null, true));
  }

  private static LogSummary viewLogThrough(long op) {
    return new LogSummary(5, 2, List.of(new LogSummary.Run(6, 2)), op, null);
  }

  @Test
  void lastNormalViewCountsOnlyOnceItsLogIsStored() {
    assertThat(logEpoch(4, null)).isEqualTo(4);
    assertThat(logEpoch(4, viewLogThrough(10))).isEqualTo(4);
    assertThat(logEpoch(4, viewLogThrough(11))).isEqualTo(2);
  }

  @Test
  void snapshotFromLaterViewCounts() {
    assertThat(logEpoch(1, null)).isEqualTo(2);
  }
}
