// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli;

import static io.quorate.cli.CommandResult.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests help, version and the position of {@code --config}. */
class MainTest {

  @ParameterizedTest
  @CsvSource({"''", "status", "bench", "admin", "admin effects list"})
  void helpCommandMatchesTheHelpOption(String command) {
    CommandResult help = run("help " + command);

    assertThat(help.out()).contains("Usage: quorate " + command);
    assertThat(help)
        .isEqualTo(run((command + " --help").strip()))
        .isEqualTo(run("--config a.conf help " + command));
  }

  @Test
  void versionCommandMatchesTheVersionOption() {
    assertThat(run("version").out())
        .matches("quorate \\S+ \\(commit (\\p{XDigit}{9,}(-dirty)?|unknown)\\)\\s+");
    assertThat(run("version")).isEqualTo(run("--version"));
  }

  @Test
  void listsOperationalCommandsFirst() {
    assertThat(run("help").out())
        .containsSubsequence("  serve ", "  status ", "  kv ", "  admin ", "  bench ", "  sim ");
  }

  @Test
  void simHelpListsTheFaultFamilies() {
    assertThat(run("help sim").out()).contains("partition", "members", "upgrade", "wipe");
  }

  @Test
  void acceptsConfigBeforeServe(@TempDir Path directory) throws IOException {
    String config = new LocalCluster(directory, "raft", 1).config();
    String[] args = {"--config", config, "serve", "--node", "n1", "--print-config"};

    assertThat(CommandResult.of((Object[]) args).out()).contains("group = orders");
  }

  @Test
  void onlyServeSuggestsJoinForAnUnknownNode(@TempDir Path directory) throws IOException {
    String config = "--config=" + new LocalCluster(directory, "raft", 1).config();

    assertThat(CommandResult.of("serve", config, "--node", "n9").err()).contains("--join");
    assertThat(CommandResult.of("admin", "repair", config, "--node", "n9").err())
        .contains("n9 is not one of the members")
        .doesNotContain("--join");
  }
}
