// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.cluster.SimNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AdminClientTest extends OperatorFixture {
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void startsTheVoterWithoutWhichItsRemovalCannotCommit(String backend) {
    SimNode first = create(backend);
    SimNode second = add("n2", "b");
    fleet.stop(second);

    admin.remove(second);

    assertThat(Replicas.status(first).members().voters()).containsExactly(first.id());
  }
}
