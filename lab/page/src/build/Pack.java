// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;

/**
 * Packs a file, which goes: the first argument becomes the second one. Browsers unpack it; its name
 * must not end in .gz, for which some servers promise to have unpacked it.
 */
final class Pack {
  private Pack() {}

  public static void main(String[] args) throws IOException {
    Path from = Path.of(args[0]);
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(args[1])))) {
      Files.copy(from, out);
    }
    Files.delete(from);
  }
}
