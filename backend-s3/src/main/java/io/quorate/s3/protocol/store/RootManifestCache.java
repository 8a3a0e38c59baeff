// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import io.quorate.core.group.LogSeal;
import io.quorate.core.log.SnapshotRef;
import io.quorate.s3.layout.FencedEpoch;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.protocol.log.HardState;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Holds the latest root manifest that this replica has seen, including before a restart, and
 * validates newly read manifests against it.
 *
 * <p>Rule: Reject a root that was rolled back. The version, epoch, snapshot and watermark of
 * accepted roots never decrease.
 */
public final class RootManifestCache {

  /** The result of validating a root manifest. */
  public sealed interface ValidationResult {
    /** The root manifest is the same as the cached one. */
    record Unchanged() implements ValidationResult {}

    /** The root manifest is newer and has replaced the cached one. */
    record Newer() implements ValidationResult {}

    /**
     * The response is stale, because a newer root manifest was received while the request was in
     * flight.
     */
    record Stale() implements ValidationResult {}

    /** The root manifest is a tombstone, so the group has switched to another log. */
    record Retired() implements ValidationResult {}

    /** The root manifest belongs to a different log than the replica's local state. */
    record OtherLog(UUID expected) implements ValidationResult {}

    /** The root manifest is invalid, and the replica must halt. */
    record Invalid(String message) implements ValidationResult {}
  }

  private final ObjectKeys keys;
  private HardState latestSeen = HardState.NONE;
  private @Nullable RootManifest root;
  private @Nullable String etag;
  private @Nullable Vacancy vacancy;
  private boolean startedFromSnapshot;

  /** A slot that was committed in the epoch of {@link #latestSeen} or an earlier one. */
  private long knownCommitSlot;

  private long peerEpoch;

  /**
   * The log ID that is recorded in the local snapshot, or null if the log was not created by a
   * backend switch.
   */
  private @Nullable UUID snapshotLogId;

  /** Creates an empty cache. */
  public RootManifestCache(ObjectKeys keys) {
    this.keys = keys;
  }

  /** Restores the state persisted before a restart. */
  public void restore(HardState seen) {
    latestSeen = seen;
  }

  /**
   * Records that {@code slot} was committed in {@code epoch} or earlier. This is ignored if the
   * epoch is not in the latest known root yet.
   */
  public void recordCommit(long epoch, long slot) {
    if (epoch <= latestSeen.epoch()) {
      knownCommitSlot = Math.max(knownCommitSlot, slot);
    }
  }

  /** Returns a slot that the log must reach for every request that is sent from now on. */
  public long knownCommitSlot() {
    return knownCommitSlot;
  }

  /** Returns the number that identifies this log in messages. The root must have been read. */
  public long logTag() {
    return requireRoot().group().getLeastSignificantBits();
  }

  /** Records the epoch of a peer's message. */
  public void recordPeerEpoch(long epoch) {
    peerEpoch = Math.max(peerEpoch, epoch);
  }

  /** Returns the highest epoch that a peer has seen in the root, or 0. */
  public long peerEpoch() {
    return peerEpoch;
  }

  /**
   * Records the snapshot that the replica starts from. A replica can have a snapshot only if the
   * group's log has already been created.
   */
  public void startFrom(SnapshotRef snapshot) {
    startedFromSnapshot = true;
    LogSeal seal = LogSeal.of(snapshot);
    snapshotLogId = seal == null ? null : seal.id();
  }

  /** The tombstone of a destroyed group, which a new group replaces. */
  public record Vacancy(long lastEpoch, String etag) {}

  /** Returns the last tombstone that {@link #tryRecordVacancy} has accepted, or null. */
  public @Nullable Vacancy vacancy() {
    return vacancy;
  }

  void clearVacancy() {
    vacancy = null;
  }

  /** Returns true if the root's group was destroyed, and this replica never belonged to it. */
  boolean tryRecordVacancy(RootManifest found, String foundEtag, HardState seenAtSend) {
    if (!found.isDestroyed() || seenAtSend.version() > 0 || startedFromSnapshot) {
      return false;
    }
    vacancy = new Vacancy(found.epoch(), foundEtag);
    return true;
  }

  /** Returns true if the replica started from a snapshot, and so must not create an empty group. */
  boolean startedFromSnapshot() {
    return startedFromSnapshot;
  }

  /**
   * Returns the identity of the latest known root manifest. If a request sent after this call
   * returns an older manifest, the bucket has been rolled back.
   */
  public HardState latestSeen() {
    return latestSeen;
  }

  /** Returns the latest known root manifest, or null if this process has not read one yet. */
  public @Nullable RootManifest root() {
    return root;
  }

  /** Returns the latest known root manifest. Throws if none has been read yet. */
  public RootManifest requireRoot() {
    RootManifest present = root;
    if (present == null) {
      throw new IllegalStateException("the root manifest has not been read yet");
    }
    return present;
  }

  /** Returns the ETag of the latest known root manifest, or null if none has been read yet. */
  public @Nullable String etag() {
    return etag;
  }

  /** Returns true if {@code other} is still the latest known root manifest. */
  public boolean isCurrent(RootManifest other) {
    RootManifest present = root;
    return present != null && present.sameAs(other);
  }

  /**
   * Validates a root manifest and caches it if it is newer than the cached one.
   *
   * @param seenAtSend the value of {@link #latestSeen()} when the request was sent; the response
   *     may be older than the current floor, but not older than this value
   */
  public ValidationResult accept(RootManifest found, String foundEtag, HardState seenAtSend) {
    if (found.isRetired()) {
      return new ValidationResult.Retired();
    }
    UUID expected = latestSeen.version() > 0 ? latestSeen.group() : snapshotLogId;
    if (expected != null && !expected.equals(found.group())) {
      return new ValidationResult.OtherLog(expected);
    }
    String error = detectRollback(found, seenAtSend);
    if (error != null) {
      return new ValidationResult.Invalid(error);
    }
    if (found.version() < latestSeen.version()) {
      return new ValidationResult.Stale();
    }
    RootManifest before = root;
    if (before != null && before.sameAs(found)) {
      etag = foundEtag;
      return new ValidationResult.Unchanged();
    }
    if (before != null
        && (found.epoch() < before.epoch() || found.truncateSlot() < before.truncateSlot())) {
      return new ValidationResult.Invalid(
          keys.root()
              + " version "
              + found.version()
              + " has a lower epoch or watermark than version "
              + before.version()
              + ". Restore the bucket's latest state, then restart");
    }
    FencedEpoch ended = found.endOf(latestSeen.epoch());
    if (ended != null && ended.end() <= knownCommitSlot) {
      return new ValidationResult.Invalid(
          "object "
              + keys.slot(ended.epoch(), ended.end())
              + " was lost: the log was committed up to slot "
              + knownCommitSlot
              + ", but another leader has continued it from slot "
              + ended.end()
              + ". Keep this data directory, which may have the only copy of those writes. Run"
              + " 'quorate admin rebuild', or move the directory aside to accept the data loss");
    }
    if (before == null) {
      peerEpoch = 0; // Without a root, the peer's log could not be compared with this one.
    }
    root = found;
    etag = foundEtag;
    latestSeen = new HardState(found.group(), found.version(), found.nonce(), found.epoch());
    SnapshotLocation snapshot = found.snapshot();
    recordCommit(
        found.epoch(),
        Math.max(found.openSegment().start() - 1, snapshot == null ? 0 : snapshot.slot()));
    return new ValidationResult.Newer();
  }

  private @Nullable String detectRollback(RootManifest found, HardState seenAtSend) {
    boolean fork =
        found.version() == seenAtSend.version() && !found.nonce().equals(seenAtSend.nonce());
    boolean byVersion =
        found.version() < seenAtSend.version() || (seenAtSend.version() > 0 && fork);
    // Snapshots raise the version, so it can catch up after a rollback while the epoch does not.
    if (byVersion || found.epoch() < seenAtSend.epoch()) {
      return keys.root()
          + " was rolled back to "
          + (byVersion ? "version " + found.version() : "epoch " + found.epoch())
          + ", but this replica has seen "
          + (byVersion ? "version " + seenAtSend.version() : "epoch " + seenAtSend.epoch())
          + ". The bucket was restored from an older copy. Restore its latest state, "
          + "run 'quorate admin rebuild', "
          + "or move the data directories of all replicas aside to accept the data loss. Keep "
          + "them, because their snapshots may be the only copy of the newer writes";
    }
    return null;
  }
}
