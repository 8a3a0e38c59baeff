// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.s3.protocol.append.LeadershipTransferSealer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to transfer leadership.
 *
 * @param requestId the ID of the admin request
 * @param deadlineNanos the deadline to start sealing, after which the leader aborts the transfer
 * @param seal the writer of the seal, or null while slots are still in flight
 */
record PendingTransfer(
    NodeId successor, long requestId, long deadlineNanos, @Nullable LeadershipTransferSealer seal) {
  /**
   * Returns a copy of this transfer with the given seal writer, which indicates that sealing has
   * started.
   */
  PendingTransfer withSealWriter(LeadershipTransferSealer writer) {
    return new PendingTransfer(successor, requestId, deadlineNanos, writer);
  }
}
