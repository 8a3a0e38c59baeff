// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javax.tools.ToolProvider;

/** The files that {@code testing/integration/released} holds for each release. */
public final class ReleaseArtifacts {
  /** The commit of the latest release. */
  public static final String LATEST = "b337d15d9";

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

  /** Compiles the programs in {@code program} or {@code witness} against the current code. */
  public static void compile(String programs, Path classes) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "--release", "25", "-d", classes.toString()));
    try (Stream<Path> files = Files.list(ROOT.resolve(programs))) {
      files.map(Path::toString).forEach(arguments::add);
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new));
    assertThat(status).as(errors.toString(Charset.defaultCharset())).isZero();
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
