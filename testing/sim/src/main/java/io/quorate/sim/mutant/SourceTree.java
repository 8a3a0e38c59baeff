// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.mutant;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the sources of Quorate, for tests that read them. */
public final class SourceTree {
  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

  private SourceTree() {}

  /** Returns the root of the repository, which the build passes as {@code quorate.root}. */
  public static Path root() {
    String property = System.getProperty("quorate.root");
    if (property != null) {
      return Path.of(property);
    }
    Path directory = Path.of("").toAbsolutePath();
    while (directory != null && !Files.isDirectory(directory.resolve("api/src/main/java"))) {
      directory = directory.getParent();
    }
    if (directory == null) {
      throw new AssertionError(
          "cannot find the repository root in any parent of " + Path.of("").toAbsolutePath());
    }
    return directory;
  }

  /** Returns the directories of all Maven modules, including those declared in profiles. */
  public static List<Path> modules() {
    Path root = root();
    try {
      return MODULE
          .matcher(Files.readString(root.resolve("pom.xml")))
          .results()
          .map(module -> root.resolve(module.group(1)))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the Java files that the modules have in a directory such as {@code src/main/java}. */
  public static List<Path> javaFiles(String directory) {
    List<Path> found = new ArrayList<>();
    for (Path module : modules()) {
      if (Files.isDirectory(module.resolve(directory))) {
        try (Stream<Path> files = Files.walk(module.resolve(directory))) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(found::add);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
    return found;
  }

  /** Returns the first module that contains the given file. The path is relative to the module. */
  public static Path moduleWith(String file) {
    return modules().stream()
        .filter(module -> Files.exists(module.resolve(file)))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no Maven module contains the file " + file));
  }

  /**
   * Returns the full name of the only class on the class path whose name ends with {@code name}.
   */
  static String resolve(String name) {
    List<String> found =
        Index.CLASSES.stream()
            .filter(each -> ("." + each).endsWith("." + name))
            .filter(each ->
                SourceTree.class.getResource("/" + each.replace('.', '/') + ".class") != null)
            .toList();
    if (found.size() != 1) {
      throw new AssertionError("expected one class named " + name + ", found " + found);
    }
    return found.getFirst();
  }

  private static final class Index {
    static final List<String> CLASSES =
        javaFiles("src/main/java").stream()
            .map(file -> file.toString().replace(File.separatorChar, '.'))
            .map(name -> name.replaceFirst(".*\\.src\\.main\\.java\\.(.*)\\.java", "$1"))
            .toList();
  }
}
