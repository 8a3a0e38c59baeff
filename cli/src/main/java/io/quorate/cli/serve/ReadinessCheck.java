// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import io.quorate.api.Role;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;

/**
 * Decides when {@code serve} reports that its replica is ready. Knowing a leader is not enough: the
 * replay of the log may still halt the replica.
 */
final class ReadinessCheck {
  /** The last slot of the log when the replica first learned of a leader, or -1 until then. */
  private long targetSlot = -1;

  /** Returns true if the replica can serve clients and has finished replaying its log. */
  boolean isReady(ReplicaReport report) {
    ReplicaStatus status = report.protocol();
    if (status.role() == Role.HALTED || !report.isServed()) {
      return false;
    }
    long endSlot = Math.max(status.lastSlot(), status.commitSlot());
    // The leader may truncate entries that were never committed.
    targetSlot = targetSlot < 0 ? endSlot : Math.min(targetSlot, endSlot);
    return report.appliedSlot() >= targetSlot;
  }
}
