// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.log;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.vsr.message.RecoveryCount;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which members have lost their disks, and whether this replica is still recovering from
 * such a loss. It is part of the superblock, so the next write persists any change.
 *
 * <p>Invariant: a member's recorded recovery count never decreases.
 */
public final class RecoveryCountTable {
  private final TreeMap<NodeId, RecoveryCount> known = new TreeMap<>();
  private boolean diskLost;
  private boolean changed;

  RecoveryCountTable() {}

  void restore(Superblock superblock) {
    diskLost = superblock.diskLost();
    for (RecoveryCount each : superblock.recoveryCounts()) {
      known.put(each.node(), each);
    }
  }

  /**
   * Returns true if this replica has lost its disk and has not yet learned which view to resume in.
   */
  public boolean diskLost() {
    return diskLost;
  }

  /**
   * Records that this replica has lost its disk and no longer knows which views it took part in.
   */
  void markDiskLost() {
    diskLost = true;
    changed = true;
  }

  /** Records that this replica has learned from a quorum which view to resume in. */
  public void markRecovered() {
    Check.that(diskLost, "cannot complete disk loss recovery because it is not in progress");
    diskLost = false;
    changed = true;
  }

  /** Returns a member's latest known recovery count, or null if it never lost its disk. */
  public @Nullable RecoveryCount get(NodeId node) {
    return known.get(node);
  }

  /** Returns a member's latest known recovery count, or 0 if it never lost its disk. */
  public long numberOf(NodeId node) {
    RecoveryCount latest = known.get(node);
    return latest == null ? 0 : latest.number();
  }

  /** Returns all known recovery counts, sorted by member name. */
  public List<RecoveryCount> all() {
    return new ArrayList<>(known.values());
  }

  /** Records a member's recovery count, unless a later one is already known. */
  public void update(RecoveryCount recoveryCount) {
    if (recoveryCount.number() > numberOf(recoveryCount.node())) {
      known.put(recoveryCount.node(), recoveryCount);
      changed = true;
    }
  }

  /**
   * Takes over the recovery count that a peer has recorded for an earlier member of this replica's
   * name. Rule: Inherit the recovery count of a reused name.
   *
   * @param firstView the first view of the current voters, whose recoveries all have higher numbers
   * @return true if this replica's number has increased
   */
  public boolean inherit(NodeId self, List<RecoveryCount> reported, long firstView) {
    long number = RecoveryCount.numberOf(self, reported);
    boolean inherited = !diskLost && number > numberOf(self) && number <= firstView;
    if (inherited) {
      update(new RecoveryCount(self, number, 0));
    }
    return inherited;
  }

  boolean hasChanged() {
    return changed;
  }

  void markWritten() {
    changed = false;
  }
}
