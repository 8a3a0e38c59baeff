// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.scenario;

import io.quorate.node.plugin.GroupSeed;
import io.quorate.s3.FakeBucket;
import io.quorate.s3.backup.GroupRestorer;
import io.quorate.s3.world.S3SimBackends;
import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.contract.DisasterRecoveryScenarios;
import io.quorate.sim.contract.DisasterRecoverySimulation;
import io.quorate.sim.objectstore.SimBucket;
import java.util.List;
import java.util.Objects;

/** Runs the disaster recovery scenarios on S3, with a random configuration per seed. */
public final class DisasterRecoveryScenariosTest implements DisasterRecoveryScenarios {
  /**
   * Returns a backend without the bucket invariant checks, which assume that the log starts at slot
   * 1.
   */
  @Override
  public SimBackend backend() {
    SimBackend swarm = S3SimBackends.randomized();
    return new SimBackend(swarm.name(), swarm.create(), swarm.traits(), List::of);
  }

  /**
   * Restores into an in-memory store and then copies the objects to the simulated bucket, because
   * the restore code uses blocking calls.
   */
  @Override
  public DisasterRecoverySimulation.BucketRestore bucketRestore() {
    return (group, draft, epoch, state) -> {
      SimBucket bucket = Objects.requireNonNull(group.bucket());
      var restored = new FakeBucket();
      new GroupRestorer(restored.open(), "", group.group())
          .createGroup(group.members().getFirst(), new GroupSeed(draft, epoch, state), 1 << 10);
      restored.keys().forEach(key -> bucket.plant(key, restored.get(key)));
    };
  }
}
