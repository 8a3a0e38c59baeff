// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

/** Tests how tables and text are fitted into a line width. */
class LineWidthTest {
  private static String table(int width) {
    Table table = new Table("NODE", "ADDRESS", "ROLE");
    table.add("n1", "long-host:1", "leader");
    StringWriter out = new StringWriter();
    table.print(new PrintWriter(out), width);
    return out.toString();
  }

  @Test
  void splitsATableOnlyIfItIsTooWide() {
    assertThat(table(25).lines())
        .containsExactly("NODE  ADDRESS      ROLE", "n1    long-host:1  leader");
    assertThat(table(24).lines())
        .containsExactly("NODE  ADDRESS", "n1    long-host:1", "", "NODE  ROLE", "n1    leader");
    assertThat(table(1)).isEqualTo(table(24));
  }

  @Test
  void wrapsTextWithoutSplittingWords() {
    assertThat(FormatUtils.wrap("n1  ", "disk full at /a/very/long/path", 13))
        .containsExactly("n1  disk full", "      at", "      /a/very/long/path");
  }
}
