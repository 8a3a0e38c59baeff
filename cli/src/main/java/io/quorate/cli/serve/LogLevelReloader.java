// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.quorate.cli.support.ErrorHandler;
import io.quorate.node.ServeSettings;
import io.quorate.node.ServeSettings.LogLevel;
import io.quorate.node.config.ConfigurationException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Configures logging for {@code serve}. The level is reloaded from the configuration file, so it
 * can be changed without a restart.
 */
final class LogLevelReloader {
  private static final String LEVEL = "quorate.log";

  private final Path file;
  private final Supplier<ServeSettings> reader;
  private LogLevel level;
  private long lastModified;

  /**
   * Creates a reloader with the level that the file currently specifies.
   *
   * @param reader reloads the settings from the file
   */
  LogLevelReloader(Path file, LogLevel level, Supplier<ServeSettings> reader) {
    this.file = file;
    this.reader = reader;
    this.level = level;
    this.lastModified = file.toFile().lastModified();
  }

  /** Configures logging for this process. Must be called before the first logger is created. */
  static LogLevelReloader initialize(
      Path file, ServeSettings settings, Supplier<ServeSettings> reader) {
    System.setProperty("quorate.log.format", settings.logFormat().name().toLowerCase(Locale.ROOT));
    // The system property takes precedence over the configuration file.
    if (System.getProperty(LEVEL) != null) {
      return new LogLevelReloader(file, settings.logLevel(), () -> settings);
    }
    System.setProperty(LEVEL, settings.logLevel().name());
    return new LogLevelReloader(file, settings.logLevel(), reader);
  }

  /** Reloads the log level if the configuration file has changed. */
  void reloadIfChanged() {
    // This is 0 if the file is missing, for example while an editor is replacing it.
    long now = file.toFile().lastModified();
    if (now == lastModified || now == 0) {
      return;
    }
    lastModified = now;
    Logger rootLogger = (Logger) LoggerFactory.getLogger("io.quorate");
    try {
      LogLevel wanted = reader.get().logLevel();
      if (wanted != level) {
        level = wanted;
        rootLogger.setLevel(
            Level.INFO); // Temporarily enable INFO so that the change is always logged.
        rootLogger.info("log level changed to {}", wanted);
        rootLogger.setLevel(Level.toLevel(wanted.name()));
      }
    } catch (ConfigurationException e) {
      rootLogger.warn(
          "cannot reload {}; the log level stays {}: {}", file, level, ErrorHandler.describe(e));
    }
  }
}
