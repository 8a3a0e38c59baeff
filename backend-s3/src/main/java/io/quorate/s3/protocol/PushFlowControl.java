// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.log.S3Log;

/** Flow control that limits how many bytes the leader may push to this replica. */
final class PushFlowControl {
  private final long maxBytes;
  private long receivedBytes;

  PushFlowControl(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Records the size of an entry received from the leader, and returns true if the leader should
   * now be granted more flow control credit.
   */
  boolean recordReceived(int bytes) {
    receivedBytes += bytes;
    return receivedBytes > maxBytes / 4;
  }

  /**
   * Resets the count of received bytes, and returns a message that allows the leader to push more
   * entries.
   */
  S3Message.PushCredit renew(long epoch, S3Log log) {
    receivedBytes = 0;
    long bytes = Math.max(0, maxBytes - log.unappliedBytes());
    return new S3Message.PushCredit(epoch, log.committed().slot(), bytes);
  }
}
