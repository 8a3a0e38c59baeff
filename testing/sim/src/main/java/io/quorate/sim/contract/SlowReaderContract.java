// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.SimKvStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Scenarios with slow reads: a client that receives no responses, and a distant follower. */
public interface SlowReaderContract {
  int READS = 10;
  Duration SECOND = Duration.ofSeconds(1);
  Duration PAST_DEADLINE = RuntimeLimits.DEFAULT.readTimeout().plus(SECOND);

  /** Starts three replicas and waits for a leader. */
  Scenario group();

  @Test
  default void readsWaitForTheirConnection() {
    Scenario s = group();
    SlowReader reader = startReads(s);
    s.await(s.client(1).put(1, 11));
    s.await(s.client(1).get(1, ReadConsistency.LINEARIZABLE));
    assertThat(reader.results).as("results for a connection that is backed up").isEqualTo(2);

    reader.resultsMax = 5;
    s.until(() -> reader.results == 5, SECOND, "the reads continue");
    s.run(PAST_DEADLINE);
    assertThat(reader.refusals).hasSize(READS - 5).containsOnly(RefusalCode.OVERLOADED);
    s.check();
  }

  @Test
  default void expiredReadsDoNotRun() {
    Scenario s = group();
    SlowReader reader = startReads(s);
    SimNode leader = s.leader();
    s.pause(leader);
    s.run(PAST_DEADLINE);
    reader.resultsMax = READS;
    s.resume(leader);
    s.run(SECOND);
    assertThat(reader.refusals).as("refusals of expired reads").hasSize(READS - 2);
    s.check();
  }

  /** The round trip is longer than a heartbeat interval, and than Raft's election timeout. */
  @Test
  default void distantFollowerServesReads() {
    Scenario s = group();
    s.await(s.client(1).put(1, 10));
    SimNode follower = s.follower(1);
    s.cluster().network().link(follower.id().value(), s.leader().id().value()).slow(500_000_000);
    SlowReader reader = new SlowReader();
    reader.resultsMax = READS;
    for (int i = 0; i < 3; i++) {
      follower.send(handler ->
          handler.read(ReadConsistency.LINEARIZABLE, SimKvStateMachine.queryOf(1), reader, 0));
      s.run(SECOND);
    }
    // The first read may time out before the follower knows that replies are slow.
    assertThat(reader.results).as("reads on the distant follower").isGreaterThanOrEqualTo(2);
    s.heal();
    s.check();
  }

  private static SlowReader startReads(Scenario s) {
    s.await(s.client(1).put(1, 10));
    SlowReader reader = new SlowReader();
    s.leader()
        .ask(handler -> {
          for (int tag = 0; tag < READS; tag++) {
            handler.read(ReadConsistency.LINEARIZABLE, SimKvStateMachine.queryOf(1), reader, tag);
          }
          handler.flush();
        });
    s.run(SECOND);
    return reader;
  }

  final class SlowReader implements ReplySink {
    final List<RefusalCode> refusals = new ArrayList<>();
    int results;
    int resultsMax = 2;

    @Override
    public void done(long tag, long index, long epoch, byte[] result) {
      results++;
    }

    @Override
    public void refused(long tag, Refusal refusal) {
      refusals.add(refusal.code());
    }

    @Override
    public boolean isBackedUp() {
      return results >= resultsMax;
    }
  }
}
