// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExpectedVotersTest {
  private static final NodeId SELF = NodeId.of("n1");
  private static final NodeId PEER = NodeId.of("n2");
  private static final Configuration ALONE = Configuration.ofVoters(List.of(SELF));
  private static final Configuration BOTH = Configuration.ofVoters(List.of(SELF, PEER));

  @Test
  void configuredReplicaAlwaysCounts() {
    var expected = new ExpectedVoters(BOTH.voters());
    expected.update(ALONE, 0);
    expected.update(ALONE, 2 * ExpectedVoters.RESTART_NANOS);

    assertThat(expected.including(ALONE.voters())).containsExactly(SELF, PEER);
  }

  @Test
  void otherReplicaCountsForAWhileAfterItLastLeft() {
    var expected = new ExpectedVoters(ALONE.voters());
    expected.update(BOTH, 0);
    assertThat(expected.including(ALONE.voters())).containsExactly(SELF, PEER);

    expected.update(ALONE, 1);
    expected.update(BOTH, 2);
    expected.update(ALONE, 3);
    expected.update(ALONE, 2 + ExpectedVoters.RESTART_NANOS);
    assertThat(expected.including(ALONE.voters())).containsExactly(SELF, PEER);

    expected.update(ALONE, 3 + ExpectedVoters.RESTART_NANOS);
    assertThat(expected.including(ALONE.voters())).containsExactly(SELF);
  }
}
