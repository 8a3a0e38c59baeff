// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The content of the members file; see {@link MembersFileCodec}.
 *
 * @param history unknown only while the directory waits for its group id
 * @param creation identifies the set of initial directories, or is 0 if that is unknown. It keeps
 *     two sets apart that were given the same group id
 * @param acceptedList the hash of the list of directories that this one has accepted in a creation,
 *     or 0. See {@link GroupDiscovery}
 * @param ignored the other histories that cannot exclude this replica, by an operator's decision
 */
record MembershipRecord(
    GroupHistory history,
    long creation,
    long acceptedList,
    LocalDirectory directory,
    Roster roster,
    Starts starts,
    SortedMap<NodeId, PeerRecord> peers,
    @Nullable Exclusion exclusion,
    List<Long> ignored,
    AddressBook addresses) {

  MembershipRecord {
    peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
  }

  /** Returns the record of a new directory. Without members, the replica joins a group. */
  static MembershipRecord initial(List<NodeId> members) {
    return new MembershipRecord(
        GroupHistory.UNKNOWN,
        0,
        0,
        LocalDirectory.of(
            members.isEmpty() ? LocalDirectory.Origin.JOINED : LocalDirectory.Origin.INITIAL),
        Roster.of(0, Configuration.ofVoters(members)),
        Starts.NONE,
        new TreeMap<>(),
        null,
        List.of(),
        AddressBook.EMPTY);
  }

  /** A mutable copy of a record. */
  static final class Editor {
    GroupHistory history;
    long creation;
    long acceptedList;
    LocalDirectory directory;
    Roster roster;
    Starts starts;
    final SortedMap<NodeId, PeerRecord> peers;
    @Nullable Exclusion exclusion;
    final List<Long> ignored;
    AddressBook addresses;

    private Editor(MembershipRecord from) {
      history = from.history;
      creation = from.creation;
      acceptedList = from.acceptedList;
      directory = from.directory;
      roster = from.roster;
      starts = from.starts;
      peers = new TreeMap<>(from.peers);
      exclusion = from.exclusion;
      ignored = new ArrayList<>(from.ignored);
      addresses = from.addresses;
    }

    /** Forgets the members that the configuration of an empty directory has listed. */
    void becomeJoiner() {
      directory = LocalDirectory.of(LocalDirectory.Origin.JOINED).withId(directory.id());
      roster = Roster.of(0, Configuration.UNKNOWN);
      exclusion = null;
    }
  }

  MembershipRecord edit(Consumer<Editor> change) {
    var copy = new Editor(this);
    change.accept(copy);
    return new MembershipRecord(
        copy.history,
        copy.creation,
        copy.acceptedList,
        copy.directory,
        copy.roster,
        copy.starts,
        copy.peers,
        copy.exclusion,
        List.copyOf(copy.ignored),
        copy.addresses);
  }

  MembershipRecord with(Exclusion reason) {
    return edit(next -> next.exclusion = reason);
  }

  /** Returns a copy that has learned of its own record, and has forgotten former holders. */
  MembershipRecord with(NodeId self, Roster changed) {
    return edit(next -> {
      next.roster = changed;
      next.peers
          .entrySet()
          .removeIf(peer -> isFormerHolder(peer.getKey(), peer.getValue(), changed));
      next.addresses = addresses.afterChange(roster.members(), changed.members());
      MemberDirectory own = changed.holders().get(self);
      if (own != null && own.id() == directory.id()) {
        next.directory = directory.recordedAt(own.slot());
      }
    });
  }

  private boolean isFormerHolder(NodeId name, PeerRecord peer, Roster changed) {
    return changed.holders().containsKey(name)
        ? changed.holderOf(name) != peer.directory()
        : changed.view().slot() > roster.view().slot() && !changed.members().has(name);
  }

  /** Returns the addresses in the membership, and those that peers have announced. */
  List<AddressBook.Address> knownAddresses() {
    List<AddressBook.Address> known = new ArrayList<>(AddressBook.Address.of(roster.members()));
    peers.forEach((name, peer) -> {
      if (!peer.address().isEmpty()) {
        known.add(new AddressBook.Address(name, peer.address()));
      }
    });
    return known;
  }

  byte[] encode() {
    return MembersFileCodec.encode(this, /* historyDigests= */ false);
  }
}
