// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.sim.Backends;
import io.quorate.sim.contract.FutureReplySink;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.SimKvStateMachine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FollowerLatencyTest {
  @ParameterizedTest
  @ValueSource(strings = {"raft", "vsr", "paxos"})
  void readOfTheLatestWriteDoesNotWaitForAHeartbeat(String backend) {
    Scenario s = Scenario.of(Backends.simulated(backend)).start();
    byte[] query = SimKvStateMachine.queryOf(1);

    for (int i = 0; i < 10; i++) {
      s.await(s.client(1).put(1, i));
      var reply = new FutureReplySink(new CompletableFuture<>());
      s.leader()
          .ask(leader -> {
            ReadConsistency written = ReadConsistency.local(leader.appliedIndex());
            s.follower(1).ask(follower -> follower.read(written, query, reply, 0));
          });
      s.until(reply.result()::isDone, Duration.ofMillis(15), "the follower serves the read");
      assertThat(reply.result()).isCompleted();
    }
    s.check();
  }
}
