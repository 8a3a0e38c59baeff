// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.quorate.core.log.Checksums;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A configuration being read. It records the keys that were requested, their values, and all
 * problems found. This class is not thread-safe.
 */
public final class ConfigDocument {
  private final Config config;
  private final Supplier<Config> source;
  private final List<String> problems = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final SortedMap<String, String> reads = new TreeMap<>();
  private final SortedSet<String> clusterWideKeys = new TreeSet<>();
  private final SortedMap<String, String> clusterWideValues = new TreeMap<>();
  private final SortedSet<String> skipped = new TreeSet<>();

  /** Creates a document from a resolved configuration. */
  public ConfigDocument(Config config) {
    this(config, () -> config);
  }

  /**
   * Creates a reloadable document from a resolved configuration.
   *
   * @param source supplies the current configuration on reload, or throws {@link
   *     ConfigurationException}
   */
  public ConfigDocument(Config config, Supplier<Config> source) {
    this.config = config;
    this.source = source;
  }

  /**
   * Parses HOCON text. Intended for plugin tests.
   *
   * @throws ConfigurationException if the text is not valid HOCON
   */
  public static ConfigDocument parse(String hocon) {
    try {
      return new ConfigDocument(ConfigFactory.parseString(hocon).resolve());
    } catch (ConfigException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
  }

  /** Returns the configuration that this document reads. */
  public Config config() {
    return config;
  }

  /**
   * Returns a copy that keeps the values read so far, except for those in the given sections.
   *
   * @param next the configuration from which the copy reads further values
   */
  public ConfigDocument withoutSections(Config next, String... paths) {
    ConfigDocument copy = new ConfigDocument(next);
    copy.clusterWideValues.putAll(clusterWideValues);
    copy.reads.putAll(reads);
    copy.clusterWideKeys.addAll(clusterWideKeys);
    for (String path : paths) {
      copy.reads.keySet().removeIf(key -> key.startsWith(path + "."));
    }
    return copy;
  }

  /** Returns the section at a full path, such as {@code quorate.raft}. A missing one is empty. */
  public ConfigSection section(String path) {
    return new ConfigSection(this, path, false);
  }

  /** Records a configuration error. The message should be one sentence that names the key. */
  public void problem(String message) {
    if (!problems.contains(message)) {
      problems.add(message);
    }
  }

  /** Returns the problems recorded so far, one sentence each. */
  public List<String> problems() {
    return List.copyOf(problems);
  }

  void warn(String message) {
    warnings.add(message);
  }

  /** Returns warnings about values that are valid, but probably not what the user intended. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /**
   * Returns warnings about settings that belong under {@code root}, but are outside it. Call this
   * after all settings have been read.
   */
  public List<String> misplacedSettings(String root) {
    return MisplacedSettingsDetector.find(config, root, reads.keySet());
  }

  /**
   * Returns errors for misplaced settings without which a replica would be unprotected. Call this
   * after all settings have been read.
   */
  public List<String> ignoredSecuritySettings(String root) {
    return MisplacedSettingsDetector.findIgnoredSecurity(config, root, reads.keySet());
  }

  /**
   * Adds a derived value to the hash of the settings that must be equal on all members; see {@link
   * #agreement()}.
   */
  public void agree(String what, String value) {
    clusterWideValues.put(what, value);
  }

  /** Excludes a section from the check for unknown keys. */
  public void skip(String path) {
    skipped.add(path);
  }

  /**
   * Records a problem for each unread key under {@code path}, suggesting the most similar known
   * key. Call this after all settings have been read.
   */
  public void refuseUnknownKeys(String path) {
    if (!config.hasPath(path) || !(config.getValue(path) instanceof ConfigObject)) {
      return;
    }
    Set<String> known = reads.keySet();
    for (Map.Entry<String, ConfigValue> entry : config.getConfig(path).entrySet()) {
      ConfigOrigin origin = entry.getValue().origin();
      String key = path + "." + entry.getKey();
      if (known.contains(key) || isSkipped(key)) {
        continue;
      }
      String current = RenamedKeys.current(key);
      boolean renamed = !current.equals(key);
      String nearest = renamed ? current : findClosestKey(key, known);
      String unknown =
          " is not a known key" + (nearest == null ? "" : "; did you mean " + nearest + "?");
      if (renamed || rejectsUnknownKeys(origin)) {
        problem(key + location(origin) + unknown);
      } else if (nearest != null && editDistance(key, nearest) <= 2) {
        warn(key + " (in " + origin.description() + ")" + unknown);
      }
    }
  }

  /**
   * Returns the effective values of all keys read under {@code path}, as HOCON. Unset keys are
   * listed in a comment.
   */
  public String effective(String path) {
    StringBuilder out = new StringBuilder(path).append(" {\n");
    List<String> unset = new ArrayList<>();
    reads.forEach((key, value) -> {
      if (!key.startsWith(path + ".")) {
        return;
      }
      String name = key.substring(path.length() + 1);
      if (value.isEmpty()) {
        unset.add(name);
      } else {
        out.append("  ").append(name).append(" = ").append(quote(value)).append('\n');
      }
    });
    if (!unset.isEmpty()) {
      out.append("  # not set: ").append(String.join(", ", unset)).append('\n');
    }
    return out.append("}\n").toString();
  }

  /** Returns a hash of the settings that must be equal on all members. */
  public String agreement() {
    return agreementBut("");
  }

  /** Like {@link #agreement()}, but excludes one value added with {@link #agree}. */
  public String agreementBut(String what) {
    SortedMap<String, String> all = new TreeMap<>(clusterWideValues);
    all.remove(what);
    reads.forEach((key, value) -> {
      if (clusterWideKeys.contains(key)) {
        all.put(key, value);
      }
    });
    StringBuilder text = new StringBuilder();
    all.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
    MessageDigest sha256 = Checksums.sha256();
    byte[] hash = sha256.digest(text.toString().getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().formatHex(hash, 0, 8);
  }

  /** Reloads one section. Throws {@link ConfigurationException} if it is missing or invalid. */
  <T> T reload(String path, Function<ConfigSection, T> reading) {
    ConfigDocument newest = new ConfigDocument(source.get(), source);
    if (newest.find(path) == null) {
      throw new ConfigurationException(path + " was removed from the configuration");
    }
    T found = reading.apply(newest.section(path));
    newest.refuseUnknownKeys(path);
    if (!newest.problems.isEmpty()) {
      throw new ConfigurationException(newest.problems);
    }
    return found;
  }

  /** Returns the value at a path, or null if there is none. */
  @Nullable ConfigValue find(String path) {
    return config.hasPath(path) ? config.getValue(path) : null;
  }

  void read(String path, String value, boolean clusterWide) {
    // Thousands of groups in one process have the same keys, and mostly the same values.
    String key = path.intern();
    reads.put(key, value.intern());
    if (clusterWide) {
      clusterWideKeys.add(key);
    } else {
      clusterWideKeys.remove(key);
    }
  }

  /** Formats a location as {@code " (line 3 of quorate.conf)"}, or as empty if it is unknown. */
  static String location(ConfigOrigin origin) {
    if (origin.lineNumber() < 1) {
      return "";
    }
    // The description is the path of a file, or "String" for other text.
    String source = origin.withLineNumber(-1).description();
    String file =
        source.equals("String") ? "" : " of " + source.substring(source.lastIndexOf('/') + 1);
    return " (line " + origin.lineNumber() + file + ")";
  }

  /** Returns false for system properties and the environment, which may contain unrelated keys. */
  private static boolean rejectsUnknownKeys(ConfigOrigin origin) {
    return !origin.description().contains("system properties")
        && !origin.description().contains("env var");
  }

  private boolean isSkipped(String key) {
    for (String path : skipped) {
      if (key.equals(path) || key.startsWith(path + ".")) {
        return true;
      }
    }
    return false;
  }

  private static String quote(String value) {
    boolean plain = value.matches("[A-Za-z0-9._ -]+") && !value.contains("//");
    return plain ? value : ConfigUtil.quoteString(value);
  }

  /**
   * Returns the known key that is most similar to the given one, or null if none is close enough. A
   * key that extends it, such as {@code data-dir} for {@code data}, is preferred over the closest
   * by edit distance.
   */
  static @Nullable String findClosestKey(String key, Iterable<String> candidates) {
    String best = null;
    int bestDistance = Math.max(2, (key.length() - key.lastIndexOf('.')) / 2);
    for (String candidate : candidates) {
      int distance = candidate.startsWith(key + "-") ? 0 : editDistance(key, candidate);
      if (distance <= bestDistance && (best == null || distance < bestDistance)) {
        best = candidate;
        bestDistance = distance;
      }
    }
    return best;
  }

  static int editDistance(String a, String b) {
    int[] previous = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      previous[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int[] current = new int[b.length() + 1];
      current[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replaced = previous[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        current[j] = Math.min(replaced, Math.min(previous[j], current[j - 1]) + 1);
      }
      previous = current;
    }
    return previous[b.length()];
  }
}
