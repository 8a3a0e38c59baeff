// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.message;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.Map;

/**
 * A message between S3 replicas. Messages may be lost, duplicated, delayed or reordered. The log is
 * in the bucket, so its correctness does not depend on their delivery.
 */
public sealed interface S3Message extends ProtocolMessage {
  /** Returns the latest epoch known to the sender. A leader sends the epoch that it owns. */
  long epoch();

  /**
   * Sent by the leader to deliver the next committed entry to a follower. The entry and all earlier
   * ones are already durable in the bucket. The leader sends it only if the follower has granted
   * enough {@link PushCredit}.
   *
   * @param rootVersion the version of the latest root known to the leader
   */
  record Push(long epoch, long rootVersion, Entry entry) implements S3Message {}

  /**
   * Signals that the leader is alive and can reach the bucket. The leader sends it once per
   * heartbeat interval.
   *
   * @param rootVersion the version of the latest root known to the leader
   * @param committed the leader's last committed slot, which can be read from the bucket
   * @param members a fingerprint of the registrations known to the leader, or 0 if it has none
   * @param log the low 64 bits of the log id
   * @param silentMillis the members that do not respond to heartbeats, and for how long
   */
  record Heartbeat(
      long epoch,
      long rootVersion,
      long committed,
      long members,
      long log,
      Map<NodeId, Long> silentMillis)
      implements S3Message {
    @Override
    public boolean isHeartbeat() {
      return true;
    }

    @Override
    public long committedSlot() {
      return committed;
    }
  }

  /**
   * Reports a follower's position and flow control credit, in reply to each {@link Heartbeat} and
   * occasionally to a {@link Push}. If the message has a later epoch than the leader's, the leader
   * rereads the root manifest.
   *
   * @param slot the sender's last slot
   * @param bytes the maximum total size of the unacknowledged entries that the leader may send to
   *     this follower
   */
  record PushCredit(long epoch, long slot, long bytes) implements S3Message {
    @Override
    public boolean isHeartbeat() {
      return true;
    }
  }

  /** Asks the leader for the slot that a linearizable read must wait for. */
  record ReadIndex(long epoch, long requestId) implements S3Message {}

  /**
   * The leader's reply to {@link ReadIndex}. It is sent only after the leader has confirmed that it
   * was still the leader when the request arrived.
   */
  record ReadIndexReply(long epoch, long requestId, long slot) implements S3Message {}

  /**
   * Announces a leadership transfer after the leader has fenced its epoch. The successor claims the
   * next epoch immediately, and the other replicas restart their failure timeouts.
   *
   * @param end the slot of the fence marker
   */
  record HandOver(long epoch, long end, NodeId successor) implements S3Message {}

  /** Asks whether the leader of {@code epoch} is alive. The leader replies with a heartbeat. */
  record Ping(long epoch) implements S3Message {}

  /**
   * A follower's reply to {@link Ping}.
   *
   * @param heard whether the sender heard directly from this epoch's leader within the failure
   *     timeout
   * @param committed the last slot that the sender knows to be committed
   * @param log the low 64 bits of the log id
   */
  record Pong(long epoch, boolean heard, long committed, long log) implements S3Message {

    @Override
    public long committedSlot() {
      return committed;
    }
  }
}
