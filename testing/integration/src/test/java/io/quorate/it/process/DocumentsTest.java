// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Main;
import io.quorate.it.docs.DocumentationFiles;
import io.quorate.it.docs.DocumentedCommand;
import io.quorate.sim.contract.FreePorts;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * Checks that the commands, links, tests and protocol rules mentioned in the documentation exist.
 */
class DocumentsTest {
  /** Matches a Markdown link, and captures its file and anchor. Both are optional. */
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]*)(?:#([^)]+))?\\)");

  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
  private static final Path ROOT = Path.of(System.getProperty("quorate.root"));

  /**
   * Checks that every documented command can be parsed. {@code DocumentedCommandsTest} runs the
   * commands.
   */
  @Test
  @Tag("full")
  @Tag("essential")
  void everyCommandParses() {
    List<DocumentedCommand> commands =
        DocumentationFiles.all().stream()
            .flatMap(document -> DocumentedCommand.in(document).stream())
            .filter(command -> command.text().matches("\\./quorate [^…]+"))
            .toList();
    assertThat(commands)
        .hasSizeGreaterThan(50)
        .allSatisfy(command -> {
          String arguments = command.text().substring("./quorate ".length());
          assertThat(findParseError(arguments)).as("%s", command).isEmpty();
        });
  }

  private static Optional<String> findParseError(String command) {
    String[] words = command.split("\\s+(?=(?:[^']*'[^']*')*[^']*$)");
    try {
      var _ = Main.commandLine().parseArgs(words);
    } catch (CommandLine.ParameterException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    for (String word : words) {
      if (word.startsWith("samples/") && !Files.exists(ROOT.resolve(word))) {
        return Optional.of(word + " does not exist");
      }
    }
    return Optional.empty();
  }

  @Test
  void allLinksResolve() throws IOException {
    List<String> problems = new ArrayList<>();
    int links = 0;
    for (Path document : documents()) {
      Matcher matcher = LINK.matcher(Files.readString(document));
      while (matcher.find()) {
        String target = matcher.group(1);
        if (target.contains("://")) {
          continue;
        }
        links++;
        Path file = target.isEmpty() ? document : document.resolveSibling(target);
        String place = matcher.group(2);
        if (!Files.exists(file) || place != null && !anchors(file).contains(place)) {
          problems.add(name(document) + " links to " + matcher.group());
        }
      }
    }
    assertThat(problems).isEmpty();
    assertThat(links).as("links in the documents").isGreaterThan(5);
  }

  /** Returns the anchors that GitHub generates for a document's headings. */
  private static List<String> anchors(Path document) throws IOException {
    return HEADING
        .matcher(Files.readString(document))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(text -> text.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "s3", "paxos"})
  void protocolRulesAreCitedAndTested(String protocol) throws IOException {
    ProtocolRuleScanner code = new ProtocolRuleScanner(ROOT);
    Map<String, String> rules = code.rules(protocol);
    assertThat(rules)
        .hasSizeGreaterThan(5)
        .allSatisfy((rule, reason) -> assertThat(reason).as(rule).isNotBlank());
    assertThat(code.testsByRule(protocol))
        .as("backend-%s/src/test/rules.txt", protocol)
        .containsOnlyKeys(rules.keySet())
        .allSatisfy((rule, tests) ->
            assertThat(tests).as(rule).isNotEmpty().allMatch(code::isTest, "is an existing test"));
    String page = code.page(protocol) + code.page(ProtocolRuleScanner.SHARED_PAGE);
    assertThat(code.missingTests(page)).as("documented tests that do not exist").isEmpty();

    String module = "backend-" + protocol + "/src/";
    Map<String, String> unknown = code.citedIn(module);
    unknown.keySet().removeAll(rules.keySet());
    assertThat(unknown).as("rules cited in code but not documented").isEmpty();
    assertThat(rules.keySet()).containsAll(code.rulesDisabledByModel(protocol));
    Set<String> uncited = new TreeSet<>(rules.keySet());
    uncited.removeAll(code.citedIn(module + "main/").keySet());
    uncited.removeAll(code.citedIn("core/src/main/").keySet());
    assertThat(uncited).as("documented rules not cited in production code").isEmpty();
  }

  @Test
  void citedRulesAreDocumented() throws IOException {
    ProtocolRuleScanner code = new ProtocolRuleScanner(ROOT);
    Map<String, String> unknown = code.citedIn("");
    // A shared rule that applies to no protocol would escape the checks for citations and tests.
    unknown.putAll(code.rulesOnPage(ProtocolRuleScanner.SHARED_PAGE));
    for (String protocol : List.of("raft", "vsr", "s3", "paxos")) {
      unknown.keySet().removeAll(code.rules(protocol).keySet());
    }
    assertThat(unknown).isEmpty();
  }

  /** Checks that each code snippet appears verbatim in the source file linked above it. */
  @ParameterizedTest
  @ValueSource(strings = {"docs/learning/write-a-backend.md", "docs/using/guice.md"})
  void snippetsMatchSourceFiles(String page) throws IOException {
    Path guide = ROOT.resolve(page);
    Matcher piece =
        Pattern.compile("\\]\\((\\.\\./[^)]+)\\)[^\n]*:\n\n```\\w*\n(.*?)```", Pattern.DOTALL)
            .matcher(Files.readString(guide));
    int pieces = 0;
    while (piece.find()) {
      String file = Files.readString(guide.resolveSibling(piece.group(1)).normalize());
      assertThat(file).as(piece.group(1)).contains(piece.group(2).stripTrailing());
      pieces++;
    }
    assertThat(pieces).isGreaterThan(8);
  }

  /** Compiles and runs the example program in {@code docs/using/timers-and-effects.md}. */
  @Test
  @Tag("full")
  void effectsExampleRuns(@TempDir Path directory) throws IOException {
    String program = DocumentationFiles.codeBlock("docs/using/timers-and-effects.md", "7301");
    Path source = directory.resolve("Shop.java");
    Files.writeString(source, program.replace("7301", "" + FreePorts.nextPort()));
    assertThat(
            TestProcess.java(ChildClassPath.classPath(), source.toString())
                .directory(directory)
                .mergeOutput()
                .run())
        .contains("charge for o2, key shop/")
        .endsWith("{o2=paid}\n");
  }

  private static String name(Path document) {
    return ROOT.relativize(document).toString();
  }

  private static List<Path> documents() {
    return DocumentationFiles.all().stream()
        .filter(name -> name.endsWith(".md"))
        .map(ROOT::resolve)
        .toList();
  }
}
