// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.core.log.DurableState;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.port.DiskRoom.Level;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.disk.files.DiskSpace;
import io.quorate.sim.contract.LogFixture;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills a 12 MiB tmpfs that is private to a child process. The tests are skipped if mounting is not
 * permitted.
 */
@Tag("full")
final class FullDiskTest {
  private static final String ON_SMALL_DISK =
      "mount -t tmpfs -o size=12m none \"$0\" && exec \"$@\"";

  @TempDir Path disk;

  static void run(Path disk, Class<?> mainClass) {
    // If unshare is not installed, env reports it with an exit status.
    String[] mount = {
      "env",
      "unshare",
      "--user",
      "--map-root-user",
      "--mount",
      "sh",
      "-c",
      ON_SMALL_DISK,
      disk.toString()
    };
    try (TestProcess probe = TestProcess.command(mount).start()) {
      assumeTrue(probe.awaitExit() == 0, "no file system can be mounted here");
    }
    String output = TestProcess.java(mainClass, disk.toString()).wrapper(mount).run();
    assertThat(output.lines()).endsWith("done");
  }

  @Test
  void segmentsKeepAReserveForVotes() throws IOException {
    run(disk, VoteOnFullDiskMain.class);
  }

  @Test
  void oversizedSnapshotLeavesNoFiles() throws IOException {
    run(disk, OversizedSnapshotMain.class);
  }

  static DiskStorage open(Path disk) {
    return DiskStorage.open(
        disk.resolve("n1"),
        DiskFixtures.GROUP,
        DiskFixtures.NODE,
        null,
        LogOptions.DEFAULT.withKind(DiskFixtures.KIND));
  }

  /** Appends entries until the log reports low disk space, and returns their count. */
  static int writeUntilLowOnSpace(DurableLog store, LogFixture log) {
    int written = 0;
    while (store.room().level() == Level.ENOUGH) {
      store.write(List.of(log.append(List.of(log.random(1, 64 << 10)))));
      written++;
    }
    return written;
  }

  static Path fill(Path disk) throws IOException {
    Path filler = disk.resolve("filler");
    try (OutputStream out = Files.newOutputStream(filler)) {
      while (true) {
        out.write(new byte[4096]);
      }
    } catch (IOException full) {
      assertThat(full).matches(DiskSpace::isFull);
    }
    return filler;
  }

  static void vote(DurableLog store, LogFixture log, int term) {
    store.write(List.of(log.write(new byte[] {(byte) term}, 0, null, List.of())));
  }

  /** Child process that checks that votes can still be written on a full disk. */
  static final class VoteOnFullDiskMain {
    public static void main(String[] arguments) throws IOException {
      Path disk = Path.of(arguments[0]);
      LogFixture log = LogFixture.empty();
      Path filler;
      try (DiskStorage storage = open(disk)) {
        storage.log().recover(null, 1);
        int written = writeUntilLowOnSpace(storage.log(), log);
        // The writes should have filled most of the disk.
        assertThat(written).isBetween(100, 180);
        assertThat(storage.log().room().text())
            .contains("the disk containing " + disk.resolve("n1") + " is full", "free some space");

        filler = fill(disk); // Simulate another process filling the disk.
        for (int term = 1; term <= 100; term++) {
          vote(storage.log(), log, term);
        }
        LogFixture other = log.fork();
        DurableWrite large = other.append(List.of(other.random(1, 2 << 20)));
        assertThatThrownBy(() -> storage.log().write(List.of(large)))
            .isInstanceOf(NoSpace.class)
            .hasMessageContaining("is full; free some space");
        vote(storage.log(), log, 101); // The log is usable after the rejected write.
      }
      try (DiskStorage storage = open(disk)) {
        DurableState found = storage.log().recover(null, 1);
        assertThat(found.hardState()).containsExactly(101);
        assertThat(found.headCertain()).isTrue();
        assertThat(found.head().slot()).isEqualTo(log.lastSlot());
        assertThat(storage.log().room().level()).isNotEqualTo(Level.ENOUGH);
        vote(storage.log(), log, 102);

        Files.delete(filler);
        storage.log().write(List.of(log.append(List.of(log.random(1, 512 << 10)))));
      }
      System.out.println("done");
    }
  }

  /** Child process that checks the cleanup of a snapshot that does not fit. */
  static final class OversizedSnapshotMain {
    public static void main(String[] arguments) throws IOException {
      Path disk = Path.of(arguments[0]);
      LogFixture log = LogFixture.empty();
      try (DiskStorage storage = open(disk)) {
        storage.log().recover(null, 1);
        storage.log().write(List.of(log.append(List.of(log.random(1, 100)))));
        assertThatThrownBy(() ->
                storage
                    .snapshots()
                    .save(log.snapshotDraft(1), out -> out.write(new byte[13 << 20])))
            .isInstanceOf(NoSpace.class)
            .hasMessageContaining("the disk is full; free some space");
        assertThat(DiskFixtures.listFiles(disk.resolve("n1/snapshots"), "")).isEmpty();
        // A vote can still be written, because the snapshot was aborted before it filled the disk.
        vote(storage.log(), log, 1);
        assertThat(storage.log().room().level()).isEqualTo(Level.ENOUGH);

        storage.snapshots().save(log.snapshotDraft(1), out -> out.write(new byte[3 << 20]));
        assertThat(storage.snapshots().list()).hasSize(1);
      }
      System.out.println("done");
    }
  }
}
