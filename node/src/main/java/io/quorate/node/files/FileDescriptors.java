// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens files in a process that may run out of descriptors. Only the open is repeated, never a
 * write or a sync, so to the caller a shortage looks like a slow disk.
 *
 * <p>The JDK exposes no error code, only a message in the language of the process. This class
 * learns that message by opening {@code /dev/null} during a shortage.
 */
public final class FileDescriptors {
  /** The fix to suggest for a shortage. */
  public static final String HINT = "raise 'ulimit -n', or find what leaks file descriptors";

  private static final Logger LOG = LoggerFactory.getLogger(FileDescriptors.class);
  private static final Path NULL_DEVICE = Path.of("/dev/null");
  private static final long PAUSE_NANOS = 50_000_000;
  private static final int UNEXPLAINED_FAILURES_MAX = 3;

  /** More descriptors than any one storage operation needs. */
  private static final int SPARE = 8;

  private static final List<Path> CLOSING = new CopyOnWriteArrayList<>();
  private static final AtomicInteger WAITING = new AtomicInteger();
  private static final Set<String> MESSAGES =
      new CopyOnWriteArraySet<>(List.of("Too many open files"));

  /** Opens a file or directory. It may be repeated, so it must not write or sync. */
  public interface Opener<T> {
    T open() throws IOException;
  }

  /** Thrown if the process has too few free descriptors. */
  public static final class ExhaustedException extends IOException {
    private ExhaustedException(IOException cause) {
      super("Too many open files", cause);
    }
  }

  private FileDescriptors() {}

  /** Opens a file, and waits uninterruptibly for a free descriptor if necessary. */
  public static <T> T open(Path path, Opener<T> opener) throws IOException {
    boolean waiting = false;
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return openNow(opener);
        } catch (ExhaustedException e) {
          if (CLOSING.stream().anyMatch(path.toAbsolutePath().normalize()::startsWith)) {
            throw e;
          }
          if (!waiting && WAITING.getAndIncrement() == 0) {
            LOG.warn("storage is waiting, because the process has too many open files; {}", HINT);
          }
          waiting = true;
          interrupted |= Thread.interrupted();
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
      if (waiting && WAITING.decrementAndGet() == 0) {
        LOG.info("storage is no longer waiting for file descriptors");
      }
    }
  }

  /**
   * Runs a shutdown. Meanwhile, all threads fail instead of waiting to open files in a directory.
   */
  public static void withoutWaiting(Path directory, Runnable shutdown) {
    Path absolute = directory.toAbsolutePath().normalize();
    CLOSING.add(absolute);
    try {
      shutdown.run();
    } finally {
      CLOSING.remove(absolute);
    }
  }

  /** Opens a file, or throws {@link ExhaustedException} instead of waiting. */
  public static <T> T openNow(Opener<T> opener) throws IOException {
    for (int failures = 1; ; failures++) {
      try {
        return opener.open();
      } catch (IOException e) {
        if (isExhausted(String.valueOf(e.getMessage()))) {
          throw new ExhaustedException(e);
        }
        // A shortage may have ended before its message could be learned.
        if (failures == UNEXPLAINED_FAILURES_MAX) {
          throw e;
        }
      }
    }
  }

  /** Throws unless a few descriptors are free. Call it before work that must not wait for them. */
  public static void requireSpare() throws ExhaustedException {
    IOException shortage = probe(SPARE);
    if (shortage != null) {
      throw new ExhaustedException(shortage);
    }
  }

  /** Returns true if a few descriptors are free. */
  public static boolean hasSpare() {
    return probe(SPARE) == null;
  }

  /** Returns true if an error message reports that no descriptor was free. */
  public static boolean isExhausted(String message) {
    return isKnown(message) || (probe(SPARE) != null && isKnown(message));
  }

  private static boolean isKnown(String message) {
    return MESSAGES.stream().anyMatch(message::contains);
  }

  /** Opens several descriptors at once, and returns the error if too few are free. */
  private static @Nullable IOException probe(int count) {
    try {
      FileChannel device = FileChannel.open(NULL_DEVICE);
      try (device) {
        return count == 1 ? null : probe(count - 1);
      }
    } catch (IOException e) {
      if (Files.isReadable(NULL_DEVICE)
          && e instanceof FileSystemException failure
          && failure.getReason() != null) {
        MESSAGES.add(failure.getReason());
        return e;
      }
      return null;
    }
  }
}
