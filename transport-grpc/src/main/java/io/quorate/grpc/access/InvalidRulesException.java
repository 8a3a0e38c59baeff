// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.access;

import io.quorate.node.config.ConfigurationException;

/** Thrown if the access rules have errors, but could be read far enough to see what they revoke. */
public final class InvalidRulesException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient AccessRules readable;
  private final ConfigurationException problems;

  /** Creates an exception with the rules that remain if the errors are left out. */
  public InvalidRulesException(AccessRules readable, ConfigurationException problems) {
    super(problems.getMessage(), problems);
    this.readable = readable;
    this.problems = problems;
  }

  AccessRules readable() {
    return readable;
  }

  ConfigurationException problems() {
    return problems;
  }
}
