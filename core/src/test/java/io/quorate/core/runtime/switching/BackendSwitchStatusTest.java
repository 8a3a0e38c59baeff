// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.runtime.switching.BackendSwitchStatus.Phase;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BackendSwitchStatusTest {
  @Test
  void encodesTheLeaderAndTheStarts() {
    BackendSwitchStatus status = leaderless(Map.of(NodeId.of("n2"), 7L));

    assertThat(BackendSwitchStatus.decode(status.encode())).isEqualTo(status);
  }

  private static BackendSwitchStatus leaderless(Map<NodeId, Long> starts) {
    return new BackendSwitchStatus(
        GroupIdentity.of(1),
        1,
        new BackendSpec("raft", ""),
        Phase.ACTIVE,
        null,
        Configuration.UNKNOWN,
        null,
        "",
        List.of(),
        0,
        0,
        false,
        new TreeMap<>(starts));
  }
}
