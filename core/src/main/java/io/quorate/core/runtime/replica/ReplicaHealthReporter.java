// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.Role;
import io.quorate.core.apply.ControlState;
import io.quorate.core.apply.LogSealTracker;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.ServingState;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.apply.ApplyHealthChecker;
import io.quorate.core.runtime.loop.ReplicaLoop;
import io.quorate.core.runtime.shared.SharedState;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reports whether a replica can serve clients, and builds its status report. Thread-safe. */
final class ReplicaHealthReporter {
  private static final String RESTORING = "restoring a snapshot from the group";

  private final SharedState shared;
  private final ReplicaLoop loop;
  private final ApplyHealthChecker healthChecker;
  private final ApplyActors apply;
  private final long startedNanos;

  ReplicaHealthReporter(SharedState shared, ReplicaLoop loop, ApplyActors apply) {
    this.shared = shared;
    this.loop = loop;
    this.apply = apply;
    this.healthChecker = apply.health;
    this.startedNanos = shared.clock.monotonicNanos();
  }

  /**
   * Returns the error to send to clients if the replica has halted or is switching backends,
   * otherwise null.
   */
  @Nullable Refusal refusalIfHalted() {
    if (shared.halt.isHalted()) {
      return shared.halt.refusal();
    }
    return shared.applier.seal().isSealed() ? LogSealTracker.SWITCHING : null;
  }

  /**
   * Returns the error to send to clients if the replica is halted, suspended or restoring,
   * otherwise null. A stalled replica can still answer reads that allow an old state.
   */
  @Nullable Refusal refusalIfUnavailable() {
    Refusal stopped = refusalIfHalted();
    if (stopped != null) {
      return stopped;
    }
    String suspension = healthChecker.suspensionReason();
    if (suspension != null) {
      return Refusal.of(RefusalCode.HALTED, "the replica is suspended: " + suspension);
    }
    return apply.servingState() == ServingState.RESTORING
        ? Refusal.of(RefusalCode.NOT_READY, "the replica is " + RESTORING)
        : null;
  }

  /** Ends a suspension for disputed results, on an operator's request. */
  void acceptState(Gateway.ReplySink sink, long tag) {
    if (shared.halt.isHalted()) {
      ReplyUtils.reject(
          sink,
          tag,
          Refusal.of(
              RefusalCode.HALTED,
              "the replica has halted. Stop its process, and run this command again on its"
                  + " machine"));
    } else {
      healthChecker
          .verifier()
          .accept(index ->
              ReplyUtils.done(sink, tag, index, 0, new ByteWriter().putLong(index).toBytes()));
    }
  }

  ReplicaReport report() {
    ReplicaStatus status = loop.status();
    String halted = shared.halt.reason();
    String suspension = halted == null ? healthChecker.suspensionReason() : null;
    boolean healthy = halted == null && suspension == null && status.leader() != null;
    ServingState state = apply.servingState();
    boolean catchingUp = false;
    String stateWarning = healthChecker.verifier().stateWarning();
    // An overloaded replica stays healthy, because taking it out of service would not help.
    String health = shared.tasks.limiter().health();
    if (halted != null) {
      health = (shared.halt.excluded() ? "excluded from the group: " : "halted: ") + halted;
    } else if (suspension != null) {
      health = "suspended: " + suspension;
    } else if (state == ServingState.RESTORING) {
      catchingUp = true;
      health = RESTORING;
    } else if (loop.sleep().isFailoverPending()) {
      healthy = false;
      health = "lost contact with a peer while asleep; the group will wake shortly";
    } else if (!healthy) {
      String waitReason = shared.storage.members().waitReason();
      String goal = shared.storage.members().awaitsGroupId() ? "for the group id: " : "to join: ";
      health =
          waitReason == null
              ? "no leader known: " + status.roleReason()
              : "waiting " + goal + waitReason;
    } else if (status.details().containsKey(ReplicaStatus.LEADER_UNREACHABLE)) {
      healthy = false;
      health = status.details().getOrDefault(ReplicaStatus.LEADER_UNREACHABLE, "");
    } else if (state == ServingState.STALLED) {
      catchingUp = true;
      health = "behind the leader, and waiting for entries or a snapshot";
    } else if (state == ServingState.RECOVERING) {
      catchingUp = true;
      health = "recovering: " + status.roleReason();
    } else if (stateWarning != null) {
      // It stays healthy, because the states may differ only in the order of their bytes.
      health = stateWarning;
    } else if (state == ServingState.LAGGING) {
      health = "applying a backlog of committed entries";
    }
    healthy &= !catchingUp;
    String diskProblem = halted == null ? shared.disk.health() : "";
    if (!diskProblem.isEmpty() && !diskProblem.equals(suspension)) {
      health = healthy ? diskProblem : health + "; " + diskProblem;
      healthy = false;
      catchingUp = false;
    }
    List<SnapshotRef> taken = shared.storage.snapshots().list();
    return new ReplicaReport(
        shared.seat.group(),
        shared.components.backend().name(),
        withRuntimeState(status, halted, suspension, state, catchingUp),
        shared.progress.appliedSlot(),
        shared.progress.appliedIndex(),
        shared.storage.log().sizeBytes(),
        taken.isEmpty() ? null : taken.get(taken.size() - 1),
        shared.progress.sessions(),
        healthy,
        health,
        counters(),
        shared.metrics.roles().moments());
  }

  private SortedMap<String, Long> counters() {
    SortedMap<String, Long> counters = shared.metrics.snapshot();
    counters.putAll(shared.transport.counters());
    shared.tasks.limiter().addCountersTo(counters);
    shared
        .progress
        .outbox()
        .addCountersTo(counters, shared.clock.now().wallNanos() + loop.clocks().aheadNanos());
    counters.put(ReplicaReport.VERSION, (long) healthChecker.verifier().version());
    counters.put(ReplicaReport.ACTIVE_VERSION, (long) shared.progress.version());
    counters.put(ReplicaReport.VERIFIED_INDEX, healthChecker.verifier().verifiedIndex());
    counters.put(
        ReplicaReport.STATE_DIFFERS, healthChecker.verifier().stateWarning() == null ? 0L : 1L);
    counters.put("uptime_ms", (shared.clock.monotonicNanos() - startedNanos) / 1_000_000);
    counters.put("clock_ms", shared.clock.now().wallNanos() / 1_000_000);
    counters.put("consensus_time_ahead_ms", loop.clocks().aheadNanos() / 1_000_000);
    shared
        .storage
        .objects()
        .counters()
        .forEach((name, count) -> counters.put("object_" + name.replace('.', '_'), count));
    shared.metrics.backups().count(counters, shared.clock.now().wallNanos());
    return counters;
  }

  private ReplicaStatus withRuntimeState(
      ReplicaStatus status,
      @Nullable String halted,
      @Nullable String suspension,
      ServingState state,
      boolean catchingUp) {
    SortedMap<String, String> details = new TreeMap<>(status.details());
    details.put(ControlState.LEVEL_DETAIL, Integer.toString(shared.progress.featureLevel()));
    GroupIdentity identity = shared.storage.members().identity();
    if (identity.isKnown()) {
      details.put(GroupIdentity.DETAIL, identity.toString());
    }
    long directory = shared.storage.members().directoryId();
    if (directory != 0) {
      details.put(Membership.DIRECTORY_DETAIL, HexFormat.of().toHexDigits(directory));
    }
    StopReason stopReason = shared.halt.stopReason();
    if (suspension != null) {
      details.put(ReplicaReport.SUSPENDED, suspension);
      boolean stalled = healthChecker.watchdog().stallReason() != null;
      stopReason = stalled ? StopReason.APPLY_STALLED : StopReason.RESULTS_DISPUTED;
    }
    if (stopReason != null) {
      details.put(StopReason.DETAIL, stopReason.label());
    }
    String trouble = shared.metrics.backups().trouble();
    if (!trouble.isEmpty()) {
      details.put("last_backup_failed", trouble);
    }
    boolean running = halted == null;
    if (running) {
      loop.clocks().addDetailsTo(details, status.role());
    }
    if (running && loop.sleep().isAsleep()) {
      details.put("asleep", "true");
    }
    if (running && state != ServingState.SERVING) {
      details.put(ReplicaReport.CANNOT_SERVE, state.word());
    }
    if (catchingUp) {
      details.put(ReplicaReport.CATCHING_UP, "true");
    }
    Role stoppedRole = shared.halt.excluded() ? Role.RECOVERING : Role.HALTED;
    String stoppedPhase = shared.halt.excluded() ? ReplicaStatus.ASIDE : "halted";
    return new ReplicaStatus(
        status.self(),
        running ? status.role() : stoppedRole,
        running ? status.phase() : stoppedPhase,
        status.epoch(),
        running ? status.leader() : null,
        halted == null ? status.roleReason() : halted,
        status.firstSlot(),
        status.lastSlot(),
        status.durableSlot(),
        status.commitSlot(),
        running
            ? status.peers().stream()
                .map(peer -> loop.sleep().refresh(peer, shared.clock.monotonicNanos()))
                .toList()
            : List.of(),
        Collections.unmodifiableSortedMap(details));
  }
}
