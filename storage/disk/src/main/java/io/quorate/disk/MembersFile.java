// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.disk;

import io.quorate.core.port.SmallFile;
import io.quorate.disk.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The file {@code members} of a data directory: what the replica remembers of its group. */
record MembersFile(Path path) implements SmallFile {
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
      DurableFiles.replace(path, bytes);
    } catch (IOException e) {
      throw DataDirectory.cannotUse(path, "write it", e);
    }
  }
}
