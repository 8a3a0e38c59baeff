// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A shell command that appears in the documentation.
 *
 * @param section the page and the heading above the command
 */
public record DocumentedCommand(String section, String text) {
  private static final String START =
      "(?:\\./quorate |mvn |build/install\\b|samples/[\\w-]+/run\\.sh\\b)";

  /**
   * Matches a command in a code block, in a comment or in an inline code span. A trailing comment
   * is not part of the command.
   */
  private static final Pattern COMMAND =
      Pattern.compile("^[ #$]*(" + START + ".*?)(?: {2,}.*| #.*)?$|`(" + START + "[^`]*)`");

  /** Returns the commands of a document in the order in which they appear. */
  public static List<DocumentedCommand> in(String document) {
    return parse(document, DocumentationFiles.read(document));
  }

  static List<DocumentedCommand> parse(String document, String content) {
    List<DocumentedCommand> commands = new ArrayList<>();
    String section = document;
    boolean inCodeBlock = false;
    for (String line : content.lines().toList()) {
      if (line.strip().startsWith("```")) {
        inCodeBlock = !inCodeBlock;
      } else if (!inCodeBlock && document.endsWith(".md") && line.startsWith("##")) {
        section = document + ", " + line.replaceFirst("#+ ", "");
      }
      Matcher matcher = COMMAND.matcher(line);
      while (matcher.find()) {
        String text = matcher.group(1) != null ? matcher.group(1) : matcher.group(2);
        commands.add(new DocumentedCommand(section, text));
      }
    }
    return commands;
  }

  @Override
  public String toString() {
    return section + ": " + text;
  }
}
