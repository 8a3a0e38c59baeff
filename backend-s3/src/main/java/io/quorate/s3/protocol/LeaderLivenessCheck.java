// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.members.MembershipView;
import io.quorate.s3.protocol.store.StoreContext;

/**
 * Checks whether an unresponsive leader has really failed. It asks all members whether they are
 * still in contact with the leader. It also reads the log twice, one heartbeat interval apart, to
 * detect whether the leader is still writing. Rule: Take over only from an unresponsive leader.
 */
final class LeaderLivenessCheck {
  private final StoreContext store;
  private final S3Log log;
  private final LogReceiver receiver;
  private boolean stopped;
  private boolean secondReadStarted;
  private long slotBeforeSecondRead;

  LeaderLivenessCheck(StoreContext store, S3Log log, LogReceiver receiver) {
    this.store = store;
    this.log = log;
    this.receiver = receiver;
  }

  /** Pings the other members and starts reading the log. */
  void start(MembershipView memberView, Now now, Effects out) {
    S3Message.Ping ping = new S3Message.Ping(store.rootCache().requireRoot().epoch());
    for (NodeId member : memberView.others()) {
      out.send(new Outgoing(member, ping));
    }
    // Catch up with the log now, so that the second read does not mistake old entries for new
    // writes. The delay before the second read also gives a healthy leader time to respond if the
    // timeout was caused by a pause of this replica.
    readToEnd(now, out);
    long heartbeat = store.context().config().timing().heartbeatInterval().toNanos();
    store
        .timers()
        .scheduleAt(
            now.monotonicNanos() + heartbeat,
            (then, effects) -> {
              if (!stopped) {
                secondReadStarted = true;
                slotBeforeSecondRead = log.committed().slot();
                readToEnd(then, effects);
              }
            });
  }

  private void readToEnd(Now now, Effects out) {
    store
        .reader()
        .read(
            (sentNanos, then, effects) -> {
              if (!stopped) {
                receiver.readToEnd(then, effects);
              }
            },
            now,
            out);
  }

  /**
   * Stops the liveness check. Called when the leader is known to be alive or is considered to have
   * failed.
   */
  void stop() {
    stopped = true;
  }

  /**
   * Returns true once the check has started to read the log for the second time, to find out
   * whether the leader is still writing.
   */
  boolean hasStartedSecondRead() {
    return secondReadStarted;
  }

  /**
   * Returns true if new entries have been committed since the second read of the log started, which
   * shows that the leader is still writing.
   */
  boolean logHasGrown() {
    return log.committed().slot() > slotBeforeSecondRead;
  }
}
