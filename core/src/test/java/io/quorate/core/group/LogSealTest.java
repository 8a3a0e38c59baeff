// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class LogSealTest {
  @Test
  void decodesFormatOneWithAnyTail() {
    var backend = new BackendSpec("raft", "");
    var members = Configuration.ofVoters(List.of(NodeId.of("n1")));
    LogSeal seal = new LogSeal(1, new UUID(0, 1), backend, members, backend, null).appliedAt(7, 1);
    byte[] encoded = seal.encode();

    encoded[0] = 1;
    assertThat(LogSeal.decode(encoded)).isEqualTo(seal);
    assertThat(LogSeal.decode(Arrays.copyOf(encoded, encoded.length + Long.BYTES))).isEqualTo(seal);
  }
}
