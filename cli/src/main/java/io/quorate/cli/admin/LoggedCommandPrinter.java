// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.core.apply.LoggedCommand;
import java.io.PrintWriter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.Consumer;

/** Prints logged commands as a table. Rows are streamed, because there may be very many. */
final class LoggedCommandPrinter implements Consumer<LoggedCommand> {
  private static final int PREVIEW_BYTES = 64;
  private static final String ROW = "%-8s  %-15s  %-8s  %-8s  %-7s  %-17s  %s%n";

  private final PrintWriter out;
  private boolean hasHeadings;

  LoggedCommandPrinter(PrintWriter out) {
    this.out = out;
  }

  @Override
  public void accept(LoggedCommand command) {
    if (!hasHeadings) {
      out.printf(
          Locale.ROOT, ROW, "INDEX", "KIND", "SESSION", "SEQUENCE", "BYTES", "ID", "PAYLOAD");
      hasHeadings = true;
    }
    boolean inSession = command.session() != 0;
    out.printf(
        Locale.ROOT,
        ROW,
        command.index(),
        command.type().replace(' ', '-'),
        inSession ? command.session() : "-",
        inSession ? command.sequence() : "-",
        command.payload().length,
        command.id(),
        preview(command.payload()));
  }

  /**
   * Returns the first bytes of a payload as printable ASCII, so that it cannot inject terminal
   * escape sequences.
   */
  static String preview(byte[] payload) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < Math.min(payload.length, PREVIEW_BYTES); i++) {
      byte value = payload[i];
      if (value == '\\') {
        text.append("\\\\");
      } else if (value >= ' ' && value <= '~') {
        text.append((char) value);
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits(value));
      }
    }
    return payload.length > PREVIEW_BYTES ? text + "..." : text.toString();
  }
}
