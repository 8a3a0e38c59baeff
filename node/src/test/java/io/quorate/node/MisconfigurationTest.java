// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static io.quorate.node.TestConfigs.BASE;
import static io.quorate.node.TestConfigs.N1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests configurations that are valid HOCON, but do not mean what their author intended. */
final class MisconfigurationTest {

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
          quorate.members.n2 = "$HOST:7101" | contains the literal text $HOST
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
        "quorate.members { n2 = \"b:1\" # n2 = \"c:1\"\n n2 = \"b:1\" }",
        "shop.members { a = 1, a = 2 }",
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
          backup.to = "" | backup.to (line 2 of q.conf) is empty
          data-dir = "" | data-dir (line 2 of q.conf) is empty
          group = " " | group (line 2 of q.conf) is empty
          http = "" | http (line 2 of q.conf) is empty
          data-dir = "data " | starts or ends with a space
          backup.to = " backups" | starts or ends with a space
          backup.to = "${HOME}/b" | would create a directory
          group = 007 | would be read as the number 7. Write "007"
          members { n2 = "b:1", n2 = "c:1" } | lists n2 twice in 'members'
          members { "n2": "b:1" }, members.n2="c:1" | lists n2 twice in 'members'
          """)
  void rejects(String line, String error) {
    assertThatThrownBy(() -> load(BASE + "quorate { " + line + " }")).hasMessageContaining(error);
  }

  @Test
  void acceptsASpaceInTheNameOfAnExistingDirectory() throws IOException {
    Path existing = Files.createDirectory(tempDir.resolve("data "));

    assertThat(load(BASE + "quorate.data-dir = \"" + existing + '"').dataDirectory())
        .startsWithRaw(existing);
  }

  @Test
  void plainIncludeOfPropertiesMustNotBeAmbiguous() throws IOException {
    Path included = Files.writeString(tempDir.resolve("a.properties"), "quorate.data-dir = a#b");
    String plain = BASE + "include \"a.properties\"";

    assertThatThrownBy(() -> load(plain)).hasMessageContaining("include file(\"" + included);
    assertThat(load(BASE + "include file(\"" + included + "\")").dataDirectory())
        .startsWithRaw(Path.of("a#b"));
    Files.writeString(included, "quorate.data-dir = a#b\nquorate.members.n2 = b:7101");
    assertThat(load(plain).dataDirectory()).startsWithRaw(Path.of("a#b"));
  }

  @Test
  void builderKeepsTheDefaultsOfProperties() {
    var defaults = new Properties();
    defaults.setProperty("bootstrap", "never");
    defaults.setProperty("quorate.group", "default");
    var properties = new Properties(defaults);
    properties.setProperty("group", "orders");
    properties.put("sessions.max", 5);

    QuorateConfig config =
        QuorateConfig.builder()
            .setAll(properties)
            .set("backend", "raft")
            .member("n1", "a:1")
            .node("n1");

    assertThat(config.bootstrapsAutomatically()).isFalse();
    assertThat(config.group().value()).isEqualTo("orders");
    assertThat(config.sessions().max()).isEqualTo(5);
    defaults.put("snapshot.keep", 5);
    assertThatThrownBy(() -> QuorateConfig.builder().setAll(properties))
        .hasMessageContaining("snapshot.keep is not a string");
  }

  @Test
  void builderRejectsARepeatedMember() {
    assertThatThrownBy(() -> QuorateConfig.builder().member("n1", "a:1").member("n1", "b:1"))
        .hasMessageContaining("n1 already has the address a:1");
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

  private QuorateConfig load(String text) throws IOException {
    return QuorateConfig.load(Files.writeString(tempDir.resolve("q.conf"), text), N1);
  }
}
