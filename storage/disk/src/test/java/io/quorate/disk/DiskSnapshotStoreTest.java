// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests file-specific snapshot behavior. The contract suite covers the behavior common to all
 * stores.
 */
final class DiskSnapshotStoreTest {
  private static final int MEBIBYTE = SnapshotFile.BLOCK_BYTES;

  @TempDir Path tempDir;

  private DiskStorage open() {
    return DiskFixtures.open(tempDir);
  }

  private static SnapshotRef ref(String id, long slot, byte[] content) {
    byte[] sha256 = Checksums.sha256().digest(content);
    return new SnapshotRef(
        id, slot, 3, new ChainHash(1, slot), slot, 77, new byte[] {4}, content.length, sha256);
  }

  private static byte[] content(int bytes) {
    byte[] content = new byte[bytes];
    new Random(bytes).nextBytes(content);
    return content;
  }

  private Path file(SnapshotRef snapshot) {
    return tempDir.resolve("snapshots").resolve(snapshot.id() + ".snapshot");
  }

  @Test
  void roundTripsSizesNearBlockBoundaries() throws IOException {
    int[] sizes = {0, 1, MEBIBYTE - 1, MEBIBYTE, MEBIBYTE + 1, 3 * MEBIBYTE};
    try (DiskStorage storage = open()) {
      for (int size : sizes) {
        byte[] content = content(size);
        SnapshotRef saved =
            storage
                .snapshots()
                .save(ref("s" + size, size + 1, new byte[0]), out -> out.write(content));
        assertThat(saved).isEqualTo(ref("s" + size, size + 1, content));
      }
    }
    try (DiskStorage storage = open()) {
      assertThat(storage.snapshots().list()).hasSize(sizes.length);
      for (SnapshotRef saved : storage.snapshots().list()) {
        byte[] content = content((int) saved.sizeBytes());
        try (InputStream in = storage.snapshots().open(saved)) {
          assertThat(in.readAllBytes()).isEqualTo(content);
          assertThat(in.read()).isEqualTo(-1);
        }
        // A chunk may span blocks.
        byte[] chunk = storage.snapshots().readChunk(saved, content.length / 3, 2 * MEBIBYTE);
        assertThat(chunk)
            .isEqualTo(
                Arrays.copyOfRange(
                    content,
                    content.length / 3,
                    Math.min(content.length, content.length / 3 + 2 * MEBIBYTE)));
      }
    }
  }

  @Test
  void transferResumesAfterLastCompleteBlock() throws IOException {
    byte[] content = content(5 * MEBIBYTE / 2);
    SnapshotRef remote = ref("remote", 9, content);
    try (DiskStorage storage = open()) {
      int at = 0;
      while (at < 3 * MEBIBYTE / 2) {
        byte[] chunk = Arrays.copyOfRange(content, at, at + 100_000);
        at = (int) storage.snapshots().receive(remote, at, chunk);
      }
      assertThat(at).isEqualTo(1_600_000);
    }
    try (DiskStorage storage = open()) {
      // The sender is unaware of the restart and continues at its previous offset.
      byte[] chunk = Arrays.copyOfRange(content, 1_600_000, 1_700_000);
      assertThat(storage.snapshots().receive(remote, 1_600_000, chunk)).isEqualTo(MEBIBYTE);
      byte[] rest = Arrays.copyOfRange(content, MEBIBYTE, content.length);
      assertThat(storage.snapshots().receive(remote, MEBIBYTE, rest)).isEqualTo(content.length);
      assertThat(storage.snapshots().list()).containsExactly(remote);
      try (InputStream in = storage.snapshots().open(remote)) {
        assertThat(in.readAllBytes()).isEqualTo(content);
      }
    }
  }

  /**
   * The blocks covered by the last fsync are rewritten after a restart. If that fsync failed, they
   * may exist only in the page cache.
   */
  @Test
  void rewritesLastSyncedBlocksAfterRestart() throws IOException {
    for (int blocks : new int[] {1, 8, 11}) {
      byte[] content = content(12 * MEBIBYTE);
      Path file = tempDir.resolve("x" + blocks);
      try (SnapshotWriter writer = SnapshotWriter.begin(file)) {
        writer.write(content, 0, blocks * MEBIBYTE + 5);
      }
      byte[] before = Files.readAllBytes(file);
      List<Long> written = new ArrayList<>();
      RandomAccessFile watched =
          new RandomAccessFile(file.toFile(), "rw") {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
              written.add(getFilePointer() / MEBIBYTE);
              super.write(bytes, offset, length);
            }
          };
      try (SnapshotWriter writer = SnapshotWriter.resume(file, watched, content.length)) {
        assertThat(writer.position()).isEqualTo((long) blocks * MEBIBYTE);
      }
      long first = blocks == 11 ? 8 : 0;
      assertThat(written).isEqualTo(LongStream.range(first, blocks).boxed().toList());
      assertThat(Files.readAllBytes(file)).isEqualTo(before);
    }
  }

  @Test
  void corruptSnapshotIsSkippedAndPruned() throws IOException {
    SnapshotRef older;
    SnapshotRef newer;
    try (DiskStorage storage = open()) {
      older =
          storage
              .snapshots()
              .save(ref("a", 1, new byte[0]), out -> out.write(content(3 * MEBIBYTE)));
      newer =
          storage
              .snapshots()
              .save(ref("b", 2, new byte[0]), out -> out.write(content(3 * MEBIBYTE)));
    }
    for (long at : new long[] {20, MEBIBYTE + 500, Files.size(file(newer)) - 3}) {
      DiskFixtures.flipBit(file(newer), at);
      try (DiskStorage storage = open()) {
        assertThat(storage.snapshots().list()).containsExactly(older);
      }
      DiskFixtures.flipBit(file(newer), at);
    }
    DiskFixtures.flipBit(file(newer), 20);
    try (DiskStorage storage = open()) {
      storage.snapshots().prune(2);
      assertThat(file(newer)).doesNotExist();
      assertThat(file(older)).exists();
    }
  }

  /**
   * A snapshot that has been read completely is not verified again. The latest snapshot is already
   * read at startup to restore the state, and a second pass would be slow.
   */
  @Test
  void fullyReadSnapshotIsNotVerifiedAgain() throws IOException {
    SnapshotRef older;
    SnapshotRef newer;
    try (DiskStorage storage = open()) {
      SnapshotStore.Content content = out -> out.write(content(3 * MEBIBYTE));
      older = storage.snapshots().save(ref("a", 1, new byte[0]), content);
      newer = storage.snapshots().save(ref("b", 2, new byte[0]), content);
    }
    try (DiskStorage storage = open()) {
      assertThat(storage.snapshots().found()).containsExactly(older, newer);
      try (InputStream in = storage.snapshots().open(newer)) {
        assertThat(in.readAllBytes()).hasSize(3 * MEBIBYTE);
      }
      DiskFixtures.flipBit(file(newer), 20);
      DiskFixtures.flipBit(file(older), 20);
      assertThat(storage.snapshots().list())
          .as("only the older snapshot is verified")
          .containsExactly(newer);
    }
    try (DiskStorage storage = open()) {
      assertThat(storage.snapshots().found()).containsExactly(older, newer);
      assertThat(storage.snapshots().list()).isEmpty();
      assertThat(storage.snapshots().found()).isEmpty();
    }
  }

  @Test
  void deferredSnapshotsAreVerifiedByReading() throws IOException {
    byte[] content = content(2 * MEBIBYTE);
    SnapshotRef older;
    SnapshotRef newer;
    try (DiskStorage storage = open()) {
      older = storage.snapshots().save(ref("a", 1, new byte[0]), out -> out.write(content));
      newer = storage.snapshots().save(ref("b", 2, new byte[0]), out -> out.write(content));
    }
    DiskFixtures.flipBit(file(newer), 20);
    try (DiskStorage storage = open()) {
      SnapshotStore store = storage.snapshots();
      store.deferVerification();
      assertThat(store.list()).containsExactly(older, newer);
      try (InputStream in = store.open(older)) {
        assertThat(in.readAllBytes()).isEqualTo(content);
      }
      assertThat(store.unverified()).containsExactly(newer);
      assertThat(store.receive(newer, 0, Arrays.copyOf(content, 10)))
          .as("an unverified copy does not complete a transfer")
          .isEqualTo(10);
      assertThatThrownBy(() -> store.readChunk(newer, 0, 1)).hasMessageContaining("damaged");
      assertThat(store.list()).containsExactly(older);
      assertThat(store.unverified()).isEmpty();
    }
  }

  @Test
  void readErrorDoesNotMarkSnapshotAsDamaged() throws IOException {
    try (DiskStorage storage = open()) {
      SnapshotStore store = storage.snapshots();
      SnapshotRef saved = store.save(ref("a", 1, new byte[0]), out -> out.write(content(100)));
      InputStream in = store.open(saved);
      in.close();

      assertThatThrownBy(in::readAllBytes).isInstanceOf(IOException.class);
      assertThat(store.list()).containsExactly(saved);
    }
  }

  @Test
  void readDetectsLaterCorruption() throws IOException {
    try (DiskStorage storage = open()) {
      byte[] content = content(2 * MEBIBYTE);
      SnapshotRef saved =
          storage.snapshots().save(ref("a", 1, new byte[0]), out -> out.write(content));
      DiskFixtures.flipBit(file(saved), MEBIBYTE + 4000);
      assertThat(storage.snapshots().list()).containsExactly(saved);
      try (InputStream in = storage.snapshots().open(saved)) {
        assertThat(in.readNBytes(MEBIBYTE)).isEqualTo(Arrays.copyOf(content, MEBIBYTE));
        assertThatThrownBy(in::read)
            .isInstanceOf(IOException.class)
            .hasMessageContaining("checksum of block 1");
      }
      assertThat(storage.snapshots().list()).isEmpty();
    }
  }

  @Test
  void openRemovesIncompleteSnapshots() throws IOException {
    open().close();
    Path abandoned = tempDir.resolve("snapshots").resolve("x.saving");
    Files.write(abandoned, content(100));
    try (DiskStorage storage = open()) {
      assertThat(abandoned).doesNotExist();
      assertThat(storage.snapshots().list()).isEmpty();
    }
  }

  @Test
  void snapshotIdCannotEscapeTheDirectory() {
    try (DiskStorage storage = open()) {
      for (String id : new String[] {"../identity", "a/b", "", ".hidden", "..", "a\0b"}) {
        SnapshotRef remote = ref(id, 1, new byte[] {1});
        assertThatThrownBy(() -> storage.snapshots().receive(remote, 0, new byte[] {1}))
            .isInstanceOf(StorageFault.class)
            .hasMessageContaining("invalid snapshot id");
        assertThatThrownBy(() -> storage.snapshots().readChunk(remote, 0, 1))
            .isInstanceOf(StorageFault.class);
      }
    }
  }

  @Test
  void closedStoreRejectsCalls() {
    DiskStorage storage = open();
    storage.close();
    assertThatThrownBy(() -> storage.snapshots().list())
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("is closed");
  }

  @Test
  void interleavedTransfersDoNotMixTheirContent() throws IOException {
    byte[] content = content(200);
    SnapshotRef download = ref("download", 9, content);
    try (DiskStorage storage = open()) {
      DiskSnapshotStore store = storage.snapshots();
      assertThat(store.receive(download, 0, Arrays.copyOf(content, 100))).isEqualTo(100);
      assertThat(store.receive(ref("other", 5, new byte[300]), 0, new byte[100])).isEqualTo(100);

      assertThat(store.receive(download, 100, Arrays.copyOfRange(content, 100, 200))).isZero();
      assertThat(store.receive(download, 0, content)).isEqualTo(200);
      try (InputStream in = store.open(download)) {
        assertThat(in).hasBinaryContent(content);
      }
    }
  }
}
