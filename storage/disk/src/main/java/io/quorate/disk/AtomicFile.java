// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.port.SmallFile;
import io.quorate.disk.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;

/**
 * A small file in a data directory that is replaced as a whole.
 *
 * @param sync whether each write is synced to disk before it returns
 */
record AtomicFile(Path path, boolean sync) implements SmallFile {
  @Override
  public byte @Nullable [] read() {
    try {
      return Files.exists(path) ? Files.readAllBytes(path) : null;
    } catch (IOException e) {
      throw DataDirectory.cannotUse(path, "read it", e);
    }
  }

  @Override
  public void replace(byte[] bytes) {
    try {
      if (sync) {
        DurableFiles.replace(path, bytes);
      } else {
        Path draft = path.resolveSibling(path.getFileName() + ".tmp");
        Files.write(draft, bytes);
        Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException e) {
      throw DataDirectory.cannotUse(path, "write it", e);
    }
  }
}
