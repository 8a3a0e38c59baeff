// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.node.config.DataSize;
import io.quorate.node.config.Require;

/**
 * Admission limits of a replica.
 *
 * @param command the maximum size of one command
 * @param inFlight the maximum total size of commands accepted but not yet applied, beyond which the
 *     replica responds with {@link io.quorate.api.error.Overloaded}
 */
public record LimitSettings(DataSize command, DataSize inFlight) {
  /** Checks that the limits are in range and that {@code inFlight} is at least {@code command}. */
  public LimitSettings {
    Require.between(
        command, DataSize.ofKibibytes(1), DataSize.ofMebibytes(16), "quorate.limits.command");
    Require.between(
        inFlight, DataSize.ofKibibytes(64), DataSize.ofMebibytes(1024), "quorate.limits.in-flight");
    Require.that(
        inFlight.compareTo(command) >= 0,
        "quorate.limits.in-flight must be at least quorate.limits.command (" + command + ")");
  }
}
