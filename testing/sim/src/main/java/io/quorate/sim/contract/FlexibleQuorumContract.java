// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimResult;
import io.quorate.sim.SimScript;
import io.quorate.sim.Simulation;
import io.quorate.sim.trace.TraceKind;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Additional randomized simulation tests for backends that support commit quorums other than a
 * majority.
 */
public interface FlexibleQuorumContract extends SwarmContract {
  @Test
  default void seedsChooseQuorumsBelowAndAboveMajority() {
    Simulation five = swarm().nodes(5);
    assertThat(LongStream.rangeClosed(1, 100).mapToObj(seed -> five.seed(seed).plan().quorum()))
        .containsOnly(0, 2, 4);
  }

  @Test
  default void twoOfFiveCommitWithAQuorumOfTwo() {
    String script =
        """
        time 3s
        nodes 5
        quorum 2
        at 1s crash follower
        at 1s crash follower
        at 1s crash follower
        """;
    SimResult result = swarm().capture().run(SimScript.parse(script));
    assertThat(result.failure()).as(result.report()).isNull();
    assertThat(result.trace())
        .anyMatch(line ->
            line.kind() == TraceKind.COMMIT
                && line.nanos() > 2_000_000_000L
                && line.nanos() < 3_000_000_000L);
  }
}
