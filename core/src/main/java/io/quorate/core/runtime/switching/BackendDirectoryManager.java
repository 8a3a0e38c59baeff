// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.Member;
import io.quorate.core.group.peers.MembersFileConverter;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.lifecycle.StartupPolicy;
import io.quorate.core.log.DurableWrite;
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
import java.io.InputStream;
import java.util.List;
import java.util.Map;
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
    SnapshotRef newest = newestSnapshot();
    LogSeal saved = newest == null ? null : LogSeal.of(newest);
    BackendMetadata current = record;
    initial =
        current == null
            ? usableOriginalBackend(policy, saved)
            : policy.switchedBackend(current.history(), saved);
    initialHardState =
        current == null && environment.usesObjectStore(initial)
            ? environment.storedHardState()
            : null;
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
        try (InputStream in = environment.snapshots().open(snapshot)) {
          byte[] buffer = new byte[16 * 1024];
          while (in.read(buffer) >= 0) {
            // The store verifies the checksum while the snapshot is read.
          }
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
    List<SnapshotRef> all = environment.snapshots().found();
    return all.isEmpty() ? null : all.getLast();
  }

  /** Returns the newest snapshot if a later backend can start from it, otherwise null. */
  @Nullable SnapshotRef successorSnapshot() {
    SnapshotRef newest = newestSnapshot();
    return newest != null && isOfSuccessor(newest) ? newest : null;
  }

  /** Returns true if no snapshot is left from which a peer could start the current backend. */
  boolean lacksSnapshotOfSwitch() {
    SnapshotRef newest = newestSnapshot();
    return LogSeal.generationOf(newest == null ? null : LogSeal.of(newest)) < generation();
  }

  boolean isOfSuccessor(SnapshotRef snapshot) {
    return LogSeal.generationOf(LogSeal.of(snapshot)) > generation();
  }

  /** Returns true if this directory is known to be older than the seal of a later generation. */
  boolean predates(LogSeal seal) {
    long start = lastStartId();
    return generation() > 0
        || newestSnapshot() != null
        || (start != 0 && start == seal.knownStarts().getOrDefault(self, 0L));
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

  /** Returns true if this replica may have voted in the seal's backend with a disk that it lost. */
  boolean mayHaveLostDiskSince(LogSeal seal) {
    return membersFile().mayHaveLostDiskSince(seal);
  }

  /**
   * Returns true if this replica is a voter whose directory was replaced after it was checked for a
   * switch to disks. The old directory may have acknowledged entries of the new backend, even if
   * the old log is still in its bucket.
   *
   * @param members the membership at or after the seal
   */
  boolean isReplacedVoter(LogSeal seal, Configuration members) {
    return members.isVoter(self)
        && environment.remoteLog(seal.successor()) == null
        && membersFile().wasReplacedSinceCheck(seal);
  }

  /**
   * Returns true if an empty directory must copy this snapshot and recover, instead of waiting for
   * admission. The snapshot must lead {@link #plan} to the same result, or the copy would make the
   * directory a member that nobody has admitted.
   *
   * @param current the membership that the snapshot's owner reports
   */
  boolean mustRecoverFrom(LogSeal seal, SnapshotRef snapshot, Configuration current) {
    return needsRecoveryIfWiped(seal, current)
        && mayHaveVoted(seal, Configuration.decode(snapshot.configuration()), true);
  }

  /**
   * Returns true if an earlier directory of this voter may have voted since the seal. The replica
   * must detect this itself, because a peer that missed the switch may have no record of its
   * startups. In a group of one or two voters, no such peer can exist.
   */
  private boolean mayHaveVoted(LogSeal seal, Configuration members, boolean hasOnlyCopiedState) {
    return needsRecoveryIfWiped(seal, members)
        && (isReplacedVoter(seal, members) || (hasOnlyCopiedState && isEmptySkippedVoter(seal)));
  }

  /**
   * Returns true if a switch from an object store skipped this voter, and the directory shows no
   * trace of the group. It recovers from the checked voters, which a switch requires to be a
   * quorum.
   */
  private boolean isEmptySkippedVoter(LogSeal seal) {
    return wasSkippedAfterStore(seal)
        && seal.members().quorumHolds(voter -> seal.checked().contains(voter))
        && record == null
        && storedLog() == null
        && !membersFile().hasGroupId()
        && environment.snapshots().found().stream().allMatch(this::isOfSuccessor);
  }

  private boolean wasSkippedAfterStore(LogSeal seal) {
    // The store may also lie further back, if this member has missed every switch since.
    boolean fromStore =
        seal.predecessorLog() != null
            || (seal.generation() > 1 && !seal.knownStarts().containsKey(self));
    return fromStore && !seal.checked().contains(self);
  }

  private boolean needsRecoveryIfWiped(LogSeal seal, Configuration members) {
    return members.isVoter(self)
        && members.voters().size() >= 3
        && environment.remoteLog(seal.successor()) == null;
  }

  /** Returns true if a peer has recorded a startup for which it would exclude this directory. */
  boolean isExcludedBy(BackendSwitchStatus peer) {
    return membersFile().isExcludedByStart(peer.knownStarts().getOrDefault(self, 0L));
  }

  /** Records the startup of an S3 replica. The other backends do this themselves. */
  void recordStart(Replica running) {
    long startId = running.components().storage().members().startId();
    SmallFile file = environment.membersFile();
    if (file != null && usesObjectStore() && lastStartId() != startId) {
      Membership.read(file, self, running.components().seat().members(), startId)
          .recordStartup(() -> running.gateway().report().protocol());
    }
  }

  /**
   * Adds the lineage to a proposed seal, as well as the startups of the members that the client
   * could not check. The previous seal fills any gaps, because S3 replicas do not record either.
   */
  LogSeal addHistory(LogSeal proposed) {
    MembersFileConverter members = membersFile();
    Map<NodeId, Long> starts = members.knownStarts();
    starts.putAll(proposed.knownStarts());
    long lineage = members.lineage();
    BackendMetadata current = record;
    if (current != null) {
      current.seal().knownStarts().forEach(starts::putIfAbsent);
      lineage = lineage == 0 ? current.seal().lineage() : lineage;
    }
    return proposed.withKnownStarts(starts).withLineage(lineage);
  }

  /** Returns the id of this replica's last recorded startup, or 0 if there is none. */
  long lastStartId() {
    return membersFile().knownStarts().getOrDefault(self, 0L);
  }

  /**
   * Computes the initial state of the next backend without changing anything.
   *
   * @param snapshot the snapshot to start from, or null if the new leader will send one
   * @param source the history of the peer that sent the snapshot, if known
   * @param mayBeDownloaded false if this replica has written the snapshot itself
   * @param hasApplied whether the running replica has applied entries of the old log
   */
  BackendMetadata plan(
      LogSeal seal,
      BackendSpec target,
      @Nullable SnapshotRef snapshot,
      @Nullable GroupHistory source,
      boolean mayBeDownloaded,
      boolean hasApplied)
      throws IOException {
    boolean lostDisk = mayHaveLostDiskSince(seal);
    GroupView members =
        snapshot == null
            ? new GroupView(0, lostDisk ? seal.members() : Configuration.UNKNOWN)
            : new GroupView(snapshot.slot(), Configuration.decode(snapshot.configuration()));
    lostDisk |= mayHaveVoted(seal, members.configuration(), mayBeDownloaded && !hasApplied);
    byte[] hardState =
        hardState(environment.backend(target), snapshot, members.configuration(), lostDisk);
    boolean keepPeers = seal.generation() == generation() + 1 && !usesObjectStore();
    MembersFileConverter converter = membersFile();
    if (!lostDisk
        && members.configuration().isVoter(self)
        && members.configuration().members().equals(seal.members().members())
        && !converter.wasReplacedSinceCheck(seal)) {
      // With the snapshot's slot, the peers that switched in time would seem to have missed a
      // change.
      members = new GroupView(seal.slot(), members.configuration());
    }
    if (source != null) {
      converter.adopt(source);
    }
    if (!lostDisk && isReplacedVoter(seal, members.configuration())) {
      converter.markDisplaced(members.configuration().voters().size() == 1);
    }
    if (!lostDisk
        && !keepPeers
        && !environment.usesObjectStore(target)
        && (wasSkippedAfterStore(seal) || converter.wasReplacedWhileSkipped(seal))
        && hasDifferentAddress(members.configuration())) {
      // It may have been replaced, and a switch from an object store discards the records.
      converter.requireAdmission();
    }
    var pending =
        new BackendMetadata.Pending(
            snapshot == null ? LogBase.EMPTY : snapshot.base(),
            hardState,
            converter.convert(seal, members, lostDisk, keepPeers));
    BackendMetadata previous = record;
    List<BackendSpec> earlier =
        previous == null ? List.of() : previous.history().after(seal).earlier();
    return new BackendMetadata(seal, target, pending, seal.predecessorLog() == null, null, earlier);
  }

  /** Returns true if the process that was checked under this name may still run elsewhere. */
  boolean isSecondProcess(LogSeal seal) {
    Member checked = seal.members().member(self);
    return usesObjectStore()
        && checked != null
        && !checked.address().equals(environment.address())
        && membersFile().wasReplacedSinceCheck(seal);
  }

  private boolean hasDifferentAddress(Configuration members) {
    Member listed = members.member(self);
    return listed != null
        && !listed.address().isEmpty()
        && !listed.address().equals(environment.address());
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
    long token = log.recover(null, 1).head().slot() + 1;
    byte[] hardState = pending.hardState().length == 0 ? null : pending.hardState();
    LogBase base = pending.base().slot() == 0 ? null : pending.base();
    if (hardState != null || base != null) {
      log.write(List.of(new DurableWrite(token, hardState, 0, base, List.of())));
    }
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

  MembersFileConverter membersFile() {
    SmallFile file = environment.membersFile();
    return new MembersFileConverter(self, file == null ? null : file.read());
  }
}
