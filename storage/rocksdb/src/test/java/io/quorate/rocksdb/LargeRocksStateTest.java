// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.statemachine.SnapshotSource;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that snapshots of a large state are consistent under concurrent writes. The property
 * {@code quorate.test.mebibytes} sets the size. {@code LargeStateTest} measures the pauses.
 */
@Tag("slow")
final class LargeRocksStateTest {
  private static final long KEYS = Integer.getInteger("quorate.test.mebibytes", 1024) * 1024L;
  private static final int VALUE_BYTES = 1024;
  private static final int SNAPSHOTS = 3;
  private static final long CHANGE_EVERY_NANOS = 100_000;

  @TempDir Path directory;
  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void snapshotsAreConsistentUnderConcurrentWrites() throws IOException {
    Path snapshot = directory.resolve("snapshot");
    byte[] captured = {};
    try (RocksState state = RocksState.open(directory.resolve("n1"))) {
      for (long key = 0; key < KEYS; key++) {
        put(state, key);
      }
      for (int i = 0; i < SNAPSHOTS; i++) {
        captured = state.digest();
        SnapshotSource source = state.capture();
        CompletableFuture<Void> written = CompletableFuture.runAsync(() -> write(source, snapshot));
        while (!written.isDone()) {
          LockSupport.parkNanos(CHANGE_EVERY_NANOS);
          put(state, random.nextLong(KEYS));
        }
        written.join();
      }
    }

    // n1 restores its checkpoint, and n2 reads the snapshot.
    for (String node : List.of("n1", "n2")) {
      try (RocksState state = RocksState.open(directory.resolve(node));
          InputStream in = Files.newInputStream(snapshot)) {
        state.restore(in);
        assertThat(state.digest()).as(node).isEqualTo(captured);
        assertThat(state.get(new byte[Long.BYTES])).hasSize(VALUE_BYTES);
      }
    }
  }

  private void put(RocksState state, long key) {
    // Half of each value is zeros, so that it compresses like real data.
    byte[] noise = new byte[VALUE_BYTES / 2];
    random.nextBytes(noise);
    state.put(
        ByteBuffer.allocate(Long.BYTES).putLong(key).array(), Arrays.copyOf(noise, VALUE_BYTES));
  }

  private static void write(SnapshotSource source, Path file) {
    try (source;
        OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20)) {
      source.writeTo(out);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
