// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.core.version.PeerVersions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A restarted S3 replica connects to itself if the store still names it as the leader. */
final class SelfConnectionTest {
  private static final NodeId SELF = NodeId.of("n1");

  @Test
  void aReplicaIsNotItsOwnWitness() {
    MajorityCheck check = new MajorityCheck(SELF, 1, new ResultHistory(), (peer, message) -> {});
    check.connected(SELF, true);
    assertThat(check.reachable().voters()).containsExactly(SELF);
  }

  @Test
  void itsOwnVersionOutlivesTheConnection() {
    PeerVersions versions = new PeerVersions(SELF, 2);
    versions.connected(SELF, 2);
    versions.disconnected(SELF);
    assertThat(versions.supportedByAll(List.of(SELF))).isEqualTo(2);
  }
}
