// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.rocksdb.RocksState;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that other users of the machine cannot read what a group writes. */
@Tag("full")
@DisabledOnOs(OS.WINDOWS)
final class FileModesTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"raft", "s3"})
  void newFilesAreOwnerOnly(String backend) throws IOException {
    try (var group = new LocalCluster(directory, backend, 1).startAll()) {
      group.awaitReady();
      Await.value(group.node("n1").takeSnapshot());
      CliResult.on(group, "admin", "backup", "--to", directory.resolve("backups/monday"))
          .assertSucceeds();
      CliResult.on(group, "admin", "bundle", "--out", directory.resolve("bundle.zip"))
          .assertSucceeds();
    }

    for (Path path : walk(directory)) {
      if (!path.endsWith("quorate.conf")) {
        assertOwnerOnly(path);
      }
    }
  }

  @Test
  void exportIsOwnerOnly() throws IOException {
    Path export = directory.resolve("export");
    String script =
        "umask 022; \"$0\" -cp \"$1\" io.quorate.cli.Main kv scan --config \"$2\" > \"$3\"";
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    try (var group = new LocalCluster(directory, "raft", 1, KvStateMachine::new).startAll()) {
      CliResult.on(group, "kv", "put", "salary", "90000").assertSucceeds();
      TestProcess.command(
              "sh",
              "-ec",
              script,
              java,
              ChildClassPath.classPath(),
              group.config(),
              export.toString())
          .run();
    }

    assertThat(export).content().contains("90000");
    assertOwnerOnly(export);
  }

  @Test
  void directoriesOfAnEarlierReleaseAreRestricted() throws IOException {
    try (var group = new LocalCluster(directory, "s3", 1).startAll()) {
      group.awaitReady();
      group.stop("n1");
      Path state = directory.resolve("state");
      RocksState.open(state).close();
      for (Path path : walk(directory)) {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
      }

      group.start("n1");
      RocksState.open(state).close();

      assertOwnerOnly(group.data("n1"));
      assertOwnerOnly(directory.resolve("bucket/objects"));
      assertOwnerOnly(state);
      assertOwnerOnly(state.resolve("live"));
    }
  }

  private static List<Path> walk(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.skip(1).toList();
    }
  }

  private static void assertOwnerOnly(Path path) throws IOException {
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
        .as("%s", path)
        .endsWith("------");
  }
}
