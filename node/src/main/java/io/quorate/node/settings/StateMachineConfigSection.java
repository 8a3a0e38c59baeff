// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.settings;

import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.apply.CommandId;
import io.quorate.node.config.ConfigSection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Reads {@code quorate.state-machine}. */
public final class StateMachineConfigSection {
  private enum Upgrade {
    AUTO,
    MANUAL
  }

  private StateMachineConfigSection() {}

  public static ApplyOptions read(ConfigSection section) {
    ApplyOptions defaults = ApplyOptions.DEFAULT;
    return new ApplyOptions(
        section.choice("upgrade", Upgrade.AUTO) == Upgrade.AUTO,
        section.flag("verify-results", defaults.verifyResults()),
        section.duration(
            "apply-timeout", defaults.applyTimeout(), Duration.ofMillis(100), Duration.ofDays(1)),
        readSkippedCommands(section));
  }

  public static Duration readShutdownHashTimeout(ConfigSection section) {
    return section.duration(
        "shutdown-hash-timeout",
        ApplyOptions.SHUTDOWN_HASH_TIMEOUT,
        Duration.ofMillis(500),
        Duration.ofDays(1));
  }

  private static List<CommandId> readSkippedCommands(ConfigSection section) {
    List<CommandId> ids = new ArrayList<>();
    for (String id : section.names("skip")) {
      try {
        ids.add(CommandId.parse(id));
      } catch (IllegalArgumentException e) {
        section.problem("skip", "cannot be used: " + e.getMessage());
      }
    }
    return ids;
  }
}
