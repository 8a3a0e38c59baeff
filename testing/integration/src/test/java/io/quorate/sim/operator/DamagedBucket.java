// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.CapturedSnapshot;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.recovery.LogRemains;
import io.quorate.core.recovery.RebuildPlan;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.snapshot.SnapshotInput;
import io.quorate.s3.inspect.BucketScanner;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.sim.workload.LoadProfile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Damages the bucket of a stopped group, and finds its last state as {@code admin rebuild} does.
 */
record DamagedBucket(OperatorFixture group) {
  RecoveryTools.Backup rebuild() throws Exception {
    Fleet fleet = group.fleet;
    GroupId name = fleet.cluster().group();
    String prefix = group.inventory.backend.settings().replace("/", "");
    String root = new ObjectKeys(prefix, name).root();
    assertThat(fleet.cluster().objectStore().get(root)).isNotNull();
    fleet.cluster().objectStore().plant(root, null);

    var tools = group.tools;
    var scanner = new BucketScanner(new BlockingStore(tools, tools.openStore()), prefix, name);
    var remains = new LogRemains();
    scanner.scan(remains);
    var plan = new RebuildPlan(remains, GroupIdentity.UNKNOWN);
    var applier =
        new Applier(
            name,
            new WriteList(
                fleet.cluster(), group.members().getFirst().machine(), new LoadProfile(), false, 1),
            SessionLimits.DEFAULT);
    plan.replay(applier, 1, plan::openSnapshot, scanner);

    var state = new ByteArrayOutputStream();
    try (CapturedSnapshot captured = applier.capture(/* mayPreventRollback= */ true)) {
      captured.writeTo(state);
    }
    byte[] bytes = state.toByteArray();
    SnapshotRef draft = new SnapshotInput(new ByteArrayInputStream(bytes)).header().draft("");
    return new RecoveryTools.Backup(draft, bytes, RebuildPlan.time(plan.end()).getEpochSecond());
  }

  /** Advances the simulation until each request completes, because the scanner blocks on it. */
  private record BlockingStore(RecoveryTools tools, ObjectStore store) implements ObjectStore {
    @Override
    public void submit(ObjectRequest request, long timeoutNanos, Listener listener) {
      var result = new CompletableFuture<ObjectResult>();
      store.submit(request, timeoutNanos, result::complete);
      tools.await(result, Duration.ofNanos(timeoutNanos));
      listener.onDone(result.resultNow());
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
