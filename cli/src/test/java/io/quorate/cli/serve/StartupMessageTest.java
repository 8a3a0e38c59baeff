// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.node.QuorateConfig;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StartupMessageTest {
  @ParameterizedTest
  @CsvSource({"'', listening at", "quorate.listen = localhost, advertised as"})
  void distinguishesAdvertisedAddressFromListenAddress(String setting, String label) {
    String base = "quorate { group = g, backend = raft, members.n1 = \"127.0.0.1:1\" }\n";
    QuorateConfig config = QuorateConfig.parse(base + setting, NodeId.of("n1"));

    assertThat(ReplicaMessages.addressLabel(config)).isEqualTo(label);
  }
}
