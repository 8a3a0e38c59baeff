// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import org.jspecify.annotations.Nullable;

/**
 * Callbacks through which {@link LeaderState} and {@link FollowerState} change the replica's role.
 */
interface RoleTransitionHandler {
  /** Called when this replica has won the latest epoch. */
  void onEpochWon(long leaseMillis, Now now, Effects out);

  /**
   * Called when this replica's epoch has ended, after it has responded to all pending commands
   * whose outcome is known.
   *
   * @param handover the completed transfer, or null if the leader did not step down voluntarily
   */
  void onLeadershipEnded(@Nullable PendingTransfer handover, String reason, Now now, Effects out);

  /** Called when a stalled leader has completed all its writes and needs a new epoch. */
  void onStoreRecovered(Now now, Effects out);

  /** Called when a snapshot from the bucket replaces the local state. */
  void onSnapshotInstalled(SnapshotRef snapshot);
}
