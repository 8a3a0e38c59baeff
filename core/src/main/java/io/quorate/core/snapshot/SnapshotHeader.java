// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.snapshot;

import io.quorate.api.GroupId;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.SnapshotRef;
import java.util.Arrays;
import java.util.Objects;

/**
 * The metadata at the start of a snapshot.
 *
 * @param group the group that the state belongs to
 * @param stateMachine the writer's {@link io.quorate.api.statemachine.StateMachine#name()}
 * @param version the writer's {@link io.quorate.api.statemachine.StateMachine#snapshotVersion()}
 * @param slot the last included slot
 * @param epoch the epoch of the entry at {@code slot}
 * @param hash the chain hash of that entry
 * @param lastIndex the index of the last included command
 * @param timeFloorNanos the earliest consensus time of the next entry
 * @param configuration the body of the last included configuration entry, or empty if there is none
 */
public record SnapshotHeader(
    GroupId group,
    String stateMachine,
    int version,
    long slot,
    long epoch,
    ChainHash hash,
    long lastIndex,
    long timeFloorNanos,
    byte[] configuration) {

  /** Checks that this header matches {@code ref}. */
  public void verify(SnapshotRef ref) throws CorruptSnapshot {
    boolean same =
        slot == ref.slot()
            && epoch == ref.epoch()
            && hash.equals(ref.hash())
            && lastIndex == ref.lastIndex()
            && timeFloorNanos == ref.timeFloorNanos()
            && Arrays.equals(configuration, ref.configuration());
    if (!same) {
      throw new CorruptSnapshot(
          "snapshot "
              + ref.id()
              + " has an unexpected log position, timestamp or configuration: expected"
              + " slot "
              + ref.slot()
              + " with hash "
              + ref.hash()
              + ", found slot "
              + slot
              + " with hash "
              + hash);
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SnapshotHeader that
        && group.equals(that.group)
        && stateMachine.equals(that.stateMachine)
        && version == that.version
        && slot == that.slot
        && epoch == that.epoch
        && hash.equals(that.hash)
        && lastIndex == that.lastIndex
        && timeFloorNanos == that.timeFloorNanos
        && Arrays.equals(configuration, that.configuration);
  }

  @Override
  public int hashCode() {
    return Objects.hash(group, slot, hash);
  }

  @Override
  public String toString() {
    return "snapshot of " + group + " at slot " + slot + " by " + stateMachine + " " + version;
  }

  /** Returns a reference to this snapshot. Its size and checksum are not set yet. */
  public SnapshotRef draft(String id) {
    return new SnapshotRef(
        id, slot, epoch, hash, lastIndex, timeFloorNanos, configuration, 0, new byte[0]);
  }
}
