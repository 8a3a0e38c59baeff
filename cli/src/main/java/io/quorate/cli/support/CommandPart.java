// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.support;

import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * A command, or a mixin with some of its options. The writers are flushed by {@code println} and
 * {@code printf}, but not by {@code print}.
 */
public abstract class CommandPart {
  @Spec private CommandSpec spec;

  protected final CommandSpec spec() {
    return spec;
  }

  protected final PrintWriter out() {
    return new EscapingWriter(spec.commandLine().getOut());
  }

  protected final PrintWriter err() {
    return new EscapingWriter(spec.commandLine().getErr());
  }

  /** Returns true if an option is on the command line. */
  protected final boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  /** Fails with a usage error if an option is given together with one of the others. */
  protected final void rejectCombination(String option, String... others) {
    for (String other : others) {
      if (isGiven(option) && isGiven(other)) {
        throw CommandException.usageError(
            other + " cannot be combined with " + option + ". Remove one of them");
      }
    }
  }

  /** Prints a warning to standard error. */
  protected final void warn(String message) {
    err().println("quorate: warning: " + FormatUtils.escapeMessage(message));
  }
}
