// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.layout;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.ChainHash;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The group's metadata: its leader, the slots of each epoch, the latest snapshots and the
 * truncation watermark. The root is the only mutable object in the protocol's state, and is always
 * replaced as a whole by compare-and-set.
 *
 * @param name the configured group name
 * @param group a random ID generated at creation, which distinguishes groups with the same name
 * @param nonce a random value that is new for each logical replacement and reused by its retries.
 *     No two roots have the same bytes, and a writer that reads its own nonce knows that its write
 *     succeeded
 * @param version a counter incremented by each replacement
 * @param epoch the epoch of the last segment
 * @param leader the owner of that epoch; in a tombstone, the name of the next backend
 * @param segments the segments that reach {@code truncateSlot} or beyond, ascending and contiguous;
 *     the last one is open
 * @param snapshot the latest complete snapshot, or null if there is none
 * @param previousSnapshot the preceding snapshot, kept for slow readers, or null if there is none
 * @param truncateSlot the watermark; objects in lower slots are absent or must be ignored
 * @param history the ends of the last {@link #HISTORY_MAX} epochs, in ascending order
 * @param leaseMillis how long the leader may rely on one confirmation of its leadership, and so how
 *     long its successor must wait; 0 if leases are disabled
 * @param timeFloorNanos the earliest consensus time of the next leader's first entry
 * @param state whether the group is active or retired
 */
public record RootManifest(
    GroupId name,
    UUID group,
    UUID nonce,
    long version,
    long epoch,
    LeaderId leader,
    List<EpochSlotRange> segments,
    @Nullable SnapshotLocation snapshot,
    @Nullable SnapshotLocation previousSnapshot,
    long truncateSlot,
    List<FencedEpoch> history,
    long leaseMillis,
    long timeFloorNanos,
    GroupState state) {

  /** The maximum number of ended epochs in the history. */
  public static final int HISTORY_MAX = 64;

  /** The lifecycle state of a group. The numeric values are persisted and must not change. */
  public enum GroupState {
    /** The group is in use. */
    ACTIVE(1),
    /**
     * The group has switched to another log. The root manifest is kept, so that a replica that
     * missed the switch cannot create this log again.
     */
    TOMBSTONE(2);

    private final int number;

    GroupState(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }

    static @Nullable GroupState ofNumber(int number) {
      for (GroupState state : values()) {
        if (state.number == number) {
          return state;
        }
      }
      return null;
    }
  }

  /** The successor in the tombstone of a destroyed group. */
  public static final String DESTROYED = "destroyed";

  /** Validates the arguments. */
  public RootManifest {
    segments = List.copyOf(segments);
    history = List.copyOf(history);
    String error = findValidationError(epoch, segments, history);
    if (error == null && (version < 1 || truncateSlot < 1 || leaseMillis < 0)) {
      error =
          "value out of range: version "
              + version
              + ", watermark "
              + truncateSlot
              + ", lease "
              + leaseMillis
              + " ms";
    }
    if (error == null && snapshot != null && truncateSlot > snapshot.slot() + 1) {
      error =
          "truncation watermark "
              + truncateSlot
              + " is beyond the snapshot at slot "
              + snapshot.slot();
    }
    if (error == null && snapshot == null && (truncateSlot != 1 || previousSnapshot != null)) {
      error =
          "the root manifest has a truncation watermark ("
              + truncateSlot
              + ") or a previous snapshot, but no current snapshot";
    }
    if (error != null) {
      throw new IllegalArgumentException("invalid root manifest for group " + name + ": " + error);
    }
  }

  private static @Nullable String findValidationError(
      long epoch, List<EpochSlotRange> segments, List<FencedEpoch> history) {
    if (segments.isEmpty() || history.size() > HISTORY_MAX) {
      return "the segment list is empty or the epoch history is too long: "
          + segments.size()
          + " segments, "
          + history.size()
          + " ended epochs";
    }
    for (int i = 0; i < segments.size(); i++) {
      EpochSlotRange segment = segments.get(i);
      boolean last = i == segments.size() - 1;
      if (segment.isOpen() != last || (last && segment.epoch() != epoch)) {
        return "unexpected "
            + segment
            + " at position "
            + i
            + " of "
            + segments.size()
            + " in epoch "
            + epoch;
      }
      if (!last) {
        EpochSlotRange next = segments.get(i + 1);
        if (next.epoch() <= segment.epoch() || next.start() != segment.end()) {
          return next + " is not contiguous with " + segment;
        }
      }
    }
    for (int i = 0; i < history.size(); i++) {
      long below = i + 1 < history.size() ? history.get(i + 1).epoch() : epoch;
      if (history.get(i).epoch() >= below) {
        return "the epoch history is out of order: " + history.get(i) + " precedes epoch " + below;
      }
    }
    return null;
  }

  /**
   * Returns the initial root manifest of a new group, whose epochs may continue a destroyed
   * group's.
   */
  public static RootManifest initial(
      GroupId name,
      UUID group,
      UUID nonce,
      long epoch,
      LeaderId creator,
      long leaseMillis,
      long timeNanos) {
    return new RootManifest(
        name,
        group,
        nonce,
        1,
        epoch,
        creator,
        List.of(new EpochSlotRange(epoch, 1, EpochSlotRange.OPEN, ChainHash.ROOT)),
        null,
        null,
        1,
        List.of(),
        leaseMillis,
        timeNanos,
        GroupState.ACTIVE);
  }

  /**
   * Returns the initial root manifest of a group that is restored from an already uploaded
   * snapshot. The group has no active leader: {@code first} takes over when it starts, and another
   * replica takes over if {@code first} does not start.
   */
  public static RootManifest fromSnapshot(
      GroupId name,
      UUID group,
      UUID nonce,
      long epoch,
      LeaderId initialLeader,
      SnapshotLocation snapshot,
      long timeNanos) {
    long start = snapshot.slot() + 1;
    return new RootManifest(
        name,
        group,
        nonce,
        1,
        epoch,
        initialLeader,
        List.of(new EpochSlotRange(epoch, start, EpochSlotRange.OPEN, snapshot.hash())),
        snapshot,
        null,
        start,
        List.of(),
        0,
        timeNanos,
        GroupState.ACTIVE);
  }

  /** Returns the open segment, which holds the slots of the current epoch. */
  public EpochSlotRange openSegment() {
    return segments.get(segments.size() - 1);
  }

  /** Returns the segment that contains the slot, or null if it precedes all retained segments. */
  public @Nullable EpochSlotRange segmentOf(long slot) {
    for (EpochSlotRange segment : segments) {
      if (segment.contains(slot)) {
        return segment;
      }
    }
    return null;
  }

  /** Returns the end of an epoch, or null if it has not ended or is no longer in the history. */
  public @Nullable FencedEpoch endOf(long endedEpoch) {
    for (FencedEpoch fenced : history) {
      if (fenced.epoch() == endedEpoch) {
        return fenced;
      }
    }
    return null;
  }

  /**
   * Returns a copy of this root manifest in which {@code successor} leads the next epoch. The open
   * segment ends at {@code end}, where the next epoch begins. An empty segment is dropped, but its
   * epoch's end is still recorded in the history.
   *
   * @param end the slot of the fence marker
   * @param hash the chain hash of the log up to and including slot {@code end - 1}
   * @param floorNanos the earliest consensus time of the new epoch's first entry
   */
  public RootManifest withNewLeader(
      UUID newNonce,
      LeaderId successor,
      long end,
      ChainHash hash,
      long newLeaseMillis,
      long floorNanos) {
    EpochSlotRange ending = openSegment();
    Check.that(
        end >= ending.start(),
        "invalid segment: start slot %s is greater than end slot %s",
        ending.start(),
        end);
    List<EpochSlotRange> chain = new ArrayList<>(segments);
    chain.remove(chain.size() - 1);
    if (end > ending.start()) {
      chain.add(ending.fencedAt(end));
    }
    chain.add(new EpochSlotRange(epoch + 1, end, EpochSlotRange.OPEN, hash));
    List<FencedEpoch> ended = new ArrayList<>(history);
    ended.add(new FencedEpoch(epoch, end, hash));
    if (ended.size() > HISTORY_MAX) {
      ended.remove(0);
    }
    return new RootManifest(
        name,
        group,
        newNonce,
        version + 1,
        epoch + 1,
        successor,
        chain,
        snapshot,
        previousSnapshot,
        truncateSlot,
        ended,
        newLeaseMillis,
        Math.max(timeFloorNanos, floorNanos),
        state);
  }

  /**
   * Returns a copy of this root manifest that references the given new snapshot. The truncation
   * watermark advances at most to the slot after the previous snapshot, so readers of that snapshot
   * still find the entries that follow it. It also stays low enough to retain the last {@code
   * retainSlots} slots covered by the new snapshot.
   */
  public RootManifest withSnapshot(UUID newNonce, SnapshotLocation location, long retainSlots) {
    SnapshotLocation before = snapshot;
    long watermark = truncateSlot;
    if (before != null) {
      long slot = location.slot();
      Check.that(
          slot > before.slot(),
          "snapshot slot %s is not after the previous snapshot slot %s",
          slot,
          before.slot());
      watermark = Math.max(watermark, Math.min(before.slot(), location.slot() - retainSlots) + 1);
    }
    List<EpochSlotRange> chain = new ArrayList<>();
    for (EpochSlotRange segment : segments) {
      if (segment.isOpen() || segment.end() > watermark) {
        chain.add(segment);
      }
    }
    return new RootManifest(
        name,
        group,
        newNonce,
        version + 1,
        epoch,
        leader,
        chain,
        location,
        before,
        watermark,
        history,
        leaseMillis,
        timeFloorNanos,
        state);
  }

  /**
   * Returns the tombstone that replaces this root when the group has switched to another log. The
   * name of the next backend and the group id are stored in the leader field.
   */
  public RootManifest toTombstone(UUID newNonce, String successor, GroupIdentity retiredBy) {
    String label = successor.matches("[\\w-]{1,64}") ? successor : "unknown";
    return new RootManifest(
        name,
        group,
        newNonce,
        version + 1,
        epoch,
        new LeaderId(NodeId.of(label), new UUID(0, retiredBy.value())),
        segments,
        snapshot,
        previousSnapshot,
        truncateSlot,
        history,
        leaseMillis,
        timeFloorNanos,
        GroupState.TOMBSTONE);
  }

  /**
   * Returns true if this root manifest is a tombstone, which means that the group has switched to
   * another log.
   */
  public boolean isRetired() {
    return state == GroupState.TOMBSTONE;
  }

  /** Returns true if this is the tombstone of a destroyed group, which a new group may replace. */
  public boolean isDestroyed() {
    return isRetired() && leader.node().value().equals(DESTROYED);
  }

  /** Returns the group id in a tombstone. Earlier releases stored the nonce in its place. */
  public GroupIdentity retiredBy() {
    return isRetired() && !leader.runId().equals(nonce)
        ? new GroupIdentity(leader.runId().getLeastSignificantBits())
        : GroupIdentity.UNKNOWN;
  }

  /**
   * Returns a message stating that this log was retired, and naming the backend that replaced it.
   */
  public String describeRetirement(ObjectKeys keys) {
    if (isDestroyed()) {
      return "the group at " + keys.prefix() + " was destroyed";
    }
    return "the log at "
        + keys.prefix()
        + " was retired when group "
        + name
        + " switched to the "
        + leader.node()
        + " backend";
  }

  /** Serializes this root manifest. The encoding is deterministic. */
  public byte[] encode() {
    return RootManifestCodec.encode(this);
  }

  /**
   * Deserializes and validates a root manifest.
   *
   * @throws CorruptObjectException if it is corrupt, has an unknown format or names another group
   */
  public static RootManifest decode(String key, GroupId name, byte[] object)
      throws CorruptObjectException {
    return RootManifestCodec.decode(key, name, object);
  }

  /**
   * Returns true if both root manifests have the same version and nonce, and so come from the same
   * update.
   */
  public boolean sameAs(RootManifest other) {
    return version == other.version && nonce.equals(other.nonce) && group.equals(other.group);
  }
}
