// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.log.Checksums;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DataDirectoryTest {
  @TempDir Path tempDir;

  private Path path() {
    return tempDir.resolve("data").resolve("orders").resolve("n1");
  }

  private DataDirectory open() {
    return DataDirectory.open(path(), DiskFixtures.GROUP, DiskFixtures.NODE, null);
  }

  private void assertRefused(String... messageParts) {
    assertThatThrownBy(this::open)
        .isInstanceOf(StorageFault.class)
        .hasMessageContainingAll(messageParts);
  }

  @Test
  void incarnationIsGeneratedOnce() {
    String incarnation;
    try (DataDirectory first = open()) {
      incarnation = first.identity().incarnation();
      assertThat(incarnation).matches("[0-9a-f]{32}");
    }
    try (DataDirectory second = open()) {
      assertThat(second.identity())
          .isEqualTo(
              new DirectoryIdentity(
                  DiskFixtures.GROUP, DiskFixtures.NODE, incarnation, null, false));
    }
    try (DataDirectory elsewhere =
        DataDirectory.open(tempDir.resolve("other"), DiskFixtures.GROUP, DiskFixtures.NODE, null)) {
      assertThat(elsewhere.identity().incarnation()).isNotEqualTo(incarnation);
    }
  }

  @Test
  void closedStorageCannotOverwriteFilesOfNextOwner() {
    DiskStorage first = DiskFixtures.open(tempDir);
    SmallFile members = first.members();
    SmallFile results = first.results();
    first.close();

    try (DiskStorage second = DiskFixtures.open(tempDir)) {
      second.members().replace(new byte[] {2});
      assertThatThrownBy(() -> members.replace(new byte[] {1})).isInstanceOf(StorageFault.class);
      assertThatThrownBy(() -> results.replace(new byte[] {1})).isInstanceOf(StorageFault.class);
      assertThat(second.members().read()).containsExactly(2);
      assertThat(second.results().read()).isNull();
    }
  }

  @Test
  void rejectsDirectoryOfAnotherNodeOrGroup() {
    open().close();
    assertThatThrownBy(() -> DataDirectory.open(path(), DiskFixtures.GROUP, NodeId.of("n2"), null))
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("belongs to node n1 of group orders, not to node n2 of group orders")
        .hasMessageContaining(path().toString());
    assertThatThrownBy(
            () -> DataDirectory.open(path(), GroupId.of("stock"), DiskFixtures.NODE, null))
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("not to node n1 of group stock");
    open().close();
  }

  @Test
  void rejectsDirectoryOfAnotherBackend() {
    DataDirectory.open(path(), DiskFixtures.GROUP, DiskFixtures.NODE, "raft").close();
    assertThatThrownBy(
            () -> DataDirectory.open(path(), DiskFixtures.GROUP, DiskFixtures.NODE, "vsr"))
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining(
            path()
                + " was created with the raft backend, but the configuration specifies the vsr"
                + " backend")
        .hasMessageContaining("Set 'backend = raft'");
    try (DataDirectory again =
        DataDirectory.open(path(), DiskFixtures.GROUP, DiskFixtures.NODE, "raft")) {
      assertThat(again.identity().backend()).isEqualTo("raft");
    }
    // The check is skipped if the caller or the directory specifies no backend.
    open().close();
  }

  @Test
  void directoryCannotBeOpenedTwice() {
    DataDirectory first = open();
    assertRefused("is in use by this process");
    // An equivalent path is rejected too, and the failed open has not released the lock.
    Path detour = path().resolve("..").resolve("n1");
    assertThatThrownBy(
            () -> DataDirectory.open(detour, DiskFixtures.GROUP, DiskFixtures.NODE, null))
        .isInstanceOf(StorageFault.class);
    first.close();
    open().close();
  }

  @Test
  void lockErrorNamesTheOwningProcess() throws Exception {
    open().close();
    try (TestProcess holder =
        TestProcess.java(DirectoryLockHolder.class, path().toString()).start()) {
      holder.awaitLine("open");
      assertRefused("in use by another process (pid " + holder.pid() + ")");
    }
    open().close();
  }

  @Test
  void reportsFileInPlaceOfDirectory() throws IOException {
    Path file = Files.createFile(tempDir.resolve("data"));
    assertRefused(file + " is a file; choose another data directory");
  }

  @Test
  void reportsDirectoryCreationFailure() {
    assertThatThrownBy(() ->
            DataDirectory.open(
                Path.of("/proc/quorate/n1"), DiskFixtures.GROUP, DiskFixtures.NODE, null))
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("/proc/quorate");
  }

  @Test
  void rejectsCorruptIdentityFile() throws IOException {
    open().close();
    Path identity = path().resolve("identity");
    String text = Files.readString(identity);
    for (String damaged :
        new String[] {
          "", text.replace("node=n1", "node=n2"), text.substring(0, text.length() / 2)
        }) {
      Files.writeString(identity, damaged);
      assertRefused(identity.toString(), "damaged");
    }
    Files.writeString(identity, text);
    open().close();
  }

  @Test
  void rejectsNewerFormat() throws IOException {
    open().close();
    Path identity = path().resolve("identity");
    Files.writeString(identity, Files.readString(identity).replace("format=3", "format=4"));
    assertRefused("format version 4 (this release reads versions up to 3)");
  }

  @ParameterizedTest
  @CsvSource({"1, false", "\u0661, false", "2, true"})
  void openRaisesAnOlderFormatButInspectionDoesNot(String format, boolean switched)
      throws IOException {
    String incarnation = "0123456789abcdef".repeat(2);
    String lines =
        "format=%s\ngroup=orders\nnode=n1\nincarnation=%s\nbackend=raft\n"
            .formatted(format, incarnation);
    String old = lines + "checksum=" + Checksums.crc32cHex(lines) + "\n";
    Path identity = Files.createDirectories(path()).resolve("identity");
    Files.writeString(identity, old);
    Files.createFile(path().resolve("backend"));

    DataDirectory.openExisting(path()).close();
    assertThatThrownBy(() -> DataDirectory.open(path(), DiskFixtures.GROUP, NodeId.of("n2"), null))
        .isInstanceOf(StorageFault.class);
    assertThat(Files.readString(identity)).isEqualTo(old);

    open().close();
    assertThat(Files.readString(identity)).startsWith("format=3\n");
    try (DataDirectory raised = open()) {
      assertThat(raised.identity())
          .isEqualTo(
              new DirectoryIdentity(
                  DiskFixtures.GROUP, DiskFixtures.NODE, incarnation, "raft", switched));
    }
  }

  @Test
  void rejectsLogWithoutIdentityFile() throws IOException {
    DiskFixtures.open(path()).close();
    Files.delete(path().resolve("identity"));
    assertRefused("contains a log but no \"identity\" file");
  }

  /** Opens a data directory and holds its lock. */
  static final class DirectoryLockHolder {
    public static void main(String[] arguments) throws IOException {
      DataDirectory.open(Path.of(arguments[0]), DiskFixtures.GROUP, DiskFixtures.NODE, null);
      System.out.println("open");
      while (System.in.read() >= 0) {
        // Block until killed.
      }
    }
  }
}
