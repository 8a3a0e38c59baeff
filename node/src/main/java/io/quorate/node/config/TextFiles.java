// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Reads the text files of users. A byte-order mark selects the encoding, and invalid bytes are
 * never replaced.
 *
 * @hidden
 */
public final class TextFiles {
  private TextFiles() {}

  /**
   * Reads a file or a pipe, by default as UTF-8, and normalizes line endings to {@code \n}.
   *
   * @throws ConfigurationException if the content exceeds the limit or cannot be decoded
   * @throws IOException if the file does not exist or cannot be read
   */
  public static String read(Path file, DataSize limit) throws IOException {
    byte[] content;
    try (InputStream in = Files.newInputStream(file)) {
      content = in.readNBytes(limit.toIntBytes() + 1);
    }
    if (content.length > limit.bytes()) {
      throw new ConfigurationException(
          file + " is too large (limit: " + limit + "). Check that it is the right file");
    }
    String notText = file + " is not UTF-8 text. Save it as UTF-8";
    try (Reader reader = open(new ByteArrayInputStream(content), StandardCharsets.UTF_8)) {
      String text = IOUtils.toString(reader);
      // UTF-16 without a byte-order mark can be valid UTF-8, with a NUL beside each letter.
      if (text.indexOf('\0') >= 0) {
        throw new ConfigurationException(notText);
      }
      return text.replace("\r\n", "\n").replace('\r', '\n');
    } catch (CharacterCodingException e) {
      throw new ConfigurationException(notText);
    }
  }

  /**
   * Opens a reader that throws {@link CharacterCodingException} on invalid bytes.
   *
   * @param in the input, which is closed with the reader
   * @param encoding the encoding of input without a byte-order mark
   */
  public static Reader open(InputStream in, Charset encoding) throws IOException {
    BOMInputStream content =
        BOMInputStream.builder()
            .setInputStream(in)
            .setByteOrderMarks(
                ByteOrderMark.UTF_8,
                ByteOrderMark.UTF_16LE,
                ByteOrderMark.UTF_16BE,
                ByteOrderMark.UTF_32LE,
                ByteOrderMark.UTF_32BE)
            .get();
    Charset charset = content.hasBOM() ? Charset.forName(content.getBOMCharsetName()) : encoding;
    return new InputStreamReader(content, charset.newDecoder());
  }
}
