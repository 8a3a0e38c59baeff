// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.StopReason;
import io.quorate.it.docs.DocumentationFiles;
import io.quorate.sim.mutant.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that every message in {@code docs/operating/errors.md} exists in the source code. */
class ErrorDocumentationTest {
  private static final Pattern MESSAGES = Pattern.compile("(?m)^\\| (`.*?) \\| ");
  private static final Pattern MESSAGE = Pattern.compile("`([^`]+)`");
  private static final String PLACEHOLDER = "<[^>]*>|…";
  private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\\n]|\\\\.)*)\"");
  private static final int SHORTEST_PIECE = 4;

  @Test
  void everyMessageIsInTheCode() throws IOException {
    String literals = literals();
    String page = DocumentationFiles.read("docs/operating/errors.md");
    List<String> unknown = new ArrayList<>();
    int messages = 0;
    for (MatchResult cell : MESSAGES.matcher(page).results().toList()) {
      for (MatchResult message : MESSAGE.matcher(cell.group(1)).results().toList()) {
        messages++;
        for (String part : message.group(1).split(PLACEHOLDER)) {
          if (!isMadeOf(part.strip(), literals)) {
            unknown.add(part);
          }
        }
      }
    }
    assertThat(unknown).isEmpty();
    assertThat(messages).isGreaterThan(40);
  }

  /** Returns true if the text can be concatenated from parts of the given string literals. */
  private static boolean isMadeOf(String text, String literals) {
    int from = 0;
    while (from < text.length()) {
      int to = text.length();
      while (to > from && !literals.contains(text.substring(from, to))) {
        to--;
      }
      if (to < text.length() && to - from < SHORTEST_PIECE) {
        return false;
      }
      from = to;
    }
    return true;
  }

  private static String literals() throws IOException {
    StringBuilder literals = new StringBuilder();
    // These labels are derived from the names of the constants.
    for (StopReason reason : StopReason.values()) {
      literals.append(reason.label()).append('\n');
    }
    for (Path file : SourceTree.javaFiles("src/main/java")) {
      String joined = Files.readString(file).replaceAll("\"\\s*\\+\\s*\"", "");
      LITERAL
          .matcher(joined)
          .results()
          .forEach(each -> literals.append(each.group(1).replace("\\\"", "\"")).append('\n'));
    }
    return literals.toString();
  }
}
