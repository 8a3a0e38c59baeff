// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Waits for the work that a group leaves behind after its last response, such as a follower that
 * catches up, a snapshot or a compaction. It reads the states of threads from Linux's {@code
 * /proc}, which includes native threads. Elsewhere it finds no work.
 */
final class BackgroundWork {
  private static final Path PROC = Path.of("/proc");
  private static final long POLL_NANOS = 200_000;

  /** The compiler and the garbage collector work for all contenders. */
  private static final List<String> JVM_THREADS = List.of("(C1 ", "(C2 ", "(G1 ", "(GC ", "(VM ");

  /** The threads that have worked past a timeout. They must not extend every later turn too. */
  private final Set<File> endless = new HashSet<>();

  /**
   * Returns the {@link System#nanoTime} at which work was last seen in the given processes, or the
   * time of the call if there was none.
   */
  long awaitEnd(List<Long> processes, Duration timeout) {
    long start = System.nanoTime();
    long busy = start;
    List<File> threads = otherThreads(processes);
    endless.removeIf(thread -> !isWorking(thread));
    threads.removeAll(endless);
    // One thread may hand work to another, so repeat until a whole pass finds none.
    for (boolean found = true; found; ) {
      found = false;
      for (File thread : threads) {
        for (int polls = 0; busy - start < timeout.toNanos() && isWorking(thread); polls++) {
          // A heartbeat of an idle group is over before the second look.
          if (polls > 0) {
            found = true;
            busy = System.nanoTime();
          }
          LockSupport.parkNanos(POLL_NANOS);
        }
      }
    }
    if (busy - start >= timeout.toNanos()) {
      threads.stream().filter(BackgroundWork::isWorking).forEach(endless::add);
    }
    return busy;
  }

  private static List<File> otherThreads(List<Long> processes) {
    List<File> threads = new ArrayList<>();
    for (long process : processes) {
      try (Stream<Path> tasks = Files.list(PROC.resolve(process + "/task"))) {
        Path self = PROC.resolve("thread-self").toRealPath();
        tasks
            .filter(task -> !task.equals(self))
            .forEach(task -> threads.add(task.resolve("stat").toFile()));
      } catch (IOException | UncheckedIOException e) {
        // The process has exited, or this is not Linux.
      }
    }
    return threads;
  }

  /** Returns true if a thread is runnable or waits for the disk. */
  private static boolean isWorking(File stat) {
    try (InputStream in = new FileInputStream(stat)) {
      String line = new String(in.readNBytes(32), StandardCharsets.ISO_8859_1);
      return (line.contains(") R ") || line.contains(") D "))
          && JVM_THREADS.stream().noneMatch(line::contains);
    } catch (IOException e) {
      return false; // The thread has exited.
    }
  }
}
