// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.CommandResult;
import io.quorate.cli.GroupFixture;
import io.quorate.core.apply.CommandId;
import io.quorate.sim.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code admin skip}. */
@ResourceLock("System.in")
@Tag("full")
class SkipCommandTest extends GroupFixture {

  private CommandResult skip(Object id) {
    return run("admin skip --yes", id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"vsr", "s3"})
  void checksTheIdAndKeepsTheRestOfTheFile(String backend) throws IOException {
    group = new LocalCluster(directory, backend, 1);
    group.configure("# A comment.\nstate-machine.upgrade = manual");
    Path file = group.configFile();
    CommandId id = LoggedCommands.submit(group, "poison");
    String before = Files.readString(file);

    skip(new CommandId(id.index(), id.checksum() + 1))
        .assertFails(2)
        .contains("does not match", id.toString());
    assertThat(skip("4711").err()).contains("is not a valid command id");
    assertThat(file).hasContent(before);

    CommandResult first = skip(id);
    assertThat(first.out()).as(first.err()).contains("poison", "every replica", "restart");
    assertThat(skip("999-0000000a").out()).contains("could not be verified");
    assertThat(skip(id).out()).contains("already skips");
    assertThat(Files.readString(file))
        .contains("# A comment.", "upgrade = manual")
        .containsOnlyOnce("[\"" + id + "\", \"999-0000000a\"]");
  }

  @Test
  void changesNothingWithoutConfirmation() throws IOException {
    group = new LocalCluster(directory, "raft", 1);
    CommandResult.withInput("no\n", () -> run("admin skip 7-0000000a")).assertFails(1);
    assertThat(Files.readString(group.configFile())).doesNotContain("skip");
  }

  @Test
  void printsTheLineIfTheEditWouldHaveNoEffect() throws IOException {
    group = new LocalCluster(directory, "raft", 1);
    Path file = group.configFile();
    Files.writeString(
        directory.resolve("more.conf"), "quorate.state-machine.skip = [\"5-0000000b\"]");
    String before = Files.readString(file) + "include \"more.conf\"\n";
    Files.writeString(file, before);

    skip("7-0000000a")
        .assertFails(1)
        .contains("quorate.state-machine.skip = [\"5-0000000b\", \"7-0000000a\"]");
    assertThat(file).hasContent(before);
    assertThat(directory).isDirectoryNotContaining("glob:**.tmp-*");
  }
}
