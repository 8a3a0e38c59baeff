// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.core.apply.Applier;
import io.quorate.core.batch.Batcher;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.Slab;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.session.GroupIdRecords;
import io.quorate.core.session.GroupMetadata;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the group id in the log equal to that of the data directory. A replica without a members
 * file, and the only voter of a new group, take it from the log instead. It also rejects sessions
 * that were opened in other groups. Thread-safe.
 */
public final class GroupIdentityTracker implements ReplySink {
  private static final Logger LOG = ReplicaLogger.of(GroupIdentityTracker.class);
  private static final long RETRY_NANOS = 1_000_000_000;

  private final Membership members;
  private final StartupReplay replay;
  private final Batcher batcher;
  private final HaltController halt;
  private volatile GroupIdRecords rows = GroupIdRecords.NONE;
  private volatile boolean inFlight;
  private long retryNanos = Long.MIN_VALUE; // Confined to the replica's loop.

  public GroupIdentityTracker(
      Membership members, StartupReplay replay, Batcher batcher, HaltController halt) {
    this.members = members;
    this.replay = replay;
    this.batcher = batcher;
    this.halt = halt;
  }

  /** Checks the directory and its restored state, before the replica connects. */
  public void onStarted(Applier applier, List<Entry> tail) {
    onApplied(applier);
    GroupIdRecords restored = applier.sessions().identity();
    if (members.awaitsGroupId()) {
      members.setLoggedId(GroupMetadata.lastProposedId(tail, restored.current()));
    }
    haltIfWrongGroup(restored.ids().stream().filter(id -> !id.equals(restored.current())).toList());
  }

  /**
   * Records the group ids in the session table after an entry or snapshot has been applied. May
   * block on disk I/O.
   */
  public void onApplied(Applier applier) {
    // A replica that announced the id from before a forced recovery would be excluded by its own
    // group.
    if (members.identity().isKnown() || replay.isComplete(applier)) {
      onApplied(applier.sessions().identity());
    }
  }

  // Comparing references is enough, because the session table returns the same instance until the
  // group ids change.
  @SuppressWarnings("ReferenceEquality")
  void onApplied(GroupIdRecords latest) {
    if (latest != rows) {
      // Store the ancestors before isMissing() reports that they are known.
      if (latest.current().isKnown()) {
        store(latest.history());
      }
      rows = latest;
      inFlight = false;
    }
  }

  private void store(GroupHistory logged) {
    boolean created =
        inFlight && !members.identity().isKnown() && logged.equals(GroupHistory.of(proposal()));
    members.storeHistory(logged);
    if (created) {
      LOG.warn("{}", members.describeCreation());
    }
    haltIfWrongGroup(logged.ancestors());
  }

  private void haltIfWrongGroup(List<GroupIdentity> formerIds) {
    String problem = members.describeWrongGroup(formerIds);
    if (problem != null) {
      halt.stop(StopReason.WRONG_GROUP, problem);
    }
  }

  private GroupIdentity proposal() {
    return members.proposedIdentity(/* restored= */ !rows.ids().isEmpty());
  }

  /**
   * Returns true if no group id has been applied yet, or none since a forced recovery or a copy.
   */
  public boolean isMissing() {
    GroupIdentity applied = rows.current();
    return !applied.isKnown() || !applied.equals(members.identity());
  }

  /**
   * Proposes a group id, unless the group has one or a proposal is in flight. Called before a
   * session is opened, so that the response to the client can include the id.
   */
  public void proposeIfMissing() {
    if (isMissing()) {
      propose();
    }
  }

  /**
   * Proposes the first group id. Called before a command without a session, because a snapshot can
   * store the command's events only in the row of an id.
   */
  public void proposeIfNone() {
    if (!rows.current().isKnown()) {
      propose();
    }
  }

  /**
   * Proposes a group id if the group has none, without waiting for a client to open a session. The
   * leader calls this only after applying its first entry, because earlier entries may already
   * contain the id.
   *
   * @return the time of the next call
   */
  public long turn(long nowNanos) {
    if (!isMissing()) {
      return Long.MAX_VALUE;
    }
    if (nowNanos < retryNanos) {
      return retryNanos;
    }
    retryNanos = nowNanos + RETRY_NANOS;
    propose();
    return nowNanos;
  }

  private synchronized void propose() {
    // Propose the locally stored id if there is one. The id is replicated as a reserved session,
    // and the group must keep the same id even if a client has closed that session.
    byte[] payload = GroupMetadata.groupIdProposal(proposal());
    if (!inFlight) {
      // Set the flag first, because another thread may reject the proposal immediately.
      inFlight = true;
      if (!retireLoggedId() || !batcher.tryAppend(CommandKind.OPEN_SESSION, payload, this)) {
        inFlight = false;
      }
    }
  }

  /**
   * Frees the row of the logged id, which a forced recovery keeps as an ancestor and a copy drops
   * with all ancestors. The commands may be applied repeatedly. Returns false if the batcher is
   * full.
   */
  private boolean retireLoggedId() {
    GroupIdRecords known = rows;
    if (!known.current().isKnown() || known.current().equals(members.identity())) {
      return true;
    }
    if (members.history().ancestors().contains(known.current())) {
      return batcher.tryAppend(CommandKind.OPEN_SESSION, known.ancestorProposal(), this)
          && tryClose(known.currentSession());
    }
    // The current id goes last, so that an interrupted attempt is repeated.
    for (long session : known.sessions().reversed()) {
      if (!tryClose(session)) {
        return false;
      }
    }
    return true;
  }

  private boolean tryClose(long session) {
    boolean admitted = batcher.admission().tryAdmit(Slab.RECORD_HEADER_BYTES);
    if (admitted) {
      batcher.append(
          SubmitRequest.of(CommandKind.CLOSE_SESSION, session, 0, 0, new byte[0]), this, 0);
    }
    return admitted;
  }

  /**
   * Checks that a command's session belongs to this group. Session ids are log indexes, so another
   * group may use the same ids for other clients.
   *
   * @param openedIn the group that opened the session, which may be unknown
   * @return the refusal, or null if the command may be logged
   */
  public @Nullable Refusal check(GroupIdentity openedIn, long session) {
    GroupIdRecords known = rows;
    // Also accept the group id that this replica proposed, because a client may start using its
    // session before the apply loop has reported that id to this tracker.
    boolean ours =
        !openedIn.isKnown() || openedIn.equals(proposal()) || known.ids().contains(openedIn);
    if (!ours && !known.current().isKnown()) {
      return Refusal.of(RefusalCode.NOT_READY, "this replica does not know its group id yet");
    }
    if (ours && !known.sessions().contains(session)) {
      return null;
    }
    return Refusal.of(
        RefusalCode.SESSION_EXPIRED,
        "session "
            + session
            + " was opened in another group with the same name. Open a new session");
  }

  @Override
  public void done(long tag, long index, long epoch, byte[] result) {
    // Do not clear inFlight yet. It is cleared when the apply loop reports the new group id.
  }

  @Override
  public void refused(long tag, Refusal refusal) {
    inFlight = false;
  }
}
