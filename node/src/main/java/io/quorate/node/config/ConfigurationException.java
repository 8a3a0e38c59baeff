// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import java.util.List;

/**
 * Thrown when a configuration is invalid. It lists all problems found before startup. It has no
 * stack trace, because the error is in the configuration rather than in the code.
 */
public final class ConfigurationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  @SuppressWarnings("serial") // Never serialized.
  private final List<String> problems;

  /** Creates an exception for one problem, described in one sentence. */
  public ConfigurationException(String problem) {
    this(List.of(problem));
  }

  /** Creates an exception for one or more problems, each described in one sentence. */
  public ConfigurationException(List<String> problems) {
    super(join(problems), null, false, false);
    this.problems = List.copyOf(problems);
  }

  /** Returns the problems, one sentence each. The list is never empty. */
  public List<String> problems() {
    return problems;
  }

  private static String join(List<String> problems) {
    if (problems.isEmpty()) {
      throw new IllegalArgumentException("problems must not be empty");
    }
    return problems.size() == 1
        ? problems.get(0)
        : problems.size()
            + " problems in the configuration:\n  - "
            + String.join("\n  - ", problems);
  }
}
