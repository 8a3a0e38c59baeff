// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Handshake;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.Member;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the handshakes of peers to the {@link AdmissionPolicy}, and carries out its verdicts. The
 * {@link Membership} serializes the calls that decide or record a handshake.
 */
final class AdmissionHandler {
  private final NodeId self;
  private final MembersStore store;
  private final PeerTable peers;
  private final HandshakeBuilder handshakes;
  private final MovedPeers moved = new MovedPeers();
  private final HistoryWitnesses witnesses = new HistoryWitnesses();
  private LongSupplier monotonicNanos = () -> 0;
  private volatile @Nullable String waitReason;
  private volatile boolean logRetired;

  AdmissionHandler(NodeId self, MembersStore store, PeerTable peers, HandshakeBuilder handshakes) {
    this.self = self;
    this.store = store;
    this.peers = peers;
    this.handshakes = handshakes;
  }

  Member relocate(Member member) {
    return moved.relocate(member);
  }

  void setClock(LongSupplier nanos) {
    monotonicNanos = nanos;
  }

  void onLogRetired() {
    logRetired = true;
  }

  boolean isWitnessed(GroupHistory history, boolean needsLeader) {
    return witnesses.confirms(history, needsLeader, monotonicNanos.getAsLong());
  }

  @Nullable String waitReason() {
    if (waitReason == null
        && store.record().directory().isDisplaced()
        && store.record().memberState().committed().voters().equals(List.of(self))) {
      return "the data directory is empty or outdated: the group's only voter had another one."
          + " Mount the right disk. If it is lost, restore a backup or run"
          + " 'quorate recover --force-members'";
    }
    // A follower without records accepts a recovering replica that the leader may reject forever.
    String reason = waitReason;
    return reason != null && (!peers.isAnyConnected() || handshakes.isRecovering()) ? reason : null;
  }

  @Nullable String admit(NodeId from, Handshake handshake, boolean dialed, boolean compatible) {
    if (store.record().exclusion() != null) {
      return exclusionMessage();
    }
    PeerState theirs;
    try {
      theirs = PeerState.decode(handshake);
    } catch (IllegalArgumentException e) {
      return from + " sent an invalid handshake: " + e.getMessage();
    }
    if (store.record().directory().isWaiting()
        && !handshakes.tombstone().contains(theirs)
        && (dialed || theirs.isAddressedTo(self))) {
      witnesses.record(from, theirs, dialed, monotonicNanos.getAsLong());
    }
    boolean catchingUp = handshakes.isCatchingUp();
    Configuration logged = handshakes.latestConfiguration();
    Configuration latest =
        Objects.requireNonNullElse(logged, store.record().memberState().committed());
    PeerState ours = handshakes.stateFor(from, store.record(), logged);
    if (!ours.isWipedVoter()) {
      handshakes.setClearedBy(List.of());
    } else if (compatible && theirs.isAddressedTo(self) && theirs.clears(ours)) {
      SortedSet<NodeId> more = new TreeSet<>(ours.clearedBy());
      more.add(from);
      handshakes.setClearedBy(List.copyOf(more));
    }
    var policy =
        new AdmissionPolicy(
            self, store.record(), latest, ours, from, theirs, dialed, catchingUp, witnesses);
    AdmissionPolicy.Verdict verdict = compatible ? policy.decide() : policy.decideIncompatible();
    if (dialed) {
      moved.onDialed(from, theirs.address());
    } else if (verdict instanceof AdmissionPolicy.Accepted) {
      moved.forget(from);
    } else if (verdict == null && policy.isRecordedPeer(logRetired) && !peers.isConnected(from)) {
      moved.onCall(from, theirs.address());
    }
    if (verdict == null) {
      if (ours.hasMet(theirs)) { // This replica may take its next members from the peer's snapshot.
        store.persist(store.record().withRetiredAddressesOf(theirs));
      }
      // A removed machine may be connected under this name. The log would displace it, but this
      // replica may get no log without the successor.
      MemberDirectory claimed = theirs.asMember();
      if (policy.isLaterHolder() && peers.isDisplacedBy(from, claimed)) {
        store.persist(
            store
                .record()
                .with(from, store.record().peer(from).afterApplied(claimed.slot(), claimed)));
      }
      return null;
    }
    return carryOut(verdict, from, theirs);
  }

  private @Nullable String carryOut(
      AdmissionPolicy.Verdict verdict, NodeId from, PeerState theirs) {
    return switch (verdict) {
      case AdmissionPolicy.Rejected rejected -> rejected.reason();
      case AdmissionPolicy.Waiting waiting -> {
        store.persist(waiting.record());
        waitReason = waiting.reason();
        yield self + " is waiting: " + waiting.reason();
      }
      case AdmissionPolicy.Excluded excluded -> {
        store.persist(excluded.record());
        yield exclusionMessage();
      }
      case AdmissionPolicy.Accepted admitted -> {
        store.persist(admitted.record());
        peers.accept(from, theirs);
        waitReason = null;
        yield null;
      }
    };
  }

  private String exclusionMessage() {
    return self
        + " is excluded from its group: "
        + Objects.requireNonNull(store.record().exclusion()).message();
  }
}
