// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore.StorageFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogInspectorTest extends LogRecoveryTestBase {

  private SnapshotRef snapshot;

  @BeforeEach
  void write() {
    try (DiskStorage storage = open()) {
      storage.log().recover(null, 1);
      storage
          .log()
          .write(List.of(log.write(new byte[] {10, 11}, 0, null, log.random(3, 40, 2000))));
      snapshot = storage.snapshots().save(log.snapshotDraft(20), out -> out.write(new byte[5000]));
      storage.log().write(List.of(log.write(null, 0, log.baseAt(20), log.random(4, 5, 2000))));
      log.dropThrough(20);
    }
  }

  @Test
  void describesIntactDirectory() throws IOException {
    long before = DiskFixtures.size(path.resolve("log"));
    String found = inspect();
    assertThat(found)
        .endsWith("\nsound: slots 21 to 45")
        .startsWith("group orders, node n1, incarnation ")
        .contains("hard state: 2 bytes, 0a0b")
        .contains("base: slot 20, epoch 3, hash " + log.base().hash())
        .contains("slot 21 epoch 3 COMMANDS count ")
        .contains("hash " + log.lastHash() + " ok")
        .contains("sync marker: write group 2, slot 45; the log ends at write group 2")
        .contains("snapshot " + snapshot.id() + " slot 20 ");
    assertThat(found.lines().filter(line -> line.startsWith("slot "))).hasSize(25);
    // Inspection must not modify the log.
    assertThat(DiskFixtures.size(path.resolve("log"))).isEqualTo(before);
    assertThat(inspect()).isEqualTo(found);
  }

  @Test
  void reportsEveryCorruptSlot() throws IOException {
    DiskFixtures.LogFixtureDisk disk = new DiskFixtures.LogFixtureDisk(path);
    disk.corrupt(25, 300);
    disk.corrupt(30, 20);
    disk.corrupt(44, 300);
    String found = inspect();

    assertThat(found)
        .contains("\ndamaged: slot 25: checksum mismatch in the entry body")
        .contains("slots 30 to 30 DAMAGED: checksum mismatch in the entry header")
        .containsPattern("slot 44 .* DAMAGED")
        .containsPattern("slot 45 .* ok");
  }

  @Test
  void reportsCorruptSnapshot() throws IOException {
    DiskFixtures.flipBit(path.resolve("snapshots").resolve(snapshot.id() + ".snapshot"), 3000);
    String found = inspect();

    assertThat(found)
        .containsPattern("\ndamaged: .*checksum of block 0")
        .containsPattern("snapshot .* DAMAGED");
  }

  @Test
  void reportsMissingMarker() throws IOException {
    Files.delete(path.resolve("marker"));
    String found = inspect();

    assertThat(found)
        .endsWith(
            "\nslots 21 to 45, but the sync marker is unreadable. This node will not "
                + "vote or lead until it has recovered its log from the other replicas");
  }

  @Test
  void rejectsDirectoryInUse() {
    try (DiskStorage storage = open()) {
      assertThat(storage.freeBytes()).isPositive();
      assertThatThrownBy(this::inspect)
          .isInstanceOf(StorageFault.class)
          .hasMessageContaining("in use");
    }
  }

  @Test
  void rejectsNonDataDirectory(@TempDir Path empty) {
    path = empty;
    assertThatThrownBy(this::inspect)
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("is not the data directory of a replica");
  }
}
