// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;

/**
 * Compresses a file with gzip and deletes the original. The arguments are the source and the
 * target. The target's name must not end in .gz. Some servers send such files with a {@code
 * Content-Encoding} header, and the browser would then decompress the file before the lab's own
 * code does.
 */
final class GzipFile {
  private GzipFile() {}

  public static void main(String[] args) throws IOException {
    Path from = Path.of(args[0]);
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(args[1])))) {
      Files.copy(from, out);
    }
    Files.delete(from);
  }
}
