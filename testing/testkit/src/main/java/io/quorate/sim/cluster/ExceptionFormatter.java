// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.check.InvariantViolation;

/** Formats a replica's exception for the report of a run. */
public final class ExceptionFormatter {
  private ExceptionFormatter() {}

  /** Returns the message and the top stack frames outside the JDK. */
  public static String describe(Throwable failure) {
    StringBuilder text = new StringBuilder();
    text.append(failure instanceof InvariantViolation ? "check: " : failure.getClass() + ": ");
    text.append(failure.getMessage());
    StackTraceElement[] stack = failure.getStackTrace();
    for (int i = 0, shown = 0; i < stack.length && shown < 4; i++) {
      String type = stack[i].getClassName();
      if (!type.startsWith("java.") && !type.startsWith("jdk.") && !type.endsWith(".Check")) {
        text.append(shown++ == 0 ? " at " : " < ").append(stack[i].getFileName());
        text.append(':').append(stack[i].getLineNumber());
      }
    }
    return text.toString();
  }
}
