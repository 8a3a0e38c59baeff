// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a directory store with concurrent and killed processes. */
@Timeout(120)
@Tag("full")
final class MultiProcessStoreTest {
  @TempDir Path tempDir;

  @Test
  void exactlyOneRacingProcessWins() throws IOException {
    try (DirectoryObjectStore store = DirectoryObjectStore.open(tempDir);
        StoreWriterProcess left =
            StoreWriterProcess.start(StoreWriterProcess.RacingWriter.class, tempDir, "left");
        StoreWriterProcess right =
            StoreWriterProcess.start(StoreWriterProcess.RacingWriter.class, tempDir, "right")) {
      create(store, "root", "0");
      left.awaitReady();
      right.awaitReady();
      left.sendStartSignal();
      right.sendStartSignal();
      List<String> wonLeft = left.readLines(Integer.MAX_VALUE);
      List<String> wonRight = right.readLines(Integer.MAX_VALUE);

      List<String> slots = new ArrayList<>(wonLeft);
      slots.addAll(wonRight);
      long counted = slots.stream().filter("counted"::equals).count();
      slots.removeIf("counted"::equals);
      assertThat(slots).hasSize(StoreWriterProcess.RacingWriter.ROUNDS).doesNotHaveDuplicates();
      for (int round = 0; round < StoreWriterProcess.RacingWriter.ROUNDS; round++) {
        String winner = wonLeft.contains("slot " + round) ? "left" : "right";
        assertThat(read(store, "log/" + round)).isEqualTo(winner);
      }
      assertThat(Long.parseLong(read(store, "root"))).isEqualTo(counted);
    }
  }

  /**
   * The kernel treats all threads of a process as one lock owner, so it can report false deadlocks.
   * The store must tolerate them.
   */
  @Test
  void toleratesFalseDeadlocksBetweenProcesses() throws IOException {
    try (DirectoryObjectStore store = DirectoryObjectStore.open(tempDir);
        StoreWriterProcess other =
            StoreWriterProcess.start(StoreWriterProcess.ConcurrentWriter.class, tempDir, "other")) {
      other.awaitReady();
      other.sendStartSignal();
      assertThat(StoreWriterProcess.ConcurrentWriter.writeAndCollectFailures(store)).isEmpty();
      assertThat(other.readLines(Integer.MAX_VALUE)).isEmpty();
    }
  }

  @Test
  void acknowledgedWritesSurviveKill() throws IOException {
    try (DirectoryObjectStore store = DirectoryObjectStore.open(tempDir)) {
      create(store, "root", "0");
    }
    long reached = 0;
    for (int lines : new int[] {2, 17, 61}) {
      List<String> announced = runAndKill(lines);
      try (DirectoryObjectStore store = DirectoryObjectStore.open(tempDir)) {
        for (String line : announced) {
          long slot = Long.parseLong(line.split(" ")[0]);
          // The previous process may have been killed after writing a slot but before updating the
          // root.
          assertThat(line.split(" ")[1]).isIn("Stored", "PreconditionFailed");
          assertThat(StoreWriterProcess.call(store, new ObjectRequest.Get("log/" + slot, null)))
              .isInstanceOfSatisfying(
                  ObjectResult.Found.class,
                  found ->
                      assertThat(found.bytes())
                          .isEqualTo(StoreWriterProcess.WriteUntilKilled.body(slot)));
          reached = slot;
        }
        assertThat(Long.parseLong(read(store, "root"))).isBetween(reached, reached + 1);
        assertAllObjectsIntact(store);
      }
    }
    assertThat(reached).isGreaterThanOrEqualTo(80);
  }

  private static void assertAllObjectsIntact(DirectoryObjectStore store) {
    ObjectResult.Listed listed =
        (ObjectResult.Listed) StoreWriterProcess.call(store, new ObjectRequest.List("log/", null));
    for (ObjectResult.Item item : listed.items()) {
      long slot = Long.parseLong(item.key().substring("log/".length()));
      assertThat(item.sizeBytes()).isEqualTo(StoreWriterProcess.WriteUntilKilled.body(slot).length);
    }
  }

  @Test
  void killedProcessReleasesItsLocks() throws IOException {
    try (DirectoryObjectStore store = DirectoryObjectStore.open(tempDir)) {
      create(store, "root", "0");
      runAndKill(3);
      for (int i = 0; i < StripedFileLocks.LOCKS; i++) {
        create(store, "other/" + i, "one");
      }
    }
  }

  private List<String> runAndKill(int lines) throws IOException {
    try (StoreWriterProcess process =
        StoreWriterProcess.start(StoreWriterProcess.WriteUntilKilled.class, tempDir, "writer")) {
      process.awaitReady();
      process.sendStartSignal();
      List<String> announced = process.readLines(lines);
      process.kill();
      announced.addAll(process.readLines(Integer.MAX_VALUE));
      return announced;
    }
  }

  private static void create(DirectoryObjectStore store, String key, String text) {
    ObjectResult result =
        StoreWriterProcess.call(
            store, new ObjectRequest.Create(key, text.getBytes(StandardCharsets.UTF_8)));
    assertThat(result).isInstanceOf(ObjectResult.Stored.class);
  }

  private static String read(DirectoryObjectStore store, String key) {
    ObjectResult result = StoreWriterProcess.call(store, new ObjectRequest.Get(key, null));
    assertThat(result).isInstanceOf(ObjectResult.Found.class);
    return new String(((ObjectResult.Found) result).bytes(), StandardCharsets.UTF_8);
  }
}
