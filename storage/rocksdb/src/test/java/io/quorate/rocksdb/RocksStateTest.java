// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.statemachine.QueryView;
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
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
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

  @AutoClose private RocksState state;
  @AutoClose private RocksState other;

  @BeforeEach
  void openTwoStates() {
    state = open("a");
    other = open("b");
  }

  /** Closes both states, and opens them again. They are then empty. */
  private void restart() {
    state.close();
    other.close();
    openTwoStates();
  }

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

  /** Answers a view of a query that does not use its context. */
  private static String answer(QueryView view) {
    try (view) {
      return new String(view.answer(null), UTF_8);
    }
  }

  @Test
  void viewSeesTheStateAtItsCreation() {
    put(state, "a", "1");
    put(state, "b", "2");
    put(other, "c", "3");
    byte[] digest = state.digest();
    QueryView view =
        state.view(_ -> {
          assertThat(state.digest()).isEqualTo(digest);
          assertThat(state.get(bytes("a"))).isEqualTo(bytes("1"));
          return bytes(entries(state) + " " + entries(other));
        });

    put(state, "a", "changed");
    state.delete(bytes("b"));
    put(other, "c", "changed");

    assertThat(answer(view)).isEqualTo("[a=1, b=2] [c=changed]");
    assertThat(entries(state)).containsExactly("a=changed");
  }

  @Test
  void visitorOfAViewDoesNotBlockARestore() throws IOException {
    put(state, "a", "1");
    var snapshot = new ByteArrayInputStream(toBytes(other.capture()));
    QueryView view =
        state.view(_ -> {
          state.scan(
              bytes(""),
              (_, _) -> {
                assertThatCode(() -> state.restore(snapshot)).doesNotThrowAnyException();
                return true;
              });
          return new byte[0];
        });

    assertThatThrownBy(() -> answer(view)).hasRootCauseInstanceOf(StorageFault.class);
  }

  @Test
  void closedViewDoesNotRead() {
    QueryView view = state.view(_ -> state.get(bytes("a")));
    view.close();

    assertThatThrownBy(() -> answer(view)).hasMessage("the view is closed");
  }

  @Test
  void viewCannotWrite() {
    QueryView view =
        state.view(_ -> {
          put(state, "a", "1");
          return new byte[0];
        });

    assertThatThrownBy(() -> answer(view)).hasMessage("a query must not change the state");
    assertThat(entries(state)).isEmpty();
  }

  @Test
  void viewFailsAfterARestoreOrClose() throws IOException {
    QueryView beforeRestore = state.view(_ -> state.get(bytes("a")));
    state.restore(new ByteArrayInputStream(toBytes(other.capture())));
    QueryView beforeClose = state.view(_ -> bytes(entries(state).toString()));
    state.close();

    assertThatThrownBy(() -> answer(beforeRestore)).hasRootCauseInstanceOf(StorageFault.class);
    assertThatThrownBy(() -> answer(beforeClose)).hasRootCauseInstanceOf(StorageFault.class);
  }

  static byte[] toBytes(SnapshotSource source) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (source) {
      source.writeTo(out);
    }
    return out.toByteArray();
  }

  /** Sets the key x, and takes a snapshot. */
  private byte[] snapshotWith(String value) throws IOException {
    put(state, "x", value);
    return toBytes(state.capture());
  }

  private static void restore(RocksState state, byte[] snapshot) throws IOException {
    state.restore(new ByteArrayInputStream(snapshot));
  }

  private List<Path> listCheckpoints(String name) throws IOException {
    return DurableFiles.list(tempDir.resolve(name).resolve("kept"));
  }

  @Test
  void keysAreSortedAndHaveTheirLastValue() {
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

  @Test
  void snapshotIgnoresLaterChanges() throws IOException {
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

  @Test
  void snapshotBytesDoNotDependOnEarlierSnapshots() throws IOException {
    for (int i = 0; i < 100; i++) {
      for (RocksState each : List.of(state, other)) {
        put(each, "key" + i % 7, "value" + i);
        each.delete(bytes("key" + i % 5));
      }
      if (i % 30 == 0) {
        toBytes(state.capture());
      }
    }
    assertThat(state.digest()).isEqualTo(other.digest());
    assertThat(toBytes(state.capture())).isEqualTo(toBytes(other.capture()));
  }

  @Test
  void onlyTheContentsAreCompared() throws IOException {
    put(state, "x", "1");
    put(state, "y", "2");
    put(other, "y", "0");
    put(other, "z", "3");
    put(other, "y", "2");
    put(other, "x", "1");
    assertThat(state.digest()).isNotEqualTo(other.digest());
    assertThat(compared(state)).isNotEqualTo(compared(other));

    other.delete(bytes("z"));
    other.delete(bytes("absent"));

    assertThat(state.digest()).isEqualTo(other.digest());
    assertThat(compared(state)).isEqualTo(compared(other));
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
    byte[] head = Arrays.copyOf(snapshotWith("1"), HEAD_BYTES);
    byte[] changeHash = Arrays.copyOfRange(head, Long.BYTES, HEAD_BYTES);
    try (StateDirectory old = StateDirectory.open(tempDir.resolve("old"))) {
      old.clearLive();
      try (StateDatabase database = StateDatabase.open(old.livePath(), 1 << 20)) {
        database.put(bytes("x"), bytes("1"));
        database.put(new byte[0], changeHash);
        database.view(true).close();
        old.createCheckpoint(database, changeHash);
      }
    }

    try (RocksState upgraded = open("old")) {
      restore(upgraded, head);
      assertThat(upgraded.digest()).isEqualTo(state.digest());
    }
  }

  @Test
  void restartRestoresFromCheckpoint() throws IOException {
    byte[] snapshot = snapshotWith("1");
    for (String later : List.of("2", "3")) {
      put(state, "x", later);
      restart();
      // The state is empty after a restart until a snapshot is restored.
      assertThat(entries(state)).isEmpty();
      restore(state, Arrays.copyOf(snapshot, HEAD_BYTES));
      assertThat(entries(state)).containsExactly("x=1");
    }
  }

  @Test
  void restoringSnapshotCreatesCheckpoint() throws IOException {
    byte[] snapshot = snapshotWith("1");
    restore(other, snapshot);
    restart();

    restore(other, Arrays.copyOf(snapshot, HEAD_BYTES));

    assertThat(entries(other)).containsExactly("x=1");
  }

  @Test
  void keepsLastTwoCheckpoints() throws IOException {
    List<byte[]> snapshots = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      snapshots.add(snapshotWith("" + i));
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

  @ParameterizedTest
  @ValueSource(strings = {"MANIFEST", "CURRENT", ".sst"})
  void skipsCorruptCheckpoint(String file) throws IOException {
    byte[] snapshot = snapshotWith("1");
    state.close();
    for (Path part : DurableFiles.list(listCheckpoints("a").getFirst())) {
      if (part.toString().contains(file)) {
        Files.write(part, new byte[] {1, 2, 3});
      }
    }
    restart();

    restore(state, snapshot);

    assertThat(entries(state)).containsExactly("x=1");
  }

  @Test
  void skipsCheckpointWithLaterChanges() throws IOException {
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

  @Test
  void restoreAbortsSnapshotInProgress() throws IOException {
    byte[] snapshot = snapshotWith("1");
    put(state, "x", "2");
    try (SnapshotSource source = state.capture()) {
      restore(state, snapshot);
      assertThatThrownBy(() -> source.writeTo(new ByteArrayOutputStream()))
          .isInstanceOf(IOError.class)
          .hasMessageContaining("the database is closed");
    }
    assertThat(entries(state)).containsExactly("x=1");
  }

  @Test
  void restoreCanBeRetriedAfterTruncatedSnapshot() throws IOException {
    byte[] snapshot = snapshotWith("1");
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

  /**
   * The failure must be an {@code Error}. An {@code Exception} would become the command's result,
   * which must be the same on all replicas.
   */
  @Test
  void closedStateThrowsError() {
    state.close();
    state.close();
    assertThatThrownBy(() -> put(state, "x", "1"))
        .isInstanceOf(IOError.class)
        .hasMessageContaining(tempDir.resolve("a").toString())
        .hasMessageContaining("the database is closed");
  }

  @Test
  void invalidArgumentsLeaveStateUnchanged() {
    byte[] digest = state.digest();
    assertThatThrownBy(() -> put(state, "", "1")).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> state.delete(new byte[0]))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> state.put(bytes("x"), null)).isInstanceOf(NullPointerException.class);
    assertThat(state.digest()).isEqualTo(digest);
  }

  @Test
  void rejectsLockedOrForeignDirectory() throws IOException {
    put(state, "x", "1");
    assertThatThrownBy(() -> open("a"))
        .isInstanceOf(StorageFault.class)
        .hasMessageContaining("in use by this process");
    assertThat(entries(state)).containsExactly("x=1");
    restart();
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
      try (RocksState killed = open("state");
          RocksState expected = open("expected")) {
        StateWriterProcess.restore(killed, tempDir);
        long count = StateWriterProcess.count(killed);
        assertThat(count).isGreaterThanOrEqualTo(Long.parseLong(last) - 1);
        for (long i = 1; i <= count; i++) {
          StateWriterProcess.change(expected, i);
        }
        assertThat(killed.digest()).isEqualTo(expected.digest());
        assertThat(toBytes(killed.capture())).isEqualTo(toBytes(expected.capture()));
      }
    }
  }
}
