// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The files that {@code testing/integration/released} holds for each release. */
public final class ReleaseArtifacts {
  private static final Path ROOT =
      Path.of(System.getProperty("quorate.root"), "testing/integration", "released");

  private ReleaseArtifacts() {}

  /** Returns the commit ids of all releases, which are the names of their directories. */
  public static List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(ROOT)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("[0-9a-f]{7,40}"))
          .sorted()
          .toList();
    }
  }

  /** Returns the release that the changelog lists first. */
  public static String latest() throws IOException {
    List<String> releases = names();
    return Files.readAllLines(Path.of(System.getProperty("quorate.root"), "CHANGELOG.md")).stream()
        .map(line -> line.replace("## ", ""))
        .filter(releases::contains)
        .findFirst()
        .orElseThrow();
  }

  /** Returns the directory of a release. */
  public static Path directory(String release) {
    return ROOT.resolve(release);
  }

  /**
   * Returns the files of all releases whose names end with the given suffix. Fails if there are
   * none.
   */
  public static List<Path> files(String ending) throws IOException {
    try (Stream<Path> files = Files.walk(ROOT)) {
      List<Path> found = files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
      if (found.isEmpty()) {
        throw new IllegalStateException("no file name ends with " + ending + " in " + ROOT);
      }
      return found;
    }
  }

  /** Extracts a zip archive into a directory. */
  public static void unpack(Path archive, Path directory) throws IOException {
    try (InputStream file = Files.newInputStream(archive);
        ZipInputStream zip = new ZipInputStream(file)) {
      for (ZipEntry each = zip.getNextEntry(); each != null; each = zip.getNextEntry()) {
        Path target = directory.resolve(each.getName());
        if (each.isDirectory()) {
          Files.createDirectories(target);
        } else {
          Files.createDirectories(target.getParent());
          Files.copy(zip, target);
        }
      }
    }
  }
}
