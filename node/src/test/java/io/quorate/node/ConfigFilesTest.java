// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.node.config.ConfigurationException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests encodings, line endings and common syntax errors in configuration files. */
final class ConfigFilesTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final String FILE =
      """
      # Größen
      quorate {
        group = orders
        backend = raft
        members { n1 = "127.0.0.1:7101" }
        data-dir = "Köln"
      }
      """;

  @TempDir private Path tempDir;

  @Test
  void acceptsEncodingsAndLineEndings() throws IOException {
    String expected = load(FILE.getBytes(StandardCharsets.UTF_8)).effective();

    assertThat(expected).contains("Köln");
    assertThat(load(("\uFEFF" + FILE).getBytes(StandardCharsets.UTF_8)).effective())
        .isEqualTo(expected);
    assertThat(load(("\uFEFF" + FILE).getBytes(StandardCharsets.UTF_16LE)).effective())
        .isEqualTo(expected);
    assertThat(load(FILE.getBytes(StandardCharsets.UTF_16LE)).effective()).isEqualTo(expected);
    assertThat(load(("\uFEFF" + FILE).getBytes(StandardCharsets.UTF_16BE)).effective())
        .isEqualTo(expected);
    assertThat(load(FILE.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8)).effective())
        .isEqualTo(expected);
    assertThat(load(FILE.replace("\n", "\r").getBytes(StandardCharsets.UTF_8)).effective())
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"a{, }", "a=[{, }]", "a., ''"})
  void rejectsDeepNesting(String open, String close) {
    String text = FILE + open.repeat(20_000) + "b=1" + close.repeat(20_000);

    assertThatThrownBy(() -> load(text.getBytes(StandardCharsets.UTF_8)))
        .hasMessageContaining("line 8 is nested more than 128 levels deep");
  }

  @Test
  void allowsInvalidUtf8OnlyInComments() throws IOException {
    Charset legacy = Charset.forName("windows-1252");

    assertThat(load(FILE.replace("Köln", "Cologne").getBytes(legacy)).effective())
        .contains("Cologne");
    assertThatThrownBy(() -> load(FILE.getBytes(legacy)))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageEndingWith(
            "q.conf, line 1 is not UTF-8 (in windows-1252 it reads \"Größen\"): save the file as"
                + " UTF-8");
  }

  @Test
  void resolvesIncludesRelativeToFile() throws IOException {
    Files.writeString(tempDir.resolve("more.conf"), "quorate.sessions.max = 7");
    String including = "include \"more.conf\"\n" + FILE;

    assertThat(load(including.getBytes(StandardCharsets.UTF_8)).sessions().max()).isEqualTo(7);
    assertThatThrownBy(() -> load(("\uFEFF" + including).getBytes(StandardCharsets.UTF_16LE)))
        .hasMessageEndingWith(
            "includes other files, so it must be UTF-8 with LF or CRLF line endings");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          members { n1 = 127.0.0.1:7101 } | an address must be quoted: "127.0.0.1:7101"
          members { n1 = [::1]:7101 } | an address must be quoted: "[::1]:7101"
          members { n1 = “127.0.0.1:7101” } | use straight quotes (") instead of “
          s3.endpoint = http://127.0.0.1:9000 | a URL must be quoted: "http://127.0.0.1:9000"
          data-dir = C:\\data | a backslash must be escaped inside quotes, as in "C:\\\\data". You can also use / in paths
          snapshot.keep = 1,5 | the number 1,5 contains a comma. Use a decimal point and no thousands separator
          """)
  void explainsCommonSyntaxErrors(String line, String message) {
    String file = FILE.replace("  data-dir = \"Köln\"", line);

    assertThatThrownBy(() -> load(file.getBytes(StandardCharsets.UTF_8)))
        .hasMessageEndingWith("q.conf, line 6 is not valid HOCON: " + message);
  }

  @Test
  void namesAndUnitsAreCaseInsensitive() throws IOException {
    String file =
        FILE.replace("= raft", "= Raft")
            .replace(
                "data-dir", "sessions.expire-after = 90 SEC\n  limits.command = 2mib\n  data-dir");

    QuorateConfig config = load(file.getBytes(StandardCharsets.UTF_8));

    assertThat(config.backend()).isEqualTo("raft");
    assertThat(config.sessions().expireAfter()).isEqualTo(Duration.ofSeconds(90));
    assertThat(config.limits().command().bytes()).isEqualTo(2 << 20);
    assertThat(config.agreement())
        .isEqualTo(load(FILE.getBytes(StandardCharsets.UTF_8)).agreement());
  }

  @Test
  void expandsTilde() throws IOException {
    String file = FILE.replace("\"Köln\"", "~/quorate");

    assertThat(load(file.getBytes(StandardCharsets.UTF_8)).dataDirectory())
        .isEqualTo(Path.of(System.getProperty("user.home"), "quorate", "orders", "n1"));
  }

  private QuorateConfig load(byte[] content) throws IOException {
    return QuorateConfig.load(Files.write(tempDir.resolve("q.conf"), content), N1);
  }
}
