// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests configurations that are valid HOCON, but do not mean what their author intended. */
final class MisconfigurationTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final String BASE =
      "quorate { group = orders, backend = raft, members { n1 = \"127.0.0.1:7101\" } }\n";

  @TempDir private Path tempDir;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          tls { key = a, certificate = b } | tls.certificate (line 2 of q.conf) is ignored
          tls { key = a, certificate = b } | Move all Quorate settings in 'tls { ... }' into
          access { read = true, write = 5 } | access.read (line 2 of q.conf) is ignored
          limits.command = 4 MiB | limits.command (line 2 of q.conf) is ignored
          Quorate.sessions.max = 5 | Quorate.sessions.max (line 2 of q.conf) is ignored
          include "absent.conf" | line 2 includes absent.conf, which does not exist
          include "absent.d/*.conf" | which does not exist
          include url("file:/absent.conf") | which does not exist
          quorate { include classpath("absent") } | line 2 includes absent.conf
          quorate.sessions { max = 5, "max" : 6 } | quorate.sessions.max is set twice
          quorate.backup.to = "" | is empty, so no backups are taken
          quorate.backup.to = "${HOME}/b" | contains the literal text ${HOME}
          quorate.backup.to = "$HOME/b" | contains the literal text $HOME
          quorate.data-dir = "" | is empty, so the working directory is used
          quorate.group = "" | is empty, so the default name "unnamed" is used
          quorate.group = 007 | is read as the number 7. Write "007"
          """)
  void warns(String line, String warning) throws IOException {
    assertThat(load(BASE + line).warnings()).singleElement().asString().contains(warning);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "shop { a = 1, a = 2, template = \"${name}\" }, http.port = 80, tls.keystore = a",
        "access.write = [mine], quorate.access = null",
        "shop.access.write = [a], shop.tls.authority = b, success.read = 1",
        "tls.key = mine, quorate.tls = null",
        "limits.command = 2 MiB, quorate.limits = ${limits}",
        "defaults.sessions.max = 5, quorate = ${defaults} { snapshot.keep = 3 }",
        "quorate.members { n1 = \"127.0.0.1:7102\" }",
        "quorate.members { n2 = \"127.0.0.1:7102\", n2 = ${?QUORATE_UNSET_ADDRESS} }",
        "# include \"absent.conf\"\n// include \"absent.conf\"",
        "text = \"\"\"\ninclude \"absent.conf\"\n\"\"\"",
        "list = [\n{ quorate.a = 1 }\n{ quorate.a = 2 }\n]\nlist += { a = 3 }",
      })
  void acceptsOverridesAndApplicationSettings(String text) throws IOException {
    assertThat(load(BASE + text).warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "access.write = [shop]",
        "tls { key = a, authority = b }",
        "QUORATE.ACCESS.READ = shop",
        "qourate.tls.authority = a",
        "\"quorate.access\" { operate = [ann] }",
        "quorate.vsr { access.write = [shop] }"
      })
  void replicaRejectsIgnoredSecuritySettings(String line) {
    assertThatThrownBy(() -> load(BASE + line))
        .hasMessageContaining("(line 2 of q.conf) is ignored, so the replica would run without");
    assertThat(GroupConfig.load(tempDir.resolve("q.conf"), Map.of()).members()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          "rules.inc" | only names that end in .conf
          file(NEWLINE"DIR/rules.inc"NEWLINE) | only names that end in .conf
          "rules\\u002einc" | only names that end in .conf
          "shared/nested.conf" | only names that end in .conf
          classpath("META-INF/MANIFEST.MF") | only names that end in .conf
          "shared" | Include each file by name
          "shared/*.conf" | Include each file by name
          file("shared/nested.conf") | does not refer to the file
          "${HOME}/rules.conf" | variables are not expanded
          "dangling" | not a readable file
          "dangling.conf/rules.conf" | not a readable file
          url("file:DIR/dangling.conf") | not a readable file
          "mac.conf" | has CR line endings
          """)
  void rejectsIncludeThatWouldSkipAFile(String target, String error) throws IOException {
    Files.writeString(tempDir.resolve("rules.inc"), "a = 1");
    Files.writeString(tempDir.resolve("mac.conf"), "# Rules\ra = 1\r");
    Files.createDirectory(tempDir.resolve("shared"));
    Files.writeString(tempDir.resolve("shared/nested.conf"), "include \"../rules.inc\"");
    Files.createSymbolicLink(tempDir.resolve("dangling.conf"), Path.of("absent"));
    String include =
        "include " + target.replace("NEWLINE", "\n").replace("DIR", tempDir.toString());

    assertThatThrownBy(() -> load(BASE + include)).hasMessageContaining(error);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"more\"",
        "\"DIR/more.conf\"",
        "required(file(\"DIR/more\"))",
        "\"file:DIR/more.conf\"",
        "url(\"file://DIR/more.conf\")"
      })
  void readsEveryKindOfInclude(String target) throws IOException {
    Files.writeString(tempDir.resolve("more.conf"), "# More\r\nquorate.sessions.max = 7\r\n");
    Files.createDirectory(tempDir.resolve("more"));

    QuorateConfig config = load(BASE + "include " + target.replace("DIR", tempDir.toString()));

    assertThat(config.sessions().max()).isEqualTo(7);
    assertThat(config.warnings()).isEmpty();
  }

  @Test
  void rejectsMemberWithTwoAddresses() throws IOException {
    String members = "members {\r\n n2 = \"h:2\" # }\r\n n2 = \"h:3\"\r\n}";
    Files.writeString(tempDir.resolve("members.conf"), "\uFEFF" + members);

    assertThatThrownBy(() -> QuorateConfig.parse(BASE + "quorate." + members, N1))
        .hasMessageStartingWith("quorate.members.n2 is set twice (lines 3 and 4 of");
    assertThatThrownBy(() -> load(BASE + "quorate { include \"members\" }"))
        .hasMessageContainingAll(
            "quorate.members.n2 is set twice (lines 2 and 3 of", "members.conf");
  }

  @Test
  void rejectsQuotedVariableUnlessDataDirectoryExists() throws IOException {
    Path directory = tempDir.resolve("${DATA}");
    String text = BASE + "quorate.data-dir = \"" + directory + '"';
    assertThatThrownBy(() -> load(text))
        .hasMessageContainingAll("would create a directory", "outside quotes");

    Files.createDirectory(directory);
    assertThat(load(text).dataDirectory()).startsWithRaw(directory);
  }

  @Test
  void errorsNameTheIncludedFile() throws IOException {
    Path included = tempDir.resolve("more.conf");
    String text = "include \"more.conf\"";
    assertThatThrownBy(() -> load(text)).hasMessageContaining("includes more.conf");

    Files.writeString(included, "a = 1", StandardCharsets.UTF_16);
    assertThatThrownBy(() -> load(text)).hasMessageContaining("more.conf is not UTF-8");

    Files.writeString(included, "\n\na = }");
    assertThatThrownBy(() -> load(text)).hasMessageContaining("more.conf, line 3 is not valid");

    Files.writeString(included, "#".repeat((1 << 20) + 1));
    assertThatThrownBy(() -> load(text)).hasMessageContaining("more.conf is too large");
  }

  @Test
  void resolvesIncludesOfFileInWorkingDirectory() throws IOException {
    Path included = Files.writeString(tempDir.resolve("base.conf"), BASE);
    Path workingDirectory = Path.of("");
    Path file = Files.createTempFile(workingDirectory, "including", ".conf");
    try {
      Files.writeString(
          file, "include \"" + workingDirectory.toAbsolutePath().relativize(included) + '"');

      assertThat(QuorateConfig.load(file, N1).group().value()).isEqualTo("orders");
    } finally {
      Files.delete(file);
    }
  }

  private QuorateConfig load(String text) throws IOException {
    return QuorateConfig.load(Files.writeString(tempDir.resolve("q.conf"), text), N1);
  }
}
