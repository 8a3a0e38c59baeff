// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.folder;

import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A child JVM that writes to a directory store. It prints {@code openAndAwaitStart}, then waits for
 * a start signal.
 */
final class StoreWriterProcess implements AutoCloseable {
  private static final long TIMEOUT_NANOS = 60_000_000_000L;

  private final Process process;
  private final BufferedReader out;

  private StoreWriterProcess(Process process) {
    this.process = process;
    out = process.inputReader(StandardCharsets.UTF_8);
  }

  static StoreWriterProcess start(Class<?> main, Path directory, String name) throws IOException {
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            main.getName(),
            directory.toString(),
            name);
    return new StoreWriterProcess(
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start());
  }

  void awaitReady() throws IOException {
    if (!"ready".equals(out.readLine())) {
      throw new IOException("the child process failed to start");
    }
  }

  /** Sends the start signal. */
  void sendStartSignal() throws IOException {
    PrintWriter in = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8));
    in.println("go");
    in.flush();
  }

  /** Reads up to {@code count} lines of output, or fewer if the process exits. */
  List<String> readLines(int count) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String line; lines.size() < count && (line = out.readLine()) != null; ) {
      lines.add(line);
    }
    return lines;
  }

  /** Kills the process with SIGKILL. Its output remains readable. */
  void kill() {
    process.toHandle().destroyForcibly();
    process.onExit().join();
  }

  @Override
  public void close() throws IOException {
    kill();
    out.close();
  }

  /** Sends a request and waits for the result. */
  static ObjectResult call(DirectoryObjectStore store, ObjectRequest request) {
    CompletableFuture<ObjectResult> result = new CompletableFuture<>();
    store.submit(request, TIMEOUT_NANOS, result::complete);
    return result.join();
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
        store.submit(put, TIMEOUT_NANOS, response::complete);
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
