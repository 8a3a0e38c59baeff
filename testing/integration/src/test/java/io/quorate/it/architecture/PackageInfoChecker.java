// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks in the sources that every package is null-marked and declared as API, SPI or internal
 * (rule A4).
 */
final class PackageInfoChecker {
  private PackageInfoChecker() {}

  /** Returns a description of each violation in the main sources of the given modules. */
  static List<String> violations(Path root, List<Path> modules) {
    return modules.stream()
        .map(module -> module.resolve("src/main/java"))
        .filter(Files::isDirectory)
        .flatMap(PackageInfoChecker::packages)
        .flatMap(PackageInfoChecker::violation)
        .map(fault -> root.relativize(Path.of(fault)).toString())
        .sorted()
        .toList();
  }

  static Stream<Path> packages(Path sources) {
    try (Stream<Path> files = Files.walk(sources)) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .map(Path::getParent)
          .distinct()
          .toList()
          .stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Stream<String> violation(Path directory) {
    Path info = directory.resolve("package-info.java");
    if (!Files.exists(info)) {
      return Stream.of(directory + ": no package-info.java");
    }
    try {
      String text = Files.readString(info);
      if (!text.contains("@NullMarked")) {
        return Stream.of(directory + ": not @NullMarked");
      }
      return ApiBoundary.MARK.matcher(text).find()
          ? Stream.empty()
          : Stream.of(directory + ": Javadoc must start with API:, SPI: or Internal:");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
