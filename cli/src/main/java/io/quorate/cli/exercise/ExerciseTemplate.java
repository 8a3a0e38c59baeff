// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.cli.support.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;

/** Derives the exercise from the teaching Raft by removing the method bodies of its rules. */
final class ExerciseTemplate {
  static final String RULES = "src/main/java/example/raft/Raft.java";

  // These patterns rely on the indentation that the formatter enforces.
  private static final Pattern HELPER = Pattern.compile("(?ms)\n^  private [^\n;]*\\{$.*?^  }\n");
  private static final Pattern HANDLER = Pattern.compile("(?ms)^(  void on[^\n]*\\{)$.*?^  }$");

  private ExerciseTemplate() {}

  /** Returns the sample, which has the same path in the sources and in the distribution. */
  static Path sample() {
    return Path.of(System.getProperty("quorate.root", "."), "samples", "teaching-raft");
  }

  /** Returns the sample's {@code Raft.java}, or fails if it is missing. */
  static Path solution() {
    Path file = sample().resolve(RULES);
    if (!Files.exists(file)) {
      throw CommandException.failed(
          file + " is missing. Restore it from Quorate's sources or archive");
    }
    return file;
  }

  static void create(Path directory) throws IOException {
    String solution = Files.readString(solution()).replace("\r\n", "\n");
    if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)
        && !(Files.isDirectory(directory) && PathUtils.isEmptyDirectory(directory))) {
      throw CommandException.usageError(
          directory + " already exists. Choose a new or empty directory");
    }
    for (String part : List.of("pom.xml", "README.md", "src")) {
      copy(sample().resolve(part), directory.resolve(part));
    }
    String handlers = HELPER.matcher(solution).replaceAll("");
    Files.writeString(
        directory.resolve(RULES), HANDLER.matcher(handlers).replaceAll("$1\n    // TODO\n  }"));
  }

  /** Copies a file or a tree. The copies are writable even if the installation is not. */
  static void copy(Path from, Path to) throws IOException {
    for (Path file : filesIn(from)) {
      Path target = to.resolve(from.relativize(file)).toAbsolutePath();
      Files.createDirectories(Objects.requireNonNull(target.getParent()));
      Files.write(target, Files.readAllBytes(file), StandardOpenOption.CREATE_NEW);
    }
  }

  static List<Path> filesIn(Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
