// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextFilesTest {
  private static final Charset LEGACY = Charset.forName("windows-1252");

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void byteOrderMarkOverridesEncoding(String encoding) throws IOException {
    String text = "Grüße, 👩‍🔬\r\n".repeat(20_000);

    assertThat(read(("\uFEFF" + text).getBytes(Charset.forName(encoding)), LEGACY)).isEqualTo(text);
  }

  @Test
  void usesGivenEncoding() throws IOException {
    assertThat(read("Grüße".getBytes(LEGACY), LEGACY)).isEqualTo("Grüße");
  }

  @Test
  void reportsLineOfInvalidCharacter() {
    byte[] text = ("ok\n".repeat(100_000) + "to Grüße\n").getBytes(LEGACY);

    assertThatThrownBy(() -> read(text, null))
        .hasMessage("F, line 100001 is not UTF-8 (in windows-1252 it reads \"Grüße\"): fix it");
  }

  @Test
  void rejectsTruncatedCharacter() {
    byte[] text = {'a', '\r', '\n', 'b', '\r', (byte) 0xC3};

    assertThatThrownBy(() -> read(text, null)).hasMessageStartingWith("F, line 3 is not UTF-8");
  }

  @Test
  void rejectsBinaryFiles() {
    assertThatThrownBy(() -> read(new byte[] {0x1F, (byte) 0x8B, 8, 0}, null))
        .hasMessage("F is compressed with gzip. Decompress it first");
    assertThatThrownBy(() -> read(new byte[] {'P', 'K', 3, 4}, null))
        .hasMessageStartingWith("F is a zip archive or a spreadsheet");
    assertThatThrownBy(() -> read("ab\nc\0".getBytes(StandardCharsets.UTF_8), null))
        .hasMessageStartingWith("F, line 2 contains a NUL byte");
  }

  private static String read(byte[] bytes, @Nullable Charset encoding) throws IOException {
    try (Reader reader = TextFiles.open(new ByteArrayInputStream(bytes), "F", encoding, "fix it")) {
      StringWriter text = new StringWriter();
      reader.transferTo(text);
      return text.toString();
    }
  }
}
