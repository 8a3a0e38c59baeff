// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.CommandResult;
import io.quorate.core.apply.CommandId;
import io.quorate.sim.local.LocalCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code admin skip}. */
@ResourceLock("System.in")
@Tag("full")
class SkipCommandTest {
  @TempDir private Path tempDir;

  private static CommandResult skip(LocalCluster replica, Object id) {
    return CommandResult.on(replica, "admin", "skip", id, "--yes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"vsr", "s3"})
  void checksTheIdAndKeepsTheRestOfTheFile(String backend) throws IOException {
    LocalCluster replica = new LocalCluster(tempDir, backend, 1);
    replica.configure("# A comment.\nstate-machine.upgrade = manual");
    Path file = replica.configFile();
    CommandId id = LoggedCommands.submit(replica, "poison");
    String before = Files.readString(file);

    skip(replica, new CommandId(id.index(), id.checksum() + 1))
        .assertFails(2)
        .contains("does not match", id.toString());
    assertThat(skip(replica, "4711").err()).contains("is not a valid command id");
    assertThat(file).hasContent(before);

    CommandResult first = skip(replica, id);
    assertThat(first.out()).as(first.err()).contains("poison", "every replica", "restart");
    assertThat(skip(replica, "999-0000000a").out()).contains("could not be verified");
    assertThat(skip(replica, id).out()).contains("already skips");
    assertThat(Files.readString(file))
        .contains("# A comment.", "upgrade = manual")
        .containsOnlyOnce("[\"" + id + "\", \"999-0000000a\"]");
  }

  @Test
  void changesNothingWithoutConfirmation() throws IOException {
    LocalCluster replica = new LocalCluster(tempDir, "raft", 1);
    InputStream original = System.in;
    System.setIn(new ByteArrayInputStream("no\n".getBytes(StandardCharsets.UTF_8)));
    try {
      assertThat(CommandResult.on(replica, "admin", "skip", "7-0000000a").code()).isEqualTo(1);
    } finally {
      System.setIn(original);
    }
    assertThat(Files.readString(replica.configFile())).doesNotContain("skip");
  }

  @Test
  void printsTheLineIfTheEditWouldHaveNoEffect() throws IOException {
    LocalCluster replica = new LocalCluster(tempDir, "raft", 1);
    Path file = replica.configFile();
    Files.writeString(
        tempDir.resolve("more.conf"), "quorate.state-machine.skip = [\"5-0000000b\"]");
    String before = Files.readString(file) + "include \"more.conf\"\n";
    Files.writeString(file, before);

    skip(replica, "7-0000000a")
        .assertFails(1)
        .contains("quorate.state-machine.skip = [\"5-0000000b\", \"7-0000000a\"]");
    assertThat(file).hasContent(before);
    assertThat(tempDir).isDirectoryNotContaining("glob:**.tmp-*");
  }
}
