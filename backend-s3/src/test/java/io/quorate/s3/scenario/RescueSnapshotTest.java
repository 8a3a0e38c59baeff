// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.cluster.SimNode;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the snapshot that a replica saves when it halts for a loss in the bucket. */
class RescueSnapshotTest extends S3ScenarioTestBase {
  private final SimNode node = start(1);

  @Test
  void survivesRestartsAndLaterSnapshots() {

    s.puts(1, 4, 10);
    long committed = node.commitSlot();

    damageRootForAWhile();
    List<Long> saved = node.disk().snapshotSlots();
    assertThat(saved).hasSize(1);
    assertThat(saved.getFirst()).isGreaterThanOrEqualTo(committed);

    for (int i = 0; i < 4; i++) {
      s.puts(1, 4, 10);
      publishSnapshot();
    }
    assertThat(node.disk().snapshotSlots()).containsAll(saved).hasSizeLessThan(5);
    s.check();
  }

  @Test
  void repeatedHaltsDoNotFillTheDisk() {
    damageRootForAWhile();
    long committed = node.commitSlot();
    damageRootForAWhile();

    assertThat(node.disk().snapshotSlots()).hasSize(1).allMatch(slot -> slot >= committed);
  }

  private void damageRootForAWhile() {
    String key = keys().root();
    byte[] root = Objects.requireNonNull(bucket().get(key));
    bucket().plant(key, new byte[1]);
    for (int halts = 0; halts < 2; halts++) {
      s.until(node::isLive, TIMEOUT, "the replica runs");
      node.expectHalt();
      s.until(() -> !node.isLive(), TIMEOUT, "the replica halts");
    }
    bucket().plant(key, root);
    s.await(s.client(1).put(1, 12));
  }
}
