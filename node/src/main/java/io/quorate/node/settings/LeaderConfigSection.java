// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.settings;

import io.quorate.api.NodeId;
import io.quorate.core.balance.LeaderPreference;
import io.quorate.node.config.ConfigSection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The settings of {@code quorate.leader}. */
public record LeaderConfigSection(List<NodeId> preferred, Spread spread, Duration transferDelay) {
  enum Spread {
    AUTO,
    ALWAYS,
    NEVER
  }

  /**
   * Reads the section. A name that is not in {@code members} causes only a warning, because the
   * file need not list members that joined later.
   */
  public static LeaderConfigSection read(ConfigSection section, Set<NodeId> members) {
    List<NodeId> preferred = new ArrayList<>();
    for (String name : section.names("preferred")) {
      try {
        NodeId node = NodeId.of(name);
        if (preferred.contains(node)) {
          section.problem("preferred", "lists " + node + " twice. List each member once");
        } else if (!members.isEmpty() && !members.contains(node)) {
          section.warn(
              "preferred",
              "lists %s, which is not in quorate.members %s. Correct the name, or add the member"
                  .formatted(node, members));
        }
        preferred.add(node);
      } catch (IllegalArgumentException e) {
        section.problem("preferred", "cannot be used: " + e.getMessage());
      }
    }
    return new LeaderConfigSection(
        List.copyOf(preferred),
        section.choice("spread", Spread.AUTO),
        section.duration(
            "transfer-delay",
            LeaderPreference.NONE.delay(),
            Duration.ofSeconds(1),
            Duration.ofHours(1)));
  }

  public LeaderPreference preference(BooleanSupplier sharesAddress) {
    return new LeaderPreference(
        preferred,
        spread == Spread.AUTO ? sharesAddress : () -> spread == Spread.ALWAYS,
        transferDelay);
  }
}
