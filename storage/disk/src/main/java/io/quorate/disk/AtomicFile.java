// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.disk.files.DurableFiles;
import io.quorate.node.files.FileDescriptors;
import io.quorate.node.files.OwnerOnly;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;

/** A small file in a data directory that is replaced atomically. This class is thread-safe. */
final class AtomicFile implements SmallFile {
  private static final int PAGE_BYTES = 4096;

  private final Path path;
  private final boolean sync;
  private final long directoryId;
  private boolean closed;

  /**
   * Creates a handle to the file. If {@code sync} is true, each write is synced to disk before it
   * returns. Otherwise a power loss may damage the content.
   */
  AtomicFile(Path path, boolean sync) {
    this(path, sync, 0);
  }

  AtomicFile(Path path, boolean sync, long directoryId) {
    this.path = path;
    this.sync = sync;
    this.directoryId = directoryId;
  }

  @Override
  public long directoryId() {
    return directoryId;
  }

  @Override
  public byte @Nullable [] read() {
    try {
      return Files.exists(path) ? DurableFiles.read(path) : null;
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(path, "read it", e);
    }
  }

  @Override
  public synchronized void replace(byte[] bytes) {
    if (closed) {
      throw new StorageFault("cannot write " + path + " because the data directory is closed");
    }
    try {
      if (sync) {
        DurableFiles.replace(path, bytes);
      } else if (bytes.length == PAGE_BYTES && path.toFile().length() == PAGE_BYTES) {
        // A process crash cannot tear a write of one page. A rename would cost a new inode, a
        // journal entry and, on ext4, an immediate disk write.
        try (RandomAccessFile file = DurableFiles.open(path, "rw")) {
          file.write(bytes);
        }
      } else {
        Path draft = path.resolveSibling(path.getFileName() + ".tmp");
        try (OutputStream out =
            FileDescriptors.open(draft, () -> Files.newOutputStream(OwnerOnly.ensureFile(draft)))) {
          out.write(bytes);
        }
        Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException e) {
      throw DataDirectory.toStorageFault(path, "write it", e);
    }
  }

  /**
   * Waits for any write in progress and rejects later writes. This prevents a peer handshake that
   * finishes after shutdown from overwriting the file while a restarted replica is using it.
   */
  synchronized void close() {
    closed = true;
  }
}
