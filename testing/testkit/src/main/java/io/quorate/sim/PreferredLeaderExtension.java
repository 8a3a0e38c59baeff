// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.NodeId;
import io.quorate.core.balance.LeaderPreference;
import io.quorate.core.group.Configuration;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.HealthyQuorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Configures preferred leaders, and checks that the best available voter leads in the end. */
final class PreferredLeaderExtension extends SimulationExtension {
  /** Much shorter than in production, because backoffs last up to 64 times as long. */
  private static final Duration DELAY = Duration.ofMillis(200);

  private static final long TIMEOUT_NANOS = 120_000_000_000L;

  private final LeaderPreference preference;

  PreferredLeaderExtension(SimRun run) {
    super(run, "preferred");
    List<NodeId> preferred = new ArrayList<>(cluster.machines());
    Collections.rotate(preferred, random.below(preferred.size()));
    // With an empty list, the members are ranked by a hash.
    preference =
        new LeaderPreference(
            preferred.subList(0, random.below(preferred.size() + 1)), () -> true, DELAY);
    cluster.settings().preferLeaders(preference);
  }

  @Override
  public void finish() {
    await(TIMEOUT_NANOS, this::describeBetterLeader);
  }

  private @Nullable String describeBetterLeader() {
    SimNode leader = cluster.leader();
    if (leader == null) {
      return "there is no leader";
    }
    Configuration members = cluster.oracle().configurationOf(leader.machine());
    for (SimNode node : cluster.nodes()) {
      boolean votes = members == null ? node.isInitialMember() : members.staysVoter(node.id());
      if (votes
          && node.isLive()
          && !HealthyQuorum.waitsForDeadVoter(cluster, node)
          && preference.prefers(cluster.group(), node.id(), leader.id())) {
        world.coverage().hit("preferred.awaited");
        return "the preferred leader " + node.id() + " does not take over from " + leader.id();
      }
    }
    return null;
  }
}
