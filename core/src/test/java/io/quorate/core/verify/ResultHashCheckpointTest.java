// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.log.Bytes;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Checksums;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ResultHashCheckpointTest {
  private static final AppliedPosition END =
      new AppliedPosition(2, 3, new ChainHash(4, 5), 6, new StateDigest(1, 4, -7));
  private static final ResultHashCheckpoint RECORD =
      new ResultHashCheckpoint(
          8, END, List.of(new ResultHashSample(0, 0), new ResultHashSample(6, -9)));

  @Test
  void encodingRoundTrips() {
    assertThat(RECORD.encode()).asString(StandardCharsets.ISO_8859_1).startsWith("results1");
    assertThat(ResultHashCheckpoint.decode(RECORD.encode())).isEqualTo(RECORD);
  }

  @Test
  void readsTheFormatOfEarlierReleasesWithAnIncomparableVersion() {
    byte[] old = Arrays.copyOf(RECORD.encode(), 80 + 2 * 12);
    Bytes.putInt(old, 12, 8);
    Bytes.putInt(old, 8, Checksums.crc32c(Arrays.copyOfRange(old, 12, old.length)));

    assertThat(ResultHashCheckpoint.decode(old))
        .isEqualTo(new ResultHashCheckpoint(-8, END, RECORD.samples()));
  }

  @Test
  void damagedAndTruncatedBytesAreIgnored() {
    for (int i = 0; i < RECORD.encode().length; i++) {
      byte[] bytes = RECORD.encode();
      assertThat(ResultHashCheckpoint.decode(Arrays.copyOf(bytes, i))).isNull();
      bytes[i] = (byte) ~bytes[i];
      assertThat(ResultHashCheckpoint.decode(bytes)).isNull();
    }
  }

  /**
   * An encoded record must be longer than 76 bytes, because earlier releases interpret a payload of
   * up to that size as a digest and ignore longer ones.
   */
  @Test
  void encodingIsLongerThanLegacyDigest() {
    assertThat(new ResultHashCheckpoint(1, END, List.of()).encode()).hasSizeGreaterThan(76);
  }
}
