// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.disk.files.DurableFiles;
import io.quorate.sim.local.TestProcess;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests RocksDB-backed state, its snapshots and the checkpoints that speed up a restart. */
final class RocksStateTest {
  private static final long CACHE_BYTES = 1 << 20;

  /** The size of the snapshot header. */
  private static final int HEAD_BYTES = 40;

  @TempDir Path tempDir;

  /** Opens a state that creates checkpoints regardless of its size. */
  private RocksState open(String name) {
    return RocksState.open(tempDir.resolve(name), CACHE_BYTES, 0);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static void put(RocksState state, String key, String value) {
    state.put(bytes(key), bytes(value));
  }

  private static List<String> entries(RocksState state) {
    return entries(state, "");
  }

  private static List<String> entries(RocksState state, String from) {
    List<String> entries = new ArrayList<>();
    state.scan(
        bytes(from),
        (key, value) -> entries.add(new String(key, UTF_8) + "=" + new String(value, UTF_8)));
    return entries;
  }

  private static byte[] toBytes(SnapshotSource source) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (source) {
      source.writeTo(out);
    }
    return out.toByteArray();
  }

  private static void restore(RocksState state, byte[] snapshot) throws IOException {
    state.restore(new ByteArrayInputStream(snapshot));
  }

  private List<Path> listCheckpoints(String name) throws IOException {
    return DurableFiles.list(tempDir.resolve(name).resolve("kept"));
  }

  @Test
  void keysAreSortedAndHaveTheirLastValue() {
    try (RocksState state = open("a")) {
      put(state, "b", "1");
      put(state, "c", "2");
      put(state, "a", "3");
      put(state, "b", "");
      state.delete(bytes("c"));
      state.delete(bytes("never there"));
      // Capturing a snapshot writes an internal marker key, which must not be visible to the
      // application.
      state.capture().close();

      assertThat(state.get(bytes("b"))).isEmpty();
      assertThat(state.get(bytes("c"))).isNull();
      assertThat(entries(state)).containsExactly("a=3", "b=");
      assertThat(entries(state, "aa")).containsExactly("b=");
      List<byte[]> first = new ArrayList<>();
      state.scan(new byte[0], (key, value) -> !first.add(key));
      assertThat(first).containsExactly(bytes("a"));
    }
  }

  @Test
  void snapshotIgnoresLaterChanges() throws IOException {
    try (RocksState state = open("a");
        RocksState other = open("b")) {
      put(state, "x", "1");
      put(state, "y", "1");
      byte[] digest = state.digest();
      SnapshotSource source = state.capture();
      put(state, "x", "2");
      state.delete(bytes("y"));
      put(other, "old", "1");
      restore(other, toBytes(source));

      assertThat(entries(other)).containsExactly("x=1", "y=1");
      assertThat(other.digest()).isEqualTo(digest).isNotEqualTo(state.digest());
      assertThat(entries(state)).containsExactly("x=2");
    }
  }

  @Test
  void snapshotBytesDoNotDependOnEarlierSnapshots() throws IOException {
    try (RocksState one = open("a");
        RocksState two = open("b")) {
      for (int i = 0; i < 100; i++) {
        for (RocksState state : List.of(one, two)) {
          put(state, "key" + i % 7, "value" + i);
          state.delete(bytes("key" + i % 5));
        }
        if (i % 30 == 0) {
          toBytes(one.capture());
        }
      }
      assertThat(one.digest()).isEqualTo(two.digest());
      assertThat(toBytes(one.capture())).isEqualTo(toBytes(two.capture()));
    }
  }

  @Test
  void onlyTheContentsAreCompared() throws IOException {
    try (RocksState one = open("a");
        RocksState two = open("b")) {
      put(one, "x", "1");
      put(one, "y", "2");
      put(two, "y", "0");
      put(two, "z", "3");
      put(two, "y", "2");
      put(two, "x", "1");
      assertThat(one.digest()).isNotEqualTo(two.digest());
      assertThat(compared(one)).isNotEqualTo(compared(two));

      two.delete(bytes("z"));
      two.delete(bytes("absent"));

      assertThat(one.digest()).isEqualTo(two.digest());
      assertThat(compared(one)).isEqualTo(compared(two));
    }
  }

  private static byte[] compared(RocksState state) throws IOException {
    var out = new ByteArrayOutputStream();
    try (SnapshotSource source = state.capture()) {
      source.writeForComparison(out);
    }
    return out.toByteArray();
  }

  @Test
  void computesTheDigestOfACheckpointFromAnEarlierRelease() throws IOException {
    try (RocksState current = open("a")) {
      put(current, "x", "1");
      byte[] head = Arrays.copyOf(toBytes(current.capture()), HEAD_BYTES);
      byte[] changeHash = Arrays.copyOfRange(head, Long.BYTES, HEAD_BYTES);
      StateDirectory old = StateDirectory.open(tempDir.resolve("b"));
      old.clearLive();
      StateDatabase database = StateDatabase.open(old.livePath(), 1 << 20);
      database.put(bytes("x"), bytes("1"));
      database.put(new byte[0], changeHash);
      database.view(true).close();
      old.createCheckpoint(database, changeHash);
      database.close();
      old.close();

      try (RocksState upgraded = open("b")) {
        restore(upgraded, head);
        assertThat(upgraded.digest()).isEqualTo(current.digest());
      }
    }
  }

  @Test
  void restartRestoresFromCheckpoint() throws IOException {
    byte[] snapshot;
    try (RocksState state = open("a")) {
      put(state, "x", "1");
      snapshot = toBytes(state.capture());
      put(state, "x", "2");
    }
    for (int restart = 0; restart < 2; restart++) {
      try (RocksState state = open("a")) {
        // The state is empty after a restart until a snapshot is restored.
        assertThat(entries(state)).isEmpty();
        restore(state, Arrays.copyOf(snapshot, HEAD_BYTES));
        assertThat(entries(state)).containsExactly("x=1");
        put(state, "x", "3");
      }
    }
  }

  @Test
  void restoringSnapshotCreatesCheckpoint() throws IOException {
    byte[] snapshot;
    try (RocksState state = open("a")) {
      put(state, "x", "1");
      snapshot = toBytes(state.capture());
    }
    try (RocksState state = open("b")) {
      restore(state, snapshot);
    }
    try (RocksState state = open("b")) {
      restore(state, Arrays.copyOf(snapshot, HEAD_BYTES));
      assertThat(entries(state)).containsExactly("x=1");
    }
  }

  @Test
  void keepsLastTwoCheckpoints() throws IOException {
    try (RocksState state = open("a")) {
      List<byte[]> snapshots = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        put(state, "x", "" + i);
        snapshots.add(toBytes(state.capture()));
        toBytes(state.capture()); // The state is unchanged, so no new checkpoint is created.
      }
      assertThat(listCheckpoints("a")).hasSize(2);
      for (int i = 2; i < 4; i++) {
        restore(state, Arrays.copyOf(snapshots.get(i), HEAD_BYTES));
        assertThat(entries(state)).containsExactly("x=" + i);
      }
      restore(state, snapshots.getFirst());
      assertThat(entries(state)).containsExactly("x=0");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"MANIFEST", "CURRENT", ".sst"})
  void skipsCorruptCheckpoint(String file) throws IOException {
    byte[] snapshot;
    try (RocksState state = open("a")) {
      put(state, "x", "1");
      snapshot = toBytes(state.capture());
    }
    for (Path part : DurableFiles.list(listCheckpoints("a").getFirst())) {
      if (part.toString().contains(file)) {
        Files.write(part, new byte[] {1, 2, 3});
      }
    }
    try (RocksState state = open("a")) {
      restore(state, snapshot);
      assertThat(entries(state)).containsExactly("x=1");
    }
  }

  @Test
  void skipsCheckpointWithLaterChanges() throws IOException {
    try (RocksState state = open("a")) {
      put(state, "x", "1");
      byte[] snapshot;
      try (SnapshotSource source = state.capture()) {
        put(state, "x", "2");
        // A second capture flushes the change to disk before the first snapshot creates its
        // checkpoint.
        state.capture().close();
        put(state, "x", "3");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        source.writeTo(out);
        snapshot = out.toByteArray();
      }
      assertThat(listCheckpoints("a")).hasSize(1);
      restore(state, snapshot);
      assertThat(entries(state)).containsExactly("x=1");
    }
  }

  @Test
  void restoreAbortsSnapshotInProgress() throws IOException {
    try (RocksState state = open("a")) {
      put(state, "x", "1");
      byte[] snapshot = toBytes(state.capture());
      put(state, "x", "2");
      try (SnapshotSource source = state.capture()) {
        restore(state, snapshot);
        assertThatThrownBy(() -> source.writeTo(new ByteArrayOutputStream()))
            .isInstanceOf(IOError.class)
            .hasMessageContaining("the database is closed");
      }
      assertThat(entries(state)).containsExactly("x=1");
    }
  }

  @Test
  void restoreCanBeRetriedAfterTruncatedSnapshot() throws IOException {
    try (RocksState state = open("a");
        RocksState other = open("b")) {
      put(state, "x", "1");
      byte[] snapshot = toBytes(state.capture());
      for (int length : new int[] {HEAD_BYTES, HEAD_BYTES + 9, snapshot.length - 1}) {
        assertThatThrownBy(() -> restore(other, Arrays.copyOf(snapshot, length)))
            .isInstanceOf(IOException.class);
      }
      assertThatThrownBy(() -> restore(other, new byte[100]))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("was not written by a RocksState");
      restore(other, snapshot);
      assertThat(entries(other)).containsExactly("x=1");
    }
  }

  /**
   * The failure must be an {@code Error}. An {@code Exception} would become the command's result,
   * which must be the same on all replicas.
   */
  @Test
  void closedStateThrowsError() {
    RocksState state = open("a");
    state.close();
    state.close();
    assertThatThrownBy(() -> put(state, "x", "1"))
        .isInstanceOf(IOError.class)
        .hasMessageContaining(tempDir.resolve("a").toString())
        .hasMessageContaining("the database is closed");
  }

  @Test
  void invalidArgumentsLeaveStateUnchanged() {
    try (RocksState state = open("a")) {
      byte[] digest = state.digest();
      assertThatThrownBy(() -> put(state, "", "1")).isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> state.delete(new byte[0]))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> state.put(bytes("x"), null))
          .isInstanceOf(NullPointerException.class);
      assertThat(state.digest()).isEqualTo(digest);
    }
  }

  @Test
  void rejectsLockedOrForeignDirectory() throws IOException {
    try (RocksState state = open("a")) {
      put(state, "x", "1");
      assertThatThrownBy(() -> open("a"))
          .isInstanceOf(StorageFault.class)
          .hasMessageContaining("in use by this process");
      assertThat(entries(state)).containsExactly("x=1");
    }
    open("a").close();
    Path letter = Files.createDirectories(tempDir.resolve("home")).resolve("letter");
    Files.writeString(letter, "dear");
    assertThatThrownBy(() -> open("home"))
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("it contains letter");
    assertThat(letter).hasContent("dear");
  }

  @Test
  void killedProcessResumesFromSnapshot() throws IOException {
    for (int snapshots : new int[] {1, 5, 3}) {
      String last;
      try (TestProcess child =
          TestProcess.java(StateWriterProcess.class, tempDir.toString()).start()) {
        child.awaitLines(snapshots);
        last = child.kill().lines().getLast();
      }
      try (RocksState state = open("state");
          RocksState expected = open("expected")) {
        StateWriterProcess.restore(state, tempDir);
        long count = StateWriterProcess.count(state);
        assertThat(count).isGreaterThanOrEqualTo(Long.parseLong(last) - 1);
        for (long i = 1; i <= count; i++) {
          StateWriterProcess.change(expected, i);
        }
        assertThat(state.digest()).isEqualTo(expected.digest());
        assertThat(toBytes(state.capture())).isEqualTo(toBytes(expected.capture()));
      }
    }
  }
}
