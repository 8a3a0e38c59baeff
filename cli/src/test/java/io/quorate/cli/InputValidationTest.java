// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static io.quorate.cli.CommandResult.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how commands report oversized, ambiguous and ineffective input. */
final class InputValidationTest {
  private static final String LOAD = "kv load --connect 127.0.0.1:1 --dry-run";

  @TempDir private Path tempDir;

  @ParameterizedTest
  @CsvSource({
    "serve --node n1 --config, 1 MiB",
    "sim --scenario, 4 MiB",
    "compare --price, 1 MiB",
    "compare --against, 64 MiB"
  })
  void rejectsOversizedFile(String command, String limit) throws IOException {
    Path file = tempDir.resolve("large");
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength(65 << 20);
    }

    assertRejected(run(command, file), "is too large (limit: " + limit + ")");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"format\":2} {\"format\":2}", "{\"format\":2,\"format\":2}"})
  void rejectsAmbiguousResults(String text) throws IOException {
    assertRejected(run("compare --against", write(text)), "is not valid JSON");
  }

  @ParameterizedTest
  @CsvSource({"serve --print-config, 0", "admin repair, 2"})
  void printsConfigurationWarnings(String command, int status) throws IOException {
    Path file =
        write("quorate { group = g, backend = raft, members.n1 = \"127.0.0.1:1\" }\ntls.key = a");

    run(command + " --node n1 --config", file)
        .assertFails(status)
        .startsWith("quorate: warning: tls.key (line 2 of input) is ignored");
  }

  @ParameterizedTest
  @CsvSource({
    "at 20s crash n1, line 2: the fault at 20s is skipped",
    "when n1 sends Typo crash n1, condition was never met"
  })
  void printsScenarioWarningOnce(String line, String warning) throws IOException {
    CommandResult result = run("sim --scenario", write("time 1s\n" + line));

    assertThat(result.code()).isZero();
    assertThat(result.err()).hasLineCount(1).contains(warning);
  }

  @Test
  void doesNotSuggestIgnoringTheEntriesOfAMap() throws IOException {
    CommandResult result = run(LOAD, write("{\"a\":\"1\",\"b\":\"2\"}"));

    assertRejected(result, "jq to_entries");
    assertThat(result.err()).doesNotContain("--ignore");
  }

  @Test
  void checksTableHeaders() throws IOException {
    assertThat(run(LOAD, write("\n".repeat(30) + "key,value\na,1")).out()).hasLineCount(1);
    assertRejected(run(LOAD, write("\n".repeat(30) + ",\na,1")), "line 32 is neither");
    assertRejected(run(LOAD, write(",key,value\n0,a,1")), "column 1, which has no name");
    assertRejected(run(LOAD, write("\uFEFFkey,value\r\na,1\r\n".repeat(2))), "line 3 repeats");
    assertRejected(run(LOAD, write("key,value\nkey,value,,")), "line 2 repeats");
    assertRejected(run(LOAD, write("Export\nkey,value\na,1")), "Remove any title");
  }

  @Test
  void checksLoadOptions() throws IOException {
    assertRejected(run(LOAD, tempDir), "is a directory");
    assertRejected(run(LOAD + " --generate 1 --value-size", "3GiB"), "at most 16 MiB");
    assertThat(run(LOAD + " --key-prefix a", write("key,value")).err())
        .contains("--key-prefix has no effect without --generate");
  }

  @Test
  void expandsArgumentFileInPlaceOfCommand() throws IOException {
    assertThat(CommandResult.of("@" + write("version"))).isEqualTo(CommandResult.of("version"));
  }

  private static void assertRejected(CommandResult result, String message) {
    result.assertFails(2).startsWith("quorate: ").contains(message);
  }

  private Path write(String text) throws IOException {
    return Files.writeString(tempDir.resolve("input"), text);
  }
}
