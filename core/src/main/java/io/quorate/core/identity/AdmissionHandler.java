// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import static java.util.Objects.requireNonNull;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.group.Member;
import io.quorate.core.protocol.ReplicaStatus;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds this replica's handshakes, and tracks the peers that it has accepted. The {@link
 * Membership} serializes the calls that decide a handshake. All others never block.
 */
final class AdmissionHandler {
  private final NodeId self;
  private final MembersStore store;
  private final MovedPeers moved = new MovedPeers();

  /** The last accepted handshake of each peer. */
  private final Map<NodeId, PeerState> accepted = new ConcurrentHashMap<>();

  private final Map<NodeId, Boolean> connected = new ConcurrentHashMap<>();

  /** The new directories that have asked this leader for a record. */
  private final Map<NodeId, Candidate> candidates = new ConcurrentHashMap<>();

  private volatile Tombstone tombstone = Tombstone.NONE;
  private volatile String address = "";
  private volatile @Nullable Supplier<ReplicaStatus> status;
  private volatile long startSlot;
  private volatile long blockingChange;
  private volatile @Nullable String waitReason;
  private volatile boolean logRetired;

  private record Candidate(LocalDirectory directory, long epoch) {}

  AdmissionHandler(NodeId self, MembersStore store) {
    this.self = self;
    this.store = store;
  }

  void onStarted(Supplier<ReplicaStatus> replicaStatus) {
    status = replicaStatus;
    startSlot = status().role() == Role.RECOVERING ? Long.MAX_VALUE : status().lastSlot();
  }

  private ReplicaStatus status() {
    Supplier<ReplicaStatus> known = status;
    if (known == null) {
      throw new InvariantViolation(self + " received a handshake before it started");
    }
    return known.get();
  }

  void setAddress(String announced) {
    address = announced;
  }

  void setTombstone(Tombstone stored) {
    tombstone = stored;
  }

  /** Omits the directory's own group, whose files an operator may have restored. */
  Tombstone tombstone() {
    return tombstone.without(store.record().history().id());
  }

  void onLogRetired() {
    logRetired = true;
  }

  Member relocate(Member member) {
    return moved.relocate(member);
  }

  /** A peer's earlier start, paired with its later acknowledgements, would look like lost data. */
  PeerState stateFor(NodeId to) {
    while (true) {
      MembershipRecord known = store.record();
      ReplicaStatus now = status();
      var progress =
          new PeerState.Progress(
              startSlot, now.lastSlot(), now.commitSlot(), now.role() == Role.RECOVERING);
      var state =
          new PeerState(
              self,
              to,
              address,
              known.history(),
              known.creation(),
              known.directory(),
              known.roster(),
              known.starts(),
              withProgress(to, known.peers().get(to), now),
              progress,
              known.exclusion() != null,
              tombstone());
      if (known.equals(store.record())) {
        return state;
      }
    }
  }

  /** Adds a peer's replication progress to its record, if this replica is the leader. */
  private @Nullable PeerRecord withProgress(
      NodeId peer, @Nullable PeerRecord known, ReplicaStatus now) {
    if (known == null || now.role() != Role.LEADER) {
      return known;
    }
    long acknowledged = known.acknowledgedSlot();
    for (ReplicaStatus.Peer each : now.peers()) {
      if (each.node().equals(peer)) {
        acknowledged = Math.max(acknowledged, Math.min(each.matchSlot(), now.commitSlot()));
      }
    }
    return known.withAcknowledged(acknowledged);
  }

  /** Returns the record with the last slot that a peer has acknowledged. */
  MembershipRecord afterDisconnect(NodeId peer) {
    PeerRecord known = withProgress(peer, store.record().peers().get(peer), status());
    return known == null
        ? store.record()
        : store.record().edit(next -> next.peers.put(peer, known));
  }

  /** Updates the state in memory, after the record of a verdict was stored. */
  void onVerdict(
      PeerState theirs, AdmissionPolicy.Verdict verdict, boolean dialed, boolean compatible) {
    NodeId from = theirs.sender();
    boolean isAccepted = compatible && verdict.rejection() == null;
    if (dialed) {
      moved.onDialed(from, theirs.address());
    } else if (isAccepted) {
      moved.forget(from);
    } else if (!compatible && verdict.trusted() && isKnown(theirs) && !isConnected(from)) {
      moved.onCall(from, theirs.address());
    }
    if (isAccepted) {
      accepted.put(from, theirs);
      candidates.remove(from);
      setConnected(from, true);
      waitReason = null;
    } else if (compatible && verdict.trusted()) {
      waitReason =
          store.record().directory().hasHeldName()
              ? null
              : requireNonNull(verdict.rejection()).reason();
    }
  }

  /** An S3 replica has only the group id, so it relies on that only after its log has ended. */
  private boolean isKnown(PeerState theirs) {
    PeerRecord met = store.record().peers().get(theirs.sender());
    return store.hasFile()
        ? met != null && met.directory() == theirs.directory().id()
        : logRetired
            && theirs.history().id().isKnown()
            && theirs.history().id().equals(store.record().history().id());
  }

  /**
   * Lets the leader record a rejected directory, if an operator has asked for that. A vacant name
   * goes to the directory at the member's address.
   *
   * <p>A membership change that does not commit may need the vote of a replacement, which is then
   * admitted ahead of its record. That is safe: it votes only after it has recovered from a quorum,
   * each member of which has then dropped the old directory. No record precedes the change, and the
   * change is not committed, so any record that the log gets replaces the admission.
   *
   * @return the roster, with that admission if there is one
   */
  Roster offer(PeerState theirs, boolean dialed) {
    Roster roster = store.record().roster();
    ReplicaStatus now = status();
    NodeId name = theirs.sender();
    boolean replaces = Claim.replacesHolder(theirs, roster);
    if (!(dialed || replaces)
        || now.role() != Role.LEADER
        || !Claim.mayBeRecorded(theirs, roster)) {
      return roster;
    }
    candidates.put(name, new Candidate(theirs.directory(), now.epoch()));
    // After a restart, only the roster may show that the change was committed long ago.
    long committed = Math.max(now.commitSlot(), roster.lastChange());
    boolean isBlocked = replaces && blockingChange > committed;
    return isBlocked && roster.members().quorumHolds(voter -> !voter.equals(name))
        ? roster.with(name, theirs.directory().id(), committed + 1)
        : roster;
  }

  void setBlockingChange(long slot) {
    blockingChange = slot;
  }

  /** Returns the directory that a leader should have recorded for a peer, or 0 if it knows none. */
  long directoryToRecord(NodeId peer, long epoch) {
    Candidate candidate = candidates.get(peer);
    if (candidate != null && candidate.epoch == epoch) {
      return candidate.directory.id();
    }
    Roster roster = store.record().roster();
    PeerState state = isConnected(peer) ? accepted.get(peer) : null;
    long id = state == null ? 0 : state.directory().id();
    return roster.isUnrecordedVoter(peer) || roster.holderOf(peer) == id ? id : 0;
  }

  /** Returns true if the handshake with a peer must be repeated, because its record has changed. */
  boolean onRecordChanged(NodeId peer) {
    candidates.remove(peer);
    Roster roster = store.record().roster();
    PeerState state = accepted.get(peer);
    if (state != null
        && state.hasDirectory()
        && !roster.isUnrecordedVoter(peer)
        && roster.holderOf(peer) != state.directory().id()) {
      accepted.remove(peer);
      setConnected(peer, false);
    }
    return !isConnected(peer);
  }

  @Nullable String waitReason() {
    return waitReason;
  }

  void setWaitReason(@Nullable String reason) {
    waitReason = reason;
  }

  boolean isConnected(NodeId peer) {
    return connected.containsKey(peer);
  }

  void setConnected(NodeId peer, boolean isConnected) {
    if (!isConnected) {
      connected.remove(peer);
    } else if (!connected.containsKey(peer) && accepted.containsKey(peer)) {
      connected.put(peer, true);
    }
  }

  Map<NodeId, String> announcedAddresses() {
    Map<NodeId, String> addresses = new TreeMap<>();
    addresses.put(self, address);
    accepted.forEach((peer, state) -> {
      if (isConnected(peer)) {
        addresses.put(peer, state.address());
      }
    });
    addresses.values().removeIf(String::isEmpty);
    return addresses;
  }
}
