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
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Checks a configuration and its included files for mistakes that HOCON accepts silently: repeated
 * keys and skipped includes. It runs before the parser, which would read includes of any size.
 */
final class ConfigTextValidator {
  private static final String ROOT_PREFIX = ConfigSource.ROOT + ".";

  /** The parser ends a comment only at LF, so it would skip the settings that follow. */
  private static final Pattern COMMENT_ENDED_BY_CR =
      Pattern.compile("(?m)^(?>.*?(?:#|//)).*+\\r++[^\\n]");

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

  /** Ensures that an include is skipped only if it is optional and its file does not exist. */
  private void checkInclude(Include include, @Nullable File from) {
    IncludeTarget target = IncludeTarget.parse(include.target(), from);
    if (target == null) {
      return;
    }
    String place = "%s, line %s includes ".formatted(describe(from), include.line());
    if (target.kind() == IncludeTarget.Kind.OTHER_URL) {
      if (!target.required()) {
        warnings.accept(place + "a URL, which is skipped if it is not found. Use required(...)");
      }
      return;
    }
    try {
      List<Path> files = target.files();
      for (Path file : files) {
        checkIncludedFile(file, include.prefix(), place);
      }
      if (files.isEmpty() && !target.isOnClassPath()) {
        reportMissing(target, place);
      }
    } catch (IOException | InvalidPathException | PatternSyntaxException e) {
      throw new ConfigurationException(place + target.name() + ", which cannot be read: " + e);
    }
  }

  private void reportMissing(IncludeTarget target, String place) throws IOException {
    // Refuse such a file instead of reading it. Earlier releases skipped it, so reading it could
    // change a setting such as data-dir during an upgrade.
    String mistake = target.findMistake();
    if (mistake != null) {
      throw new ConfigurationException(place + target.name() + ", but " + mistake);
    }
    String message =
        place
            + target.candidates().getFirst()
            + ", which does not exist. Correct the path, or remove the include";
    if (target.required()) {
      throw new ConfigurationException(message);
    }
    warnings.accept(message);
  }

  private void checkIncludedFile(Path file, String prefix, String place) throws IOException {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new ConfigurationException(
          place + file + ", which is not a readable file. Check its permissions and links");
    }
    // Skip pipes, which can be read only once, and files that were already visited. The parser
    // reports include cycles itself.
    if (!Files.isRegularFile(file) || !visited.add(file.toRealPath())) {
      return;
    }
    byte[] content = TextFiles.readBytes(file, ConfigSource.FILE_SIZE_MAX);
    String text = new String(content, StandardCharsets.UTF_8);
    if (text.indexOf('\0') >= 0) {
      throw new ConfigurationException(
          "the included file " + file + " is not UTF-8. Save it as UTF-8");
    }
    if (file.toString().endsWith(".properties")) {
      return;
    }
    if (COMMENT_ENDED_BY_CR.matcher(text).find()) {
      throw new ConfigurationException(
          "the included file " + file + " has CR line endings. Save it with LF or CRLF");
    }
    validate(text, file.toFile(), prefix);
  }

  private static String describe(@Nullable File file) {
    return file == null ? "the configuration" : file.toString();
  }
}
