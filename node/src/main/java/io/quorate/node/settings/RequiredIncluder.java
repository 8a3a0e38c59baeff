// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.settings;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import io.quorate.node.config.ConfigurationException;
import java.io.File;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Treats every include as required. HOCON skips a missing one, which would turn off the access
 * rules or the TLS settings in it.
 *
 * @param from the including file, or null if the including text is not a file
 * @param depth the number of includes that led to that text
 * @param standard the includer of Typesafe Config, which the parser supplies before any include
 */
record RequiredIncluder(@Nullable Path from, int depth, @Nullable ConfigIncluder standard)
    implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderClasspath, ConfigIncluderURL {
  private static final int DEPTH_MAX = 50;
  private static final Pattern FILE_NAME = Pattern.compile(".*\\.(conf|json|properties)");
  private static final Pattern URL_SCHEME = Pattern.compile("[A-Za-z]{2,}:");

  /** Matches the user information and the query of a URL, which may be credentials. */
  private static final Pattern URL_SECRETS = Pattern.compile("(?<=://)[^/]*@|\\?.*");

  /** Returns the options for parsing a file, or other text if {@code from} is null. */
  static ConfigParseOptions options(@Nullable Path from, int depth) {
    return ConfigParseOptions.defaults()
        .setAllowMissing(false)
        .setIncluder(new RequiredIncluder(from, depth, null));
  }

  @Override
  public ConfigIncluder withFallback(ConfigIncluder fallback) {
    return new RequiredIncluder(from, depth, fallback);
  }

  @Override
  public ConfigObject include(ConfigIncludeContext context, String name) {
    try {
      if (name.startsWith("file:")) {
        return includeFile(context, new File(URI.create(name).getSchemeSpecificPart()));
      }
      if (from == null || URL_SCHEME.matcher(name).lookingAt()) {
        ConfigIncludeContext required = context.setParseOptions(options(null, depth + 1));
        return load(name, () -> Objects.requireNonNull(standard).include(required, name));
      }
      Path file = from.resolveSibling(name);
      return parse(file, options(file, depth + 1));
    } catch (IllegalArgumentException e) {
      throw error(name, "which is not a valid path on this system. Correct the name");
    }
  }

  @Override
  public ConfigObject includeFile(ConfigIncludeContext context, File name) {
    Path file = name.toPath();
    return parse(file, options(file, depth + 1).setSyntaxFromFilename(name.getName()));
  }

  @Override
  public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
    return include(context, url.toExternalForm());
  }

  @Override
  public ConfigObject includeResources(ConfigIncludeContext context, String name) {
    return load(
        name, () -> ConfigFactory.parseResourcesAnySyntax(name, options(null, depth + 1)).root());
  }

  private ConfigObject parse(Path file, ConfigParseOptions options) {
    if (depth >= DEPTH_MAX) {
      throw error(file.toString(), "and the includes form a cycle. Remove one of them");
    }
    if (!FILE_NAME.matcher(file.toString()).matches()) {
      throw error(file.toString(), "but the name must end in .conf, .json or .properties");
    }
    if (!Files.exists(file)) {
      throw error(
          file.toAbsolutePath().toString(),
          "which does not exist. Restore it, or correct the name, which cannot contain wildcards");
    }
    return ConfigSource.parse(file, options).root();
  }

  /** Loads a resource or a URL, whose invalid bytes Typesafe Config replaces. */
  private ConfigObject load(String name, Supplier<ConfigObject> loader) {
    ConfigObject loaded;
    try {
      loaded = loader.get();
    } catch (ConfigException.IO | ConfigException.BugOrBroken e) {
      throw error(name, "which cannot be loaded. Restore it, or correct the name");
    }
    String text = loaded.render(ConfigRenderOptions.concise());
    if (text.contains("\uFFFD") || text.contains("\\u0000")) {
      throw error(name, "which is not UTF-8 text. Save it as UTF-8");
    }
    return loaded;
  }

  private ConfigurationException error(String name, String problem) {
    return new ConfigurationException(
        "%s includes %s, %s"
            .formatted(
                from == null ? "the configuration" : from,
                URL_SECRETS.matcher(name).replaceAll(""),
                problem));
  }
}
