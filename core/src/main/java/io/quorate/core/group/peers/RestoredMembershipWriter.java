// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Met;
import io.quorate.core.greeting.Start;
import io.quorate.core.greeting.Starts;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.Checksums;
import io.quorate.core.port.SmallFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes the members files of a group that is restored from a backup.
 *
 * <p>Each file records a synthetic first startup for every member, derived from the backup and the
 * restore number. A replica that was not part of the same restore has no record of that startup, so
 * it is excluded from quorums as soon as it connects to a restored member. This prevents replicas
 * without the restored state from outvoting a reachable member that has it.
 */
public final class RestoredMembershipWriter {
  private RestoredMembershipWriter() {}

  /**
   * Writes the members file for one replica of the restored group.
   *
   * @param restore the restore number, which is the same for all members and higher for later
   *     restores
   * @param backup the checksum of the restored backup
   */
  public static void write(
      SmallFile file, NodeId self, List<NodeId> members, long restore, byte[] backup) {
    List<NodeId> sorted = new ArrayList<>(members);
    sorted.sort(null);
    SortedMap<NodeId, PeerRecord> met = new TreeMap<>();
    for (NodeId other : sorted) {
      if (!other.equals(self)) {
        met.put(
            other,
            PeerRecord.NONE.with(
                new Met(new Start(restore, 1, startOf(other, restore, backup)), 0)));
      }
    }
    Starts own = new Starts(restore, 1, List.of(startOf(self, restore, backup)));
    // Derive the new group id deterministically, so that all restored members share it and can be
    // distinguished from the old group even before their first start.
    GroupIdentity identity = GroupIdentity.of(derive("group id", restore, backup));
    MembershipState place = MembershipState.initial(Configuration.ofVoters(sorted));
    file.replace(
        new MembershipRecord(
                place,
                LocalDirectory.INITIAL,
                own,
                met,
                GroupHistory.of(identity),
                null,
                List.of(),
                AddressBook.EMPTY)
            .encode());
  }

  private static long startOf(NodeId node, long restore, byte[] backup) {
    return derive(node.value(), restore, backup);
  }

  private static long derive(String purpose, long restore, byte[] backup) {
    MessageDigest sha256 = Checksums.sha256();
    sha256.update(ByteBuffer.allocate(Long.BYTES).putLong(restore).flip());
    sha256.update(backup);
    return ByteBuffer.wrap(sha256.digest(purpose.getBytes(StandardCharsets.UTF_8))).getLong();
  }
}
