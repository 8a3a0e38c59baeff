// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Checksums;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore.StorageFault;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests file-specific snapshot behavior. The contract suite covers the behavior common to all
 * stores.
 */
final class DiskSnapshotStoreTest {
  private static final int MEBIBYTE = SnapshotFile.BLOCK_BYTES;

  @TempDir Path tempDir;

  private DiskStorage storage;
  private DiskSnapshotStore store;

  @BeforeEach
  void open() {
    storage = DiskFixtures.open(tempDir);
    store = storage.snapshots();
  }

  @AfterEach
  void close() {
    storage.close();
  }

  private void reopen() {
    close();
    open();
  }

  private SnapshotRef save(long slot, byte[] content) {
    return store.save(ref("s" + slot, slot, new byte[0]), out -> out.write(content));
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
    for (int size : sizes) {
      byte[] content = content(size);
      SnapshotRef saved = save(size + 1, content);
      assertThat(saved).isEqualTo(ref("s" + (size + 1), size + 1, content));
    }
    reopen();
    assertThat(store.list()).hasSize(sizes.length);
    for (SnapshotRef saved : store.list()) {
      byte[] content = content((int) saved.sizeBytes());
      assertHolds(saved, content);
      // A chunk may span blocks.
      byte[] chunk = store.readChunk(saved, content.length / 3, 2 * MEBIBYTE);
      assertThat(chunk)
          .isEqualTo(
              Arrays.copyOfRange(
                  content,
                  content.length / 3,
                  Math.min(content.length, content.length / 3 + 2 * MEBIBYTE)));
    }
  }

  @Test
  void transferResumesAfterLastCompleteBlock() throws IOException {
    byte[] content = content(5 * MEBIBYTE / 2);
    SnapshotRef remote = ref("remote", 9, content);
    int at = 0;
    while (at < 3 * MEBIBYTE / 2) {
      byte[] chunk = Arrays.copyOfRange(content, at, at + 100_000);
      at = (int) store.receive(remote, at, chunk);
    }
    assertThat(at).isEqualTo(1_600_000);
    reopen();
    // The sender is unaware of the restart and continues at its previous offset.
    byte[] chunk = Arrays.copyOfRange(content, 1_600_000, 1_700_000);
    assertThat(store.receive(remote, 1_600_000, chunk)).isEqualTo(MEBIBYTE);
    byte[] rest = Arrays.copyOfRange(content, MEBIBYTE, content.length);
    assertThat(store.receive(remote, MEBIBYTE, rest)).isEqualTo(content.length);
    assertThat(store.list()).containsExactly(remote);
    assertHolds(remote, content);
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
    SnapshotRef older = save(1, content(3 * MEBIBYTE));
    SnapshotRef newer = save(2, content(3 * MEBIBYTE));
    for (long at : new long[] {20, MEBIBYTE + 500, Files.size(file(newer)) - 3}) {
      DiskFixtures.flipBit(file(newer), at);
      reopen();
      assertThat(store.list()).containsExactly(older);
      DiskFixtures.flipBit(file(newer), at);
    }
    DiskFixtures.flipBit(file(newer), 20);
    reopen();
    store.prune(2);
    assertThat(file(newer)).doesNotExist();
    assertThat(file(older)).exists();
  }

  /**
   * A snapshot that has been read completely is not verified again. The latest snapshot is already
   * read at startup to restore the state, and a second pass would be slow.
   */
  @Test
  void fullyReadSnapshotIsNotVerifiedAgain() throws IOException {
    byte[] content = content(3 * MEBIBYTE);
    SnapshotRef older = save(1, content);
    SnapshotRef newer = save(2, content);
    reopen();
    assertThat(store.found()).containsExactly(older, newer);
    assertHolds(newer, content);
    DiskFixtures.flipBit(file(newer), 20);
    DiskFixtures.flipBit(file(older), 20);
    assertThat(store.list()).as("only the older snapshot is verified").containsExactly(newer);
    reopen();
    assertThat(store.found()).containsExactly(older, newer);
    assertThat(store.list()).isEmpty();
    assertThat(store.found()).isEmpty();
  }

  @Test
  void deferredSnapshotsAreVerifiedByReading() throws IOException {
    byte[] content = content(2 * MEBIBYTE);
    SnapshotRef older = save(1, content);
    SnapshotRef newer = save(2, content);
    DiskFixtures.flipBit(file(newer), 20);
    reopen();
    store.deferVerification();
    assertThat(store.list()).containsExactly(older, newer);
    assertHolds(older, content);
    assertThat(store.unverified()).containsExactly(newer);
    assertThat(store.receive(newer, 0, Arrays.copyOf(content, 10)))
        .as("an unverified copy does not complete a transfer")
        .isEqualTo(10);
    assertThatThrownBy(() -> store.readChunk(newer, 0, 1)).hasMessageContaining("damaged");
    assertThat(store.list()).containsExactly(older);
    assertThat(store.unverified()).isEmpty();
  }

  @Test
  void readErrorDoesNotMarkSnapshotAsDamaged() throws IOException {
    SnapshotRef saved = save(1, content(100));
    InputStream in = store.open(saved);
    in.close();

    assertThatThrownBy(in::readAllBytes).isInstanceOf(IOException.class);
    assertThat(store.list()).containsExactly(saved);
  }

  @Test
  void readDetectsLaterCorruption() throws IOException {
    byte[] content = content(2 * MEBIBYTE);
    SnapshotRef saved = save(1, content);
    DiskFixtures.flipBit(file(saved), MEBIBYTE + 4000);
    assertThat(store.list()).containsExactly(saved);
    try (InputStream in = store.open(saved)) {
      assertThat(in.readNBytes(MEBIBYTE)).isEqualTo(Arrays.copyOf(content, MEBIBYTE));
      assertThatThrownBy(in::read)
          .isInstanceOf(IOException.class)
          .hasMessageContaining("checksum of block 1");
    }
    assertThat(store.list()).isEmpty();
  }

  @Test
  void openRemovesIncompleteSnapshots() throws IOException {
    Path abandoned = tempDir.resolve("snapshots").resolve("x.saving");
    Files.write(abandoned, content(100));
    reopen();
    assertThat(abandoned).doesNotExist();
    assertThat(store.list()).isEmpty();
  }

  @Test
  void snapshotIdCannotEscapeTheDirectory() {
    for (String id : new String[] {"../identity", "a/b", "", ".hidden", "..", "a\0b"}) {
      SnapshotRef remote = ref(id, 1, new byte[] {1});
      assertThatThrownBy(() -> store.receive(remote, 0, new byte[] {1}))
          .isInstanceOf(StorageFault.class)
          .hasMessageContaining("invalid snapshot id");
      assertThatThrownBy(() -> store.readChunk(remote, 0, 1)).isInstanceOf(StorageFault.class);
    }
  }

  @Test
  void closedStoreRejectsCalls() {
    storage.close();
    assertThatThrownBy(() -> store.list())
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("is closed");
  }

  @Test
  void interleavedTransfersDoNotMixTheirContent() throws IOException {
    byte[] content = content(200);
    SnapshotRef download = ref("download", 9, content);
    assertThat(store.receive(download, 0, Arrays.copyOf(content, 100))).isEqualTo(100);
    assertThat(store.receive(ref("other", 5, new byte[300]), 0, new byte[100])).isEqualTo(100);

    assertThat(store.receive(download, 100, Arrays.copyOfRange(content, 100, 200))).isZero();
    assertThat(store.receive(download, 0, content)).isEqualTo(200);
    assertHolds(download, content);
  }

  private void assertHolds(SnapshotRef snapshot, byte[] content) throws IOException {
    try (InputStream in = store.open(snapshot)) {
      assertThat(in.readAllBytes()).isEqualTo(content);
      assertThat(in.read()).isEqualTo(-1);
    }
  }
}
