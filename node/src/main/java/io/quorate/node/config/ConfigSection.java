// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads typed values from one section of a configuration. A missing key returns the default. An
 * invalid value also returns the default, and is recorded in the document with its key and
 * location, so that one pass finds all errors. This class is not thread-safe.
 *
 * <pre>{@code
 * DurationRange timeout = section.range("election-timeout", "150 ms .. 300 ms");
 * int appends = section.number("appends-in-flight", 64, 1, 1024);
 * boolean preVote = section.clusterWide().flag("pre-vote", true);
 * }</pre>
 */
public final class ConfigSection {
  /** Matches any {@code ${NAME}} or {@code $NAME} that remains in a value after substitution. */
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^}]+}|(?<!\\w)\\$[A-Z_]{2,}\\b");

  private static final String VARIABLE_ADVICE =
      ". Variables are expanded only in a file and outside quotes, as in ${HOME}\"/data\"";

  private final ConfigDocument document;
  private final String path;
  private final boolean clusterWide;

  ConfigSection(ConfigDocument document, String path, boolean clusterWide) {
    this.document = document;
    this.path = path;
    this.clusterWide = clusterWide;
  }

  /** Returns the full path of a key, as shown in error messages. */
  public String name(String key) {
    return path + "." + key;
  }

  /** Quotes a user-defined name, if necessary, so that it can be used as a key. */
  public static String keyOf(String name) {
    return ConfigUtil.joinPath(name);
  }

  /** Returns a view for reading settings that must be equal on all members of the group. */
  public ConfigSection clusterWide() {
    return new ConfigSection(document, path, true);
  }

  /** Returns a subsection. */
  public ConfigSection section(String key) {
    ConfigValue value = document.find(name(key));
    if (value != null && !(value instanceof ConfigObject)) {
      problem(key, "must be a section in braces");
      document.skip(name(key));
    }
    return new ConfigSection(document, name(key), clusterWide);
  }

  /** Returns the section that contains this one. Must not be called on the root section. */
  public ConfigSection parent() {
    return new ConfigSection(document, path.substring(0, path.lastIndexOf('.')), clusterWide);
  }

  /** Returns a sibling section if it exists, for settings that several plugins share. */
  public Optional<ConfigSection> beside(String key) {
    ConfigSection parent = parent();
    return parent.has(key) ? Optional.of(parent.section(key)) : Optional.empty();
  }

  /**
   * Returns a supplier that reloads this section on each call, for settings that can change without
   * a restart.
   *
   * @param reading extracts the settings from the section
   * @return a supplier that throws {@link ConfigurationException} if the section is missing or
   *     invalid
   */
  public <T> Supplier<T> again(Function<ConfigSection, T> reading) {
    return () -> document.reload(path, reading);
  }

  /** Returns true if the key is set. */
  public boolean has(String key) {
    return document.find(name(key)) != null;
  }

  /** Records a problem. The message is the key followed by {@code what}, such as "must be odd". */
  public void problem(String key, String what) {
    ConfigValue value = document.find(name(key));
    boolean variable =
        value != null && value.unwrapped() instanceof String text && VARIABLE.matcher(text).find();
    document.problem(describe(key) + " " + what + (variable ? VARIABLE_ADVICE : ""));
  }

  /** Like {@link #problem}, but for a suspicious value that is still accepted. */
  public void warn(String key, String what) {
    document.warn(describe(key) + " " + what);
  }

  private String describe(String key) {
    ConfigValue value = document.find(name(key));
    return name(key) + (value == null ? "" : ConfigDocument.location(value.origin()));
  }

  /** Warns if a string contains an unexpanded variable or bytes that could not be decoded. */
  private void checkText(String key, String text) {
    Matcher variable = VARIABLE.matcher(text);
    if (variable.find()) {
      warn(key, "contains the literal text " + variable.group() + VARIABLE_ADVICE);
    }
    if (text.indexOf('\uFFFD') >= 0) {
      warn(key, "contains bytes that are not UTF-8. Save the file as UTF-8");
    }
  }

  /** Reads a string, and records a problem if it is {@linkplain SuspiciousValues suspicious}. */
  public String text(String key, String defaultValue) {
    String problem = has(key) ? SuspiciousValues.findProblem(document.config(), name(key)) : null;
    if (problem != null) {
      problem(key, problem);
    }
    return anyText(key, defaultValue);
  }

  private String anyText(String key, String defaultValue) {
    String value = read(key, defaultValue, text -> text, text -> text);
    checkText(key, value);
    return value;
  }

  /** Reads a string. If it matches one of {@code names} ignoring case, returns that name. */
  public String name(String key, String defaultValue, List<String> names) {
    return read(
        key,
        defaultValue,
        text ->
            names.stream().filter(text.strip()::equalsIgnoreCase).findFirst().orElse(text.strip()),
        text -> text);
  }

  /** Reads a required string. If it is missing, records a problem and returns an empty string. */
  public String text(String key) {
    if (!has(key)) {
      problem(key, "is missing");
      document.read(name(key), "", clusterWide);
      return "";
    }
    return text(key, "");
  }

  /** Reads an optional string. The result is never an empty string. */
  public Optional<String> optionalText(String key) {
    return Optional.of(text(key, "")).filter(text -> !text.isBlank());
  }

  /** Reads a duration, which must have a unit. */
  public Duration duration(String key, Duration defaultValue) {
    return read(key, defaultValue, Quantities::duration, Quantities::format);
  }

  /** Reads a duration between {@code min} and {@code max}, inclusive. */
  public Duration duration(String key, Duration defaultValue, Duration min, Duration max) {
    return read(
        key,
        defaultValue,
        text -> requireInRange(Quantities.duration(text), min, max, Quantities::format),
        Quantities::format);
  }

  /** Reads a range of durations, such as {@code 150 ms .. 300 ms}. */
  public DurationRange range(String key, String defaultValue) {
    return read(
        key, Quantities.parseRange(defaultValue), Quantities::parseRange, DurationRange::toString);
  }

  /** Reads a size, which must have a unit. */
  public DataSize size(String key, DataSize defaultValue) {
    return read(key, defaultValue, Quantities::size, DataSize::toString);
  }

  /** Reads a size between {@code min} and {@code max}, inclusive. */
  public DataSize size(String key, DataSize defaultValue, DataSize min, DataSize max) {
    return read(
        key,
        defaultValue,
        text -> requireInRange(Quantities.size(text), min, max, DataSize::toString),
        DataSize::toString);
  }

  /** Reads an integer between {@code min} and {@code max}, inclusive. */
  public int number(String key, int defaultValue, int min, int max) {
    return read(key, defaultValue, text -> number(text, min, max), String::valueOf);
  }

  /** Reads a boolean. */
  public boolean flag(String key, boolean defaultValue) {
    return read(key, defaultValue, ConfigSection::flag, String::valueOf);
  }

  /** Reads an enum constant, written in lower case with dashes. */
  public <E extends Enum<E>> E choice(String key, E defaultValue) {
    List<String> names = new ArrayList<>();
    for (E constant : defaultValue.getDeclaringClass().getEnumConstants()) {
      names.add(toKebabCase(constant));
    }
    Function<String, E> parser =
        text -> {
          int found = names.indexOf(text.strip().toLowerCase(Locale.ROOT).replace('_', '-'));
          if (found < 0) {
            throw new IllegalArgumentException(
                "must be one of " + String.join(", ", names) + ", was \"" + text + "\"");
          }
          return defaultValue.getDeclaringClass().getEnumConstants()[found];
        };
    return read(key, defaultValue, parser, ConfigSection::toKebabCase);
  }

  /**
   * Reads the path of a required file. Records a problem if the key is missing or the file is
   * unreadable. A missing key returns an empty path.
   */
  public Path file(String key) {
    String text = text(key);
    Path file = path(key, text);
    if (!text.isEmpty() && !Files.isReadable(file)) {
      problem(key, "refers to the file " + file + ", which does not exist or cannot be read");
    }
    return file;
  }

  /** Converts a key's value to a path. If invalid, records a problem and returns an empty path. */
  public Path path(String key, String text) {
    try {
      return UserPath.of(text);
    } catch (InvalidPathException e) {
      // Without a locale, the JVM accepts only ASCII file names.
      boolean nonAscii = text.chars().anyMatch(letter -> letter > 127);
      problem(
          key,
          "is set to "
              + text
              + ", which is not a valid path on this system ("
              + e.getReason()
              + ")"
              + (nonAscii ? ": set LC_ALL=C.UTF-8 in the environment of this process" : ""));
      return Path.of("");
    }
  }

  /**
   * Converts a key's value to the path of a directory that may be created later. Records a problem
   * if the directory does not exist and its name looks like a syntax mistake.
   */
  public Path newFolder(String key, String text) {
    Path directory = path(key, text);
    String mistake =
        VARIABLE.matcher(text).find()
            ? "would create a directory named " + text
            : UserPath.findMistake(text);
    if (mistake != null && !Files.exists(directory)) {
      problem(key, mistake);
    }
    return directory;
  }

  /** Reads names from a list or a comma-separated string. A missing key returns an empty list. */
  public List<String> names(String key) {
    ConfigValue value = document.find(name(key));
    List<String> names = new ArrayList<>();
    if (value instanceof ConfigList list) {
      for (ConfigValue each : list) {
        String name = String.valueOf(each.unwrapped()).strip();
        if (each.valueType() != ConfigValueType.STRING || name.isEmpty() || name.contains(",")) {
          problem(key, "must be a list of non-empty names without commas");
          break;
        }
        checkText(key, name);
        names.add(name);
      }
      document.read(name(key), String.join(", ", names), clusterWide);
      return names;
    }
    for (String name : anyText(key, "").split(",")) {
      if (!name.isBlank()) {
        names.add(name.strip());
      }
    }
    return names;
  }

  /** Reads all entries as strings, for sections with user-defined keys. */
  public SortedMap<String, String> texts() {
    SortedMap<String, String> texts = new TreeMap<>();
    if (document.find(path) instanceof ConfigObject object) {
      for (String key : object.keySet()) {
        texts.put(key, anyText(keyOf(key), "").strip());
      }
    }
    return texts;
  }

  private <T> T read(
      String key, T defaultValue, Function<String, T> parser, Function<T, String> printer) {
    T result = defaultValue;
    String text = rawValue(key);
    if (text != null) {
      try {
        result = parser.apply(text);
      } catch (IllegalArgumentException e) {
        problem(key, String.valueOf(e.getMessage()));
      }
    }
    document.read(name(key), printer.apply(result), clusterWide);
    return result;
  }

  private @Nullable String rawValue(String key) {
    ConfigValue value = document.find(name(key));
    if (value == null) {
      return null;
    }

    if (value.valueType() == ConfigValueType.OBJECT || value.valueType() == ConfigValueType.LIST) {
      problem(key, "must be a single value");
      document.skip(name(key));
      return null;
    }
    return String.valueOf(value.unwrapped());
  }

  private static <T extends Comparable<T>> T requireInRange(
      T value, T min, T max, Function<T, String> printer) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "must be between "
              + printer.apply(min)
              + " and "
              + printer.apply(max)
              + ", was "
              + printer.apply(value));
    }
    return value;
  }

  private static int number(String text, int min, int max) {
    String expected = "must be a whole number between " + min + " and " + max;
    try {
      int value = Integer.parseInt(text.strip());
      if (value >= min && value <= max) {
        return value;
      }
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(expected + ", was \"" + text + "\"", e);
    }
    throw new IllegalArgumentException(expected + ", was " + text);
  }

  private static boolean flag(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on" -> true;
      case "false", "no", "off" -> false;
      default -> throw new IllegalArgumentException("must be true or false, was \"" + text + "\"");
    };
  }

  private static String toKebabCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
