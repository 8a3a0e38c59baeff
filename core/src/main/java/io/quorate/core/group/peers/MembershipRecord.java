// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Met;
import io.quorate.core.greeting.Starts;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.Member;
import io.quorate.core.group.peers.AddressBook.Address;
import io.quorate.core.log.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The membership state that a replica stores next to its log; see {@link MembersFileCodec}.
 *
 * @param memberState the members and this replica's status among them
 * @param exclusion why this replica is excluded from the group, or null if it is not
 * @param ignored the other histories that cannot exclude this replica, by an operator's decision
 */
record MembershipRecord(
    MembershipState memberState,
    LocalDirectory directory,
    Starts starts,
    SortedMap<NodeId, PeerRecord> peers,
    GroupHistory history,
    @Nullable Exclusion exclusion,
    List<Long> ignored,
    AddressBook addresses) {
  MembershipRecord {
    peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
  }

  /** Creates the record of a replica that has never connected to a peer and knows no group id. */
  MembershipRecord(MembershipState memberState, Starts starts) {
    this(
        memberState,
        LocalDirectory.of(memberState),
        starts,
        new TreeMap<>(),
        GroupHistory.UNKNOWN,
        null,
        List.of(),
        AddressBook.EMPTY);
  }

  GroupIdentity identity() {
    return history.id();
  }

  PeerRecord peer(NodeId name) {
    return peers.getOrDefault(name, PeerRecord.NONE);
  }

  /**
   * Returns true if another directory may have joined and voted under a member's name without this
   * replica's knowledge. An initial member, which has no logged address, may be starting for the
   * first time if this replica has been there from the start. So may any member if this replica has
   * met none since a switch from an object store.
   */
  boolean mayHaveMissedHolder(NodeId self, NodeId name, Configuration latest) {
    Member member = latest.member(name);
    return member != null
        && (!member.address().isEmpty() || memberState.joinSlot() > 0)
        && !peers.isEmpty()
        && peer(name).equals(PeerRecord.NONE)
        && (!latest.isVoter(name) || latest.quorumHolds(voter -> !voter.equals(self)));
  }

  /** See {@link PeerState#initialVoters}. */
  List<NodeId> initialVoters(Configuration latest) {
    List<NodeId> voters = memberState.committed().voters();
    boolean unchanged =
        memberState.slot() == 0 && memberState.joinSlot() == 0 && voters.equals(latest.voters());
    return unchanged ? voters : List.of();
  }

  MembershipRecord with(GroupHistory changed) {
    return new MembershipRecord(
        memberState, directory, starts, peers, changed, exclusion, ignored, addresses);
  }

  MembershipRecord with(LocalDirectory changed) {
    return new MembershipRecord(
        memberState, changed, starts, peers, history, exclusion, ignored, addresses);
  }

  MembershipRecord with(Starts changed) {
    return new MembershipRecord(
        memberState, directory, changed, peers, history, exclusion, ignored, addresses);
  }

  MembershipRecord with(Exclusion changed) {
    return new MembershipRecord(
        memberState, directory, starts, peers, history, changed, ignored, addresses);
  }

  MembershipRecord with(NodeId peer, PeerRecord known) {
    SortedMap<NodeId, PeerRecord> changed = new TreeMap<>(peers);
    changed.put(peer, known);
    return new MembershipRecord(
        memberState, directory, starts, changed, history, exclusion, ignored, addresses);
  }

  MembershipRecord with(AddressBook changed) {
    return new MembershipRecord(
        memberState, directory, starts, peers, history, exclusion, ignored, changed);
  }

  /** Returns the addresses that the peers announced in their last handshakes. */
  List<Address> announcedAddresses() {
    return peers.keySet().stream()
        .map(name -> new Address(name, peer(name).address()))
        .filter(each -> !each.value().isEmpty())
        .toList();
  }

  /** Returns the address book, with all known addresses retired if the group has moved. */
  AddressBook addressesFor(AddressBook.Listing file, List<Configuration> logged, long nextSlot) {
    List<Address> known = currentAddresses(logged);
    if (!addresses.isMove(file, known)) {
      return addresses;
    }
    logged.forEach(members -> known.addAll(Address.of(members)));
    return addresses.retire(known.stream(), nextSlot);
  }

  List<Address> currentAddresses(List<Configuration> logged) {
    List<Address> known = new ArrayList<>(announcedAddresses());
    known.addAll(Address.of(memberState.committed()));
    if (!logged.isEmpty()) {
      known.addAll(Address.of(logged.getLast()));
    }
    return known;
  }

  MembershipRecord withRetiredAddressesOf(PeerState peer) {
    return with(addresses.adopt(peer.retired(), announcedAddresses()).reinstate(peer.inUse()));
  }

  MembershipRecord withoutPeers() {
    return new MembershipRecord(
        memberState, directory, starts, new TreeMap<>(), history, exclusion, ignored, addresses);
  }

  /** Returns a copy with the new membership, without the records of removed peers. */
  MembershipRecord with(MembershipState changed) {
    SortedMap<NodeId, PeerRecord> known = new TreeMap<>(peers);
    if (changed.slot() > memberState.slot()) {

      known
          .keySet()
          .removeIf(name ->
              isFormerHolder(name, changed)
                  || (memberState.slot() > 0
                      && peer(name).directory().isKnown()
                      && isFormerHolder(name, memberState)));
    }
    // An admission before the commit gives only a lower bound for the slot of the addition.
    boolean added =
        !memberState.isMember()
            && changed.isConfirmed()
            && directory.status() == LocalDirectory.Status.ADMITTED
            && changed.slot() == changed.joinSlot();
    LocalDirectory own = added ? directory.as(directory.status(), changed.joinSlot()) : directory;
    AddressBook book =
        addresses.leave(Address.of(memberState.committed()), Address.of(changed.committed()));
    return new MembershipRecord(changed, own, starts, known, history, exclusion, ignored, book);
  }

  /**
   * Returns true if the name was free after the recorded directory held it. A replayed state is too
   * old for that.
   */
  private boolean isFormerHolder(NodeId name, MembershipState state) {
    return !state.committed().has(name) && peer(name).directory().slot() <= state.slot();
  }

  /** Returns a copy without the exclusion, which ignores the history that caused it. */
  MembershipRecord readmitted() {
    List<Long> all = new ArrayList<>(ignored);
    if (exclusion != null && exclusion.history() != 0) {
      all.add(exclusion.history());
    }
    return new MembershipRecord(
        memberState, directory, starts, peers, history, null, all, addresses);
  }

  byte[] encode() {
    return MembersFileCodec.encode(this, /* historyDigests= */ false);
  }

  /** Returns a new map with the id of each peer's last recorded startup. */
  SortedMap<NodeId, Long> peerStarts() {
    SortedMap<NodeId, Long> ids = new TreeMap<>();
    peers.forEach((peer, known) -> {
      Met met = known.met();
      if (met != null) {
        ids.put(peer, met.last().id());
      }
    });
    return ids;
  }

  /**
   * Returns true if a log that ends at the given slot does not yet reach the point at which this
   * directory joined. Its configurations may then list an earlier holder of this replica's name.
   */
  boolean isCatchingUp(long lastLogSlot) {
    return starts.generation() == 0
        && directory.status() == LocalDirectory.Status.ADMITTED
        && lastLogSlot < directory.slot();
  }

  MembershipRecord afterForcedRecovery(Entry configuration, long lineage, boolean newHistory) {
    Configuration only = Configuration.decode(configuration.body());
    MembershipRecord changed =
        with(memberState().afterForcedRecovery(configuration.slot(), only, lineage)).withoutPeers();
    // Neither the rest of the log nor an admission will ever arrive.
    if (isCatchingUp(configuration.slot()) || directory().isWaiting()) {
      changed =
          changed.with(
              new LocalDirectory(
                  directory().id(), LocalDirectory.Status.ADMITTED, configuration.slot()));
    }
    if (newHistory && identity().isKnown()) {
      changed =
          changed.with(
              history().child(GroupIdentity.of(identity().value() ^ Long.reverse(lineage))));
    }
    return changed;
  }

  /** Returns the record of a new directory. Without members, the replica joins a group. */
  static MembershipRecord initial(List<NodeId> members) {
    return new MembershipRecord(
        MembershipState.initial(Configuration.ofVoters(members)), Starts.NONE);
  }
}
