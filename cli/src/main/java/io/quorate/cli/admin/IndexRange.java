// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.cli.support.CommandException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An inclusive range of command indexes, as passed to {@code --commands}. */
record IndexRange(long from, long to) {
  private static final Pattern FORMAT = Pattern.compile("([0-9]{1,18})(?:\\.\\.([0-9]{1,18}))?");

  /** Parses {@code FROM..TO} or a single index. */
  static IndexRange parse(String text) {
    Matcher matcher = FORMAT.matcher(text.strip());
    if (matcher.matches()) {
      long from = Long.parseLong(matcher.group(1));
      long to = matcher.group(2) == null ? from : Long.parseLong(matcher.group(2));
      if (from <= to) {
        return new IndexRange(from, to);
      }
    }
    throw CommandException.usageError(
        "--commands must be an index or an ascending range such as 4700..4711, was \""
            + text
            + "\"");
  }
}
