// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static io.quorate.node.TestConfigs.BASE;
import static io.quorate.node.TestConfigs.N1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.node.config.ConfigurationException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an include is either read or reported as an error, but never skipped. */
final class ConfigIncludesTest {

  private final ClassLoader original = Thread.currentThread().getContextClassLoader();
  @TempDir private Path tempDir;

  /** Lets {@code classpath(...)} find the files of a test. */
  @BeforeEach
  void extendClassPath() throws IOException {
    URL[] path = {tempDir.toUri().toURL()};
    Thread.currentThread().setContextClassLoader(new URLClassLoader(path, original));
  }

  @AfterEach
  void restoreClassPath() {
    Thread.currentThread().setContextClassLoader(original);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"more.conf\"",
        "required(\"more.conf\")",
        "\"DIR/more.conf\"",
        "file(\"DIR/more.conf\")",
        "\"file:DIR/more.conf\"",
        "url(\"file://DIR/more.conf\")",
        "classpath(\"more.conf\")",
        "classpath(\"more\")",
        "\"shared/nested.conf\"",
        "file(\"DIR/shared/nested.conf\")",
        "classpath(\"outer.conf\")"
      })
  void everyKindOfIncludeIsRequired(String target) throws IOException {
    Path more = write("more.conf", "\uFEFF# More\r\nquorate.sessions.max = 7\r\n");
    write("outer.conf", "include \"more.conf\"");
    Files.createDirectory(tempDir.resolve("shared"));
    write("shared/nested.conf", "include \"../more.conf\"");
    String text = BASE + "include " + target.replace("DIR", tempDir.toString());
    assertThat(load(text).sessions().max()).isEqualTo(7);

    Files.delete(more);

    assertThatThrownBy(() -> load(text))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageMatching(".* includes \\S*more(.conf)?, which .*, or correct the name.*");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"more.conf\"", "file(\"DIR/more.conf\")", "classpath(\"more.conf\")"})
  void includeInTextIsRequired(String target) throws IOException {
    Path more = write("more.conf", "sessions.max = 7");
    String text = BASE + "quorate { include " + target.replace("DIR", tempDir.toString()) + " }";
    assertThat(QuorateConfig.parse(text, N1).sessions().max()).isEqualTo(7);

    Files.delete(more);

    assertThatThrownBy(() -> QuorateConfig.parse(text, N1))
        .hasMessageContainingAll("the configuration includes", "more.conf");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "rules.inc" | the name must end in .conf, .json or .properties
          "*.conf" | does not exist
          "${HOME}/rules.conf" | does not exist
          "dangling.conf" | does not exist
          "directory.conf" | is a directory
          "q.conf" | the includes form a cycle
          "file:a b.conf" | is not a valid path
          "latin.conf" | latin.conf is not UTF-8 text
          classpath("latin.conf") | latin.conf, which is not UTF-8 text
          "jar:file:/DIR/a.jar!/a.conf?token=secret" | cannot be loaded
          """)
  void rejectsUnusableInclude(String target, String error) throws IOException {
    write("rules.inc", "a = 1");
    Files.writeString(tempDir.resolve("latin.conf"), "a = Köln", StandardCharsets.ISO_8859_1);
    Files.createDirectory(tempDir.resolve("directory.conf"));
    Files.createSymbolicLink(tempDir.resolve("dangling.conf"), Path.of("absent"));

    assertThatThrownBy(() -> load(BASE + "include " + target.replace("/DIR", tempDir.toString())))
        .hasMessageContaining(error)
        .hasMessageNotContaining("secret");
  }

  @Test
  void includedFileIsDecodedLikeTheMainFile() throws IOException {
    String text = "# More\rquorate.sessions.max = 7\r";
    Files.writeString(tempDir.resolve("more.conf"), text, StandardCharsets.UTF_16);

    assertThat(load(BASE + "include \"more.conf\"").sessions().max()).isEqualTo(7);
  }

  @Test
  void extensionSelectsTheSyntaxOfAFile() throws IOException {
    Path more = write("more.properties", "quorate.members.n1=localhost:9");

    assertThat(load(BASE + "include file(\"" + more + "\")").members().get(N1))
        .hasToString("localhost:9");
  }

  @Test
  void errorsNameTheIncludedFile() throws IOException {
    String text = BASE + "include \"more.conf\"";

    write("more.conf", "\n\na = }");
    assertThatThrownBy(() -> load(text)).hasMessageContaining("more.conf, line 3 is not valid");

    write("more.conf", "\nquorate.colour = blue");
    assertThatThrownBy(() -> load(text)).hasMessageContaining("(line 2 of more.conf) is not a");

    write("more.conf", "#".repeat((1 << 20) + 1));
    assertThatThrownBy(() -> load(text)).hasMessageContaining("more.conf is too large");
  }

  @Test
  void resolvesIncludesOfFileInWorkingDirectory() throws IOException {
    Path included = write("base.conf", BASE);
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

  private Path write(String name, String text) throws IOException {
    return Files.writeString(tempDir.resolve(name), text);
  }

  private QuorateConfig load(String text) throws IOException {
    return QuorateConfig.load(write("q.conf", text), N1);
  }
}
