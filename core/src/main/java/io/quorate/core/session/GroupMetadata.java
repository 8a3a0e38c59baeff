// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.session;

import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.Slab;
import java.util.List;
import java.util.stream.Stream;

/**
 * The group's data that is stored in reserved rows of the session table: the group id, the active
 * state machine version and the retained events. These encodings exist because all releases
 * replicate sessions. New data belongs in a control record or a tagged snapshot section instead.
 */
public final class GroupMetadata {
  /** The active state machine version of a group that has never been upgraded. */
  public static final int INITIAL_VERSION = StateMachineVersionRecords.INITIAL;

  /** The number of bytes that precede the retained events in their row. */
  public static final int EVENTS_PREFIX_BYTES = SessionTableExtension.PREFIX_BYTES;

  private GroupMetadata() {}

  /** Returns the open-session payload that assigns the group id, unless the group has one. */
  public static byte[] groupIdProposal(GroupIdentity id) {
    return GroupIdRecords.proposal(id);
  }

  /** Returns the open-session payload that activates a state machine version. */
  public static byte[] versionProposal(int version) {
    return StateMachineVersionRecords.proposal(version);
  }

  /** Returns true if an open-session payload uses a nonce that is reserved for group ids. */
  public static boolean isGroupIdProposal(byte[] payload, int offset, int bytes) {
    return GroupIdRecords.isProposal(payload, offset, bytes);
  }

  /** Returns the last group id that the entries propose, or else the given one. */
  public static GroupIdentity lastProposedId(List<Entry> entries, GroupIdentity before) {
    return entries.stream().flatMap(GroupMetadata::proposedIds).reduce(before, (_, next) -> next);
  }

  /** Returns the group ids that an entry proposes, in order. */
  public static Stream<GroupIdentity> proposedIds(Entry entry) {
    return Slab.payloads(entry, CommandKind.OPEN_SESSION).stream()
        .filter(payload -> isGroupIdProposal(payload, 0, payload.length))
        .map(payload -> new GroupIdentity(OpenSessionCommand.decode(payload).ttlNanos()));
  }

  /** Returns true if an open-session payload uses a nonce that clients must not use. */
  public static boolean isProposal(byte[] payload, int offset, int bytes) {
    return isGroupIdProposal(payload, offset, bytes)
        || StateMachineVersionRecords.isProposal(payload, offset, bytes);
  }

  /** Converts an encoded row of a backup, so that its group id becomes a former id. */
  public static byte[] afterRestore(byte[] row) {
    return GroupIdRecords.afterRestore(row);
  }

  /** Returns the bytes that replace an encoded row if the retained events follow it. */
  public static byte[] eventsPrefix(byte[] row, int eventBytes) {
    return SessionTableExtension.prefix(row, eventBytes);
  }

  /** Returns true if the first bytes of a row are an {@link #eventsPrefix}. */
  public static boolean isEventsPrefix(byte[] bytes) {
    return SessionTableExtension.isPrefix(bytes);
  }

  /** Returns the encoded row from which an {@link #eventsPrefix} was created. */
  public static byte[] rowWithoutEvents(byte[] prefix) {
    return SessionTableExtension.originalRow(prefix);
  }
}
