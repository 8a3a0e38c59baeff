// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.NodeId;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.RocksDigest;
import io.quorate.core.batch.AdmissionLimiter;
import io.quorate.core.batch.Batcher;
import io.quorate.core.batch.WaitingTimeLimiter;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Clock;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.loop.StateMachineVersionManager;
import io.quorate.core.runtime.shared.ApplyLagDetector;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.ControlStateTracker;
import io.quorate.core.runtime.shared.CorruptionReporter;
import io.quorate.core.runtime.shared.DiskMonitor;
import io.quorate.core.runtime.shared.GroupIdentityTracker;
import io.quorate.core.runtime.shared.HaltController;
import io.quorate.core.runtime.shared.MembershipTracker;
import io.quorate.core.runtime.shared.ReplicaEventQueue;
import io.quorate.core.runtime.shared.ReplicationStallDetector;
import io.quorate.core.runtime.shared.StartupReplay;
import io.quorate.core.time.ConsensusClock;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The queues and trackers that the actors of one replica share. */
final class SharedState {
  final ApplyQueue tasks;
  final HaltController halt;
  final Applier applier;
  final MembershipTracker group;
  final Batcher batcher;
  final ReplicaEventQueue queue;
  final GroupIdentityTracker identity;
  final ControlStateTracker control;
  final DiskMonitor disk;
  final ApplyProgress progress;
  final ReplicationStallDetector stall;
  final ApplyLagDetector lag = new ApplyLagDetector();
  final CorruptionReporter corruption;
  final ConsensusClock time;
  final StateMachineVersionManager versions;

  /** Creates the state for an applier that has loaded {@code restored}, if there is a snapshot. */
  SharedState(
      Replica.Components components,
      Replica.Generation generation,
      HaltController halt,
      Applier applier,
      @Nullable SnapshotRef restored,
      LogHead head,
      Runnable excludeIfRequired) {
    this.halt = halt;
    this.applier = applier;
    RuntimeLimits limits = components.limits();
    ReplicaStorage storage = components.storage();
    Seat seat = components.seat();
    Clock clock = components.clock();
    boolean onObjectStore = components.backend().needs().objects();
    group = new MembershipTracker(storage.members(), components.transport(), seat);
    if (restored != null) {
      group.onSnapshotInstalled(restored);
    }
    batcher =
        new Batcher(
            new AdmissionLimiter(limits.inFlightBytesMax()),
            limits.batchBytesMax(),
            limits.batchCommandsMax(),
            () -> clock.monotonicNanos());
    batcher.recordRocksDigest(knownRocksDigest(components).orElse(RocksDigest.CONTENTS).number());
    tasks = new ApplyQueue(new WaitingTimeLimiter(batcher, () -> clock.monotonicNanos()));
    queue = new ReplicaEventQueue(limits, components.metrics());
    var replay = new StartupReplay(head.slot(), head.epoch());
    identity = new GroupIdentityTracker(storage.members(), replay, batcher, halt);
    control =
        new ControlStateTracker(
            storage.members(),
            group,
            onObjectStore,
            replay,
            batcher,
            queue::wake,
            excludeIfRequired);
    disk =
        new DiskMonitor(
            storage.log(), components.stateMachine(), !onObjectStore, components.clock());
    progress = new ApplyProgress(applier);
    stall = new ReplicationStallDetector(progress::appliedSlot, tasks::isApplying);
    corruption = new CorruptionReporter(queue, components.backend().repairs());
    time =
        new ConsensusClock(
            seat.self(),
            new ClockVoters(
                onObjectStore ? null : group, () -> storage.objects().wallNanos(), clock),
            2 * components.backend().clockTolerance().toNanos(),
            head.timeFloorNanos(),
            onObjectStore && generation.state() != null && seat.members().size() > 1,
            clock.now());
    boolean autoUpgrade = components.applyOptions().autoUpgrade();
    versions =
        new StateMachineVersionManager(
            seat.self(),
            components.stateMachine(),
            autoUpgrade,
            onObjectStore,
            group,
            progress,
            batcher);
  }

  /** With an object store, the group is null, because its members need not be running. */
  record ClockVoters(@Nullable MembershipTracker group, Supplier<OptionalLong> store, Clock clock)
      implements ConsensusClock.Voters {
    @Override
    public @Nullable List<NodeId> replicas() {
      return group == null ? null : group.latest().nextVoters();
    }

    @Override
    public OptionalLong storeNanos(long monotonicNanos) {
      OptionalLong now = group == null ? store.get() : OptionalLong.empty();
      // The process may have been paused since the caller read its clock.
      return now.isEmpty()
          ? now
          : OptionalLong.of(now.getAsLong() - (clock.monotonicNanos() - monotonicNanos));
    }
  }

  /** Returns the definition that the setting or the data directory specifies. */
  static RocksDigest knownRocksDigest(Replica.Components components) {
    boolean history = components.storage().members().hasHistoryDigests();
    return components.rocksDigest().orElse(history ? RocksDigest.HISTORY : RocksDigest.AUTO);
  }
}
