// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads user-supplied text files, such as those saved by editors, shells and spreadsheets. Supports
 * UTF-8, UTF-16 with or without a byte-order mark, and UTF-32 with one. Invalid input is rejected
 * with its line number; characters are never silently replaced.
 */
public final class TextFiles {
  private static final DataSize DEFAULT_LIMIT = DataSize.ofMebibytes(64);

  private TextFiles() {}

  /**
   * Reads a file of at most 64 MiB into a string and normalizes line endings to {@code \n}.
   *
   * @throws ConfigurationException if the file is too large, is not text, or its encoding is not
   *     recognized
   * @throws IOException if the file does not exist or cannot be read
   */
  public static String read(Path file) throws IOException {
    return read(file, DEFAULT_LIMIT);
  }

  /** Like {@link #read(Path)}, with a custom size limit. */
  public static String read(Path file, DataSize limit) throws IOException {
    return decode(readBytes(file, limit), file.toString());
  }

  /**
   * Reads a file or a pipe without decoding it.
   *
   * @throws ConfigurationException if the content exceeds the limit
   */
  public static byte[] readBytes(Path file, DataSize limit) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory");
    }
    // Limit the read in addition to checking the size, because a pipe reports a size of zero.
    if (Files.size(file) <= limit.bytes()) {
      try (InputStream in = Files.newInputStream(file)) {
        byte[] content = in.readNBytes(limit.toIntBytes());
        if (in.read() < 0) {
          return content;
        }
      }
    }
    throw new ConfigurationException(
        file + " is too large (limit: " + limit + "). Check that it is the right file");
  }

  /**
   * Opens a reader for the content of a file, preserving line endings.
   *
   * @param name the name of the file, for error messages
   */
  public static Reader open(byte[] content, String name) throws IOException {
    return open(new ByteArrayInputStream(content), name, null, "save the file as UTF-8");
  }

  /**
   * Decodes the content of a file and normalizes line endings to {@code \n}.
   *
   * @param name the name of the file, for error messages
   * @throws ConfigurationException if the content is not text or its encoding is not recognized
   */
  public static String decode(byte[] content, String name) throws IOException {
    try (Reader reader = open(content, name)) {
      StringWriter text = new StringWriter();
      reader.transferTo(text);
      return text.toString().replace("\r\n", "\n").replace('\r', '\n');
    }
  }

  /**
   * Opens a reader for text of any length, preserving line endings. The reader throws {@link
   * ConfigurationException} on invalid input.
   *
   * @param in the input, which is closed with the reader
   * @param name the name of the input, for error messages
   * @param encoding the encoding to use without a byte-order mark, or null to detect UTF-8 or
   *     UTF-16
   * @param advice the suggested fix to include in encoding errors
   */
  public static Reader open(InputStream in, String name, @Nullable Charset encoding, String advice)
      throws IOException {
    byte[] start = in.readNBytes(4);
    rejectArchives(start, name);
    ByteOrderMark mark = ByteOrderMark.of(start);
    Charset charset = mark.charset();
    if (mark.bytes() == 0 && encoding != null) {
      charset = encoding;
    }
    return new StrictCharsetReader(in, start, mark.bytes(), charset, name, advice);
  }

  private static void rejectArchives(byte[] start, String name) {
    if (startsWith(start, 0x1F, 0x8B)) {
      throw new ConfigurationException(name + " is compressed with gzip. Decompress it first");
    }
    if (startsWith(start, 'P', 'K', 3, 4)) {
      throw new ConfigurationException(
          name + " is a zip archive or a spreadsheet. Unpack it, or export it as CSV");
    }
  }

  private static boolean startsWith(byte[] start, int... bytes) {
    if (start.length < bytes.length) {
      return false;
    }
    for (int i = 0; i < bytes.length; i++) {
      if ((start[i] & 0xFF) != bytes[i]) {
        return false;
      }
    }
    return true;
  }

  /** The detected encoding and the length of the byte-order mark. */
  private record ByteOrderMark(Charset charset, int bytes) {
    static ByteOrderMark of(byte[] start) {
      if (startsWith(start, 0xEF, 0xBB, 0xBF)) {
        return new ByteOrderMark(StandardCharsets.UTF_8, 3);
      }
      if (startsWith(start, 0xFF, 0xFE, 0, 0)) {
        return new ByteOrderMark(Charset.forName("UTF-32LE"), 4);
      }
      if (startsWith(start, 0, 0, 0xFE, 0xFF)) {
        return new ByteOrderMark(Charset.forName("UTF-32BE"), 4);
      }
      if (startsWith(start, 0xFF, 0xFE)) {
        return new ByteOrderMark(StandardCharsets.UTF_16LE, 2);
      }
      if (startsWith(start, 0xFE, 0xFF)) {
        return new ByteOrderMark(StandardCharsets.UTF_16BE, 2);
      }
      // Text contains no NUL characters, so a zero byte here is half of a UTF-16 code unit.
      if (start.length >= 2 && start[0] != 0 && start[1] == 0) {
        return new ByteOrderMark(StandardCharsets.UTF_16LE, 0);
      }
      if (start.length >= 2 && start[0] == 0 && start[1] != 0) {
        return new ByteOrderMark(StandardCharsets.UTF_16BE, 0);
      }
      return new ByteOrderMark(StandardCharsets.UTF_8, 0);
    }
  }
}
