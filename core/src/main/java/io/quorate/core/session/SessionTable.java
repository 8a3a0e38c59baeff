// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.core.check.Check;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.ChainHash;
import io.quorate.core.session.ResultCache.EntryState;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated table that deduplicates session commands and caches their results, which provides
 * exactly-once execution. Its content depends only on the log. It is confined to the apply loop;
 * other threads may only read a {@link SessionTableSnapshot} and call the {@code find} methods.
 *
 * <p>{@link #begin} applies these rules in order:
 *
 * <ol>
 *   <li>An unknown session gets {@link Verdict#SESSION_EXPIRED}.
 *   <li>The command renews its session, and its acknowledgement discards cached results. It cannot
 *       acknowledge itself. A number that is acknowledged but was never executed has been abandoned
 *       by the client, and is skipped.
 *   <li>An acknowledged number gets {@link Verdict#STALE_SEQUENCE}.
 *   <li>A duplicate gets the original response, or {@link Verdict#RESULT_DROPPED}.
 *   <li>In an ordered session, any number but the first one after all executed and acknowledged
 *       numbers gets {@link Verdict#OUT_OF_ORDER}.
 *   <li>A number too far ahead of the acknowledgement gets {@link Verdict#WINDOW_FULL}.
 *   <li>Any other command gets {@link Verdict#EXECUTE}. The caller must then call {@link
 *       #recordResult} or {@link #recordFailure}.
 * </ol>
 *
 * <p>A session is removed only by a close command, or by an {@link ExpireSessionsCommand} after its
 * deadline. Until then, even a late command renews it. A full table rejects new sessions instead of
 * evicting old ones.
 *
 * <p>Invariants: {@link #open} never grows the table beyond {@code sessionsMax} rows; rows and
 * nonces correspond one to one; no deadline is before {@link #earliestExpiryNanos}.
 */
public final class SessionTable {

  /** Specifies how a session command must be handled. */
  public enum Verdict {
    /** The command is new. The caller must execute it and record the result. */
    EXECUTE,
    /** The command was already executed, and {@link #duplicateResult()} returns its result. */
    REPEATED_RESULT,
    /** The command has already failed, and {@link #duplicateResult()} returns its error message. */
    REPEATED_FAILURE,
    /** The command was already executed, but its result did not fit in the cache. */
    RESULT_DROPPED,
    /** The client has already acknowledged this sequence number. */
    STALE_SEQUENCE,
    /** The previous command in an ordered session is missing. */
    OUT_OF_ORDER,
    /** The sequence number is too far ahead of the last one that the client has acknowledged. */
    WINDOW_FULL,
    /** The session is not in the table. */
    SESSION_EXPIRED
  }

  private static final int HEADER_BYTES = 32;
  private static final byte[] NONE = {};

  private final SessionLimits limits;
  private final SessionMap sessions = new SessionMap();
  private final TreeMap<Nonce, Long> byNonce = new TreeMap<>();

  /**
   * The consensus time at which the latest leader took over. Inactivity before this time does not
   * count towards session timeouts.
   */
  private long graceNanos = Long.MIN_VALUE;

  /** A lower bound for all session deadlines. It is not part of the replicated state. */
  private long earliestExpiryNanos = Long.MAX_VALUE;

  /**
   * The copy-on-write revision. Rows from older revisions are shared with a {@link
   * SessionTableSnapshot} and must be copied before they are modified.
   */
  private int revision;

  private GroupIdRecords identity = GroupIdRecords.NONE;
  private int version = StateMachineVersionRecords.INITIAL;
  private int versionRows;

  private @Nullable Session executing;
  private long executingSequence;
  private long duplicateIndex;
  private long duplicateEpoch;
  private byte[] duplicateResult = NONE;

  /** Creates an empty table. */
  public SessionTable(SessionLimits limits) {
    this.limits = limits;
  }

  /**
   * Returns the number of client sessions, excluding the internal rows that store group ids and
   * state machine versions.
   */
  public int size() {
    return sessions.size() - identity.sessions().size() - versionRows;
  }

  /** Returns the active version of the state machine; see {@link GroupMetadata}. */
  public int version() {
    return version;
  }

  /**
   * Returns the rows that hold the group id. The same instance is returned until the rows change.
   */
  public GroupIdRecords identity() {
    return identity;
  }

  /** Returns true if the session is open. */
  public boolean has(long session) {
    return sessions.find(session) >= 0;
  }

  /**
   * Opens a session, or returns the existing one with the same nonce.
   *
   * @param index the index of this command, which becomes the id of a new session
   * @return the session id, or 0 if the table is full
   */
  public long open(OpenSessionCommand request, long index, long epoch, long timeNanos) {
    Long known = byNonce.get(request.nonce());
    if (known != null) {
      writableRow(sessions.find(known)).touch(timeNanos);
      return known;
    }
    if (sessions.size() >= limits.sessionsMax()) {
      return 0;
    }
    add(
        new Session(
            index,
            epoch,
            request.nonce(),
            request.order(),
            request.ttlNanos(),
            timeNanos,
            new ResultCache(1, 0),
            revision));
    return index;
  }

  /** Returns the epoch in which an existing session was opened. */
  public long openedEpoch(long session) {
    return row(session).openedEpoch;
  }

  /** Returns the nonce of an existing session. */
  public Nonce nonce(long session) {
    return row(session).nonce;
  }

  /** Returns the inactivity timeout of an existing session. */
  public long ttlNanos(long session) {
    return row(session).ttlNanos;
  }

  /**
   * Returns the timeout of a session, or 0 if it is not open. Any thread may call this: rows are
   * added and removed under the lock, and the copy of a row has the same final timeout.
   */
  public synchronized long findTtlNanos(long session) {
    int position = sessions.find(session);
    return position < 0 ? 0 : sessions.at(position).ttlNanos;
  }

  /** Like {@link #findTtlNanos}, but returns the nonce or null. */
  public synchronized @Nullable Nonce findNonce(long session) {
    int position = sessions.find(session);
    return position < 0 ? null : sessions.at(position).nonce;
  }

  /**
   * Decides whether to execute a session command, according to the rules in the class
   * documentation.
   */
  public Verdict begin(long session, long sequence, long acknowledgedBelow, long timeNanos) {
    Check.that(
        executing == null,
        "a command of session %s started while another command is executing",
        session);
    int position = sessions.find(session);
    if (position < 0) {
      return Verdict.SESSION_EXPIRED;
    }
    Session row = writableRow(position);
    ResultCache window = row.window;
    row.touch(timeNanos);
    window.acknowledge(Math.min(acknowledgedBelow, sequence));
    if (sequence < window.acknowledgedBelow()) {
      return Verdict.STALE_SEQUENCE;
    }
    EntryState state = window.stateOf(sequence);
    if (state != EntryState.NOTHING) {
      return loadDuplicate(window, sequence, state);
    }
    long next = Math.max(window.highest() + 1, window.acknowledgedBelow());
    if (row.isOrdered() && sequence != next) {
      return Verdict.OUT_OF_ORDER;
    }
    if (sequence - window.acknowledgedBelow() >= limits.inFlightMax()) {
      return Verdict.WINDOW_FULL;
    }
    executing = row;
    executingSequence = sequence;
    return Verdict.EXECUTE;
  }

  /**
   * Looks up a possible duplicate like {@link #begin}, without changing the replicated state.
   * {@link Verdict#EXECUTE} and {@link Verdict#SESSION_EXPIRED} are not final, because entries that
   * are not yet applied may change them.
   */
  public Verdict lookUpDuplicate(long session, long sequence) {
    int position = sessions.find(session);
    if (position < 0) {
      return Verdict.SESSION_EXPIRED;
    }
    ResultCache window = sessions.at(position).window;
    if (sequence < window.acknowledgedBelow()) {
      return Verdict.STALE_SEQUENCE;
    }
    EntryState state = window.stateOf(sequence);
    return state == EntryState.NOTHING ? Verdict.EXECUTE : loadDuplicate(window, sequence, state);
  }

  /** Records the result of the current command. */
  public void recordResult(long index, long epoch, byte[] result) {
    finish(EntryState.RESULT, index, epoch, result);
  }

  /** Records that the current command failed in the state machine. */
  public void recordFailure(long index, long epoch, String text) {
    finish(EntryState.FAILURE, index, epoch, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the original index of the duplicate that was just detected. */
  public long duplicateIndex() {
    return duplicateIndex;
  }

  /** Returns the original epoch of the duplicate that was just detected. */
  public long duplicateEpoch() {
    return duplicateEpoch;
  }

  /** Returns the cached result of the duplicate that was just detected. Do not modify it. */
  public byte[] duplicateResult() {
    return duplicateResult;
  }

  /** Returns the cached failure message of the duplicate that was just detected. */
  public String duplicateErrorMessage() {
    return new String(duplicateResult, StandardCharsets.UTF_8);
  }

  /**
   * Closes a session. Returns false if it does not exist or is a reserved row that records a state
   * machine version.
   */
  public boolean close(long session) {
    int position = sessions.find(session);
    // Never remove a row that records a state machine version. A forced recovery closes all
    // recently opened sessions, and that must not lower the active version.
    if (position < 0 || StateMachineVersionRecords.versionOf(sessions.at(position).nonce) > 0) {
      return false;
    }
    drop(sessions.at(position));
    return true;
  }

  /** Renews the sessions, and returns the ids that are not in the table. */
  public long[] keepAlive(long[] ids, long timeNanos) {
    long[] unknown = new long[ids.length];
    int count = 0;
    for (long id : ids) {
      int position = sessions.find(id);
      if (position >= 0) {
        writableRow(position).touch(timeNanos);
      } else {
        unknown[count++] = id;
      }
    }
    return Arrays.copyOf(unknown, count);
  }

  /** Restarts the timeout of all sessions when a new leader takes over. */
  public void renewAll(long timeNanos) {
    graceNanos = Math.max(graceNanos, timeNanos);
  }

  /**
   * Removes all sessions whose deadline is at or before both the cutoff and the current time.
   *
   * @return the number of removed sessions
   */
  public int expire(long cutoffNanos, long timeNanos) {
    long cutoff = Math.min(cutoffNanos, timeNanos);
    if (cutoff < earliestExpiryNanos) {
      return 0;
    }
    int ended = 0;
    for (Session row : sessions.toArray()) {
      if (row.deadlineNanos(graceNanos) <= cutoff) {
        drop(row);
        ended++;
      }
    }
    recomputeEarliestExpiry();
    return ended;
  }

  /**
   * Returns a lower bound for the time at which the next session expires, or {@link Long#MAX_VALUE}
   * if there are no sessions. Keep-alives do not update the bound; only {@link #expire} recomputes
   * it.
   */
  public long earliestExpiryNanos() {
    return earliestExpiryNanos;
  }

  /**
   * Returns true if the session should be renewed through the log, because a third of its timeout
   * has passed since its last logged activity.
   */
  public boolean isKeepAliveDue(long session, long timeNanos) {
    int position = sessions.find(session);
    if (position < 0) {
      return false;
    }
    Session row = sessions.at(position);
    return timeNanos - Math.max(row.lastActiveNanos, graceNanos) >= row.ttlNanos / 3;
  }

  /**
   * Returns a copy-on-write view for another thread to encode later. This copies only the row
   * references, and typically takes well under a millisecond.
   */
  public SessionTableSnapshot snapshot() {
    revision++;
    return new SessionTableSnapshot(encodeHeader(), sessions.toArray());
  }

  /**
   * Returns a hash of the table, excluding failure messages. It is equal on all replicas at the
   * same slot, and costs as much as encoding the table.
   */
  public ChainHash digest() {
    return new SessionTableSnapshot(encodeHeader(), sessions.toArray()).digest();
  }

  /** Returns the limits of this table. */
  public SessionLimits limits() {
    return limits;
  }

  /**
   * Creates an empty table from a {@link SessionTableSnapshot#header}, to be filled with {@link
   * #load}. Throws {@link IllegalArgumentException} if the header is malformed.
   */
  public static SessionTable ofHeader(byte[] header) {
    if (header.length != HEADER_BYTES) {
      throw new IllegalArgumentException(
          "session table header has " + header.length + " bytes, expected " + HEADER_BYTES);
    }
    SessionTable table =
        new SessionTable(
            new SessionLimits(
                Bytes.getInt(header, 12),
                Bytes.getInt(header, 16),
                Bytes.getInt(header, 20),
                Bytes.getInt(header, 24)));
    table.graceNanos = Bytes.getLong(header, 0);
    return table;
  }

  /** Returns the session count in a header that {@link #ofHeader} has accepted. */
  public static int countOf(byte[] header) {
    return Bytes.getInt(header, 8);
  }

  /**
   * Adds a session that was read from a snapshot; throws {@link IllegalArgumentException} if it is
   * malformed.
   */
  public void load(byte[] encoded) {
    Session row = SessionCodec.decode(encoded, revision);
    if (has(row.id) || byNonce.containsKey(row.nonce)) {
      throw new IllegalArgumentException("session " + row.id + " appears twice in the snapshot");
    }
    add(row);
  }

  private byte[] encodeHeader() {
    byte[] header = new byte[HEADER_BYTES];
    Bytes.putLong(header, 0, graceNanos);
    Bytes.putInt(header, 8, sessions.size());
    Bytes.putInt(header, 12, limits.sessionsMax());
    Bytes.putInt(header, 16, limits.inFlightMax());
    Bytes.putInt(header, 20, limits.keptBytesMax());
    Bytes.putInt(header, 24, limits.resultBytesMax());
    return header;
  }

  private Verdict loadDuplicate(ResultCache window, long sequence, EntryState state) {
    duplicateIndex = window.index(sequence);
    duplicateEpoch = window.epoch(sequence);
    duplicateResult = window.result(sequence);
    return switch (state) {
      case RESULT -> Verdict.REPEATED_RESULT;
      case FAILURE -> Verdict.REPEATED_FAILURE;
      case RESULT_DROPPED, NOTHING -> Verdict.RESULT_DROPPED;
    };
  }

  private void finish(EntryState state, long index, long epoch, byte[] result) {
    Session row = executing;
    if (row == null) {
      throw new IllegalStateException("cannot record a result: no session command is executing");
    }
    row.window.put(executingSequence, state, index, epoch, result, limits.keptBytesMax());
    executing = null;
  }

  private synchronized void add(Session row) {
    sessions.add(row);
    byNonce.put(row.nonce, row.id);
    updateIdentity(row);
    int activated = StateMachineVersionRecords.versionOf(row.nonce);
    if (activated > 0) {
      version = Math.max(version, activated);
      versionRows++;
    }
    earliestExpiryNanos = Math.min(earliestExpiryNanos, row.deadlineNanos(graceNanos));
  }

  private synchronized void drop(Session row) {
    sessions.remove(row.id);
    Long named = byNonce.remove(row.nonce);
    Check.that(
        named != null && named == row.id,
        "the nonce of session %s maps to a different session",
        row.id);
    updateIdentity(row);
  }

  private void updateIdentity(Session changed) {
    if (GroupIdRecords.isReserved(changed.nonce)) {
      Collection<Long> reserved =
          byNonce.subMap(GroupIdRecords.CURRENT, true, GroupIdRecords.LAST, true).values();
      identity = GroupIdRecords.of(reserved.stream().map(this::row).toList());
    }
  }

  private Session row(long session) {
    int position = sessions.find(session);
    Check.that(position >= 0, "session %s is not in the session table", session);
    return sessions.at(position);
  }

  private Session writableRow(int position) {
    Session row = sessions.at(position);
    if (row.revision == revision) {
      return row;
    }
    Session copy = row.copy(revision);
    sessions.replace(position, copy);
    return copy;
  }

  private void recomputeEarliestExpiry() {
    long earliest = Long.MAX_VALUE;
    for (Session row : sessions.toArray()) {
      earliest = Math.min(earliest, row.deadlineNanos(graceNanos));
    }
    earliestExpiryNanos = earliest;
  }
}
