// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.settings;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValue;
import io.quorate.node.config.ConfigurationException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a member or a token that one {@code quorate} section lists twice. The parser keeps only
 * the last value and reports nothing, so the text is parsed again with a unique suffix on each key.
 * A later section, another file and a substitution may still override a value.
 */
final class RepeatedNames {
  private static final Set<String> SECTIONS = Set.of("members", "tokens");
  private static final String SUFFIX = "--occurrence-";

  /** Matches the end of a key that has a plain value, or the end of the name of a root section. */
  private static final Pattern KEY_END =
      Pattern.compile(
          "(?<=[\\w-])(?=\"?[ \\t]*+[=:][ \\t]*+[^{$\\s])|(?<=\\bquorate)(?=[\\s=:]*+\\{)");

  private static final Pattern INCLUDE =
      Pattern.compile("\\binclude\\s+[a-z(\\s]*+\"[^\"]*+\"[) ]*+");

  private RepeatedNames() {}

  /** Throws {@link ConfigurationException} if the text repeats a name with another value. */
  static void check(String source, String text, @Nullable ConfigSyntax syntax) {
    // An include becomes an ordinary key, because each file is checked by itself.
    String unique =
        KEY_END
            .matcher(INCLUDE.matcher(text).replaceAll("included = x"))
            .replaceAll(key -> SUFFIX + key.start());
    try {
      ConfigParseOptions options = ConfigParseOptions.defaults().setSyntax(syntax);
      check(source, "", ConfigFactory.parseString(unique, options).root());
    } catch (ConfigException ignored) {
      // The text has unusual syntax, which must not be refused.
    }
  }

  private static void check(String source, String section, ConfigObject object) {
    Map<String, String> values = new HashMap<>();
    for (Map.Entry<String, ConfigValue> entry : new TreeMap<>(object).entrySet()) {
      String name = withoutSuffixes(entry.getKey());
      try {
        if (entry.getValue() instanceof ConfigObject child) {
          if (name.equals(ConfigSource.ROOT) || name.equals("access") || SECTIONS.contains(name)) {
            check(source, name, child);
          }
        } else if (SECTIONS.contains(section)) {
          String value = withoutSuffixes(String.valueOf(entry.getValue().unwrapped()));
          if (!values.computeIfAbsent(name, _ -> value).equals(value)) {
            throw new ConfigurationException(
                "%s lists %s twice in '%s'. Give each entry its own name"
                    .formatted(source, name, section));
          }
        }
      } catch (ConfigException.NotResolved ignored) {
        // The value depends on a substitution.
      }
    }
  }

  private static String withoutSuffixes(String text) {
    return text.replaceAll(SUFFIX + "\\d+", "");
  }
}
