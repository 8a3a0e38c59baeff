// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.greeting.Admission;
import io.quorate.core.greeting.Greeting;
import io.quorate.core.greeting.Met;
import io.quorate.core.greeting.Starts;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.Member;
import io.quorate.core.protocol.ReplicaStatus;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds this replica's side of a handshake. It never blocks, because network threads call it. */
final class HandshakeBuilder {
  private static final int READABLE_FEATURE_LEVEL = 1;
  private static final Admission REGISTERED = new Admission(0, Admission.Word.UNDECIDED, 0);

  private final NodeId self;
  private final boolean usesRemoteRegistry;
  private final MembersStore store;
  private final PeerTable peers;

  /** See {@link PeerState#clearedBy}. */
  private volatile List<NodeId> clearedBy = List.of();

  private volatile PeerState.FeatureLevels levels =
      new PeerState.FeatureLevels(READABLE_FEATURE_LEVEL, 0, 0);
  private volatile Tombstone tombstone = Tombstone.NONE;
  private volatile boolean switched;
  private volatile String address = "";
  private volatile @Nullable Supplier<ReplicaStatus> status;
  private volatile @Nullable Configuration latestConfiguration;
  private volatile long lastSlot;

  HandshakeBuilder(NodeId self, boolean usesRemoteRegistry, MembersStore store, PeerTable peers) {
    this.self = self;
    this.usesRemoteRegistry = usesRemoteRegistry;
    this.store = store;
    this.peers = peers;
  }

  void onStarted(Supplier<ReplicaStatus> replicaStatus) {
    status = replicaStatus;
    // A recovering replica reports Long.MAX_VALUE so that peers skip the check for lost entries. It
    // already knows that its log may be incomplete.
    lastSlot = isRecovering() ? Long.MAX_VALUE : replicaStatus.get().lastSlot();
  }

  boolean isStarted() {
    return status != null;
  }

  /** See {@link MembershipRecord#isCatchingUp}. */
  boolean isCatchingUp() {
    return isStarted()
        && !isRecovering()
        && store.record().isCatchingUp(replicaStatus().lastSlot());
  }

  String address() {
    return address;
  }

  @Nullable Configuration latestConfiguration() {
    return latestConfiguration;
  }

  void setTombstone(Tombstone stored) {
    tombstone = stored;
  }

  Tombstone tombstone() {
    return tombstone.without(store.record());
  }

  void setClearedBy(List<NodeId> names) {
    clearedBy = names;
  }

  void announceFeatureLevel(int allowed) {
    levels = new PeerState.FeatureLevels(levels.readable(), allowed, levels.active());
  }

  void requireFeatureLevel(int active) {
    levels = new PeerState.FeatureLevels(levels.readable(), levels.allowed(), active);
  }

  int featureLevelOf(NodeId node) {
    PeerState peer = peers.connectedState(node);
    return node.equals(self) ? levels.allowed() : peer == null ? 0 : peer.levels().allowed();
  }

  void setAddress(String announced) {
    address = announced;
  }

  void markSwitched() {
    switched = true;
  }

  void setLatestConfiguration(Configuration latest) {
    latestConfiguration = latest;
  }

  /** A peer's earlier start, paired with its later acknowledgements, would look like lost data. */
  PeerState consistentStateFor(NodeId to) {
    while (true) {
      MembershipRecord known = store.record();
      PeerState state = stateFor(to, known, latestConfiguration);
      if (known.equals(store.record())) {
        return state;
      }
    }
  }

  /** Takes the record and the configuration as arguments, because both can change meanwhile. */
  PeerState stateFor(NodeId to, MembershipRecord known, @Nullable Configuration logged) {
    Greeting greeting = greetingFor(to, known, logged);
    MembershipState state = known.memberState();
    Configuration latest = Objects.requireNonNullElse(logged, state.committed());
    Member registered = usesRemoteRegistry ? latest.member(to) : null;
    Member skipped =
        switched && latest.isVoter(to) && known.peer(to).equals(PeerRecord.NONE)
            ? latest.member(to)
            : null;
    return new PeerState(
        greeting,
        known.history(),
        known.directory(),
        address,
        registered == null
            ? known.peer(to).with(greeting.receiver())
            : new PeerRecord(MemberDirectory.UNKNOWN, null, registered.address()),
        levels,
        status != null && replicaStatus().role() == Role.LEADER,
        known.exclusion() != null,
        !state.isConfirmed()
            || (known.directory().status() == LocalDirectory.Status.ADMITTED
                && state.slot() < known.directory().slot())
            || known.mayHaveMissedHolder(self, to, latest),
        to.value(),
        clearedBy,
        switched ? List.of() : known.initialVoters(latest),
        status == null ? 0 : replicaStatus().commitSlot(),
        known.addresses().retired(),
        known.addresses().retired().sinceSlot() == 0
            ? List.of()
            : AddressBook.Address.of(peers.announcedAddresses("")),
        skipped == null ? "" : known.addresses().hide(skipped).address(),
        tombstone());
  }

  private Greeting greetingFor(NodeId to, MembershipRecord known, @Nullable Configuration logged) {
    if (!store.hasFile() || known.starts().isEmpty()) {
      Admission admission = usesRemoteRegistry ? REGISTERED : Admission.UNTOLD;
      return new Greeting(Starts.NONE, false, 0, null, admission, known.identity());
    }
    Admission admission = known.memberState().admissionFor(to, logged);
    Met receiver = withProgress(to, known.peer(to).met());
    return new Greeting(
        known.starts(), isRecovering(), lastSlot, receiver, admission, known.identity());
  }

  /** Adds a peer's replication progress to its record, if this replica is the leader. */
  @Nullable Met withProgress(NodeId peer, @Nullable Met known) {
    ReplicaStatus replicaStatus = replicaStatus();
    if (known == null || replicaStatus.role() != Role.LEADER) {
      return known;
    }
    long acknowledged = known.acknowledgedSlot();
    for (ReplicaStatus.Peer each : replicaStatus.peers()) {
      if (each.node().equals(peer)) {
        acknowledged =
            Math.max(acknowledged, Math.min(each.matchSlot(), replicaStatus.commitSlot()));
      }
    }
    return new Met(known.last(), acknowledged);
  }

  boolean isRecovering() {
    return replicaStatus().role() == Role.RECOVERING;
  }

  private ReplicaStatus replicaStatus() {
    Supplier<ReplicaStatus> known = status;
    if (known == null) {
      throw new InvariantViolation(self + " received a handshake before it started");
    }
    return known.get();
  }
}
