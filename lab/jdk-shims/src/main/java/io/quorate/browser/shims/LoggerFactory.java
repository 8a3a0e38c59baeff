// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Provides no-op loggers, because the lab shows the simulator's trace instead of logs. */
public final class LoggerFactory {
  private LoggerFactory() {}

  /** Returns a no-op logger. */
  public static Logger getLogger(Class<?> owner) {
    return NOPLogger.NOP_LOGGER;
  }

  /** Returns a no-op logger. */
  public static Logger getLogger(String name) {
    return NOPLogger.NOP_LOGGER;
  }
}
