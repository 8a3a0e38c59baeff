// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Module;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.quorate.core.group.BackendSpec;
import io.quorate.node.config.ConfigDocument;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.RenamedKeys;
import io.quorate.node.config.SuspiciousValues;
import io.quorate.node.plugin.StartException;
import io.quorate.node.settings.ConfigSource;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Converts between a configuration and the {@link BackendSpec} that a backend switch replicates.
 */
final class BackendSpecs {
  /** The prefix of the error message for a backend that is not installed. */
  static final String UNKNOWN_BACKEND = "unknown backend ";

  /** Matches the keys of secrets, which are never replicated. */
  private static final Pattern SECRET_KEY =
      Pattern.compile("(?i)secret|password|passphrase|token|(access|api|private)-?key");

  private static final Pattern URL_USER_INFO = Pattern.compile("(?<=://)[^/\\s\"]*@");

  /** The address of an object store. It is not group-wide, but it determines which log is used. */
  private static final String ENDPOINT = "endpoint";

  private BackendSpecs() {}

  /** Returns the configured backend and its settings, without secrets. */
  static BackendSpec of(QuorateConfig config) {
    return of(config.backend(), config.document().config());
  }

  /**
   * Returns a backend and its settings, without secrets. The settings are not validated, so the
   * backend need not be installed.
   *
   * @param source a whole configuration, as returned by {@link ConfigSource}
   */
  static BackendSpec of(String backend, Config source) {
    SortedMap<String, String> lines = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> setting : section(source, backend).entrySet()) {
      String key = setting.getKey();
      if (!SECRET_KEY.matcher(key).find()) {
        lines.put(key, key + " = " + render(setting.getValue()) + "\n");
      }
    }
    return new BackendSpec(backend, String.join("", lines.values()));
  }

  /**
   * Returns the target of a new switch. Replicas validate its settings, but accept everything that
   * a stored switch may contain.
   *
   * @throws ConfigurationException if a key has its former name, or a value is suspicious
   */
  static BackendSpec target(String backend, Config source) {
    for (String name : section(source, backend).root().keySet()) {
      String key = path(backend) + "." + ConfigUtil.joinPath(name);
      String current = RenamedKeys.current(key);
      if (!current.equals(key)) {
        throw new ConfigurationException(
            key + " is not a known key; did you mean " + current + "?");
      }
      String problem = source.hasPath(key) ? SuspiciousValues.findProblem(source, key) : null;
      if (problem != null) {
        throw new ConfigurationException(key + " " + problem);
      }
    }
    return of(backend, source);
  }

  private static String render(ConfigValue value) {
    String text =
        value.valueType() == ConfigValueType.LIST
            ? value.render(ConfigRenderOptions.concise())
            : ConfigUtil.quoteString(String.valueOf(value.unwrapped()));
    return URL_USER_INFO.matcher(text).replaceAll("");
  }

  /**
   * Returns the configuration with which a replica runs a backend. This is {@code config} itself if
   * it is {@linkplain #isEquivalent equivalent} to {@code spec}. Otherwise it is a copy that takes
   * the backend and its settings from {@code spec}, and any secrets from {@code config}.
   *
   * @throws IllegalArgumentException if the backend is not installed or the settings are invalid
   */
  static QuorateConfig overlay(QuorateConfig config, BackendSpec spec) {
    BackendSpec configured = of(config);
    if (configured.equals(spec)) {
      return config;
    }
    requireInstalled(spec.name());
    Config source = toConfig(spec).withFallback(secrets(config.document().config(), spec.name()));
    ConfigDocument document =
        config.document().withoutSections(source, path(config.backend()), path(spec.name()));
    Module backend = read(document);
    return document.agreement().equals(config.agreement())
            && endpoint(configured).equals(endpoint(spec))
        ? config
        : config.withBackend(spec.name(), backend, document);
  }

  /** Like {@link #overlay}, for the backend of a data directory. Throws {@link StartException}. */
  static QuorateConfig overlayStored(QuorateConfig config, BackendSpec spec) {
    try {
      return overlay(config, spec);
    } catch (IllegalArgumentException e) {
      throw new StartException(
          "the data in "
              + config.dataDirectory()
              + " requires the "
              + spec.name()
              + " backend, which cannot be used: "
              + e.getMessage()
              + ". Check that the backend is on the class path and is configured correctly",
          e);
    }
  }

  /**
   * Returns true if both have the same backend, group-wide settings and object store.
   *
   * @throws IllegalArgumentException if they differ only in their settings, and the backend is not
   *     installed or the settings are invalid
   */
  static boolean isEquivalent(BackendSpec first, BackendSpec second) {
    return first.equals(second)
        || (first.name().equals(second.name())
            && endpoint(first).equals(endpoint(second))
            && agreement(first).equals(agreement(second)));
  }

  /**
   * Returns true if both have the same backend and group-wide settings, but different endpoints.
   */
  static boolean differInEndpoint(BackendSpec first, BackendSpec second) {
    return first.name().equals(second.name())
        && !endpoint(first).equals(endpoint(second))
        && agreement(first).equals(agreement(second));
  }

  /** Returns true if {@code spec} omits a group-wide setting that {@code other} has customized. */
  static boolean omitsSettingsOf(BackendSpec spec, BackendSpec other) {
    try {
      return !isEquivalent(spec, new BackendSpec(spec.name(), other.settings() + spec.settings()));
    } catch (IllegalArgumentException e) {
      return true; // An omitted setting conflicts with the given ones.
    }
  }

  /** Returns the key of the setting that enables lease reads in a built-in backend. */
  static String leaseKey(String backend) {
    return path(backend) + (backend.equals("s3") ? ".lease" : ".lease-reads");
  }

  /** Returns true if valid settings enable lease reads. The backend need not be installed. */
  static boolean hasLeaseReads(BackendSpec spec) {
    ConfigSection section = new ConfigDocument(toConfig(spec)).section(path(spec.name()));
    return section.flag("lease-reads", false)
        || section.duration("lease", Duration.ZERO, Duration.ZERO, Duration.ofDays(1)).isPositive();
  }

  private static void requireInstalled(String backend) {
    Set<String> installed = ConfigReader.backendPlugins().keySet();
    if (!installed.contains(backend)) {
      throw new IllegalArgumentException(
          UNKNOWN_BACKEND
              + "\""
              + backend
              + "\" (available: "
              + String.join(", ", installed)
              + ")");
    }
  }

  private static String agreement(BackendSpec spec) {
    ConfigDocument document = new ConfigDocument(toConfig(spec));
    var _ = read(document);
    return document.agreement();
  }

  private static Module read(ConfigDocument document) {
    try {
      return ConfigReader.readBackend(document);
    } catch (ConfigurationException e) {
      throw new IllegalArgumentException(String.join("; ", e.problems()), e);
    }
  }

  /** Returns the object store endpoint, or an empty string if the default is used. */
  static String endpoint(BackendSpec spec) {
    Config section = section(toConfig(spec), spec.name());
    return section.hasPath(ENDPOINT) ? String.valueOf(section.getAnyRef(ENDPOINT)) : "";
  }

  /**
   * Parses a specification. It comes from the network, so each value is parsed as JSON, which
   * cannot include files or refer to environment variables.
   */
  private static Config toConfig(BackendSpec spec) {
    ConfigParseOptions json = ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON);
    Map<String, Object> values = new TreeMap<>();
    values.put(path("backend"), spec.name());
    try {
      for (String line : spec.settings().lines().toList()) {
        String[] parts = line.split(" = ", 2);
        if (parts.length != 2) {
          throw new IllegalArgumentException(
              "expected a backend setting in the form key = \"value\", but got: " + line);
        }
        Config value = ConfigFactory.parseString("{\"value\": " + parts[1] + "}", json);
        // A stored switch has the keys as they were named at that time.
        values.put(
            RenamedKeys.current(path(spec.name()) + "." + parts[0]), value.getAnyRef("value"));
      }
      return ConfigFactory.parseMap(values, SuspiciousValues.STORED_ORIGIN);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(
          "the backend settings are malformed: " + e.getMessage(), e);
    }
  }

  private static Config secrets(Config source, String backend) {
    Config secrets = ConfigFactory.empty();
    for (Map.Entry<String, ConfigValue> setting : section(source, backend).entrySet()) {
      if (SECRET_KEY.matcher(setting.getKey()).find()) {
        secrets = secrets.withValue(path(backend) + "." + setting.getKey(), setting.getValue());
      }
    }
    return secrets;
  }

  private static Config section(Config source, String backend) {
    return source.hasPath(path(backend))
            && source.getValue(path(backend)) instanceof ConfigObject section
        ? section.toConfig()
        : ConfigFactory.empty();
  }

  private static String path(String key) {
    return ConfigUtil.joinPath(ConfigSource.ROOT, key);
  }
}
