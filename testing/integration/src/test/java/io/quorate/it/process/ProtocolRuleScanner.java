// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import io.quorate.sim.mutant.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds protocol rules in the documentation and in the code. A rule is documented as a third-level
 * heading, followed by its reason. Code cites it with {@code Rule:} and its name, which ends at the
 * next punctuation mark. Each backend lists the tests of its rules in {@code src/test/rules.txt}.
 */
final class ProtocolRuleScanner {
  /** The page of the quorum protocols. A rule there may start with "*Raft and Paxos only.*". */
  static final String SHARED_PAGE = "shared-rules";

  private static final Pattern RULE =
      Pattern.compile("^### (.+)\n((?:(?!#).*\n)+)", Pattern.MULTILINE);
  private static final Pattern SCOPE = Pattern.compile("\\*(.+?)(?: only)?\\.\\*");
  private static final Pattern CITATION = Pattern.compile("\\b[Rr]ule: ([A-Z][^.;:,()\"\n]+)");
  private static final Pattern LEFT_OUT = Pattern.compile("\\bKeeps\\(\"([^\"(]+)\"\\)");
  private static final Pattern TEST = Pattern.compile("`(\\w+Test)(?:\\.(\\w+))?`");
  private static final Pattern NEXT_LINE_OF_COMMENT = Pattern.compile("\n *(?:\\*(?!/)|//) ?");
  private static final Pattern NEXT_PART_OF_TEXT = Pattern.compile("\"\\s*\\+\\s*\"");

  private final Path root;
  private final Map<String, String> sources = new TreeMap<>();

  /** Loads all Java sources and scenario files in the repository. */
  ProtocolRuleScanner(Path root) throws IOException {
    this.root = root;
    for (Path module : SourceTree.modules()) {
      if (Files.isDirectory(module.resolve("src"))) {
        try (Stream<Path> files = Files.walk(module.resolve("src"))) {
          for (Path file : files.filter(ProtocolRuleScanner::isSource).toList()) {
            String name = root.relativize(file).toString().replace('\\', '/');
            sources.put(name, Files.readString(file));
          }
        }
      }
    }
  }

  private static boolean isSource(Path file) {
    return file.toString().replace('\\', '/').matches(".*(\\.java|/resources/scenarios/.*\\.txt)");
  }

  /** Returns the Markdown text of a page in {@code docs/protocol}. */
  String page(String name) throws IOException {
    return Files.readString(root.resolve("docs/protocol/" + name + ".md"));
  }

  /** Returns the description of each rule on a page, keyed by rule name. */
  Map<String, String> rulesOnPage(String name) throws IOException {
    return RULE.matcher(page(name))
        .results()
        .collect(toMap(rule -> rule.group(1), rule -> rule.group(2)));
  }

  /**
   * Returns the descriptions of a protocol's own rules and of the shared rules that apply to it.
   */
  Map<String, String> rules(String protocol) throws IOException {
    Map<String, String> rules = new TreeMap<>(rulesOnPage(protocol));
    rulesOnPage(SHARED_PAGE)
        .forEach((rule, text) -> {
          Matcher scope = SCOPE.matcher(text);
          String protocols = scope.lookingAt() ? scope.group(1) : "Raft, VSR and Paxos";
          if (protocols.toLowerCase(Locale.ROOT).contains(protocol)) {
            rules.put(rule, text);
          }
        });
    return rules;
  }

  /** Returns the tests that a backend lists for each rule. */
  Map<String, List<String>> testsByRule(String protocol) throws IOException {
    String index = Files.readString(root.resolve("backend-" + protocol + "/src/test/rules.txt"));
    return Stream.of(index.split("\n\n"))
        .filter(block -> !block.startsWith("#"))
        .map(block -> block.lines().map(String::strip).toList())
        .collect(toMap(List::getFirst, lines -> lines.subList(1, lines.size())));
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

  /** Returns true if the name is that of an existing test class or method. */
  boolean isTest(String name) {
    Matcher test = TEST.matcher("`" + name + "`");
    return test.matches() && exists(test.group(1), test.group(2));
  }

  /** Returns the tests that the text mentions but that do not exist. */
  List<String> missingTests(String text) {
    return TEST.matcher(text)
        .results()
        .filter(test -> !exists(test.group(1), test.group(2)))
        .map(MatchResult::group)
        .toList();
  }

  /** Returns true if the test exists. It may be a scenario, or inherited from a shared contract. */
  private boolean exists(String test, String method) {
    String file = "/" + test + ".java";
    Pattern definition = Pattern.compile("(void|scenario) " + method + "\\b");
    return sources.keySet().stream().anyMatch(name -> name.endsWith(file))
        && (method == null
            || sources.entrySet().stream()
                .filter(each ->
                    each.getKey().endsWith(file)
                        || each.getKey().matches("testing/sim/.*|.*\\.txt"))
                .anyMatch(each -> definition.matcher(each.getValue()).find()));
  }
}
