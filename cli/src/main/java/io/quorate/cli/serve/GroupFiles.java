// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.node.QuorateConfig;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.DataSize;
import io.quorate.node.config.TextFiles;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The configuration files in a served directory. If several define one group, only the file that is
 * named after the group may start it, because the others may be outdated copies. Thread-safe.
 */
final class GroupFiles {
  private static final Pattern GROUP = Pattern.compile("\\bgroup\"?\\s*[=:]\\s*\"?([\\w.-]+)");

  private record Definition(String group, long modifiedMillis) {}

  private final Path directory;
  private final Function<Path, QuorateConfig> reader;
  private volatile Set<Path> listed = Set.of();
  private volatile boolean indexOutdated;

  // Guarded by this. They stay empty as long as all files are named after their groups.
  private final Map<Path, Definition> definitions = new HashMap<>();
  private final Map<String, List<Path>> index = new HashMap<>();

  GroupFiles(Path directory, Function<Path, QuorateConfig> reader) {
    this.directory = directory;
    this.reader = reader;
  }

  Path directory() {
    return directory;
  }

  /** Lists the directory again. */
  Set<Path> list() {
    Set<Path> files = new HashSet<>();
    // Skip hidden files, which editors create.
    try (var entries = Files.newDirectoryStream(directory, "[!.]*.conf")) {
      entries.forEach(files::add);
    } catch (IOException | DirectoryIteratorException e) {
      throw new ConfigurationException("cannot list " + directory + ": " + e);
    }
    listed = files;
    indexOutdated = true;
    return files;
  }

  /** Returns the file that provides the settings of the process. */
  Path firstValid() {
    List<String> problems = new ArrayList<>();
    for (Path file : new TreeSet<>(list())) {
      try {
        var _ = read(file);
        return file;
      } catch (ConfigurationException e) {
        if (problems.isEmpty()) {
          e.problems().forEach(problem -> problems.add(file + ": " + problem));
        }
      }
    }
    if (problems.isEmpty()) {
      problems.add(directory + " is a directory without *.conf files. Add one for each group");
    }
    throw new ConfigurationException(problems);
  }

  /** Reads a file. Throws {@link ConfigurationException} if it must not start its group. */
  QuorateConfig read(Path file) {
    QuorateConfig config = readRegular(file);
    String group = config.group().value();
    List<Path> preferred = preferredFiles(group);
    boolean isPreferred = preferred.contains(file);
    if (isPreferred && !listed.containsAll(preferred)) {
      return config;
    }
    for (Path other : filesOf(group)) {
      // Among files of equal rank, it does not matter which of two identical ones is used.
      boolean conflicts =
          preferred.contains(other) == isPreferred ? !haveSameContent(file, other) : !isPreferred;
      if (conflicts) {
        throw new ConfigurationException(
            "group %s is also defined in %s. Move one of the files out of the directory"
                .formatted(group, other));
      }
    }
    return config;
  }

  /** Returns true if another file is named after this file's group, and so takes precedence. */
  boolean isCopy(Path file) {
    List<Path> preferred = preferredFiles(groupOf(file));
    return !preferred.contains(file) && preferred.stream().anyMatch(listed::contains);
  }

  private List<Path> preferredFiles(String group) {
    return List.of(directory.resolve(group + ".conf"), directory.resolve(group + ".join.conf"));
  }

  private QuorateConfig readRegular(Path file) {
    if (!Files.isRegularFile(file)) { // Reading a pipe would block.
      throw new ConfigurationException(
          "not a regular file, or a link to one. Remove or replace it");
    }
    return reader.apply(file);
  }

  private synchronized List<Path> filesOf(String group) {
    if (indexOutdated) {
      indexOutdated = false;
      Set<Path> files = listed;
      definitions.keySet().retainAll(files);
      index.clear();
      for (Path file : new TreeSet<>(files)) {
        long modifiedMillis = file.toFile().lastModified();
        Definition known = definitions.get(file);
        if (known == null || known.modifiedMillis != modifiedMillis) {
          known = new Definition(groupOf(file), modifiedMillis);
          definitions.put(file, known);
        }
        index.computeIfAbsent(known.group, key -> new ArrayList<>()).add(file);
      }
    }
    return index.getOrDefault(group, List.of());
  }

  private String groupOf(Path file) {
    try {
      return readRegular(file).group().value();
    } catch (RuntimeException e) {
      return guessGroup(file); // A mistake in a file must not let its copy take over.
    }
  }

  private static String guessGroup(Path file) {
    String name = String.valueOf(file.getFileName()).replaceFirst("(\\.join)?\\.conf$", "");
    try {
      String text = Files.isRegularFile(file) ? TextFiles.read(file, DataSize.ofMebibytes(1)) : "";
      Matcher setting = GROUP.matcher(text.replaceAll("(?m)^\\h*(#|//).*", ""));
      return setting.find() ? setting.group(1) : name;
    } catch (IOException | ConfigurationException e) {
      return name;
    }
  }

  private static boolean haveSameContent(Path file, Path other) {
    try {
      return Files.isRegularFile(other) && Files.mismatch(file, other) < 0;
    } catch (IOException e) {
      return false;
    }
  }
}
