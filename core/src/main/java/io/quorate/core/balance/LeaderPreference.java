// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.balance;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The settings that determine which members of a group are preferred as the leader.
 *
 * @param preferred the preferred leaders, best first. All other members share the lowest rank.
 * @param spread whether to rank the members by a hash if {@code preferred} is empty. The result may
 *     change as other groups start and stop. It is called on the replica loop and must not block.
 * @param delay how long a member must be healthy and caught up before it receives leadership
 */
public record LeaderPreference(List<NodeId> preferred, BooleanSupplier spread, Duration delay) {
  /** Ranks all members equally, so that leadership is never transferred. */
  public static final LeaderPreference NONE =
      new LeaderPreference(List.of(), () -> false, Duration.ofSeconds(10));

  /** Makes an immutable copy of the preferred leaders. */
  public LeaderPreference {
    preferred = List.copyOf(preferred);
  }

  /** Returns true if some members rank higher than others. */
  public boolean isEnabled() {
    return !preferred.isEmpty() || spread.getAsBoolean();
  }

  /**
   * Returns true if {@code node} is preferred over {@code other} as the leader. With {@code spread}
   * enabled, members are ranked by rendezvous hashing. If a machine fails, the groups that it led
   * are therefore divided among the other machines, and all other groups keep their leaders.
   */
  public boolean prefers(GroupId group, NodeId node, NodeId other) {
    if (preferred.isEmpty()) {
      return spread.getAsBoolean()
          && hash(group.value() + "/" + node.value()) > hash(group.value() + "/" + other.value());
    }
    return preferred.contains(node)
        && (!preferred.contains(other) || preferred.indexOf(node) < preferred.indexOf(other));
  }

  /**
   * Returns a fingerprint of these settings, which replicas compare to check that they prefer the
   * same leaders.
   */
  public long fingerprint() {
    return isEnabled() ? hash(String.join(",", preferred.stream().map(NodeId::value).toList())) : 0;
  }

  /**
   * Hashes a string. The algorithm must not change between releases, because all replicas must
   * compute the same hashes.
   */
  private static long hash(String text) {
    long hash = 1;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash + text.charAt(i)) * 0x9e3779b97f4a7c15L;
      hash = (hash ^ (hash >>> 32)) * 0x9e3779b97f4a7c15L;
    }
    return hash;
  }
}
