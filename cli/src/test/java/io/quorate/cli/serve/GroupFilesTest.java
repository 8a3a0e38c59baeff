// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.NodeId;
import io.quorate.node.QuorateConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class GroupFilesTest {
  private final GroupFiles files;

  GroupFilesTest(@TempDir Path directory) {
    files = new GroupFiles(directory, file -> QuorateConfig.load(file, NodeId.of("n1")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders.conf", "orders.join.conf"})
  void fileNamedAfterItsGroupWins(String name) throws IOException {
    Path copy = write("orders copy.conf", "");
    Path real = write(name, "");

    assertThat(files.firstValid()).isEqualTo(real);
    assertThatThrownBy(() -> files.read(copy)).hasMessageContaining("also defined in " + real);
  }

  @ParameterizedTest
  @CsvSource({
    "a.conf, b.conf, http = 80",
    "a.conf, b.conf, unclosed {",
    "a.conf, orders.conf, typo = 1",
    "orders.conf, orders.join.conf, http = 80"
  })
  void neitherStartsUntilOneIsRemoved(String first, String second, String settings)
      throws IOException {
    Path kept = write(first, "");
    Path other = write(second, settings);
    assertThatThrownBy(files::firstValid).hasMessageContaining("also defined in " + other);

    Files.delete(other);
    assertThat(files.firstValid()).isEqualTo(kept);
  }

  @Test
  void copyDoesNotReplaceADanglingLink() throws IOException {
    write("a.conf", "");
    Files.createSymbolicLink(files.directory().resolve("orders.conf"), Path.of("absent"));

    assertThatThrownBy(files::firstValid).hasMessageContaining("also defined in");
  }

  @Test
  void identicalFilesAndOtherGroupsAreNoConflict() throws IOException {
    Path first = write("a.conf", "");
    write("b.conf", "");
    write("orders.conf", "group = stock");

    assertThat(files.firstValid()).isEqualTo(first);
  }

  private Path write(String name, String settings) throws IOException {
    return Files.writeString(
        files.directory().resolve(name),
        "quorate { group = orders, backend = raft, members.n1 = \"127.0.0.1:7101\", %s }"
            .formatted(settings));
  }
}
