// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ByteReaderTest {
  private static ByteReader<IOException> reader(ByteWriter out) {
    return new ByteReader<>(out.toBytes(), ByteReader.Errors.of("the record", IOException::new));
  }

  @Test
  void fieldsMatchGoldenBytesAndRoundTrip() throws IOException {
    ByteWriter out =
        new ByteWriter(1).putByte(255).putLong(2).putText("é").putShortText("b").putName("c");
    assertThat(out.toBytes()).asHexString().isEqualTo("FF020000000000000002000000C3A90001620163");

    var in = reader(out);
    assertThat(List.of(in.getByte(), in.getLong(), in.getText(), in.getShortText(), in.getName()))
        .isEqualTo(List.of(255, 2L, "é", "b", "c"));
    assertThat(in.remaining()).isZero();
  }

  @Test
  void rejectsImpossibleLengthsAndTrailingBytes() {
    for (int length : new int[] {-1, 2, Integer.MAX_VALUE}) {
      ByteWriter out = new ByteWriter().putInt(length).putByte(0);
      assertThatThrownBy(reader(out)::getBytes).hasMessage("the record is truncated");
      assertThatThrownBy(() -> reader(out).getCount(1))
          .hasMessageContaining("is invalid for the number of remaining bytes");
      assertThatThrownBy(reader(out)::end).hasMessage("trailing bytes after the record");
    }
  }
}
