// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.DirectoryTools;
import io.quorate.core.identity.Membership;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.RemoteLogManager;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.replica.Replica;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks which backend a data directory belongs to, and converts the directory for another backend.
 * The conversion is atomic: it is first recorded in the {@link BackendMetadata}, and is repeated
 * after a crash. One thread at a time may modify the directory, and any thread may read from it.
 */
final class BackendDirectoryManager {
  private static final Logger LOG = ReplicaLogger.of(BackendDirectoryManager.class);
  private static final byte[] NO_HARD_STATE = {};

  private final NodeId self;
  private volatile BackendSpec initial;
  private final ReplicaEnvironment environment;
  private volatile byte @Nullable [] initialHardState;
  private volatile @Nullable BackendMetadata record;

  BackendDirectoryManager(NodeId self, BackendSpec configured, ReplicaEnvironment environment) {
    this.self = self;
    this.initial = configured;
    this.environment = environment;
  }

  /** Reads the directory, and completes an interrupted conversion. Call this method first. */
  void load(StartupPolicy policy) {
    SmallFile file = environment.backendFile();
    byte[] stored = file == null ? null : file.read();
    if (stored != null) {
      complete(BackendMetadata.decode(stored));
    }
    environment.snapshots().deferVerification();
    verifySuccessorSnapshots();
    LogSeal saved = LogSeal.of(newestSnapshot());
    BackendMetadata current = record;
    initial =
        current == null
            ? usableOriginalBackend(policy, saved)
            : policy.switchedBackend(current.history(), saved);
    initialHardState = current == null ? environment.storedHardState() : null;
    if (current != null && !initial.equals(current.backend())) {
      // Record the new endpoint, so that the replica never falls back to the old one.
      BackendMetadata moved = current.withSettings(initial, initial);
      write(moved);
      record = moved;
      LOG.info("the object store has moved to the configured endpoint");
    }
  }

  /** After several missed switches, only the configuration can have the backend's settings. */
  private BackendSpec usableOriginalBackend(StartupPolicy policy, @Nullable LogSeal saved) {
    BackendSpec original = policy.originalBackend(environment.storedBackend(), saved);
    if (!original.equals(initial)) {
      try {
        var _ = environment.remoteLog(original);
      } catch (IllegalArgumentException e) {
        throw policy.missingSettings(original, e);
      }
    }
    return original;
  }

  /** Verifies the snapshots that could replace the log. The store drops those that are damaged. */
  private void verifySuccessorSnapshots() {
    for (SnapshotRef snapshot : environment.snapshots().found()) {
      if (isOfSuccessor(snapshot)) {
        try {
          environment.snapshots().copy(snapshot, OutputStream.nullOutputStream());
        } catch (IOException e) {
          if (environment.snapshots().list().contains(snapshot)) {
            throw new StorageFault("cannot read " + snapshot + ": " + e.getMessage(), e);
          }
          LOG.warn("ignoring damaged {}: {}", snapshot, e.getMessage());
        }
      }
    }
  }

  /** Returns the record of the last switch, or null if the directory has its original backend. */
  @Nullable BackendMetadata record() {
    return record;
  }

  int generation() {
    BackendMetadata current = record;
    return current == null ? 0 : current.seal().generation();
  }

  BackendSpec backend() {
    BackendMetadata current = record;
    return current == null ? initial : current.backend();
  }

  boolean usesObjectStore() {
    return environment.remoteLog(backend()) != null;
  }

  @Nullable SnapshotRef newestSnapshot() {
    return environment.snapshots().newestFound();
  }

  /** Returns the newest snapshot if a later backend can start from it, otherwise null. */
  @Nullable SnapshotRef successorSnapshot() {
    SnapshotRef newest = newestSnapshot();
    return newest != null && isOfSuccessor(newest) ? newest : null;
  }

  /** Returns true if no snapshot is left from which a peer could start the current backend. */
  boolean lacksSnapshotOfSwitch() {
    return LogSeal.generationOf(LogSeal.of(newestSnapshot())) < generation();
  }

  boolean isOfSuccessor(SnapshotRef snapshot) {
    return LogSeal.generationOf(LogSeal.of(snapshot)) > generation();
  }

  /** Returns the remote log that the directory belongs to, or null if that is unknown. */
  RemoteLogManager.@Nullable LogState storedLog() {
    RemoteLogManager log = environment.remoteLog(backend());
    BackendMetadata current = record;
    if (log != null && current != null) {
      return RemoteLogManager.LogState.live(current.seal().id(), current.seal().epochFloor());
    }
    return log == null || initialHardState == null ? null : log.lastSeen(initialHardState);
  }

  /** Returns true if the directory had votes or other protocol state when it was loaded. */
  boolean hadHardState() {
    return initialHardState != null;
  }

  /** Gives the directory of an S3 replica an id that survives a restart. */
  void recordCache(Replica running) {
    if (usesObjectStore()) {
      membersFile().recordCache(running.components().storage().members().history());
    }
  }

  /**
   * Computes the initial state of the next backend without changing anything.
   *
   * @param snapshot the snapshot to start from, or null if the new leader will send one
   * @param history the group's history. If it is unknown, the replica finds it in the snapshot
   */
  BackendMetadata plan(
      LogSeal seal, BackendSpec target, @Nullable SnapshotRef snapshot, GroupHistory history)
      throws IOException {
    Membership old = membersFile();
    // The directory that it replaces may have voted in the new backend.
    boolean lostDisk = old.isReplacement();
    GroupView members =
        snapshot == null
            ? new GroupView(0, lostDisk ? seal.members() : Configuration.UNKNOWN)
            : new GroupView(snapshot.slot(), Configuration.decode(snapshot.configuration()));
    byte[] hardState =
        hardState(environment.backend(target), snapshot, members.configuration(), lostDisk);
    boolean isNext = seal.generation() == generation() + 1 && !usesObjectStore();
    var pending =
        new BackendMetadata.Pending(
            snapshot == null ? LogBase.EMPTY : snapshot.base(),
            hardState,
            DirectoryTools.convert(old, history, members, isNext, mayVoteWithoutRecord(old, seal)));
    BackendMetadata previous = record;
    List<BackendSpec> earlier =
        previous == null ? List.of() : previous.history().after(seal).earlier();
    return new BackendMetadata(seal, target, pending, seal.predecessorLog() == null, null, earlier);
  }

  /** A stored seal of format 1 lists no directories, so those that predate it are the voters. */
  private boolean mayVoteWithoutRecord(Membership old, LogSeal seal) {
    RemoteLogManager.LogState log = storedLog();
    return seal.directories().isEmpty()
        && (old.heldNameBy(seal.slot()) || (log != null && log.id().equals(seal.predecessorLog())));
  }

  /** Returns true if a seal lists another directory under this replica's name. */
  boolean differsFromChecked(LogSeal seal) {
    long checked = seal.directories().getOrDefault(self, 0L);
    return checked != 0 && checked != membersFile().directoryId();
  }

  private static byte[] hardState(
      Backend backend, @Nullable SnapshotRef snapshot, Configuration members, boolean lostDisk)
      throws IOException {
    if (backend.needs().objects()) {
      return NO_HARD_STATE;
    }
    try {
      if (lostDisk) {
        // The group may have grown since the snapshot. The protocol waits for a quorum in any case.
        return backend.afterLostDisk(Math.max(3, members.voters().size()));
      }
      // The replica has never voted in the new backend, so any committed snapshot is a safe start.
      return snapshot == null
          ? NO_HARD_STATE
          : backend.afterRestore(snapshot.base(), Math.max(snapshot.epoch(), members.firstEpoch()));
    } catch (Backend.CannotRecover e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Carries out a plan, which deletes the old log. The old backend must have been stopped. */
  void convert(BackendMetadata plan) {
    write(plan);
    complete(plan);
  }

  private void complete(BackendMetadata stored) {
    BackendMetadata.Pending pending = stored.pending();
    BackendMetadata completed = stored.completed(stored.oldLogDeleted());
    if (pending != null) {
      environment.replaceLog(stored.backend().name(), log -> initialize(log, pending));
      SmallFile members = environment.membersFile();
      if (members != null) {
        members.replace(pending.members());
      }
      write(completed);
    }
    record = completed;
  }

  private static void initialize(LogStore log, BackendMetadata.Pending pending) {
    log.initialize(
        pending.hardState().length == 0 ? null : pending.hardState(),
        pending.base().slot() == 0 ? null : pending.base());
  }

  void markOldLogDeleted(BackendMetadata current) {
    BackendMetadata changed = current.completed(true);
    write(changed);
    record = changed;
  }

  private void write(BackendMetadata changed) {
    SmallFile file = environment.backendFile();
    if (file == null) {
      throw new StorageFault(BackendSwitchValidator.UNSUPPORTED_STORAGE);
    }
    file.replace(changed.encode());
  }

  /** Reads the members file. A directory without one has held no name. */
  Membership membersFile() {
    SmallFile file = environment.membersFile();
    long startId = environment.newStartId(generation());
    return file == null
        ? Membership.unknown(self, startId)
        : Membership.read(file, self, List.of(), startId);
  }
}
