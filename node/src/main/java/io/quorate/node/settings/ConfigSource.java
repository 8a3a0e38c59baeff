// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigSyntax;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.DataSize;
import io.quorate.node.config.TextFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Loads settings from files, the environment, system properties and overrides. */
public final class ConfigSource {
  public static final String ROOT = "quorate";
  static final DataSize FILE_SIZE_MAX = DataSize.ofMebibytes(1);

  private static final ConfigParseOptions OPTIONS =
      ConfigParseOptions.defaults().setAllowMissing(false).setSyntax(ConfigSyntax.CONF);

  private static final Pattern INCLUDE =
      Pattern.compile("\\binclude\\s*(\"|required|file|url|classpath)");

  private ConfigSource() {}

  /**
   * Reads all configuration sources and merges them in order of precedence. Throws {@link
   * ConfigurationException} if any is invalid.
   */
  public static Config read(Path file, Map<String, String> overrides) {
    return read(file, overrides, warning -> {});
  }

  /** Like {@link #read(Path, Map)}, but also reports repeated keys and missing includes. */
  public static Config read(Path file, Map<String, String> overrides, Consumer<String> warnings) {
    String name = file.toString();
    if (Files.isDirectory(file)) {
      throw new ConfigurationException(name + " is a directory, not a configuration file");
    }
    if (!Files.exists(file)) {
      throw new ConfigurationException("the configuration file " + name + " does not exist");
    }
    if (!Files.isReadable(file)) {
      throw new ConfigurationException("the configuration file " + name + " cannot be read");
    }
    List<String> found = new ArrayList<>();
    Config parsed = parse(file, found::add);
    found.forEach(warnings);
    if (!parsed.root().containsKey(ROOT) && !found.isEmpty()) {
      // Report the warnings as errors, because the quorate section is probably in an included file
      // that was not found.
      throw new ConfigurationException(found);
    }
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
  public static Config fromText(
      String hocon, Map<String, String> overrides, Consumer<String> warnings) {
    new ConfigTextValidator(warnings).validate(hocon, null);
    try {
      return resolve(parseOverrides(overrides).withFallback(ConfigFactory.parseString(hocon)));
    } catch (ConfigException e) {
      throw syntaxError("the configuration", hocon, e);
    }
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

  private static Config parse(Path file, Consumer<String> warnings) {
    try {
      return parse(
          file, TextFiles.readBytes(file, FILE_SIZE_MAX), new ConfigTextValidator(warnings));
    } catch (IOException e) {
      throw new ConfigurationException("the configuration file " + file + " cannot be read: " + e);
    }
  }

  private static Config parse(Path file, byte[] content, ConfigTextValidator validator)
      throws IOException {
    String utf8 = new String(content, StandardCharsets.UTF_8);
    String text;
    try {
      text = TextFiles.decode(content, file.toString());
    } catch (ConfigurationException e) {
      if (!Files.isRegularFile(file)) {
        throw e;
      }
      validator.validate(utf8, file.toFile());
      return parseNonUtf8(file, e);
    }
    validator.validate(text, file.toFile());
    try {
      if (Files.isRegularFile(file)
          && utf8.replace("\uFEFF", "").replace("\r\n", "\n").equals(text)) {
        return parseFile(file);
      }
      if (INCLUDE.matcher(text).find()) {
        throw new ConfigurationException(
            file + " includes other files, so it must be UTF-8 with LF or CRLF line endings");
      }
      return ConfigFactory.parseString(text, OPTIONS.setOriginDescription(file.toString()));
    } catch (ConfigException e) {
      String source = e.origin() == null ? null : e.origin().filename();
      boolean inInclude = source != null && !source.equals(file.toAbsolutePath().toString());
      throw inInclude
          ? syntaxError(String.valueOf(source), "", e)
          : syntaxError(file.toString(), text, e);
    }
  }

  /**
   * Parses a file that is not valid UTF-8. For compatibility, invalid bytes are accepted in
   * comments, but not in values.
   */
  private static Config parseNonUtf8(Path file, ConfigurationException encodingError) {
    try {
      Config parsed = parseFile(file);
      if (parsed.root().render(ConfigRenderOptions.concise()).indexOf('\uFFFD') < 0) {
        return parsed;
      }
    } catch (ConfigException e) {
      throw encodingError;
    }
    throw encodingError;
  }

  private static Config parseFile(Path file) {
    // Use an absolute path, because Typesafe Config resolves relative includes only if the path has
    // a parent directory.
    return ConfigFactory.parseFile(file.toAbsolutePath().toFile(), OPTIONS);
  }

  private static Config resolve(Config config) {
    try {
      return config.resolve(ConfigResolveOptions.defaults());
    } catch (ConfigException e) {
      throw syntaxError("the configuration", "", e);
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

  private static ConfigurationException syntaxError(String name, String text, ConfigException e) {
    int line = e.origin() == null ? -1 : e.origin().lineNumber();
    HoconSyntaxHints.SyntaxHint hint = HoconSyntaxHints.find(text, line);
    if (hint != null) {
      return new ConfigurationException(
          name + ", line " + hint.line() + " is not valid HOCON: " + hint.message());
    }
    return new ConfigurationException(
        name + (line > 0 ? ", line " + line : "") + " is not valid HOCON: " + firstSentence(e));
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
    int advice = message.indexOf(" (if you intended");
    return (advice > 0 ? message.substring(0, advice) : message).replace('\n', ' ').strip();
  }
}
