// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static io.quorate.s3.scenario.S3ScenarioTestBase.recordRequests;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.s3.S3Config;
import io.quorate.s3.guice.TestConfig;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.workload.KvClient.Pending;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scenarios in which the store or a disk stays full or slow. */
@Tag("full")
public final class DegradedStorageScenariosTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void servesReadsIfTheStoreReturnsFull(int nodes) {
    Scenario s = fullAfterOutage(nodes);

    assertThat(successfulReads(s, 3)).isEqualTo(3);
    assertEpochIsRenewed(s);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void servesReadsIfWritesTakeLongerThanStepDownAfter(int nodes) {
    Scenario s = start(nodes, 2);
    s.bucket().faults().slow("-", 3_000_000_000L);
    s.client(1).put(1, 2);

    assertThat(successfulReads(s, 15)).isGreaterThanOrEqualTo(8);
    assertEpochIsRenewed(s);
  }

  @Test
  void probesDoNotHideFailingLogWrites() {
    Scenario s = fullAfterOutage(1);
    assertThat(successfulReads(s, 2)).isEqualTo(2);

    s.bucket().hold(sent -> sent.request().mutates() && !sent.key().contains("/probe/"), 1_000);
    s.client(1).put(1, 2);
    s.run(Duration.ofSeconds(1));
    s.bucket().faults().empty();
    s.run(Duration.ofSeconds(60));

    assertThat(s.cluster().leader()).as("a leader that cannot append").isNull();
  }

  @Test
  void followerWithAFullDiskRarelyDownloadsTheSnapshot() {
    Scenario s = Scenario.of(S3SimBackends.randomized()).nodes(3).start();
    s.puts(1, 1, 0);
    SimNode broken = s.follower(1);
    s.crash(broken);
    for (int i = 0; i < 3; i++) {
      s.puts(1, 5, 0);
      s.happens("snapshot leader");
      s.run(Duration.ofSeconds(2));
    }
    s.happens("deafen " + broken.id());
    s.happens("fill-disk " + broken.id());
    s.restart(broken);
    s.run(Duration.ofSeconds(100));
    var downloads =
        recordRequests(s, sent -> sent.key().contains("/part-00000") && !sent.mutates());
    s.run(Duration.ofSeconds(100));

    assertThat(downloads).as("downloads in 100 s").hasSizeBetween(1, 4);
    s.heal();
    s.run(Duration.ofSeconds(60));
    s.untilEqual();
    s.check();
  }

  private static Scenario start(int nodes, int stepDownSeconds) {
    S3Config config = TestConfig.of("step-down-after = " + stepDownSeconds + " s");
    Scenario s = Scenario.of(S3SimBackends.with(config)).nodes(nodes).seed(7).start();
    s.await(s.client(1).get(1));
    s.run(Duration.ofSeconds(2));
    return s;
  }

  private static Scenario fullAfterOutage(int nodes) {
    Scenario s = start(nodes, 10);
    s.bucket().faults().outageBegins();
    s.run(Duration.ofSeconds(30));
    s.bucket().faults().fill();
    s.bucket().faults().outageEnds();
    return s;
  }

  private static int successfulReads(Scenario s, int attempts) {
    int served = 0;
    for (int i = 0; i < attempts; i++) {
      Pending read = s.client(5).get(1);
      s.run(Duration.ofSeconds(20));
      served += read.succeeded() ? 1 : 0;
    }
    return served;
  }

  private static void assertEpochIsRenewed(Scenario s) {
    int epochs = s.cluster().oracle().leaders().size();
    s.heal();
    s.run(Duration.ofSeconds(15));
    assertThat(s.cluster().oracle().leaders()).hasSize(epochs + 1);
    s.await(s.client(2).put(1, 3));
    s.check();
  }
}
