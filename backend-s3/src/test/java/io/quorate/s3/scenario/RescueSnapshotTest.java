// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.scenario.Scenario;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the snapshot that a replica saves when it halts for a loss in the bucket. */
class RescueSnapshotTest {
  private final S3ScenarioFixture fixture = S3ScenarioFixture.start(1);
  private final Scenario scenario = fixture.scenario();
  private final SimNode node = scenario.leader();

  @Test
  void survivesRestartsAndLaterSnapshots() {

    scenario.puts(1, 4, 10);
    long committed = node.commitSlot();

    damageRootForAWhile();
    List<Long> saved = node.disk().snapshotSlots();
    assertThat(saved).hasSize(1);
    assertThat(saved.getFirst()).isGreaterThanOrEqualTo(committed);

    for (int i = 0; i < 4; i++) {
      scenario.puts(1, 4, 10);
      fixture.publishSnapshot();
    }
    assertThat(node.disk().snapshotSlots()).containsAll(saved).hasSizeLessThan(5);
    scenario.check();
  }

  @Test
  void repeatedHaltsDoNotFillTheDisk() {
    damageRootForAWhile();
    long committed = node.commitSlot();
    damageRootForAWhile();

    assertThat(node.disk().snapshotSlots()).hasSize(1).allMatch(slot -> slot >= committed);
  }

  private void damageRootForAWhile() {
    String key = fixture.keys().root();
    byte[] root = Objects.requireNonNull(fixture.bucket().get(key));
    fixture.bucket().plant(key, new byte[1]);
    for (int halts = 0; halts < 2; halts++) {
      scenario.until(node::isLive, S3ScenarioFixture.TIMEOUT, "the replica runs");
      node.expectHalt();
      scenario.until(() -> !node.isLive(), S3ScenarioFixture.TIMEOUT, "the replica halts");
    }
    fixture.bucket().plant(key, root);
    scenario.await(scenario.client(1).put(1, 12));
  }
}
