// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;

/** A reader that rejects bytes that are invalid in its encoding, and reports their line number. */
final class StrictCharsetReader extends Reader {
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int EXCERPT = 12;
  private static final Charset LEGACY = Charset.forName("windows-1252");

  private final InputStream source;
  private final CharsetDecoder decoder;
  private final String name;
  private final String advice;
  private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES);
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_BYTES).limit(0);
  private final StringBuilder recentText = new StringBuilder();
  private boolean ended;
  private long line = 1;
  private boolean afterCarriageReturn;

  /**
   * Creates a reader for a stream whose first bytes were already consumed.
   *
   * @param start the consumed bytes
   * @param skipped the length of the byte-order mark in {@code start}
   */
  StrictCharsetReader(
      InputStream source, byte[] start, int skipped, Charset charset, String name, String advice) {
    this.source = source;
    this.name = name;
    this.advice = advice;
    this.decoder =
        charset
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPORT)
            .onUnmappableCharacter(CodingErrorAction.REPORT);
    bytes.put(start, skipped, start.length - skipped).flip();
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    while (!chars.hasRemaining()) {
      if (ended && !bytes.hasRemaining()) {
        return -1;
      }
      decode();
    }
    int count = Math.min(length, chars.remaining());
    chars.get(target, offset, count);
    return count;
  }

  /**
   * Decodes more input. Any valid text before an encoding error is returned first, so that the
   * error is reported with the correct line number.
   */
  private void decode() throws IOException {
    chars.clear();
    CoderResult result = decoder.decode(bytes, chars, ended);
    chars.flip();
    if (chars.hasRemaining()) {
      trackPosition();
    } else if (result.isError()) {
      throw encodingError(result.length());
    } else if (!ended) {
      fill();
    }
  }

  private void fill() throws IOException {
    bytes.compact();
    int read = source.read(bytes.array(), bytes.position(), bytes.remaining());
    if (read < 0) {
      ended = true;
    } else {
      bytes.position(bytes.position() + read);
    }
    bytes.flip();
  }

  /** Counts lines and keeps the last few characters for error messages. */
  private void trackPosition() {
    for (int i = 0; i < chars.limit(); i++) {
      char c = chars.get(i);
      if (c == 0) {
        throw new ConfigurationException(
            name + ", line " + line + " contains a NUL byte. The file may be binary or corrupt");
      }
      if (c == '\r' || (c == '\n' && !afterCarriageReturn)) {
        line++;
      }
      afterCarriageReturn = c == '\r';
    }
    recentText.append(chars, Math.max(0, chars.limit() - EXCERPT), chars.limit());
    recentText.delete(0, Math.max(0, recentText.length() - EXCERPT));
  }

  private ConfigurationException encodingError(int length) {
    String encoding = decoder.charset().name();
    StringBuilder word = new StringBuilder(recentText);
    int start = word.length();
    while (start > 0 && isWordCharacter(word.charAt(start - 1))) {
      start--;
    }
    word.delete(0, start);
    int count = Math.min(bytes.remaining(), length + EXCERPT);
    String after = new String(bytes.array(), bytes.position(), count, LEGACY);
    for (int i = 0; i < after.length() && (i < length || isWordCharacter(after.charAt(i))); i++) {
      word.append(after.charAt(i));
    }
    return new ConfigurationException(
        name
            + ", line "
            + line
            + " is not "
            + encoding
            + (encoding.equals("UTF-8")
                ? " (in " + LEGACY.name() + " it reads \"" + word + "\")"
                : "")
            + ": "
            + advice);
  }

  private static boolean isWordCharacter(char c) {
    return Character.isLetterOrDigit(c) || c == '-' || c == '_';
  }

  @Override
  public void close() throws IOException {
    source.close();
  }
}
