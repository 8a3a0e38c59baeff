// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.node.config.Endpoint;
import java.util.Optional;

/**
 * Settings of {@code quorate serve}. Embedded replicas ignore them.
 *
 * @param http the address of the HTTP monitoring endpoint, or empty to disable it
 * @param logLevel the logging level
 * @param logFormat the format of log lines
 */
public record ServeSettings(Optional<Endpoint> http, LogLevel logLevel, LogFormat logFormat) {

  /** Logging levels, from least to most verbose. */
  public enum LogLevel {
    OFF,
    ERROR,
    WARN,
    INFO,
    DEBUG,
    TRACE
  }

  /** Log formats: human-readable text, or JSON for log collectors. */
  public enum LogFormat {
    TEXT,
    JSON
  }
}
