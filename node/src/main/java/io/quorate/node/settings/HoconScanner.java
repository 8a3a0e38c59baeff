// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.settings;

import io.quorate.node.config.ConfigurationException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the includes and repeated keys in HOCON text. Typesafe Config resolves both while parsing,
 * and does not expose its syntax tree. This class tolerates syntax errors, and leaves them to the
 * parser.
 */
final class HoconScanner {
  /** Limits nesting, because the parser is recursive and each level stores its whole path. */
  private static final int DEPTH_MAX = 128;

  private static final Pattern TOKEN =
      Pattern.compile(
          String.join(
              "|",
              "(?<comment>(?:#|//)[^\\n]*+)",
              "\"{3}(?s:.*?)\"{3,}", // multi-line string
              "\"(?:[^\"\\\\\\n]++|\\\\.)*+\"", // quoted string
              "\\$\\{[^}\\n]*+}", // substitution
              "\\+=|[\\w.-]++|\\n|[^\\s\\h\\uFEFF]"));

  /**
   * An include statement.
   *
   * @param prefix the path of the enclosing section with a trailing dot, or empty at the top level
   * @param target the text after the keyword, such as {@code file("a.conf")}
   */
  record Include(String prefix, String target, int line) {}

  /**
   * An assignment of a value to a key. {@code prefix} is the path of the enclosing section with a
   * trailing dot, or empty at the top level.
   */
  record Assignment(String prefix, String key, String value, int line) {
    String path() {
      return prefix + key;
    }
  }

  /** Two assignments to one key within the same pair of braces. */
  record Duplicate(Assignment first, Assignment second) {}

  private record Token(String text, int line) {}

  private record Block(String prefix, Map<String, Assignment> assignments) {}

  private final String name;
  private final Deque<Token> tokens = new ArrayDeque<>();
  private final Deque<Block> blocks = new ArrayDeque<>();
  private final List<Include> includes = new ArrayList<>();
  private final List<Duplicate> duplicates = new ArrayList<>();

  /**
   * Scans text whose top-level keys are below the given prefix.
   *
   * @param name the name of the text, for error messages
   * @throws ConfigurationException if sections, lists or keys are nested too deeply
   */
  HoconScanner(String text, String prefix, String name) {
    this.name = name;
    tokenize(text);
    blocks.push(new Block(prefix, new HashMap<>()));
    while (!tokens.isEmpty() && !blocks.isEmpty()) {
      if (accept("}")) {
        blocks.pop();
      } else if (!accept("\n") && !accept(",")) {
        scanField(blocks.element());
      }
    }
  }

  List<Include> includes() {
    return includes;
  }

  List<Duplicate> duplicates() {
    return duplicates;
  }

  private void tokenize(String text) {
    int line = 1;
    int depth = 0;
    for (Matcher matcher = TOKEN.matcher(text); matcher.find(); ) {
      if (matcher.group("comment") == null) {
        depth +=
            switch (matcher.group()) {
              case "{", "[" -> 1;
              case "}", "]" -> -1;
              default -> 0;
            };
        checkDepth(depth, line);
        tokens.add(new Token(matcher.group(), line));
        line += (int) matcher.group().chars().filter(c -> c == '\n').count();
      }
    }
  }

  private void checkDepth(long depth, int line) {
    if (depth > DEPTH_MAX) {
      throw new ConfigurationException(
          "%s, line %s is nested more than %s levels deep. Check that it is the right file"
              .formatted(name, line, DEPTH_MAX));
    }
  }

  private void scanField(Block block) {
    int line = tokens.element().line();
    if (accept("include")) {
      String opening = readUntil(token -> token.startsWith("\"")).replace("\n", "");
      includes.add(new Include(block.prefix(), opening + readUntil(HoconScanner::endsValue), line));
      return;
    }
    String key = readUntil(HoconScanner::endsKey).replace("\"", "");
    checkDepth((block.prefix() + key).chars().filter(c -> c == '.').count(), line);
    skipNewlines();
    boolean assigns = accept("=") || accept(":");
    skipNewlines();
    String value = readUntil(HoconScanner::endsValue);
    if (accept("{")) {
      blocks.push(new Block(block.prefix() + (key.isEmpty() ? "" : key + "."), new HashMap<>()));
    } else if (assigns && !value.contains("${")) {
      // Check only values without substitutions for duplicates, because a substitution may be
      // optional or may extend the earlier value.
      Assignment assignment = new Assignment(block.prefix(), key, value, line);
      Assignment earlier = block.assignments().put(key, assignment);
      if (earlier != null) {
        duplicates.add(new Duplicate(earlier, assignment));
      }
    }
  }

  /** Concatenates tokens up to the first terminator that is not inside a list. */
  private String readUntil(Predicate<String> terminator) {
    StringBuilder text = new StringBuilder();
    int depth = 0;
    while (!tokens.isEmpty() && (depth > 0 || !terminator.test(tokens.element().text()))) {
      String token = tokens.remove().text();
      if (token.equals("[")) {
        depth++;
      } else if (token.equals("]")) {
        depth--;
      }
      text.append(token);
    }
    return text.toString();
  }

  private static boolean endsKey(String token) {
    return token.equals("=") || token.equals(":") || endsValue(token);
  }

  private static boolean endsValue(String token) {
    return token.equals("\n") || token.equals(",") || token.equals("{") || token.equals("}");
  }

  private void skipNewlines() {
    while (nextIs("\n")) {
      tokens.remove();
    }
  }

  private boolean accept(String text) {
    boolean found = nextIs(text);
    if (found) {
      tokens.remove();
    }
    return found;
  }

  private boolean nextIs(String text) {
    return !tokens.isEmpty() && tokens.element().text().equals(text);
  }
}
