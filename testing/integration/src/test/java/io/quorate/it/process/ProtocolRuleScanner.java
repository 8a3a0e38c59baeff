// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static java.util.stream.Collectors.toSet;

import io.quorate.sim.mutant.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds protocol rules in the documentation and in the code. A rule is documented as a third-level
 * heading, followed by its reason and tests. Code cites it with {@code Rule:} and its name, which
 * ends at the next punctuation mark.
 */
final class ProtocolRuleScanner {
  private static final Pattern RULE =
      Pattern.compile("^### (.+)\n((?:(?!#).*\n)+)", Pattern.MULTILINE);
  private static final Pattern CITATION = Pattern.compile("\\b[Rr]ule: ([A-Z][^.;:,()\"\n]+)");
  private static final Pattern LEFT_OUT = Pattern.compile("\\bKeeps\\(\"([^\"(]+)\"\\)");
  private static final Pattern TEST = Pattern.compile("`(\\w+Test)(?:\\.(\\w+))?`");
  private static final Pattern NEXT_LINE_OF_COMMENT = Pattern.compile("\n *(?:\\*(?!/)|//) ?");
  private static final Pattern NEXT_PART_OF_TEXT = Pattern.compile("\"\\s*\\+\\s*\"");

  private final Path root;
  private final Map<String, String> sources = new TreeMap<>();

  /** Loads all Java sources in the repository. */
  ProtocolRuleScanner(Path root) throws IOException {
    this.root = root;
    for (Path module : SourceTree.modules()) {
      if (Files.isDirectory(module.resolve("src"))) {
        try (Stream<Path> files = Files.walk(module.resolve("src"))) {
          for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
            String name = root.relativize(file).toString().replace('\\', '/');
            sources.put(name, Files.readString(file));
          }
        }
      }
    }
  }

  /** Returns the Markdown text of a protocol's documentation page. */
  String page(String protocol) throws IOException {
    return Files.readString(root.resolve("docs/protocol/" + protocol + ".md"));
  }

  /** Returns the description of each rule on a page, keyed by rule name. */
  static Map<String, String> rules(String page) {
    Map<String, String> rules = new LinkedHashMap<>();
    RULE.matcher(page).results().forEach(rule -> rules.put(rule.group(1), rule.group(2)));
    return rules;
  }

  /** Maps each rule cited under a directory to one file that cites it. */
  Map<String, String> citedIn(String folder) {
    Map<String, String> cited = new TreeMap<>();
    sources.forEach((name, source) -> {
      if (name.startsWith(folder)) {
        String comments = NEXT_LINE_OF_COMMENT.matcher(source).replaceAll(" ");
        String text = NEXT_PART_OF_TEXT.matcher(comments).replaceAll("");
        CITATION.matcher(text).results().forEach(rule -> cited.put(rule.group(1).strip(), name));
      }
    });
    return cited;
  }

  /**
   * Returns the rules that a protocol's TLA+ model can disable, or none if it has no model. Names
   * with parentheses refer to sections of a paper and are skipped.
   */
  Set<String> rulesDisabledByModel(String protocol) throws IOException {
    String name = protocol.substring(0, 1).toUpperCase(Locale.ROOT) + protocol.substring(1);
    Path file = root.resolve("docs/protocol/models/" + name + ".tla");
    String model = Files.exists(file) ? Files.readString(file) : "";
    return LEFT_OUT.matcher(model).results().map(rule -> rule.group(1)).collect(toSet());
  }

  /** Returns true if the text mentions a test class or method in backticks. */
  static boolean mentionsTests(String text) {
    return TEST.matcher(text).find();
  }

  /** Returns the tests that the text mentions but that do not exist. */
  List<String> missingTests(String text) {
    return TEST.matcher(text)
        .results()
        .filter(test -> !exists(test.group(1), test.group(2)))
        .map(MatchResult::group)
        .toList();
  }

  /** Returns true if the test exists. Its method may be inherited from a shared contract test. */
  private boolean exists(String test, String method) {
    String file = "/" + test + ".java";
    return sources.keySet().stream().anyMatch(name -> name.endsWith(file))
        && (method == null
            || sources.entrySet().stream()
                .filter(each ->
                    each.getKey().endsWith(file) || each.getKey().startsWith("testing/contracts/"))
                .anyMatch(each -> each.getValue().contains("void " + method + "(")));
  }
}
