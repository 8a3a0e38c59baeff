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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that snapshots of a large state are consistent under concurrent writes. The property
 * {@code quorate.test.mebibytes} sets the size. Prints write and capture latencies, and the longest
 * pause of an idle thread for comparison.
 */
@Tag("slow")
final class LargeRocksStateTest {
  private static final long KEYS = Integer.getInteger("quorate.test.mebibytes", 1024) * 1024L;
  private static final int VALUE_BYTES = 1024;
  private static final int SNAPSHOTS = 3;
  private static final long CHANGE_EVERY_NANOS = 100_000;

  @TempDir Path directory;

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<Long> changes = new ArrayList<>();
  private long due;

  private void put(RocksState state, long key) {
    byte[] value = new byte[VALUE_BYTES];
    // Half of each value is zeros, so that it compresses like real data.
    byte[] noise = new byte[VALUE_BYTES / 2];
    random.nextBytes(noise);
    System.arraycopy(noise, 0, value, 0, noise.length);
    long begun = System.nanoTime();
    state.put(ByteBuffer.allocate(Long.BYTES).putLong(key).array(), value);
    changes.add(System.nanoTime() - begun);
  }

  /** Writes one key, paced at 10,000 writes per second. */
  private void putPaced(RocksState state) {
    due = Math.max(due + CHANGE_EVERY_NANOS, System.nanoTime() - 1000 * CHANGE_EVERY_NANOS);
    while (System.nanoTime() < due) {
      LockSupport.parkNanos(due - System.nanoTime());
    }
    put(state, random.nextLong(KEYS));
  }

  @Test
  void snapshotsAreConsistentUnderConcurrentWrites() throws IOException {
    Path snapshot = directory.resolve("snapshot");
    byte[] captured = {};
    List<Long> captures = new ArrayList<>();
    AtomicLong longestPauseNanos = new AtomicLong();
    AtomicBoolean ended = new AtomicBoolean();
    Thread.ofPlatform().daemon().start(() -> measurePauses(longestPauseNanos, ended));
    try (RocksState state = RocksState.open(directory.resolve("n1"))) {
      long begun = System.nanoTime();
      for (long key = 0; key < KEYS; key++) {
        put(state, key);
      }
      print("%d MiB written in %d ms", KEYS / 1024, millisSince(begun));
      for (int i = 0; i < SNAPSHOTS; i++) {
        changes.clear();
        longestPauseNanos.set(0);
        captured = state.digest();
        begun = System.nanoTime();
        SnapshotSource source = state.capture();
        captures.add(System.nanoTime() - begun);
        CompletableFuture<Void> written = CompletableFuture.runAsync(() -> write(source, snapshot));
        while (!written.isDone()) {
          putPaced(state);
        }
        written.join();
        print(
            "snapshot written in %d ms; concurrent writes: %s",
            millisSince(begun), formatLatencies(changes));
        print("longest pause of an idle thread: %.1f ms", longestPauseNanos.get() / 1e6);
      }
      print("captures: %s", formatLatencies(captures));
    }
    ended.set(true);
    restore("n1", snapshot, captured, "from the checkpoint");
    restore("n2", snapshot, captured, "from the snapshot");
  }

  private void restore(String node, Path snapshot, byte[] digest, String label) throws IOException {
    long begun = System.nanoTime();
    try (RocksState state = RocksState.open(directory.resolve(node));
        InputStream in = Files.newInputStream(snapshot)) {
      state.restore(in);
      print("restored %s in %d ms", label, millisSince(begun));
      assertThat(state.digest()).isEqualTo(digest);
      assertThat(state.get(new byte[Long.BYTES])).hasSize(VALUE_BYTES);
    }
  }

  private static void write(SnapshotSource source, Path file) {
    try (source;
        OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20)) {
      source.writeTo(out);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static void measurePauses(AtomicLong longestPauseNanos, AtomicBoolean ended) {
    while (!ended.get()) {
      long begun = System.nanoTime();
      LockSupport.parkNanos(1_000_000);
      longestPauseNanos.accumulateAndGet(System.nanoTime() - begun, Math::max);
    }
  }

  private static String formatLatencies(List<Long> nanos) {
    Collections.sort(nanos);
    int last = nanos.size() - 1;
    return String.format(
        Locale.ROOT,
        "%d, p50 %.3f ms, p99.9 %.1f ms, longest %.1f ms",
        nanos.size(),
        nanos.get(last / 2) / 1e6,
        nanos.get((int) (last * 0.999)) / 1e6,
        nanos.get(last) / 1e6);
  }

  private static long millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000;
  }

  private static void print(String line, Object... values) {
    System.out.printf(Locale.ROOT, line + "%n", values);
  }
}
