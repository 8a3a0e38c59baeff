// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.settings;

import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.TextFiles;
import io.quorate.node.settings.HoconScanner.Assignment;
import io.quorate.node.settings.HoconScanner.Duplicate;
import io.quorate.node.settings.HoconScanner.Include;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks a configuration and its included files for mistakes that HOCON accepts silently: repeated
 * keys and missing includes. It runs before the parser, which would read includes of any size.
 */
final class ConfigTextValidator {
  private static final String ROOT_PREFIX = ConfigSource.ROOT + ".";
  private static final List<String> EXTENSIONS = List.of(".conf", ".json", ".properties");

  /** Matches the target of an include, unless it is a URL or contains escapes. */
  private static final Pattern TARGET =
      Pattern.compile(
          "(?<required>required\\()?(?:(?<kind>file|classpath)\\()?\"(?<name>[^\":\\\\]+)\"\\)*");

  private final Consumer<String> warnings;
  private final Set<Path> visited = new HashSet<>();

  ConfigTextValidator(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /**
   * Validates the text of a configuration.
   *
   * @param file the file that contains the text, or null if there is none
   * @throws ConfigurationException if a member has two addresses, or an include cannot be used
   */
  void validate(String text, @Nullable File file) {
    validate(text, file, "");
  }

  private void validate(String text, @Nullable File file, String prefix) {
    HoconScanner outline = new HoconScanner(text, prefix, describe(file));
    outline.duplicates().forEach(duplicate -> checkDuplicate(duplicate, file));
    outline.includes().forEach(include -> checkInclude(include, file));
  }

  private void checkDuplicate(Duplicate duplicate, @Nullable File file) {
    Assignment first = duplicate.first();
    Assignment second = duplicate.second();
    String message =
        "%s is set twice (lines %s and %s of %s)"
            .formatted(first.path(), first.line(), second.line(), describe(file));
    if (first.prefix().equals(ROOT_PREFIX + "members.") && !first.value().equals(second.value())) {
      throw new ConfigurationException(message + ". Give each member its own name");
    }
    if (first.path().startsWith(ROOT_PREFIX)) {
      warnings.accept(message + ". The last value applies; remove the other one");
    }
  }

  /** Checks that an included file exists, searching the same locations as the HOCON parser. */
  private void checkInclude(Include include, @Nullable File from) {
    Matcher target = TARGET.matcher(include.target());
    if (!target.matches()) {
      return;
    }
    String name = target.group("name");
    String kind = target.group("kind");
    List<String> candidates =
        EXTENSIONS.stream().anyMatch(name::endsWith)
            ? List.of(name)
            : EXTENSIONS.stream().map(extension -> name + extension).toList();
    boolean found = false;
    for (String candidate : candidates) {
      File file = resolve(candidate, kind, from);
      if (file != null && file.canRead() && !file.isDirectory()) {
        found = true;
        checkIncludedFile(file, include.prefix());
      } else if (!"file".equals(kind)) {
        found |= isResource(candidate);
      }
    }
    if (!found) {
      String message =
          "%s, line %s includes %s, which does not exist or cannot be read. Correct the path, or remove the include"
              .formatted(describe(from), include.line(), candidates.getFirst());
      if (target.group("required") != null) {
        throw new ConfigurationException(message);
      }
      warnings.accept(message);
    }
  }

  private static @Nullable File resolve(String name, @Nullable String kind, @Nullable File from) {
    File file = new File(name);
    if ("file".equals(kind)) {
      return file;
    }
    if (kind != null || from == null) {
      return null;
    }
    return file.isAbsolute() ? file : new File(from.getParentFile(), name);
  }

  private static boolean isResource(String name) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return loader != null && loader.getResource(name.replaceFirst("^/", "")) != null;
  }

  private void checkIncludedFile(File file, String prefix) {
    try {
      // Skip pipes, which can be read only once, and files that were already visited. The parser
      // reports include cycles itself.
      if (!file.isFile() || !visited.add(file.toPath().toRealPath())) {
        return;
      }
      byte[] content = TextFiles.readBytes(file.toPath(), ConfigSource.FILE_SIZE_MAX);
      String text = new String(content, StandardCharsets.UTF_8);
      if (text.indexOf('\0') >= 0) {
        throw new ConfigurationException(
            "the included file " + file + " is not UTF-8. Save it as UTF-8");
      }
      if (!file.getName().endsWith(".properties")) {
        validate(text, file, prefix);
      }
    } catch (IOException e) {
      throw new ConfigurationException("the included file " + file + " cannot be read: " + e);
    }
  }

  private static String describe(@Nullable File file) {
    return file == null ? "the configuration" : file.toString();
  }
}
