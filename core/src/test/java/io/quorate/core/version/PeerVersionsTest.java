// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PeerVersionsTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final List<NodeId> VOTERS = List.of(N1, N2);

  private final PeerVersions versions = new PeerVersions(N1, 2);

  @Test
  void olderVoterBlocksUpgradeEvenIfForced() {
    versions.onConnected(N2, 1);

    assertThat(versions.supportedByAll(VOTERS)).isEqualTo(1);
    assertThat(versions.supportedByAny(VOTERS)).isEqualTo(2);
    assertThat(versions.activationError(VOTERS, 2, true)).startsWith("n2 supports only version 1");
  }

  @Test
  void errorListsAllOlderVoters() {
    versions.onConnected(N2, 1);

    assertThat(versions.activationError(VOTERS, 3, false))
        .startsWith("n1 supports only version 2, and n2 supports only version 1.");
  }

  @Test
  void voterOnEarlierReleaseBlocksUpgradeUnlessForced() {
    versions.onConnected(N2, 0);

    assertThat(versions.supportedByAll(VOTERS)).isZero();
    assertThat(versions.activationError(VOTERS, 2, false)).contains("n2", "--force");
    assertThat(versions.activationError(VOTERS, 2, true)).isNull();
  }

  @Test
  void versionCountsOnlyWhilePeerIsConnected() {
    versions.onConnected(N2, 3);
    versions.onDisconnected(N2);
    assertThat(versions.supportedByAll(VOTERS)).isZero();

    versions.markConnected(N2);
    assertThat(versions.supportedByAll(VOTERS)).isEqualTo(2);

    versions.onConnected(N2, 1);
    assertThat(versions.supportedByAll(VOTERS)).isEqualTo(1);
  }
}
