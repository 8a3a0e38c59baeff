// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Admission;
import io.quorate.core.greeting.Greeting;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupHistory.Relation;
import io.quorate.core.group.Member;
import io.quorate.core.group.peers.AddressBook.Address;
import java.util.List;

/**
 * The admission rules that only peers of earlier releases need. Releases up to d022432b send no
 * address in their handshake, and releases up to 93c39806 send no addressee.
 */
final class LegacyPeers {
  private LegacyPeers() {}

  /** Returns the state of a peer whose handshake has no extension. */
  static PeerState stateOf(Greeting greeting) {
    return new PeerState(
        greeting,
        GroupHistory.of(greeting.identity()),
        LocalDirectory.INITIAL,
        "",
        PeerRecord.NONE.with(greeting.receiver()),
        new PeerState.FeatureLevels(0, 0, 0),
        false,
        false,
        false,
        "",
        List.of(),
        List.of(),
        0,
        AddressBook.Retired.NONE,
        List.of(),
        "",
        Tombstone.NONE);
  }

  static boolean supportsMembershipChanges(PeerState peer) {
    return peer.greeting().admission().word() != Admission.Word.UNTOLD;
  }

  static boolean reportsLeadership(PeerState peer) {
    return !peer.address().isEmpty();
  }

  /** Returns the peer's address. If it announces none, the one in the log is assumed. */
  static Address addressOf(NodeId name, PeerState peer, Configuration latest) {
    Member logged = latest.member(name);
    return new Address(
        name, peer.address().isEmpty() && logged != null ? logged.address() : peer.address());
  }

  /** Returns true if the peer reports {@link PeerState#clearedBy}. */
  static boolean reportsClearance(PeerState peer) {
    return sendsAddressee(peer);
  }

  /** Returns true if the peer's handshake shows whether it has accepted this directory. */
  static boolean confirmsAdmission(PeerState peer) {
    return sendsAddressee(peer);
  }

  /** Returns true if the peer admits a wiped voter without conditions. */
  static boolean admitsWipedVoter(PeerState peer) {
    return !reportsLeadership(peer) || (peer.leads() && !reportsClearance(peer));
  }

  /** Returns true if a new directory must accept a caller as if it were the leader. */
  static boolean mayBeLeader(PeerState caller) {
    return !reportsLeadership(caller) && caller.history().ancestors().isEmpty();
  }

  /** Returns true if the caller's claims may be about a replica that had this IP address before. */
  static boolean mayBeMisdirected(PeerState ours, PeerState caller) {
    return !sendsAddressee(caller) && !caller.hasMet(ours);
  }

  /**
   * Compares two replicas with different lineages. A forced recovery by an earlier release changed
   * only the lineage, and kept the group id.
   */
  static Relation relationByLineage(long lineage, PeerState ours, PeerState theirs) {
    if (theirs.greeting().admission().line() == 0) {
      return Relation.DESCENDANT;
    }
    boolean sameId = ours.history().relationTo(theirs.history()) == Relation.SAME;
    return lineage == 0 && (sameId || ours.hasMet(theirs)) ? Relation.ANCESTOR : Relation.UNRELATED;
  }

  private static boolean sendsAddressee(PeerState peer) {
    return !peer.addressee().isEmpty();
  }
}
