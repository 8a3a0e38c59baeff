// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.quorate.cli.support.Failures;
import io.quorate.node.ServeSettings;
import io.quorate.node.ServeSettings.LogLevel;
import io.quorate.node.config.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * The log of {@code serve}. Its level is the one that the configuration file names by now, so that
 * nobody has to restart a replica to see what it does.
 */
final class ServeLog {
  private static final String LEVEL = "quorate.log";

  private final Path file;
  private final Supplier<ServeSettings> reader;
  private LogLevel level;
  private long changed;

  /**
   * A log of this level, which is what the file says.
   *
   * @param reader reads the file again
   */
  ServeLog(Path file, LogLevel level, Supplier<ServeSettings> reader) {
    this.file = file;
    this.reader = reader;
    this.level = level;
    this.changed = changeMillis();
  }

  /** Settles how this process logs; to be called before the first logger is made. */
  static ServeLog begin(Path file, ServeSettings settings, Supplier<ServeSettings> reader) {
    System.setProperty("quorate.log.format", settings.logFormat().name().toLowerCase(Locale.ROOT));
    if (System.getProperty(LEVEL) != null) { // which wins over the file, for as long as we run
      return new ServeLog(file, settings.logLevel(), () -> settings);
    }
    System.setProperty(LEVEL, settings.logLevel().name());
    return new ServeLog(file, settings.logLevel(), reader);
  }

  /** Takes the level from the file if that has changed. */
  void look() {
    long now = changeMillis();
    if (now == changed || now == 0) {
      return;
    }
    changed = now;
    Logger all = (Logger) LoggerFactory.getLogger("io.quorate");
    try {
      LogLevel wanted = reader.get().logLevel();
      if (wanted != level) {
        level = wanted;
        all.setLevel(Level.INFO); // this line is to be seen whatever comes
        all.info("the log level is {} from now on", wanted);
        all.setLevel(Level.toLevel(wanted.name()));
      }
    } catch (ConfigurationException e) {
      all.warn(
          "{} has changed and cannot be used; the log level stays {}: {}",
          file,
          level,
          Failures.sentence(e));
    }
  }

  /** 0 while there is no file, as when an editor replaces it. */
  private long changeMillis() {
    try {
      return Files.getLastModifiedTime(file).toMillis();
    } catch (IOException e) {
      return 0;
    }
  }
}
