// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.contract;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.core.port.Backend;
import io.quorate.core.runtime.Rehearsal;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.backend.PaxosBackend;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.backend.RaftBackend;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.backend.VsrBackend;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What a replica plays at its start ends well, or it would warm up nothing, and nobody would know.
 */
final class RehearsalTest {
  static List<Backend> backends() {
    return List.of(
        new RaftBackend(RaftConfig.defaults()),
        new VsrBackend(VsrConfig.defaults()),
        new PaxosBackend(PaxosConfig.defaults()));
  }

  @ParameterizedTest
  @MethodSource("backends")
  void aLeaderDiesAndAnotherOneAnswers(Backend backend) {
    for (int seed = 0; seed < 20; seed++) {
      int each = seed;
      assertThatCode(() -> Rehearsal.play(backend, each))
          .as("seed %s", each)
          .doesNotThrowAnyException();
    }
  }
}
