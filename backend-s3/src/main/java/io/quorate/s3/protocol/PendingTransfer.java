// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.s3.protocol.append.LeadershipTransferFencer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to transfer leadership.
 *
 * @param requestId the ID of the admin request
 * @param deadlineNanos the deadline to start fencing, after which the leader aborts the transfer
 * @param fencer the writer of the fence marker, or null while slots are still in flight
 */
record PendingTransfer(
    NodeId successor,
    long requestId,
    long deadlineNanos,
    @Nullable LeadershipTransferFencer fencer) {
  /**
   * Returns a copy of this transfer with the given fencer, which indicates that fencing has
   * started.
   */
  PendingTransfer withFencer(LeadershipTransferFencer writer) {
    return new PendingTransfer(successor, requestId, deadlineNanos, writer);
  }
}
