// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.port.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code results} of a data directory. It is not synced: it is replaced every second, has
 * a checksum, and losing it only weakens the check of the next replay.
 */
record ResultsFile(Path path) implements SmallFile {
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
    Path draft = path.resolveSibling(path.getFileName() + ".tmp");
    try {
      Files.write(draft, bytes);
      Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw DataDirectory.cannotUse(path, "write it", e);
    }
  }
}
