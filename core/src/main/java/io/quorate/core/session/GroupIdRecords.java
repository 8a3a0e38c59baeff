// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.api.SessionOptions;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.Bytes;
import java.util.List;

/**
 * The reserved rows of the session table, which hold the group's id and the ids of the groups that
 * it was restored from. Every release replicates sessions and keeps them in snapshots, so a group
 * can adopt an id while old replicas are members. See {@code docs/adr/0015-group-id.md}.
 *
 * <p>A row stores the id in its session timeout field. Every id corresponds to at least 146 years,
 * so the row never expires. The current id has a fixed nonce, so the first proposal wins and later
 * ones change nothing.
 *
 * @param current the id of this group
 * @param ids the current id and the earlier ones
 * @param sessions the session numbers that these rows occupy
 */
public record GroupIdRecords(GroupIdentity current, List<GroupIdentity> ids, List<Long> sessions) {
  /** The value for a group that has not been assigned an id yet. */
  public static final GroupIdRecords NONE =
      new GroupIdRecords(GroupIdentity.UNKNOWN, List.of(), List.of());

  /** The high half of all reserved nonces: "group-id" in ASCII. */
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
  public static byte[] proposal(GroupIdentity id) {
    return new OpenSession(CURRENT, SessionOptions.Order.SUBMISSION, id.value()).encode();
  }

  /** Returns true if a request to open a session uses a reserved nonce. */
  public static boolean isProposal(byte[] payload, int offset, int payloadBytes) {
    return payloadBytes == OpenSession.BYTES
        && Bytes.getLong(payload, offset + OpenSession.NONCE_AT) == RESERVED;
  }

  /**
   * Converts an encoded session for a group that is restored from a backup: the current id becomes
   * a former id. All other rows are returned unchanged.
   *
   * @throws IllegalArgumentException if the row is malformed
   */
  public static byte[] afterRestore(byte[] encoded) {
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
            row.generation),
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
