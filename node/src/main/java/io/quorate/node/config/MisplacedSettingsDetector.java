// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Finds Quorate settings that were written outside the root section. They cause only warnings,
 * because an application may keep its own settings in the same file, under any name.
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

  private MisplacedSettingsDetector() {}

  /**
   * Returns one warning for each top-level key that contains misplaced settings.
   *
   * @param known the full paths of the settings that were read
   */
  static List<String> find(Config config, String root, Set<String> known) {
    SortedMap<String, ConfigValue> values = new TreeMap<>();
    config
        .withoutPath(root)
        .entrySet()
        .forEach(entry -> values.put(entry.getKey(), entry.getValue()));
    SortedMap<String, String> warnings = new TreeMap<>();
    values.forEach((path, value) -> {
      List<String> parts = ConfigUtil.splitPath(path);
      boolean misspelledRoot =
          parts.size() > 1 && ConfigDocument.editDistance(parts.getFirst(), root) <= 2;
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
