// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A copy of the sources with a local Maven repository of its own. Documented Maven commands run
 * here because some of them rewrite sources, replace the distribution or install artifacts.
 */
final class SourceCheckout {
  static final String INSTALL = "build/install";

  private static final Pattern NAMED_TESTS = Pattern.compile("-Dtest='?([\\w,]+)");
  private static final Set<String> NOT_COPIED =
      Set.of("target", ".git", ".cache", "data", "report");

  private final Path sources;
  private final Path repository;
  private final Set<String> done = new HashSet<>();

  SourceCheckout(Path directory) throws IOException {
    sources = directory.resolve("sources");
    repository = directory.resolve("repository");
    copySources();
    // Reuse the downloaded dependencies through symbolic links, but keep io/quorate separate from
    // the real Maven repository.
    Path real = Path.of(System.getProperty("localRepository"));
    linkChildren(real, repository, "io");
    linkChildren(real.resolve("io"), repository.resolve("io"), "quorate");
  }

  Path sources() {
    return sources;
  }

  /** Runs a Maven command in the root of the copy, unless it has already succeeded. */
  synchronized void build(String command) throws IOException {
    if (done.contains(command)) {
      return;
    }
    try (Shell shell = new Shell(sources)) {
      String output = runMaven(shell, command);
      Matcher tests = NAMED_TESTS.matcher(command);
      if (tests.find()) {
        // Check that each named test actually ran. With failIfNoSpecifiedTests=false, Maven ignores
        // tests that do not exist.
        for (String test : tests.group(1).split(",")) {
          assertThat(output).as(command).containsPattern("Running \\S+\\." + test + "\\b");
        }
      }
    }
    done.add(command);
  }

  /**
   * Runs a Maven command in the given directory, using this checkout's local Maven repository, and
   * returns its output.
   */
  String runMaven(Shell shell, String command) throws IOException {
    String output =
        shell.run(command.replace(" -q", "") + " -B -Dmaven.repo.local='" + repository + "'");
    assertThat(output)
        .as(command)
        .contains("BUILD SUCCESS")
        .doesNotContain("could not be activated");
    return output;
  }

  private void copySources() throws IOException {
    Files.walkFileTree(
        DocumentationFiles.ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
              throws IOException {
            Path relative = DocumentationFiles.ROOT.relativize(directory);
            if (relative.getNameCount() <= 3
                && NOT_COPIED.contains(relative.getFileName().toString())) {
              return FileVisitResult.SKIP_SUBTREE;
            }
            Files.createDirectories(sources.resolve(relative));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Path copy = sources.resolve(DocumentationFiles.ROOT.relativize(file));
            Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
            return FileVisitResult.CONTINUE;
          }
        });
  }

  private static void linkChildren(Path from, Path to, String except) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> children = Files.list(from)) {
      for (Path child : children.filter(each -> !each.endsWith(except)).toList()) {
        Files.createSymbolicLink(to.resolve(child.getFileName()), child);
      }
    }
  }
}
