// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.folder;

import static io.quorate.sim.contract.Await.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.TestProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
        TestProcess left =
            TestProcess.java(RacingWriter.class, tempDir.toString(), "left").start();
        TestProcess right =
            TestProcess.java(RacingWriter.class, tempDir.toString(), "right").start()) {
      create(store, "root", "0");
      left.awaitLine("ready");
      right.awaitLine("ready");
      left.input("go");
      right.input("go");
      List<String> wonLeft = left.awaitSuccess().lines().skip(1).toList();
      List<String> wonRight = right.awaitSuccess().lines().skip(1).toList();

      List<String> slots = new ArrayList<>(wonLeft);
      slots.addAll(wonRight);
      long counted = slots.stream().filter("counted"::equals).count();
      slots.removeIf("counted"::equals);
      assertThat(slots).hasSize(RacingWriter.ROUNDS).doesNotHaveDuplicates();
      for (int round = 0; round < RacingWriter.ROUNDS; round++) {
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
        TestProcess other =
            TestProcess.java(ConcurrentWriter.class, tempDir.toString(), "other").start()) {
      other.awaitLine("ready");
      other.input("go");
      assertThat(ConcurrentWriter.writeAndCollectFailures(store)).isEmpty();
      assertThat(other.awaitSuccess().lines()).containsExactly("ready");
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
          assertThat(call(store, new ObjectRequest.Get("log/" + slot, null)))
              .isInstanceOfSatisfying(
                  ObjectResult.Found.class,
                  found -> assertThat(found.bytes()).isEqualTo(WriteUntilKilled.body(slot)));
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
        (ObjectResult.Listed) call(store, new ObjectRequest.List("log/", null));
    for (ObjectResult.Item item : listed.items()) {
      long slot = Long.parseLong(item.key().substring("log/".length()));
      assertThat(item.sizeBytes()).isEqualTo(WriteUntilKilled.body(slot).length);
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
    try (TestProcess process =
        TestProcess.java(WriteUntilKilled.class, tempDir.toString(), "writer").start()) {
      process.awaitLine("ready");
      process.input("go");
      process.awaitLines(1 + lines);
      process.kill().awaitExit();
      return process.lines().stream().skip(1).toList();
    }
  }

  private static void create(DirectoryObjectStore store, String key, String text) {
    ObjectResult result =
        call(store, new ObjectRequest.Create(key, text.getBytes(StandardCharsets.UTF_8)));
    assertThat(result).isInstanceOf(ObjectResult.Stored.class);
  }

  private static String read(DirectoryObjectStore store, String key) {
    ObjectResult result = call(store, new ObjectRequest.Get(key, null));
    assertThat(result).isInstanceOf(ObjectResult.Found.class);
    return new String(((ObjectResult.Found) result).bytes(), StandardCharsets.UTF_8);
  }

  private static DirectoryObjectStore openAndAwaitStart(String directory) throws IOException {
    DirectoryObjectStore store = DirectoryObjectStore.open(Path.of(directory));
    System.out.println("ready");
    if (System.in.read() < 0) {
      throw new IOException("stdin was closed before the start signal");
    }
    return store;
  }

  /**
   * Competes with other processes to create each slot and to increment a counter with
   * compare-and-set.
   */
  static final class RacingWriter {
    static final int ROUNDS = 150;

    public static void main(String[] arguments) throws IOException {
      String name = arguments[1];
      try (DirectoryObjectStore store = openAndAwaitStart(arguments[0])) {
        for (int round = 0; round < ROUNDS; round++) {
          byte[] mine = name.getBytes(StandardCharsets.UTF_8);
          if (call(store, new ObjectRequest.Create("log/" + round, mine))
              instanceof ObjectResult.Stored) {
            System.out.println("slot " + round);
          }
          if (tryIncrementCounter(store)) {
            System.out.println("counted");
          }
        }
      }
    }

    private static boolean tryIncrementCounter(DirectoryObjectStore store) {
      ObjectResult.Found seen =
          (ObjectResult.Found) call(store, new ObjectRequest.Get("root", null));
      long count = Long.parseLong(new String(seen.bytes(), StandardCharsets.UTF_8));
      byte[] next = Long.toString(count + 1).getBytes(StandardCharsets.UTF_8);
      return call(store, new ObjectRequest.Replace("root", next, seen.etag()))
          instanceof ObjectResult.Stored;
    }
  }

  /** Writes many keys concurrently and prints any unexpected results. */
  static final class ConcurrentWriter {
    private static final int KEYS = 16;
    private static final int ROUNDS = 40;

    public static void main(String[] arguments) throws IOException {
      try (DirectoryObjectStore store = openAndAwaitStart(arguments[0])) {
        writeAndCollectFailures(store).forEach(System.out::println);
      }
    }

    static List<ObjectResult> writeAndCollectFailures(DirectoryObjectStore store) {
      List<CompletableFuture<ObjectResult>> answers = new ArrayList<>();
      for (int i = 0; i < ROUNDS * KEYS; i++) {
        CompletableFuture<ObjectResult> response = new CompletableFuture<>();
        answers.add(response);
        ObjectRequest put = new ObjectRequest.Put("crowd/" + i % KEYS, new byte[] {(byte) i});
        store.submit(put, Await.TIMEOUT.toNanos(), response::complete);
      }
      return answers.stream()
          .map(CompletableFuture::join)
          .filter(result -> !(result instanceof ObjectResult.Stored))
          .toList();
    }
  }

  /** Writes consecutive slots, updating the root after each one, until it is killed. */
  static final class WriteUntilKilled {
    public static void main(String[] arguments) throws IOException {
      try (DirectoryObjectStore store = openAndAwaitStart(arguments[0])) {
        ObjectResult.Found root =
            (ObjectResult.Found) call(store, new ObjectRequest.Get("root", null));
        String etag = root.etag();
        long slot = Long.parseLong(new String(root.bytes(), StandardCharsets.UTF_8));
        while (true) {
          slot++;
          ObjectResult created = call(store, new ObjectRequest.Create("log/" + slot, body(slot)));
          byte[] bytes = Long.toString(slot).getBytes(StandardCharsets.UTF_8);
          ObjectResult replaced = call(store, new ObjectRequest.Replace("root", bytes, etag));
          if (replaced instanceof ObjectResult.Stored stored) {
            etag = stored.etag();
          }
          // Print the line with a single write, so that a kill cannot truncate it.
          System.out.println(slot + " " + created.getClass().getSimpleName());
        }
      }
    }

    static byte[] body(long slot) {
      return (slot + " ").repeat(20_000).getBytes(StandardCharsets.UTF_8);
    }
  }
}
