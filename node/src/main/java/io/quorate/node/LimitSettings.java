// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.node.config.ConfigSection;
import io.quorate.node.config.DataSize;

/**
 * Admission limits of a replica.
 *
 * @param command the maximum size of one command
 * @param inFlight the maximum total size of commands accepted but not yet applied, beyond which the
 *     replica responds with {@link io.quorate.api.error.Overloaded}
 */
public record LimitSettings(DataSize command, DataSize inFlight) {
  static LimitSettings read(ConfigSection section) {
    var limits =
        new LimitSettings(
            section.size(
                "command",
                DataSize.ofMebibytes(1),
                DataSize.ofKibibytes(1),
                DataSize.ofMebibytes(16)),
            section.size(
                "in-flight",
                DataSize.ofMebibytes(64),
                DataSize.ofKibibytes(64),
                DataSize.ofMebibytes(1024)));
    if (limits.inFlight.compareTo(limits.command) < 0) {
      section.problem(
          "in-flight", "must be at least quorate.limits.command (" + limits.command + ")");
    }
    return limits;
  }
}
