// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LeaderPreferenceTest {
  @Test
  void spreadsSimilarlyNamedGroupsEvenly() {
    LeaderPreference spread = new LeaderPreference(List.of(), () -> true, Duration.ofSeconds(1));
    Map<NodeId, Integer> leaders = new TreeMap<>();
    for (int i = 0; i < 900; i++) {
      GroupId group = GroupId.of("customer-" + i);
      NodeId best =
          Stream.of("n1", "n2", "n3")
              .map(NodeId::of)
              .reduce((a, b) -> spread.prefers(group, a, b) ? a : b)
              .orElseThrow();
      leaders.merge(best, 1, Integer::sum);
    }

    // Assert the exact counts to detect any change to the hash function, which must be the same in
    // all releases.
    assertThat(leaders.values()).containsExactly(295, 298, 307);
  }
}
