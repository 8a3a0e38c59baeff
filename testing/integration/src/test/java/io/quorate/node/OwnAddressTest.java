// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OwnAddressTest {
  @ParameterizedTest
  @CsvSource({"'', true", "'listen = \"0.0.0.0\"', false"})
  void ownEntryMayBeOutdatedIfTheReplicaBindsAnotherAddress(String setting, boolean current) {
    String file =
        """
        quorate {
          group = orders
          backend = raft
          members { n1 = "127.0.0.1:7101" }
          %s
        }
        """
            .formatted(setting);

    assertThat(QuorateConfig.parse(file, NodeId.of("n1")).replica().listsOwnAddress())
        .isEqualTo(current);
  }
}
