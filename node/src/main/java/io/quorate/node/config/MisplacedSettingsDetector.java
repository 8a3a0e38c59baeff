// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds Quorate settings that were written in the wrong place. Most cause only warnings, because an
 * application may keep its own settings in the same file, under any name.
 */
final class MisplacedSettingsDetector {
  /**
   * Matches valid keys that may not have been read: those in optional sections, and those with
   * user-defined names.
   */
  private static final Pattern OPTIONAL_KEYS =
      Pattern.compile(
          "tls\\.(certificate|key|authority)|backup\\.(to|every|keep)|members\\.[^.]+"
              + "|access\\.(read|write|operate|peers|tokens\\..+)");

  /**
   * Matches the keys of which every valid {@code access} or {@code tls} section has one. {@code
   * tls.key} and {@code tls.certificate} alone are likely to belong to the application.
   */
  private static final Pattern SECURITY_KEY =
      Pattern.compile(
          "(?:(?<top>[^.]+)\\.(?:.+\\.)?)?(?<section>[^.]+)\\.(?<key>read|write|operate|authority)");

  private MisplacedSettingsDetector() {}

  /**
   * Returns an error for each of {@code access} and {@code tls} that is off although the user tried
   * to set it: outside the root section, inside an unused section, or in a misspelled override.
   *
   * @param known the full paths of the settings that were read
   */
  static List<String> findIgnoredSecurity(Config config, String root, Set<String> known) {
    SortedMap<String, String> errors = new TreeMap<>();
    sortedValues(config)
        .forEach((path, value) -> {
          String section = known.contains(path) ? null : securitySectionOf(path, root);
          if (section != null && mayBeNamesOrPath(value) && !config.hasPathOrNull(section)) {
            errors.putIfAbsent(
                section,
                ("%s%s is ignored, so the replica would run without %s. Move it there, or set"
                        + " '%s = null' if it is not meant for Quorate")
                    .formatted(path, ConfigDocument.location(value.origin()), section, section));
          }
        });
    return List.copyOf(errors.values());
  }

  /** A setting such as {@code access.read = true} belongs to the application. */
  private static boolean mayBeNamesOrPath(ConfigValue value) {
    return !(value.unwrapped() instanceof Boolean || value.unwrapped() instanceof Number);
  }

  private static @Nullable String securitySectionOf(String path, String root) {
    Matcher parts =
        SECURITY_KEY.matcher(path.replaceAll("[\"\uFEFF]", "").toLowerCase(Locale.ROOT));
    if (!parts.matches()) {
      return null;
    }
    String section = parts.group("key").equals("authority") ? "tls" : "access";
    String top = parts.group("top");
    boolean meant =
        top == null
            ? section.equals(parts.group("section"))
            : isSimilar(top, root) && isSimilar(parts.group("section"), section);
    return meant ? root + "." + section : null;
  }

  private static boolean isSimilar(String written, String name) {
    return ConfigDocument.editDistance(written.toLowerCase(Locale.ROOT), name) <= 2;
  }

  private static SortedMap<String, ConfigValue> sortedValues(Config config) {
    SortedMap<String, ConfigValue> values = new TreeMap<>();
    config.entrySet().forEach(entry -> values.put(entry.getKey(), entry.getValue()));
    return values;
  }

  /**
   * Returns one warning for each top-level key that contains misplaced settings.
   *
   * @param known the full paths of the settings that were read
   */
  static List<String> find(Config config, String root, Set<String> known) {
    SortedMap<String, ConfigValue> values = sortedValues(config.withoutPath(root));
    SortedMap<String, String> warnings = new TreeMap<>();
    values.forEach((path, value) -> {
      List<String> parts = ConfigUtil.splitPath(path);
      boolean misspelledRoot = parts.size() > 1 && isSimilar(parts.getFirst(), root);
      String key = misspelledRoot ? ConfigUtil.joinPath(parts.subList(1, parts.size())) : path;
      boolean isSetting = known.contains(root + "." + key) || OPTIONAL_KEYS.matcher(key).matches();
      if (isSetting && !isSetInside(config, root, key)) {
        String toMove =
            parts.size() == 1 ? "it" : "all Quorate settings in '" + parts.getFirst() + " { ... }'";
        warnings.putIfAbsent(
            parts.getFirst(),
            ("%s%s is ignored, because it is outside the '%s { ... }' section. Move %s"
                    + " into that section")
                .formatted(path, ConfigDocument.location(value.origin()), root, toMove));
      }
    });
    return List.copyOf(warnings.values());
  }

  /** Returns true if the root section sets the key, or sets the key's section to null. */
  private static boolean isSetInside(Config config, String root, String key) {
    String section = ConfigUtil.joinPath(root, ConfigUtil.splitPath(key).getFirst());
    return config.hasPathOrNull(root + "." + key)
        || (config.hasPathOrNull(section) && config.getIsNull(section));
  }
}
