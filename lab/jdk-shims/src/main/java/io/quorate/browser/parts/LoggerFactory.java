// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.parts;

import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Gives loggers that say nothing: the trace tells what happens. */
public final class LoggerFactory {
  private LoggerFactory() {}

  /** For a class. */
  public static Logger getLogger(Class<?> owner) {
    return NOPLogger.NOP_LOGGER;
  }

  /** For a name. */
  public static Logger getLogger(String name) {
    return NOPLogger.NOP_LOGGER;
  }
}
