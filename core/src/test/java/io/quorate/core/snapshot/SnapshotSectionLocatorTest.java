// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.core.log.ChainHash;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that a reader that skips the state machine's section still finds the next section and
 * still detects corruption.
 */
class SnapshotSectionLocatorTest {
  private long chunkBytes;

  @ParameterizedTest
  @CsvSource({"0,0", "1048576,1", "4194303,0", "4194304,65536", "4194305,65537", "16777216,0"})
  void bytesReadDoNotGrowWithTheState(int stateBytes, int outboxBytes) throws IOException {
    byte[] bytes = write(stateBytes, outboxBytes);
    var in = new ByteArrayInputStream(bytes);

    assertThat(skipState(open(bytes, in))).isEqualTo(outboxBytes);
    assertThat(bytes.length - in.available() + chunkBytes).isLessThan(1_200_000);
  }

  @Test
  void detectsCorruptionInStateLengthAndLaterBytes() throws IOException {
    byte[] bytes = write(2 << 20, 5);
    for (int back = 1; back <= 8 + SnapshotOutput.sectionBytes(5) + 4; back++) {
      bytes[bytes.length - back] ^= 1;
      SnapshotInput snapshot = open(bytes, new ByteArrayInputStream(bytes));
      assertThatThrownBy(() -> skipState(snapshot)).isInstanceOf(CorruptSnapshot.class);
      bytes[bytes.length - back] ^= 1;
    }
  }

  @Test
  void reportsDamageThatTheStateMachineIgnored() throws IOException {
    byte[] bytes = write(4 << 20, 0);
    bytes[1000] ^= 1;
    InputStream state =
        open(bytes, new ByteArrayInputStream(bytes)).openSection(SnapshotSection.STATE);

    assertThatThrownBy(state::read).isInstanceOf(CorruptSnapshot.class);
    assertThatThrownBy(state::close).isInstanceOf(CorruptSnapshot.class);
  }

  /**
   * Skips the state section, reads the rest of the snapshot, and returns the size of its timers and
   * effects section.
   */
  private static int skipState(SnapshotInput snapshot) throws IOException {
    snapshot.openSection(SnapshotSection.STATE).close();
    int length = 0;
    if (snapshot.has(SnapshotSection.OUTBOX)) {
      try (InputStream outbox = snapshot.openSection(SnapshotSection.OUTBOX)) {
        length = outbox.readAllBytes().length;
      }
    }
    snapshot.finish();
    return length;
  }

  private SnapshotInput open(byte[] bytes, InputStream in) throws IOException {
    SnapshotSectionLocator.Chunks chunks =
        (offset, length) -> {
          chunkBytes += length;
          return Arrays.copyOfRange(bytes, (int) offset, (int) offset + length);
        };
    var snapshot = new SnapshotInput(in, new SnapshotSectionLocator(bytes.length, chunks), true);
    snapshot.openSection(SnapshotSection.SESSIONS).close();
    return snapshot;
  }

  private static byte[] write(int stateBytes, int outboxBytes) throws IOException {
    var header =
        new SnapshotHeader(GroupId.of("g"), "m", 1, 1, 1, new ChainHash(1, 2), 1, 0, new byte[0]);
    var out = new ByteArrayOutputStream();
    var snapshot =
        new SnapshotOutput(
            out, header, outboxBytes > 0 ? SnapshotSection.OUTBOX : SnapshotSection.STATE);
    snapshot.openSection(SnapshotSection.SESSIONS).close();
    try (OutputStream state = snapshot.openSection(SnapshotSection.STATE)) {
      state.write(new byte[stateBytes]);
    }
    if (outboxBytes > 0) {
      try (OutputStream outbox = snapshot.openSection(SnapshotSection.OUTBOX)) {
        outbox.write(new byte[outboxBytes]);
      }
    }
    snapshot.finish();
    return out.toByteArray();
  }
}
