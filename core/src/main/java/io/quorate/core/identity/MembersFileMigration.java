// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupView;
import io.quorate.core.protocol.StopReason;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts a members file of format 1. The replica stores the result with its next start, in one
 * atomic write. These lines differ from {@link MembersFileCodec}, and any may be missing:
 *
 * <pre>
 * members=n1 n2 n3               the initial voters, unless there is a place
 * place=60 0 0 02000…            the slot of the last change, the join slot or a status, a slot
 *                                before the addition, and the configuration
 * line=7d20…                     the lineage: a random number from the last forced recovery
 * generation=0                   above 0 if the directory was restored or replaces a lost disk
 * directory=a07e… RECORDED 3     its id, its status, and the slot since which it has had the name
 * met.n2=0 4 17ee… 1200          a peer's generation, start number, start id and acknowledged slot
 * peer.n2=3b41… 0 60 host:7002   its directory id and generation, a slot at which it had the name,
 *                                and its address
 * aside=…                        the message of an exclusion
 * </pre>
 */
record MembersFileMigration(NodeId self, MembersFileFields old) {
  // The statuses that stand in place of a join slot.
  private static final long JOINING = -1;
  private static final long REMOVED = -2;
  private static final long LOST_DISK = Long.MAX_VALUE;

  /** The creation of every migrated group that has had no forced recovery. */
  private static final long ORIGINAL = 1;

  /** Thrown if the directory cannot be converted. Nothing has been changed. */
  static final class Undecidable extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    Undecidable(String message) {
      super(message);
    }
  }

  MembershipRecord convert() {
    if (joinSlot() == LOST_DISK && !old.has("aside")) {
      throw new Undecidable(
          "an earlier release prepared this directory to replace a lost disk, and the group has not"
              + " admitted it. Move it aside, and run 'quorate recover --lost-disk' again");
    }
    LocalDirectory directory = directory();
    // Some forced recoveries kept the group id, so only the lineage keeps their old machines out.
    long lineage = old.id("line", 0);
    return new MembershipRecord(
        old.history(),
        lineage != 0 ? lineage : directory.hasHeldName() ? ORIGINAL : 0,
        0,
        directory,
        new Roster(view(), holders(directory)),
        old.starts(),
        peers(),
        exclusion(),
        old.ids("ignored").stream().flatMap(id -> Stream.of(id, historyOf(id))).toList(),
        old.addresses());
  }

  private long joinSlot() {
    return old.number("place", 1);
  }

  private GroupView view() {
    return old.has("place")
        ? new GroupView(old.number("place", 0), old.configuration("place", 3))
        : new GroupView(
            0, Configuration.ofVoters(old.words("members").stream().map(NodeId::of).toList()));
  }

  private LocalDirectory directory() {
    String status = old.word("directory", 1);
    long id = old.id("directory", 0);
    if (status.equals("WAITING") || (joinSlot() == JOINING && !old.has("directory"))) {
      return LocalDirectory.of(LocalDirectory.Origin.JOINED).withId(id);
    }
    long since = Math.max(old.number("directory", 2), joinSlot() == LOST_DISK ? 0 : joinSlot());
    boolean joined = joinSlot() != 0 && old.number("generation", 0) == 0 && view().slot() < since;
    return new LocalDirectory(
        id,
        joined ? LocalDirectory.Origin.JOINED : LocalDirectory.Origin.INITIAL,
        0,
        joined || status.equals("RECORDED"),
        since);
  }

  private SortedMap<NodeId, MemberDirectory> holders(LocalDirectory own) {
    SortedMap<NodeId, MemberDirectory> holders = new TreeMap<>();
    for (NodeId name : old.names("peer.")) {
      holders.put(
          name, new MemberDirectory(old.id("peer." + name, 0), old.number("peer." + name, 2)));
    }
    holders.put(self, new MemberDirectory(own.id(), own.since()));
    holders.values().removeIf(holder -> holder.id() == 0 || holder.slot() <= 0);
    if (!own.recorded()) {
      // The log may have no records yet, and the leader records only a learner that has had none.
      holders.keySet().retainAll(view().configuration().voters());
    }
    return holders;
  }

  private SortedMap<NodeId, PeerRecord> peers() {
    SortedMap<NodeId, PeerRecord> peers = new TreeMap<>();
    for (NodeId name : old.names("met.")) {
      String met = "met." + name;
      String held = "peer." + name;
      var last = new Starts.Start(old.number(met, 1), old.id(met, 2));
      String address = old.words(held).size() > 3 ? old.word(held, 3) : "";
      peers.put(name, new PeerRecord(old.id(held, 0), last, old.number(met, 3), address));
    }
    return peers;
  }

  private @Nullable Exclusion exclusion() {
    if (!old.has("aside")) {
      return null;
    }
    StopReason implied = joinSlot() == REMOVED ? StopReason.REMOVED : StopReason.DATA_LOST;
    StopReason reason =
        old.has("exclusion") ? StopReason.valueOf(old.word("exclusion", 0)) : implied;
    long other = old.id("exclusion", 1);
    boolean isLineage = reason == StopReason.SUPERSEDED && other != 0 && other >>> 62 != 1;
    return new Exclusion(reason, old.text("aside"), isLineage ? historyOf(other) : other);
  }

  /** Returns the id that a forced recovery of this group derived from its lineage. */
  private long historyOf(long lineage) {
    return GroupIdentity.of(old.id("id", 0) ^ Long.reverse(lineage)).value();
  }
}
