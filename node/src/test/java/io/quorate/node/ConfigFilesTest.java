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
import org.junit.jupiter.params.provider.ValueSource;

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
        .hasMessageContaining("q.conf is nested too deeply");
  }

  @ParameterizedTest
  @ValueSource(strings = {"windows-1252", "UTF-16LE"})
  void rejectsOtherEncodings(Charset encoding) {
    assertThatThrownBy(() -> load(FILE.getBytes(encoding)))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageEndingWith("q.conf is not UTF-8 text. Save it as UTF-8");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "members { n1 = 127.0.0.1:7101 }",
        "members { n1 = [::1]:7101 }",
        "members { n1 = “127.0.0.1:7101” }",
        "s3.endpoint = http://127.0.0.1:9000",
        "data-dir = C:\\data"
      })
  void suggestsQuotes(String line) {
    String file = FILE.replace("  data-dir = \"Köln\"", line);

    assertThatThrownBy(() -> load(file.getBytes(StandardCharsets.UTF_8)))
        .hasMessageContaining("q.conf, line 6 is not valid HOCON: ")
        .hasMessageFindingMatch("double.quote");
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
