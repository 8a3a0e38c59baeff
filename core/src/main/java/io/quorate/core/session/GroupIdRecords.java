// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.api.SessionOptions;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.Bytes;
import java.util.List;

/**
 * The group id, stored in reserved rows of the session table. If the group was restored from a
 * backup, further rows hold the ids that it had before each restore. Ids are stored as sessions
 * because all releases replicate sessions and include them in snapshots, so an id can be assigned
 * during a rolling upgrade.
 *
 * <p>A row stores the id in its session timeout field. Interpreted as a timeout, every id is at
 * least 146 years, so the row never expires. The current id has a fixed nonce, so the first
 * proposal wins and later ones change nothing.
 *
 * @param current the id of this group
 * @param ids the current id and the earlier ones
 * @param sessions the session numbers that these rows occupy
 */
public record GroupIdRecords(GroupIdentity current, List<GroupIdentity> ids, List<Long> sessions) {
  /** The value for a group that has not been assigned an id yet. */
  public static final GroupIdRecords NONE =
      new GroupIdRecords(GroupIdentity.UNKNOWN, List.of(), List.of());

  /**
   * The upper 64 bits of the session nonces that are reserved for group ids: "group-id" in ASCII.
   */
  private static final long RESERVED = 0x67726f75702d6964L;

  static final Nonce CURRENT = new Nonce(RESERVED, 0);
  static final Nonce LAST = new Nonce(RESERVED, -1);

  /** Makes immutable copies of the lists. */
  public GroupIdRecords {
    ids = List.copyOf(ids);
    sessions = List.copyOf(sessions);
  }

  /**
   * Returns the payload of the command that assigns this group id. The command has no effect if the
   * group already has an id.
   */
  static byte[] proposal(GroupIdentity id) {
    return new OpenSessionCommand(CURRENT, SessionOptions.Order.SUBMISSION, id.value()).encode();
  }

  /** Returns the history that these rows record. */
  public GroupHistory history() {
    return new GroupHistory(current, ids);
  }

  /** Returns the session that holds the current id, which must be known. */
  public long currentSession() {
    return sessions.getFirst();
  }

  /** Returns the payload of the command that keeps the current id as an ancestor. */
  public byte[] ancestorProposal() {
    return new OpenSessionCommand(
            new Nonce(RESERVED, currentSession()), SessionOptions.Order.SUBMISSION, current.value())
        .encode();
  }

  /**
   * Returns true if an open-session payload uses a nonce that is reserved for assigning the group
   * id.
   */
  static boolean isProposal(byte[] payload, int offset, int payloadBytes) {
    return payloadBytes == OpenSessionCommand.BYTES
        && Bytes.getLong(payload, offset + OpenSessionCommand.NONCE_AT) == RESERVED;
  }

  /**
   * Converts an encoded session table row when a backup is restored. The row that holds the group
   * id is marked as a former id, so that the restored group can get a new one. Other rows are
   * returned unchanged.
   *
   * @throws IllegalArgumentException if the row is malformed
   */
  static byte[] afterRestore(byte[] encoded) {
    Session row = SessionCodec.decode(encoded, 0);
    if (!row.nonce.equals(CURRENT)) {
      return encoded;
    }
    Nonce earlier = new Nonce(RESERVED, row.id);
    return SessionCodec.encode(
        new Session(
            row.id,
            row.openedEpoch,
            earlier,
            row.order,
            row.ttlNanos,
            row.lastActiveNanos,
            row.window,
            row.revision),
        true);
  }

  static boolean isReserved(Nonce nonce) {
    return nonce.high() == RESERVED;
  }

  static GroupIdRecords of(List<Session> rows) {
    GroupIdentity current = GroupIdentity.UNKNOWN;
    for (Session row : rows) {
      if (row.nonce.equals(CURRENT)) {
        current = new GroupIdentity(row.ttlNanos);
      }
    }
    return new GroupIdRecords(
        current,
        rows.stream().map(row -> new GroupIdentity(row.ttlNanos)).toList(),
        rows.stream().map(row -> row.id).toList());
  }
}
