// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.core.log.Checksums;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SnapshotStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The tests that every {@link SnapshotStore} must pass. */
public abstract class SnapshotStoreContract {
  private final byte[] content = randomContent(1000);
  private final SnapshotRef remote = remote(12, content);
  private SnapshotStoreHarness disk;
  private SnapshotStore store;

  /** Returns a new, empty disk, which the test closes. */
  protected abstract SnapshotStoreHarness snapshotDisk() throws IOException;

  @BeforeEach
  final void openStore() throws IOException {
    disk = snapshotDisk();
    store = disk.open();
  }

  @AfterEach
  final void closeStore() throws IOException {
    store.close();
    disk.close();
  }

  private void reopen() throws IOException {
    store.close();
    store = disk.open();
  }

  @Test
  public void anEmptyDiskHasNoSnapshots() throws IOException {
    assertThat(store.list()).isEmpty();
    store.prune(0);
    assertThat(store.list()).isEmpty();
  }

  @Test
  public void savedSnapshotCanBeRead() throws IOException {
    byte[] content = randomContent(100_000);
    SnapshotRef draft = draft(7);
    SnapshotRef saved = store.save(draft, out -> out.write(content));

    assertThat(saved.sizeBytes()).isEqualTo(content.length);
    assertThat(saved.sha256()).isEqualTo(sha256(content));
    assertSameIdentity(saved, draft);
    assertThat(store.list()).containsExactly(saved);
    assertThat(readAll(store, saved)).isEqualTo(content);
  }

  @Test
  public void contentCanBeWrittenInChunksOfAnySize() throws IOException {
    byte[] content = randomContent(3 << 20);
    SnapshotRef saved =
        store.save(
            draft(7),
            out -> {
              int at = 0;
              for (int piece = 0; at < content.length; piece++) {
                int length = Math.min(content.length - at, 1 + piece * 7919 % 100_000);
                if (length == 1) {
                  out.write(content[at]);
                } else {
                  out.write(content, at, length);
                }
                at += length;
              }
              out.flush();
            });
    assertThat(saved.sha256()).isEqualTo(sha256(content));
    assertThat(readAll(store, saved)).isEqualTo(content);
  }

  @Test
  public void snapshotsAreListedBySlotAfterReopen() throws IOException {
    SnapshotRef second = store.save(draft(20), out -> out.write(randomContent(5000)));
    SnapshotRef first = store.save(draft(3), out -> out.write(randomContent(70_000)));
    assertThat(store.list()).containsExactly(first, second);
    reopen();
    assertThat(store.list()).containsExactly(first, second);
    assertSameIdentity(store.list().get(0), draft(3));
    assertSameIdentity(store.list().get(1), draft(20));
    assertThat(readAll(store, first)).isEqualTo(randomContent(70_000));
    assertThat(readAll(store, second)).isEqualTo(randomContent(5000));
  }

  @Test
  public void aSavedSnapshotSurvivesAPowerFailure() throws IOException {
    SnapshotRef saved = store.save(draft(3), out -> out.write(randomContent(70_000)));
    try (SnapshotStoreHarness crashed = crashCopy(disk);
        SnapshotStore again = crashed.open()) {
      assertThat(again.list()).containsExactly(saved);
      assertThat(readAll(again, saved)).isEqualTo(randomContent(70_000));
    }
  }

  @Test
  public void aPowerFailureWhileSavingLeavesNothing() throws IOException {
    SnapshotRef earlier = store.save(draft(3), out -> out.write(randomContent(1000)));
    store.save(
        draft(9),
        out -> {
          out.write(randomContent(300_000));
          out.flush();
          try (SnapshotStoreHarness crashed = crashCopy(disk);
              SnapshotStore again = crashed.open()) {
            assertThat(again.list()).containsExactly(earlier);
            SnapshotRef retried = again.save(draft(9), retry -> retry.write(randomContent(10)));
            assertThat(again.list()).containsExactly(earlier, retried);
          }
        });
  }

  @Test
  public void aFailedSaveLeavesNothing() throws IOException {
    assertThatThrownBy(() ->
            store.save(
                draft(9),
                out -> {
                  out.write(randomContent(100_000));
                  throw new IOException("the state could not be read");
                }))
        .isInstanceOf(RuntimeException.class);
    assertThat(store.list()).isEmpty();
    reopen();
    assertThat(store.list()).isEmpty();
    SnapshotRef saved = store.save(draft(9), out -> out.write(randomContent(10)));
    assertThat(store.list()).containsExactly(saved);
  }

  @Test
  public void concatenatedChunksEqualSnapshot() throws IOException {
    byte[] content = randomContent(250_000);
    SnapshotRef saved = store.save(draft(7), out -> out.write(content));
    for (int chunkBytes : new int[] {1 << 13, 65_536, 99_999, 1 << 20}) {
      ByteArrayOutputStream collected = new ByteArrayOutputStream();
      while (collected.size() < content.length) {
        byte[] chunk = store.readChunk(saved, collected.size(), chunkBytes);
        assertThat(chunk.length).isBetween(1, chunkBytes);
        collected.writeBytes(chunk);
      }
      assertThat(collected.toByteArray()).isEqualTo(content);
    }
    assertThat(store.readChunk(saved, content.length, 100)).isEmpty();
  }

  @Test
  public void chunkOfPrunedSnapshotIsEmpty() throws IOException {
    SnapshotRef saved = store.save(draft(7), out -> out.write(randomContent(1000)));
    store.save(draft(8), out -> out.write(randomContent(1000)));
    store.prune(1);
    assertThat(store.readChunk(saved, 0, 100)).isEmpty();
    assertThat(store.readChunk(saved, 500, 100)).isEmpty();
  }

  @Test
  public void chunksReceivedInOrderBecomeASnapshot() throws IOException {
    byte[] content = randomContent(200_000);
    SnapshotRef remote = remote(12, content);
    int at = 0;
    while (at < content.length) {
      assertThat(store.list()).isEmpty();
      byte[] chunk = chunk(content, at, 33_333);
      at += chunk.length;
      assertThat(store.receive(remote, at - chunk.length, chunk)).isEqualTo(at);
    }
    assertThat(store.list()).containsExactly(remote);
    assertThat(readAll(store, remote)).isEqualTo(content);
    reopen();
    assertThat(store.list()).containsExactly(remote);
    assertSameIdentity(store.list().get(0), remote);
    assertThat(readAll(store, remote)).isEqualTo(content);
  }

  @Test
  public void aReceivedSnapshotSurvivesAPowerFailure() throws IOException {
    byte[] content = randomContent(20_000);
    SnapshotRef remote = remote(12, content);
    store.receive(remote, 0, chunk(content, 0, 9_000));
    try (SnapshotStoreHarness crashed = crashCopy(disk);
        SnapshotStore again = crashed.open()) {
      assertThat(again.list()).isEmpty();
    }
    store.receive(remote, 9_000, chunk(content, 9_000, 11_000));
    try (SnapshotStoreHarness crashed = crashCopy(disk);
        SnapshotStore again = crashed.open()) {
      assertThat(again.list()).containsExactly(remote);
      assertThat(readAll(again, remote)).isEqualTo(content);
    }
  }

  @Test
  public void outOfOrderChunkIsIgnored() throws IOException {
    assertThat(store.receive(remote, 500, chunk(content, 500, 100))).isZero();
    assertThat(store.receive(remote, 0, chunk(content, 0, 400))).isEqualTo(400);
    assertThat(store.receive(remote, 700, chunk(content, 700, 300))).isEqualTo(400);
    assertThat(store.receive(remote, 300, chunk(content, 300, 100))).isEqualTo(400);
    assertThat(store.receive(remote, 400, chunk(content, 400, 300))).isEqualTo(700);
    assertThat(store.receive(remote, 400, chunk(content, 400, 300))).isEqualTo(700);
    assertThat(store.receive(remote, 700, chunk(content, 700, 300))).isEqualTo(1000);
    assertThat(readAll(store, remote)).isEqualTo(content);
  }

  @Test
  public void offsetZeroRestartsTransfer() throws IOException {
    assertThat(store.receive(remote, 0, randomContent(600))).isEqualTo(600);
    assertThat(store.receive(remote, 0, chunk(content, 0, 400))).isEqualTo(400);
    assertThat(store.receive(remote, 400, chunk(content, 400, 600))).isEqualTo(1000);
    assertThat(store.list()).containsExactly(remote);
    assertThat(readAll(store, remote)).isEqualTo(content);
  }

  /**
   * Checks that a snapshot transfer completes after a restart. The store may keep or drop the
   * partial snapshot, but must return the offset to resume from.
   */
  @Test
  public void transferResumesAfterRestart() throws IOException {
    store.receive(remote, 0, chunk(content, 0, 400));
    reopen();
    assertThat(store.list()).isEmpty();
    long at = store.receive(remote, 400, chunk(content, 400, 100));
    assertThat(at).isIn(0L, 500L);
    while (at < content.length) {
      long next = store.receive(remote, at, chunk(content, (int) at, 250));
      assertThat(next).isGreaterThan(at);
      at = next;
    }
    assertThat(store.list()).containsExactly(remote);
    assertThat(readAll(store, remote)).isEqualTo(content);
  }

  @Test
  public void checksumMismatchRestartsTransfer() throws IOException {
    byte[] wrong = content.clone();
    wrong[450] ^= 1;
    assertThat(store.receive(remote, 0, chunk(wrong, 0, 600))).isEqualTo(600);
    assertThat(store.receive(remote, 600, chunk(wrong, 600, 400))).isZero();
    assertThat(store.list()).isEmpty();
    reopen();
    assertThat(store.list()).isEmpty();
    assertThat(store.receive(remote, 0, chunk(content, 0, 600))).isEqualTo(600);
    assertThat(store.receive(remote, 600, chunk(content, 600, 400))).isEqualTo(1000);
    assertThat(store.list()).containsExactly(remote);
  }

  @Test
  public void oversizedSnapshotIsRejected() throws IOException {
    store.receive(remote, 0, chunk(content, 0, 600));
    assertThat(store.receive(remote, 600, randomContent(401))).isNotEqualTo(remote.sizeBytes());
    assertThat(store.list()).isEmpty();
  }

  @Test
  public void acceptsNewerSnapshotDuringTransfer() throws IOException {
    byte[] old = randomContent(1000);
    byte[] young = randomContent(2000);
    SnapshotRef older = remote(12, old);
    SnapshotRef newer = remote(15, young);
    store.receive(older, 0, chunk(old, 0, 400));
    assertThat(store.receive(newer, 0, chunk(young, 0, 1500))).isEqualTo(1500);
    assertThat(store.receive(newer, 1500, chunk(young, 1500, 500))).isEqualTo(2000);
    assertThat(store.list()).containsExactly(newer);
    assertThat(readAll(store, newer)).isEqualTo(young);
  }

  @Test
  public void aSnapshotReceivedTwiceIsListedOnce() throws IOException {
    assertThat(store.receive(remote, 0, content)).isEqualTo(1000);
    assertThat(store.receive(remote, 0, content)).isEqualTo(1000);
    assertThat(store.list()).containsExactly(remote);
    assertThat(readAll(store, remote)).isEqualTo(content);
  }

  @Test
  public void pruningKeepsTheNewest() throws IOException {
    store.save(draft(10), out -> out.write(randomContent(100)));
    SnapshotRef third = store.save(draft(30), out -> out.write(randomContent(300)));
    SnapshotRef second = store.save(draft(20), out -> out.write(randomContent(200)));
    store.prune(5);
    assertThat(store.list()).hasSize(3);
    store.prune(2);
    assertThat(store.list()).containsExactly(second, third);
    store.prune(1);
    assertThat(store.list()).containsExactly(third);
    reopen();
    assertThat(store.list()).containsExactly(third);
    assertThat(readAll(store, third)).isEqualTo(randomContent(300));
  }

  @Test
  public void pruningKeepsPinnedSnapshots() throws IOException {
    byte[] content = randomContent(100_000);
    SnapshotRef first = store.save(draft(10), out -> out.write(content));
    SnapshotRef second = store.save(draft(20), out -> out.write(randomContent(200)));
    SnapshotRef third = store.save(draft(30), out -> out.write(randomContent(300)));
    SnapshotRef elsewhere = remote(5, randomContent(50));
    store.prune(1, List.of(first, elsewhere));
    assertThat(store.list()).containsExactly(first, third);
    assertThat(readAll(store, first)).isEqualTo(content);
    assertThat(store.readChunk(first, 0, 100)).hasSize(100);
    assertThat(store.readChunk(second, 0, 100)).isEmpty();
    // Pinning an old snapshot must not cause a newer one to be pruned.
    store.prune(2, List.of(first));
    assertThat(store.list()).containsExactly(first, third);
    store.prune(1);
    assertThat(store.list()).containsExactly(third);
    assertThat(store.readChunk(first, 0, 100)).isEmpty();
  }

  @Test
  public void pruningDiscardsPartialSnapshots() throws IOException {
    store.receive(remote, 0, chunk(content, 0, 400));
    store.prune(2);
    assertThat(store.receive(remote, 400, chunk(content, 400, 100))).isZero();
    assertThat(store.receive(remote, 0, content)).isEqualTo(1000);
  }

  @Test
  public void damagedBytesAreNeverReturned() throws IOException {
    byte[] content = randomContent(200_000);
    for (long offset : new long[] {0, 70_000, 199_999}) {
      try (SnapshotStoreHarness disk = snapshotDisk()) {
        SnapshotRef older;
        SnapshotRef damaged;
        try (SnapshotStore store = disk.open()) {
          older = store.save(draft(3), out -> out.write(randomContent(100)));
          damaged = store.save(draft(7), out -> out.write(content));
        }
        assumeTrue(
            disk.corrupt(damaged, offset),
            "this store does not support injecting snapshot corruption");
        try (SnapshotStore store = disk.open()) {
          assertThat(store.list()).contains(older);
          assertThatThrownBy(() -> readAll(store, damaged))
              .isInstanceOfAny(IOException.class, StorageFault.class);
          assertChunksAreIntact(store, damaged, content);
          assertThat(readAll(store, older)).isEqualTo(randomContent(100));
        }
      }
    }
  }

  private static SnapshotStoreHarness crashCopy(SnapshotStoreHarness disk) throws IOException {
    Optional<SnapshotStoreHarness> copy = disk.crashCopy();
    assumeTrue(copy.isPresent(), "this store cannot simulate a power failure");
    return copy.orElseThrow();
  }

  private static SnapshotRef draft(long slot) {
    LogFixture log = LogFixture.empty();
    log.configuration(2, "configuration of " + slot);
    log.random(2 + slot, (int) slot - 1, 10);
    return log.snapshotDraft(slot);
  }

  private static SnapshotRef remote(long slot, byte[] content) {
    return draft(slot).completed(content.length, sha256(content));
  }

  /** Compares the metadata, including the fields that {@code SnapshotRef.equals} ignores. */
  private static void assertSameIdentity(SnapshotRef found, SnapshotRef expected) {
    assertThat(found.id()).isEqualTo(expected.id());
    assertThat(found.slot()).isEqualTo(expected.slot());
    assertThat(found.epoch()).isEqualTo(expected.epoch());
    assertThat(found.hash()).isEqualTo(expected.hash());
    assertThat(found.lastIndex()).isEqualTo(expected.lastIndex());
    assertThat(found.timeFloorNanos()).isEqualTo(expected.timeFloorNanos());
    assertThat(found.configuration()).isEqualTo(expected.configuration());
  }

  private static byte[] randomContent(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private static byte[] chunk(byte[] content, int from, int length) {
    return Arrays.copyOfRange(content, from, Math.min(content.length, from + length));
  }

  private static byte[] readAll(SnapshotStore store, SnapshotRef snapshot) throws IOException {
    try (InputStream in = store.open(snapshot)) {
      return in.readAllBytes();
    }
  }

  /** Asserts that reading a damaged snapshot either fails or returns only an intact prefix. */
  private static void assertChunksAreIntact(
      SnapshotStore store, SnapshotRef damaged, byte[] content) {
    try {
      byte[] found = readChunks(store, damaged);
      assertThat(found.length).isLessThan(content.length);
      assertThat(found).isEqualTo(Arrays.copyOf(content, found.length));
    } catch (StorageFault refused) {
      assertThat(refused).hasMessageContaining(damaged.id());
    }
  }

  private static byte[] readChunks(SnapshotStore store, SnapshotRef snapshot) {
    ByteArrayOutputStream collected = new ByteArrayOutputStream();
    byte[] chunk = store.readChunk(snapshot, 0, 8192);
    while (chunk.length > 0) {
      collected.writeBytes(chunk);
      chunk = store.readChunk(snapshot, collected.size(), 8192);
    }
    return collected.toByteArray();
  }

  private static byte[] sha256(byte[] bytes) {
    return Checksums.sha256().digest(bytes);
  }
}
