// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.ReadConsistency;
import io.quorate.core.client.ClientHistoryCheck;
import io.quorate.core.client.ClientHistoryCheck.Need;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.objectstore.Hold;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Single-fault scenarios that cover the backend's guarantees and past bugs. */
final class S3FailureScenariosTest extends S3ScenarioTestBase {

  /**
   * Regression test: a linearizable follower read exposed an entry that the leader had not
   * committed yet.
   */
  @Test
  void followerLinearizableReadsRequireSentBarrier() {
    SimNode leader = start(3, configWithLease(Duration.ZERO));
    Runnable finishWrite = letFollowersGetAhead(leader);
    assertThat(s.follower(1).commitSlot() + s.follower(2).commitSlot())
        .as("a follower is ahead of the leader")
        .isGreaterThan(2 * leader.commitSlot());
    for (int client = 2; client < 8; client++) {
      s.await(s.client(client).get(1)); // Some of these clients are connected to followers.
    }
    s.await(s.client(1).get(1));
    finishWrite.run();
    s.check();
  }

  /** Regression test: a client that had watched a follower took the group for a rolled-back one. */
  @Test
  void followerThatIsAheadOfTheLeaderIsNoRollback() {
    SimNode leader = start(3, configWithLease(Duration.ZERO));
    Runnable finishWrite = letFollowersGetAhead(leader);
    ReplicaReport report = Objects.requireNonNull(leader.report());
    List<Refusal> refusals = new ArrayList<>();
    List<ClientHistoryCheck> checks = new ArrayList<>();
    leader.ask(replica -> checks.add(new ClientHistoryCheck(leader.id(), replica)));
    ClientHistoryCheck check = checks.getFirst();
    check.expect(report.identity(), report.appliedIndex() + 1);

    for (int i = 0; i < 2; i++) {
      leader.ask(replica -> refusals.add(check.check(report.identity(), Need.LATEST_STATE)));
      s.run(Duration.ofMillis(200));
    }
    finishWrite.run();

    assertThat(refusals).extracting(Refusal::code).containsOnly(RefusalCode.NOT_READY);
    assertThat(check.check(report.identity(), Need.LATEST_STATE)).isNull();
  }

  /** Lets followers read a write whose outcome the leader learns only when the result is run. */
  private Runnable letFollowersGetAhead(SimNode leader) {
    long n = nextSlot();
    Hold write = bucket().hold(data().and(sentBy(leader)), 1);
    Hold readBack = bucket().hold(sentBy(leader).and(slot(n)).and(r -> !r.mutates()), 1_000);
    Pending first = writeUntilHeld(write);
    write.releaseSilently();
    for (int i = 0; i < 20; i++) {
      s.client(2 + i % 6).get(1, new ReadConsistency.Bounded(Duration.ofMillis(60)));
      s.run(Duration.ofMillis(20));
    }
    return () -> {
      readBack.release();
      s.await(first);
    };
  }
}
