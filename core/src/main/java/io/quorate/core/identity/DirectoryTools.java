// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.log.Entry;
import io.quorate.core.port.SmallFile;
import java.util.List;
import java.util.SortedMap;

/** Writes the members file for an operator's command. The replica must be stopped. */
public final class DirectoryTools {
  private DirectoryTools() {}

  /**
   * Prepares an initial member of a new or restored group.
   *
   * @param group the group id, or {@link GroupIdentity#UNKNOWN} if all members must agree on one
   */
  public static void initialize(SmallFile file, List<NodeId> members, GroupIdentity group) {
    MembershipRecord record =
        MembershipRecord.initial(members)
            .edit(next -> {
              next.history = GroupHistory.of(group);
              // Directories with different voters must not connect, because quorums would differ.
              next.creation =
                  group.isKnown() ? GroupDiscovery.hash(next.roster.members().voters()) : 0;
            });
    file.replace(record.encode());
  }

  /** Prepares the replacement of the directory that a member of the group lists for a name. */
  public static void replaceLostDisk(SmallFile file, NodeId self, IdentityReport member) {
    long lost = member.roster().holderOf(self);
    Configuration members = member.roster().members();
    // These voters apply only until the recovery has copied the log.
    List<Member> voters =
        members.members().stream()
            .filter(each -> members.isVoter(each.node()) || each.node().equals(self))
            .map(each -> new Member(each.node(), Part.VOTER, each.address()))
            .toList();
    MembershipRecord record =
        MembershipRecord.initial(List.of())
            .edit(next -> {
              next.roster = Roster.of(0, new Configuration(voters, 0));
              next.history = member.history();
              next.creation = member.creation();
              next.addresses = next.addresses.inherit(member);
              next.directory =
                  new LocalDirectory(0, LocalDirectory.Origin.REPLACEMENT, lost, false, 0);
            });
    file.replace(record.encode());
  }

  /**
   * Records a forced recovery with this replica as the only member.
   *
   * @param configuration the log entry that makes it the only member
   * @param random a random number that is not 0
   * @param newHistory false if the replica only completes a backend switch with the former members
   */
  public static void forceSingleMember(
      Membership replica, Entry configuration, long random, boolean newHistory) {
    replica.rewrite(next -> {
      next.roster = Roster.of(configuration.slot(), Configuration.decode(configuration.body()));
      next.directory =
          new LocalDirectory(
              next.directory.id(), LocalDirectory.Origin.INITIAL, 0, true, configuration.slot());
      next.peers.clear();
      next.creation = random;
      if (newHistory) {
        GroupIdentity id = GroupIdentity.of(random);
        next.history = next.history.id().isKnown() ? next.history.child(id) : GroupHistory.of(id);
      }
    });
  }

  /**
   * Lifts an exclusion. The history that caused it cannot exclude the replica again, but a peer of
   * the same history can.
   */
  public static void readmit(Membership replica) {
    replica.rewrite(next -> {
      if (next.exclusion != null && next.exclusion.history() != 0) {
        next.ignored.add(next.exclusion.history());
      }
      next.exclusion = null;
    });
  }

  /** Records that the whole group now has the given addresses. */
  public static void declareMoved(Membership replica, SortedMap<NodeId, String> listed) {
    AddressBook moved = replica.addressesAfterMove(listed);
    replica.rewrite(next -> next.addresses = moved);
  }

  /**
   * Makes a directory a member of an unrelated group at the given addresses. All copies of one
   * group that get the same addresses get the same id, which must be known.
   */
  public static void declareCopy(Membership replica, SortedMap<NodeId, String> listed) {
    AddressBook moved = replica.addressesAfterMove(listed).withoutFormer();
    long id = GroupDiscovery.hash(List.of(replica.identity(), listed));
    replica.rewrite(next -> {
      next.addresses = moved;
      next.history = GroupHistory.of(GroupIdentity.of(id));
    });
  }

  /**
   * Returns the members file with which a directory starts the next backend.
   *
   * @param members the membership at the position from which the replica starts, or {@link
   *     Configuration#UNKNOWN} if it has none yet
   * @param isNext whether that backend directly follows one that used this disk. Otherwise the
   *     group may have used an object store. Directories were then replaced without a record, so
   *     all records are dropped
   * @param mayVote whether the directory may vote if the log has no record for its name
   */
  public static byte[] convert(
      Membership old, GroupHistory history, GroupView members, boolean isNext, boolean mayVote) {
    MembershipRecord record =
        old.record()
            .edit(next -> {
              next.history = history;
              next.exclusion = null;
              if (isNext) {
                next.roster = next.roster.afterChange(members.slot(), members.configuration());
                // An acknowledged slot may refer to entries that the old backend appended after its
                // log was sealed, which the new log lacks.
                next.peers.replaceAll((name, peer) -> peer.withAcknowledged(0));
                next.peers.keySet().removeIf(name -> !members.configuration().has(name));
                return;
              }
              next.roster = Roster.of(members.slot(), members.configuration());
              next.peers.clear();
              next.creation = 0;
              if (next.directory.origin() != LocalDirectory.Origin.REPLACEMENT
                  || next.directory.recorded()) {
                var origin = mayVote ? LocalDirectory.Origin.INITIAL : LocalDirectory.Origin.JOINED;
                next.directory = LocalDirectory.of(origin).withId(next.directory.id());
              }
            });
    return record.encode();
  }
}
