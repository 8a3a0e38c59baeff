// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import java.io.PrintWriter;

/**
 * Escapes control characters other than line breaks and tabs, so that no command can pass stored or
 * remote text to a terminal as an escape sequence. JSON keeps its meaning, because it has the same
 * escape syntax.
 */
public final class EscapingWriter extends PrintWriter {
  private final PrintWriter raw;

  public EscapingWriter(PrintWriter raw) {
    super(raw, true);
    this.raw = raw;
  }

  /** Returns a writer to the same destination that does not escape, for redrawing a line. */
  public static PrintWriter raw(PrintWriter writer) {
    return writer instanceof EscapingWriter escaping ? escaping.raw : writer;
  }

  @Override
  public void write(String text, int offset, int length) {
    raw.write(FormatUtils.escapeLines(text.substring(offset, offset + length)));
  }

  @Override
  public void write(char[] text, int offset, int length) {
    write(new String(text, offset, length));
  }

  @Override
  public void write(int character) {
    write(String.valueOf((char) character));
  }
}
