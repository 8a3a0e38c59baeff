// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.node.files.OwnerOnly;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The exclusive use of a directory, through a lock file that holds the process ID. */
public final class DirectoryLock implements Closeable {
  /**
   * POSIX locks belong to the process, and closing any handle to the file releases them. A second
   * attempt in this process must therefore fail before it touches the file.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path path;
  private final RandomAccessFile file;
  private boolean closed;

  private DirectoryLock(Path path) throws IOException {
    this.path = path;
    this.file = new RandomAccessFile(OwnerOnly.ensureFile(path).toFile(), "rw");
  }

  /**
   * Locks an existing directory.
   *
   * @param inUse creates the fault for a holder, such as "another process (pid 42)"
   */
  public static DirectoryLock acquire(
      Path directory, String fileName, Function<String, StorageFault> inUse) throws IOException {
    Path path = directory.toRealPath().resolve(fileName);
    if (!HELD.add(path)) {
      throw inUse.apply("this process");
    }
    DirectoryLock lock;
    try {
      lock = new DirectoryLock(path);
    } catch (IOException | RuntimeException e) {
      HELD.remove(path);
      throw e;
    }
    try {
      if (lock.file.getChannel().tryLock() == null) {
        String pid = lock.file.readLine();
        throw inUse.apply("another process" + (pid == null ? "" : " (pid " + pid + ")"));
      }
      lock.writePid();
      return lock;
    } catch (IOException | RuntimeException e) {
      try (lock) {
        throw e;
      }
    }
  }

  private void writePid() throws IOException {
    byte[] pid = Long.toString(ProcessHandle.current().pid()).getBytes(UTF_8);
    try {
      // Overwrite the file in place, because truncating it first could make the write fail on a
      // full disk.
      file.write(pid);
      file.setLength(pid.length);
    } catch (IOException e) {
      if (!DiskSpace.isFull(e)) {
        throw e;
      }
    }
  }

  /** Releases the lock. This method is idempotent. */
  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      closed = true;
      try {
        file.close();
      } finally {
        HELD.remove(path);
      }
    }
  }
}
