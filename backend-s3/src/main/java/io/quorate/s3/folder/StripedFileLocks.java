// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.folder;

import io.quorate.node.files.OwnerOnly;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Striped locks on the keys of one directory, effective across threads and processes. Each key maps
 * to one byte of a lock file, and keys may share a byte. The locks of a killed process are
 * released. Thread-safe, but a thread may hold only one lock at a time.
 */
final class StripedFileLocks implements AutoCloseable {
  static final int LOCKS = 1024;

  private static final long PAUSE_MIN_NANOS = 100_000;
  private static final long PAUSE_MAX_NANOS = 10_000_000;

  /**
   * The lock files open in this process. POSIX locks belong to the process, and closing any handle
   * to the file releases all of them, so all users share one handle.
   */
  private static final Map<Path, StripedFileLocks> OPEN_IN_PROCESS = new HashMap<>();

  private final Path file;
  private final FileChannel channel;
  private final ReentrantLock[] threadLocks = new ReentrantLock[LOCKS];
  private int referenceCount;

  private StripedFileLocks(Path file) throws IOException {
    this.file = file;
    channel =
        FileChannel.open(
            OwnerOnly.ensureFile(file), StandardOpenOption.READ, StandardOpenOption.WRITE);
    for (int i = 0; i < LOCKS; i++) {
      threadLocks[i] = new ReentrantLock();
    }
  }

  /** An action that runs under a lock. */
  interface LockedAction<T> {
    /**
     * Runs the action.
     *
     * @param lock the index of the held lock, less than {@link #LOCKS}
     */
    T run(int lock) throws IOException;
  }

  /** Returns the shared locks of a directory. Each caller must close them once. */
  static StripedFileLocks open(Path directory) throws IOException {
    Path file = directory.toRealPath().resolve("lock");
    synchronized (OPEN_IN_PROCESS) {
      StripedFileLocks locks = OPEN_IN_PROCESS.get(file);
      if (locks == null) {
        locks = new StripedFileLocks(file);
        OPEN_IN_PROCESS.put(file, locks);
      }
      locks.referenceCount++;
      return locks;
    }
  }

  /** Runs an action with exclusive access to the key across threads and processes. */
  <T> T withLock(String key, LockedAction<T> action) throws IOException {
    int stripe = Math.floorMod(mix(key.hashCode()), LOCKS);
    threadLocks[stripe].lock();
    try (FileLock lock = lock(stripe)) {
      if (!lock.isValid()) {
        throw new IOException("failed to lock " + file);
      }
      return action.run(stripe);
    } finally {
      threadLocks[stripe].unlock();
    }
  }

  /**
   * Locks one byte against other processes. The kernel treats all threads of a process as one
   * owner, so it reports EDEADLK when threads of two processes each wait for a lock that the other
   * process holds. This is not a real deadlock, because no thread takes a second lock. The error
   * text is localized and cannot be matched, so any I/O error falls back to polling, which throws
   * again if the error has another cause.
   */
  private FileLock lock(int stripe) throws IOException {
    try {
      return channel.lock(stripe, 1, false);
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      long pauseNanos = PAUSE_MIN_NANOS;
      FileLock lock = channel.tryLock(stripe, 1, false);
      while (lock == null) {
        LockSupport.parkNanos(pauseNanos);
        pauseNanos = Math.min(PAUSE_MAX_NANOS, 2 * pauseNanos);
        lock = channel.tryLock(stripe, 1, false);
      }
      return lock;
    }
  }

  private static int mix(int hash) {
    int mixed = hash * 0x9E3779B9;
    return mixed ^ mixed >>> 16;
  }

  @Override
  public void close() throws IOException {
    synchronized (OPEN_IN_PROCESS) {
      referenceCount--;
      if (referenceCount == 0) {
        OPEN_IN_PROCESS.remove(file);
        channel.close();
      }
    }
  }
}
