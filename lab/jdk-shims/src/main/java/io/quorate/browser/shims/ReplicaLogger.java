// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.browser.shims;

import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Keeps the event builders of SLF4J out of the page, which has no logs. */
public final class ReplicaLogger {
  private ReplicaLogger() {}

  /** Returns a no-op logger. */
  public static Logger of(Class<?> owner) {
    return NOPLogger.NOP_LOGGER;
  }
}
