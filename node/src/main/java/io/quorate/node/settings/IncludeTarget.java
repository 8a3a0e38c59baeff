// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.settings;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.quorate.node.config.UserPath;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The target of an include. It knows where the HOCON parser searches, and where the author may have
 * expected it to search.
 *
 * @param from the including file, or null if there is none
 */
record IncludeTarget(String name, Kind kind, boolean required, @Nullable File from) {
  private static final List<String> EXTENSIONS = List.of(".conf", ".json", ".properties");
  private static final Pattern SYNTAX =
      Pattern.compile(
          "(?s)(?<required>required\\()?(?<kind>file|classpath|url)?\\(?(?<name>\".*\")\\)*");

  enum Kind {
    /** A file beside the including one, or else a resource. */
    RELATIVE,
    FILE,
    CLASSPATH,
    FILE_URL,
    OTHER_URL
  }

  /**
   * Parses the text after the keyword. Returns null for a syntax error, which the parser reports.
   */
  static @Nullable IncludeTarget parse(String text, @Nullable File from) {
    Matcher parts = SYNTAX.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    String name;
    try {
      name = ConfigFactory.parseString("name = " + parts.group("name")).getString("name");
    } catch (ConfigException e) {
      return null;
    }
    Kind kind;
    if ("file".equals(parts.group("kind"))) {
      kind = Kind.FILE;
    } else if ("classpath".equals(parts.group("kind"))) {
      kind = Kind.CLASSPATH;
    } else if (name.startsWith("file:")) {
      kind = Kind.FILE_URL;
      name = pathOfUrl(name);
    } else {
      boolean url = parts.group("kind") != null || name.matches("(?i)(https?|ftp|jar):.*");
      kind = url ? Kind.OTHER_URL : Kind.RELATIVE;
    }
    return new IncludeTarget(name, kind, parts.group("required") != null, from);
  }

  private static String pathOfUrl(String url) {
    try {
      return new File(URI.create(url)).getPath();
    } catch (IllegalArgumentException e) {
      return url.replaceFirst("file:(//[^/]*)?", "");
    }
  }

  /**
   * Returns the names that the parser tries. It appends extensions to a name without a known one.
   */
  List<String> candidates() {
    return kind == Kind.FILE_URL || EXTENSIONS.stream().anyMatch(name::endsWith)
        ? List.of(name)
        : EXTENSIONS.stream().map(extension -> name + extension).toList();
  }

  /** Returns the existing files that the parser tries, even if they cannot be read. */
  List<Path> files() {
    if (kind == Kind.CLASSPATH || (kind == Kind.RELATIVE && from == null)) {
      return List.of();
    }
    Path base = kind == Kind.RELATIVE && from != null ? from.toPath() : Path.of("");
    return candidates().stream().map(base::resolveSibling).filter(IncludeTarget::mayExist).toList();
  }

  /** Returns true if the parser finds the target on the class path. */
  boolean isOnClassPath() {
    return candidates().stream().anyMatch(this::isResource);
  }

  private boolean isResource(String resource) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return (kind == Kind.RELATIVE || kind == Kind.CLASSPATH)
        && loader != null
        && loader.getResource(resource.replaceFirst("^/", "")) != null;
  }

  /**
   * Explains why the parser, which has found nothing, misses a file that the author probably meant.
   * Returns null if there is no such file.
   */
  @Nullable String findMistake() throws IOException {
    if (name.contains("${")) {
      return "variables are not expanded in an include. Write the path in full";
    }
    List<Path> named = locations(name);
    for (Path path : named) {
      if (hasMatches(path)) {
        return "directories and wildcards cannot be included. Include each file by name";
      }
    }
    for (String candidate : candidates()) {
      for (Path path : locations(candidate)) {
        if (Files.isRegularFile(path)) {
          return "that does not refer to the file %s. Write include file(\"%s\")"
              .formatted(path, path);
        }
      }
    }
    return isResource(name) || named.stream().anyMatch(IncludeTarget::isFileOrLink)
        ? "only names that end in .conf, .json or .properties are read. Rename the file. In a"
            + " directory of groups, also move it to a subdirectory"
        : null;
  }

  /** Resolves a name against the working directory, the including file, and that file's target. */
  private List<Path> locations(String text) throws IOException {
    List<Path> paths = new ArrayList<>();
    if (kind != Kind.CLASSPATH) {
      paths.add(UserPath.of(text).toAbsolutePath());
      if (from != null && from.isFile()) {
        paths.add(from.toPath().toAbsolutePath().resolveSibling(text));
        paths.add(from.toPath().toRealPath().resolveSibling(text));
      }
    }
    return paths;
  }

  /** Returns true for a directory with configuration files, or a wildcard that matches a file. */
  private static boolean hasMatches(Path path) throws IOException {
    Path pattern = Files.isDirectory(path) ? path.resolve("*.{conf,json,properties}") : path;
    String glob = String.valueOf(pattern.getFileName());
    Path directory = pattern.resolveSibling(".");
    if (!glob.contains("*") || !Files.isDirectory(directory)) {
      return false;
    }
    try (var matches = Files.newDirectoryStream(directory, glob)) {
      return matches.iterator().hasNext();
    }
  }

  private static boolean isFileOrLink(Path path) {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS) && !Files.isDirectory(path);
  }

  /** Also returns true if a dangling link or a directory without permissions is in the way. */
  private static boolean mayExist(Path path) {
    for (Path step = path; step != null; step = step.getParent()) {
      if (Files.isSymbolicLink(step) && !Files.exists(step)) {
        return true;
      }
    }
    return !Files.notExists(path);
  }
}
