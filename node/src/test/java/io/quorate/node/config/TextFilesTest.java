// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.apache.commons.io.IOUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextFilesTest {
  private static final Charset LEGACY = Charset.forName("windows-1252");

  @TempDir private Path directory;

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

  @ParameterizedTest
  @ValueSource(strings = {"4bf66c6e", "61c3", "fffe6100d8", "61006200", "1f8b0800"})
  void rejectsInvalidAndTruncatedCharactersAndBinaryData(String hex) throws IOException {
    Path file = Files.write(directory.resolve("input"), HexFormat.of().parseHex(hex));

    assertThatThrownBy(() -> TextFiles.read(file, DataSize.ofKibibytes(1)))
        .hasMessage(file + " is not UTF-8 text. Save it as UTF-8");
  }

  private static String read(byte[] bytes, Charset encoding) throws IOException {
    try (Reader reader = TextFiles.open(new ByteArrayInputStream(bytes), encoding)) {
      return IOUtils.toString(reader);
    }
  }
}
