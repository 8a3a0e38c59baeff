// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a replica cannot start until its lost data directory has been completely recreated.
 */
final class LostDiskTest {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final NodeId NODE = NodeId.of("n1");
  private static final byte[] RECORD = {1, 2, 3};

  @TempDir private Path volume;

  private void replace() {
    DiskStorage.replaceLost(volume, GROUP, NODE, "vsr", LogOptions.DEFAULT, LostDiskTest::fill);
  }

  private static void fill(DiskStorage files) {
    files.log().recover(null, 1);
    files.log().write(List.of(new DurableWrite(1, RECORD, 0, null, List.of())));
    files.members().replace(RECORD);
  }

  private void assertDirectoryComplete() {
    try (DiskStorage files = DiskStorage.open(volume, GROUP, NODE, "vsr", LogOptions.DEFAULT)) {
      assertThat(files.log().recover(null, 1).hardState()).isEqualTo(RECORD);
      assertThat(files.members().read()).isEqualTo(RECORD);
    }
  }

  @Test
  void acceptsVolumeRootWithUnrelatedFiles() throws IOException {
    Files.createDirectory(volume.resolve("lost+found"));
    Files.writeString(volume.resolve("stray"), "of another tool");

    replace();

    assertDirectoryComplete();
    assertThat(volume.resolve("recovering")).doesNotExist();
    assertThat(volume.resolve("stray")).exists();
  }

  @Test
  void doesNotOverwriteReplicaFiles() {
    DiskStorage.open(volume, GROUP, NODE, "vsr", LogOptions.DEFAULT).close();

    assertThatThrownBy(this::replace)
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("already contains replica files (identity, log");
  }

  @Test
  void interruptedRecoveryBlocksStartupUntilRepeated() throws IOException {
    for (int moved = 0; moved < 4; moved++) {
      for (Path each : DurableFiles.list(volume)) {
        DurableFiles.delete(each);
      }
      Path draft = Files.createDirectory(volume.resolve("recovering"));
      try (DiskStorage files = DiskStorage.open(draft, GROUP, NODE, "vsr", LogOptions.DEFAULT)) {
        fill(files);
      }
      List<Path> made =
          DurableFiles.list(draft).stream()
              .filter(file -> !List.of("identity", "lock").contains(file.getFileName().toString()))
              .toList();
      for (Path each : made.subList(0, Math.min(moved, made.size()))) {
        DurableFiles.rename(each, volume.resolve(each.getFileName()));
      }

      assertThatThrownBy(
              () -> DiskStorage.open(volume, GROUP, NODE, "vsr", LogOptions.DEFAULT).close())
          .as("%s files were moved", moved)
          .isInstanceOf(StorageFault.class)
          .hasMessageContaining(
              "run 'quorate recover --lost-disk' or 'quorate admin restore' again");
      replace();
      assertDirectoryComplete();
    }
  }
}
