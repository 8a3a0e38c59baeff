// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.CommandResult;
import io.quorate.core.apply.CommandId;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code admin inspect --commands}. */
@Tag("full")
class LoggedCommandPrinterTest {
  @TempDir private Path tempDir;

  @ParameterizedTest
  @ValueSource(strings = {"vsr", "s3"})
  void listsOnlyTheRange(String backend) throws IOException {
    LocalCluster replica = new LocalCluster(tempDir, backend, 1);
    CommandId id = LoggedCommands.submit(replica, "pay\n");
    String log =
        backend.equals("s3")
            ? "--config=" + replica.config()
            : tempDir.resolve("data/orders/n1").toString();

    CommandResult.of("admin", "inspect", log, "--commands", (id.index() - 1) + ".." + id.index())
        .assertSucceeds()
        .hasLineCount(3)
        .containsPattern(id.index() + " +command +[0-9]+ +1 +4 +" + id + " +pay\\\\x0a");
    assertThat(CommandResult.of("admin", "inspect", log, "--commands", "900..999").err())
        .contains("the log contains indexes 1..");
    for (String bad : List.of("5..4", "x", "1...3", "99999999999999999999")) {
      assertThat(CommandResult.of("admin", "inspect", log, "--commands", bad).code()).isEqualTo(2);
    }
  }

  @Test
  void previewIsEscapedAndBounded() {
    assertThat(LoggedCommandPrinter.preview(new byte[] {'a', 27, '\\', -1}))
        .isEqualTo("a\\x1b\\\\\\xff");
    assertThat(LoggedCommandPrinter.preview(new byte[1000])).isEqualTo("\\x00".repeat(64) + "...");
  }
}
