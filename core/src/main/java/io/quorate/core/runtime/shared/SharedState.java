// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.NodeId;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.RocksDigest;
import io.quorate.core.batch.AdmissionLimiter;
import io.quorate.core.batch.Batcher;
import io.quorate.core.batch.WaitingTimeLimiter;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.Clock;
import io.quorate.core.port.LogStore.DamagedEntries;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.time.ConsensusClock;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The components, queues and trackers that the actors of one replica share. */
public final class SharedState {
  public final ReplicaComponents components;
  public final Seat seat;
  public final RuntimeLimits limits;
  public final ReplicaStorage storage;
  public final Transport transport;
  public final Clock clock;
  public final ConsensusMetrics metrics;
  public final ApplyQueue tasks;
  public final HaltController halt;
  public final Applier applier;
  public final MembershipTracker group;
  public final Batcher batcher;
  public final ReplicaEventQueue queue;
  public final GroupIdentityTracker identity;
  public final ControlStateTracker control;
  public final DiskMonitor disk;
  public final ApplyProgress progress;
  public final ReplicationStallDetector stall;
  public final ApplyLagDetector lag = new ApplyLagDetector();
  public final ConsensusClock time;
  public final StateMachineVersionManager versions;

  /**
   * Creates the state for an applier that has loaded {@code restored}, if there is a snapshot.
   *
   * @param afterSwitch whether the applier was taken over from the previous backend
   */
  public SharedState(
      ReplicaComponents components,
      HaltController halt,
      Applier applier,
      @Nullable SnapshotRef restored,
      LogHead head,
      boolean afterSwitch,
      Runnable excludeIfRequired) {
    this.halt = halt;
    this.applier = applier;
    this.components = components;
    seat = components.seat();
    limits = components.limits();
    storage = components.storage();
    transport = components.transport();
    clock = components.clock();
    metrics = components.metrics();
    boolean onObjectStore = components.backend().needs().objects();
    group = new MembershipTracker(storage.members(), transport, seat);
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
    queue = new ReplicaEventQueue(limits, metrics);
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
    disk = new DiskMonitor(storage.log(), components.stateMachine(), !onObjectStore, clock);
    progress = new ApplyProgress(applier);
    stall = new ReplicationStallDetector(progress::appliedSlot, tasks::isApplying);
    time =
        new ConsensusClock(
            seat.self(),
            new ClockVoters(
                onObjectStore ? null : group, () -> storage.objects().wallNanos(), clock),
            2 * components.backend().clockTolerance().toNanos(),
            head.timeFloorNanos(),
            onObjectStore && afterSwitch && seat.members().size() > 1,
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

  /**
   * Reports damaged log entries to the protocol so that it can repair them. Thread-safe.
   *
   * @throws StorageFault if the protocol does not support repair; this halts the replica
   */
  public void reportDamage(DamagedEntries damage) {
    if (!components.backend().repairs()) {
      throw new StorageFault(String.valueOf(damage.getMessage()), damage);
    }
    queue.report(new Event.Damaged(damage.slots()));
  }

  /** Returns the definition that the setting or the data directory specifies. */
  public static RocksDigest knownRocksDigest(ReplicaComponents components) {
    boolean history = components.storage().members().hasHistoryDigests();
    return components.rocksDigest().orElse(history ? RocksDigest.HISTORY : RocksDigest.AUTO);
  }
}
