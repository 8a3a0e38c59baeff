// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.log.LogBase;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the replacement of the log during a backend switch. */
class LogReplacementTest extends LogRecoveryTestBase {
  private static final byte[] RECORD = {4, 2};

  private void replaceLog(Path directory) {
    var base = new LogBase(3, log.entry(3).epoch(), log.entry(3).hash());
    try (DiskStorage storage =
        DiskStorage.open(
            directory, DiskFixtures.GROUP, DiskFixtures.NODE, null, DiskFixtures.SMALL)) {
      storage.backendFile().replace(RECORD);
      storage.replaceLog(
          "vsr",
          empty -> {
            assertThat(empty.recover(null, 1).hardState()).isNull();
            empty.write(List.of(new DurableWrite(1, hardState(77), 0, base, List.of())));
          });

      assertThat(storage.log().peekHardState()).isEqualTo(hardState(77));
      DurableState state = storage.log().recover(null, Long.MAX_VALUE);
      assertThat(state.base()).isEqualTo(base);
      assertThat(state.tail()).isEmpty();
      assertThat(state.headCertain()).isTrue();
      assertThat(state.hardState()).isEqualTo(hardState(77));
      assertThat(DataDirectory.storedBackend(directory)).isEqualTo("vsr");
      assertThat(new DiskStorageEngine(DiskFixtures.SMALL).readBackendFile(directory))
          .isEqualTo(RECORD);
    }
    assertThat(directory.resolve("log")).isDirectoryNotContaining(Files::isDirectory);
  }

  @Test
  void newLogKeepsTheFormatAndContinuesFromItsBase() throws IOException {
    writeGroupsAndCrash(5, 30_000);

    replaceLog(path);
    append(4, 4);

    assertThat(LogDirectory.detectFormat(path.resolve("log"))).isEqualTo(DiskFixtures.KIND);
    assertThat(reopen().entries()).isEqualTo(1);
  }

  @Test
  void resumesAfterACrashWhileFilesAreMoved() throws IOException {
    writeGroupsAndCrash(5, 30_000);
    int files = DurableFiles.list(path.resolve("log")).size();
    for (int steps = 0; steps <= files + 1; steps++) {
      Path copy = DiskFixtures.copy(path);
      List<Path> old = DurableFiles.list(copy.resolve("log"));
      Path moving = Files.createDirectory(copy.resolve("log/discarding"));
      if (steps > 0) {
        Files.delete(copy.resolve("marker"));
        for (Path file : old.subList(0, steps - 1)) {
          Files.move(file, moving.resolve(file.getFileName()));
        }
      }

      assertThat(LogInspector.inspectLogOnly(copy, (_, _) -> {}).text())
          .contains("was interrupted");
      replaceLog(copy);
      DurableFiles.delete(copy);
    }
  }

  @Test
  void canBeRepeatedAfterACrashInTheInitializer() throws IOException {
    writeGroupsAndCrash(5, 100);
    try (DiskStorage storage = open()) {
      storage.backendFile().replace(RECORD);
      assertThatThrownBy(() ->
              storage.replaceLog(
                  "vsr",
                  empty -> {
                    throw new IllegalStateException("crash");
                  }))
          .hasMessage("crash");
    }

    replaceLog(path);
    replaceLog(path);
  }

  @Test
  void keepsALinkToAnotherDisk(@TempDir Path disk) throws IOException {
    writeGroupsAndCrash(5, 100);
    for (Path file : DurableFiles.list(path.resolve("log"))) {
      Files.move(file, disk.resolve(file.getFileName()));
    }
    Files.delete(path.resolve("log"));
    Files.createSymbolicLink(path.resolve("log"), disk);

    replaceLog(path);

    assertThat(path.resolve("log")).isSymbolicLink();
    assertThat(LogDirectory.detectFormat(disk)).isEqualTo(DiskFixtures.KIND);
  }

  @Test
  void rejectsASwitchedDirectoryWithoutItsBackendFile() throws IOException {
    writeGroupsAndCrash(5, 100);
    replaceLog(path);
    Files.delete(path.resolve("backend"));

    assertThatThrownBy(this::open)
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("backend is missing");
  }
}
