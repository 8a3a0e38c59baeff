// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigUtil;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.DataSize;
import io.quorate.node.config.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Loads settings from files, the environment, system properties and overrides. */
public final class ConfigSource {
  public static final String ROOT = "quorate";
  private static final DataSize FILE_SIZE_MAX = DataSize.ofMebibytes(1);

  /** Separates the problem from the advice in a syntax error of Typesafe Config. */
  private static final String QUOTING_ADVICE = " (if you intended";

  private ConfigSource() {}

  /**
   * Reads all configuration sources and merges them in order of precedence. Throws {@link
   * ConfigurationException} if any is invalid.
   */
  public static Config read(Path file, Map<String, String> overrides) {
    return withinStack(file.toString(), () -> merge(file, overrides));
  }

  private static Config merge(Path file, Map<String, String> overrides) {
    String name = file.toString();
    Config parsed = parse(file, RequiredIncluder.options(file, 0));
    if (parsed.isEmpty()) {
      throw new ConfigurationException(
          name
              + " is empty. Add a '"
              + ROOT
              + " { ... }' section that sets 'group', 'backend' and 'members'");
    }
    if (!parsed.root().containsKey(ROOT)) {
      throw new ConfigurationException(
          name + " has no '" + ROOT + " { ... }' section. Put all settings inside that section");
    }
    return resolve(
        parseOverrides(overrides)
            .withFallback(systemProperties())
            .withFallback(ConfigFactory.systemEnvironmentOverrides())
            .withFallback(parsed));
  }

  /** Parses HOCON text and applies overrides. Throws {@link ConfigurationException} if invalid. */
  public static Config fromText(String hocon, Map<String, String> overrides) {
    return withinStack(
        "the configuration",
        () -> {
          Config parsed = parse("the configuration", hocon, RequiredIncluder.options(null, 0));
          return resolve(parseOverrides(overrides).withFallback(parsed));
        });
  }

  /**
   * Creates a configuration from the given settings alone. Throws {@link ConfigurationException} if
   * they conflict.
   */
  public static Config fromValues(Map<String, String> settings) {
    try {
      return resolve(ConfigFactory.parseMap(withRootPrefix(settings), "the program"));
    } catch (ConfigException e) {
      throw new ConfigurationException("conflicting settings: " + firstSentence(e));
    }
  }

  /** Adds a value for {@code quorate.backend} that applies if the settings have none. */
  public static Config withDefaultBackend(Config settings, @Nullable String backend) {
    return backend == null
        ? settings
        : settings.withFallback(fromValues(Map.of("backend", backend)));
  }

  /** Parses the main file or an included one. */
  static Config parse(Path file, ConfigParseOptions options) {
    String name = file.toString();
    if (Files.isDirectory(file)) {
      throw new ConfigurationException(name + " is a directory, not a configuration file");
    }
    try {
      String text = TextFiles.read(file, FILE_SIZE_MAX);
      ConfigParseOptions named = options.setOriginDescription(name);
      return options.getSyntax() == null && name.endsWith(".properties")
          ? parseUnlessAmbiguous(file, text, named)
          : parse(name, text, named);
    } catch (NoSuchFileException e) {
      throw new ConfigurationException("the configuration file " + name + " does not exist");
    } catch (IOException e) {
      throw new ConfigurationException("the configuration file " + name + " cannot be read: " + e);
    }
  }

  /**
   * Parses a properties file whose syntax was not stated. Typesafe Config reads it as HOCON, so
   * either reading may be the one under which a group has stored its data.
   */
  private static Config parseUnlessAmbiguous(Path file, String text, ConfigParseOptions options) {
    Config properties = parse(file.toString(), text, options.setSyntax(ConfigSyntax.PROPERTIES));
    Config hocon;
    try {
      hocon = ConfigFactory.parseString(text, options);
    } catch (ConfigException e) {
      return properties;
    }
    if (!hocon.isResolved() || !texts(hocon).equals(texts(properties))) {
      throw new ConfigurationException(
          "%s has different values as Java properties and as HOCON. Read it with 'include file(%s)' for properties, or rename it to *.conf for HOCON"
              .formatted(file, ConfigUtil.quoteString(file.toAbsolutePath().toString())));
    }
    return properties;
  }

  private static Map<String, String> texts(Config config) {
    return config.entrySet().stream()
        .collect(
            Collectors.toMap(
                Map.Entry::getKey, each -> String.valueOf(each.getValue().unwrapped())));
  }

  private static Config parse(String name, String text, ConfigParseOptions options) {
    try {
      Config parsed = ConfigFactory.parseString(text, options);
      RepeatedNames.check(name, text, options.getSyntax());
      return parsed;
    } catch (ConfigException e) {
      throw syntaxError(name, e);
    }
  }

  /** Typesafe Config is recursive, and does not limit the nesting of sections and lists. */
  private static Config withinStack(String name, Supplier<Config> reader) {
    try {
      return reader.get();
    } catch (StackOverflowError e) {
      throw new ConfigurationException(
          name + " is nested too deeply. Check that it is the right file");
    }
  }

  private static Config resolve(Config config) {
    try {
      return config.resolve(ConfigResolveOptions.defaults());
    } catch (ConfigException e) {
      throw syntaxError("the configuration", e);
    }
  }

  private static Config parseOverrides(Map<String, String> overrides) {
    try {
      return ConfigFactory.parseMap(withRootPrefix(overrides), "--set");
    } catch (ConfigException e) {
      throw new ConfigurationException(
          "--set requires KEY=VALUE, for example 'raft.pre-vote=false': " + firstSentence(e));
    }
  }

  private static Map<String, String> withRootPrefix(Map<String, String> settings) {
    Map<String, String> full = new LinkedHashMap<>();
    settings.forEach(
        (key, value) -> full.put(key.startsWith(ROOT + ".") ? key : ROOT + "." + key, value));
    return full;
  }

  /**
   * Reads the current system properties directly, because Typesafe Config caches them on first use.
   */
  private static Config systemProperties() {
    return ConfigFactory.parseProperties(
            System.getProperties(),
            ConfigParseOptions.defaults().setOriginDescription("system properties"))
        .withOnlyPath(ROOT);
  }

  private static ConfigurationException syntaxError(String name, ConfigException e) {
    int line = e.origin() == null ? -1 : e.origin().lineNumber();
    String advice =
        String.valueOf(e.getMessage()).contains(QUOTING_ADVICE)
            ? ". Put addresses, URLs and other values with special characters in straight double"
                + " quotes"
            : "";
    return new ConfigurationException(
        name
            + (line > 0 ? ", line " + line : "")
            + " is not valid HOCON: "
            + firstSentence(e)
            + advice);
  }

  /** Strips the leading location and the trailing advice from a Typesafe Config error message. */
  private static String firstSentence(ConfigException e) {
    String message = String.valueOf(e.getMessage());
    if (e.origin() != null) {
      String place = e.origin().description() + ": ";
      if (message.startsWith(place)) {
        message = message.substring(place.length());
      }
    }
    int advice = message.indexOf(QUOTING_ADVICE);
    return (advice > 0 ? message.substring(0, advice) : message).replace('\n', ' ').strip();
  }
}
