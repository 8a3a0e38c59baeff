// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.message;

import io.quorate.core.group.GroupView;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.ProtocolMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message between VSR replicas, based on Viewstamped Replication Revisited (VRR). Messages may be
 * lost, duplicated, delayed or reordered, so each reflects only the sender's state at the time it
 * was sent. Messages have no epoch-number (VRR §7), because each configuration has its own range of
 * view-numbers instead.
 */
public sealed interface VsrMessage extends ProtocolMessage {
  /**
   * Returns the sender's current view-number. The sender persists it before sending any message in
   * that view.
   */
  long view();

  @Override
  default boolean mayOvertake() {
    return !bringsEntries();
  }

  /** A message that only the primary of the view sends. */
  sealed interface FromPrimary extends VsrMessage {}

  /** A message that only the primary of the view handles. */
  sealed interface ToPrimary extends VsrMessage {}

  /**
   * A vote to change to view {@code proposed} (VRR §4.2 step 1). The sender stays in its current
   * view. Votes are kept only in memory and expire after a timeout.
   *
   * @param proposed a later view, usually the next one
   * @param yields true if the sender is the primary of {@code view} and is stepping down or
   *     transferring leadership, so backups need not wait for their timeout
   */
  record StartViewChange(long view, long proposed, boolean yields) implements VsrMessage {}

  /**
   * Reports a replica's log to the primary of {@code view} (VRR §4.2 step 2). Sent after the view
   * and the reported log are durable.
   *
   * @param lastNormalView the latest view whose log the sender has installed (v' in the paper)
   * @param commit the sender's commit-number
   * @param log the summary of the sender's log
   * @param bodies the last op that the sender stores; for later ops it knows only the view of
   *     origin
   * @param faulty the damaged ops up to {@code bodies}, in ascending order. The sender may have
   *     acknowledged them, so it never nacks them
   * @param recoveryCounts the members known to have lost their disks, possibly including the
   *     sender. Logs that they reported with a lower count are invalid
   */
  record DoViewChange(
      long view,
      long lastNormalView,
      long commit,
      LogSummary log,
      long bodies,
      List<Long> faulty,
      List<RecoveryCount> recoveryCounts)
      implements VsrMessage {

    /**
     * Returns true if the sender stores an intact copy of the given op, first prepared in {@code
     * viewOfOrigin}.
     */
    public boolean hasIntactOp(long op, long viewOfOrigin) {
      return op <= bodies
          && op > log.base()
          && log.covers(op)
          && log.viewAt(op) == viewOfOrigin
          && !faulty.contains(op);
    }

    /**
     * Returns true if this message proves that the sender never acknowledged the given op as
     * prepared in {@code viewOfOrigin}. This counts as a negative acknowledgement (nack). Rule:
     * Never nack a damaged op.
     */
    public boolean nacks(long op, long viewOfOrigin) {
      if (op <= log.base() || faulty.contains(op)) {
        return false;
      }
      return op > log.op() || op > bodies || log.viewAt(op) != viewOfOrigin;
    }
  }

  /**
   * Announces the log of a new view (VRR §4.2 step 3). The primary starts the view only after that
   * log is durable on its own disk.
   *
   * @param commit the primary's commit-number
   * @param nonce the nonce of the {@link RequestStartView} that this answers, or 0
   */
  record StartView(long view, long commit, LogSummary log, long nonce) implements FromPrimary {}

  /**
   * Requests {@link StartView} from the primary. The sender has entered the view but lacks its log.
   * A new primary also sends it to announce its view.
   *
   * @param nonce nonzero if the sender may have lost the tail of its log, in which case the primary
   *     discards its earlier acknowledgements
   */
  record RequestStartView(long view, long nonce) implements ToPrimary {}

  /**
   * Sent by a replica that has lost its disk and no longer knows which views it took part in (VRR
   * §4.3).
   *
   * @param view the latest view that the sender has seen since the loss
   * @param recoveryCount the number of this recovery, at least 1
   * @param nonce a random nonzero value that the sender generated at startup
   */
  record Recovery(long view, long recoveryCount, long nonce) implements VsrMessage {}

  /**
   * The reply to {@link Recovery}, sent only in normal operation. The sender first persists the new
   * recovery count, which invalidates the receiver's earlier ones.
   *
   * @param recoveryCount the requested number if granted, otherwise the number that an earlier
   *     recovery attempt has used
   * @param nonce the request's nonce
   * @param granted whether the receiver may use the requested number
   * @param primary whether the sender is the primary and allows recovery in its view
   * @param recoveryCounts the members known to have lost their disks
   */
  record RecoveryResponse(
      long view,
      long recoveryCount,
      long nonce,
      boolean granted,
      boolean primary,
      List<RecoveryCount> recoveryCounts)
      implements VsrMessage {}

  /** Replicates one op (VRR §4.1 step 3). Sent before the op is durable on the primary. */
  record Prepare(long view, long commit, Entry entry) implements FromPrimary {
    @Override
    public boolean bringsEntries() {
      return true;
    }
  }

  /**
   * Acknowledges that every op of this view's log up to {@code op} is durable on the sender (VRR
   * §4.1 step 4).
   *
   * @param hash the chain hash of that op, or null if it is not in memory
   * @param checkpoint the last op in the sender's newest durable snapshot
   */
  record PrepareOk(long view, long op, @Nullable ChainHash hash, long checkpoint)
      implements ToPrimary {}

  /**
   * The primary's periodic heartbeat (VRR §4.1 step 6).
   *
   * @param op the primary's op-number, or 0 in a heartbeat that only signals liveness
   * @param commit the primary's commit-number
   * @param checkpoint the last op that is covered by a snapshot on a quorum of replicas
   * @param round the heartbeat round, which backups echo to confirm the primary for reads
   * @param quorumAgeNanos an upper bound on the time since a quorum last confirmed the primary, or
   *     {@link Long#MAX_VALUE} if unknown
   * @param echoedRound the highest round that the primary has seen this backup echo
   * @param pauseNanos the extra delay before the next heartbeat, or 0 for none; see {@link
   *     io.quorate.core.quorum.QuiescenceTracker}
   */
  record Commit(
      long view,
      long op,
      long commit,
      long checkpoint,
      long round,
      long quorumAgeNanos,
      long echoedRound,
      long pauseNanos)
      implements FromPrimary {
    @Override
    public boolean isHeartbeat() {
      return true;
    }

    /**
     * Returns true if this heartbeat may be sent ahead of queued ops, which holds only if it
     * carries no op-number. If an op-number arrived early, the backup would request ops that are
     * still in flight.
     */
    @Override
    public boolean mayOvertake() {
      return op == 0;
    }

    @Override
    public long committedSlot() {
      return commit;
    }
  }

  /**
   * The reply to {@link Commit}. It also acknowledges ops, like {@link PrepareOk}.
   *
   * @param round copied from the heartbeat
   * @param diskFull whether the backup's disk is too full to store new commands
   */
  record CommitOk(
      long view, long op, @Nullable ChainHash hash, long checkpoint, long round, boolean diskFull)
      implements ToPrimary {
    @Override
    public boolean isHeartbeat() {
      return true;
    }
  }

  /**
   * Requests ops starting at {@code fromOp} (VRR §5.2).
   *
   * @param throughOp the last op requested, or {@link Long#MAX_VALUE} for all
   */
  record GetState(long view, long fromOp, long throughOp) implements VsrMessage {}

  /**
   * The reply to {@code GetState}. It carries the requested ops, which are not necessarily
   * committed.
   */
  record NewState(long view, List<Entry> entries) implements VsrMessage {
    @Override
    public boolean bringsEntries() {
      return true;
    }
  }

  /**
   * One chunk of a snapshot. The primary sends a snapshot to a backup that needs ops that have been
   * compacted (VRR §5.2).
   *
   * @param snapshot the snapshot being transferred
   * @param offset the position of the chunk's first byte in the snapshot
   */
  record StateChunk(long view, SnapshotRef snapshot, long offset, byte[] bytes)
      implements FromPrimary {
    @Override
    public boolean mayOvertake() {
      return false;
    }

    @Override
    public String toString() {
      return "StateChunk(" + snapshot + " at " + offset + ", " + bytes.length + " bytes)";
    }
  }

  /** Acknowledges the snapshot bytes before {@code nextOffset} and requests the next chunk. */
  record StateAck(long view, String snapshotId, long nextOffset) implements ToPrimary {}

  /**
   * Announces a decided configuration (VRR §7.1). A replica sends it when it learns of new voters,
   * and to any peer whose configuration appears to be stale.
   */
  record Members(long view, GroupView members) implements VsrMessage {}

  /**
   * Requests the receiver's latest decided configuration. The receiver replies with {@code
   * Members}.
   */
  record GetMembers(long view) implements VsrMessage {}

  /**
   * Asks the primary for the read index: the op that a backup must apply before it serves a read.
   */
  record ReadIndex(long view, long requestId) implements ToPrimary {}

  /** The reply to {@link ReadIndex}, sent once a quorum has confirmed the primary. */
  record ReadIndexReply(long view, long requestId, long op) implements VsrMessage {}
}
