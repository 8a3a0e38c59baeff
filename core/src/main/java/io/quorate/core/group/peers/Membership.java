// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Greeting;
import io.quorate.core.greeting.Handshake;
import io.quorate.core.greeting.Met;
import io.quorate.core.greeting.Starts;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.group.MembershipChangeRules;
import io.quorate.core.group.peers.AddressBook.Address;
import io.quorate.core.log.Entry;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.protocol.ReplicaStatus;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Persists a replica's knowledge of its group, and checks peer handshakes against it. Each side of
 * a handshake reports the most recent startup of the other side that it knows of. A replica that
 * has no record of that startup has lost data, and is excluded from quorums until it is recovered.
 *
 * <p>This class is a thread-safe facade for {@link MembersStore}, {@link PeerTable}, {@link
 * HandshakeBuilder} and {@link AdmissionHandler}. Its synchronized methods may wait for the disk,
 * so network threads and the replica loop must use only the others. An update becomes visible after
 * it was written, or after the write has failed, because a full disk must not prevent replicas from
 * connecting.
 */
public final class Membership {
  static final String SEE_DOCS = "; see 'Lost or damaged files' in docs/operating/recovery.md";

  private final NodeId self;
  private final boolean usesRemoteRegistry;
  private final long startId;
  private final MembersStore store;
  private final PeerTable peers;
  private final HandshakeBuilder handshakes;
  private final AdmissionHandler admissions;
  private AddressBook.@Nullable Listing listing; // Guarded by this.

  private Membership(MembersStore store, NodeId self, boolean usesRemoteRegistry, long startId) {
    this.store = store;
    this.self = self;
    this.usesRemoteRegistry = usesRemoteRegistry;
    this.startId = startId;
    peers = new PeerTable(self, store);
    handshakes = new HandshakeBuilder(self, usesRemoteRegistry, store, peers);
    admissions = new AdmissionHandler(self, store, peers, handshakes);
  }

  /**
   * Returns an instance for storage without a members file. The instance persists nothing and does
   * not check for lost data.
   */
  public static Membership unknown(NodeId self, long startId) {
    return new Membership(MembersStore.withoutFile(), self, false, startId);
  }

  /**
   * Returns an instance for a backend that stores its log and member list remotely, so that losing
   * the local directory loses no data. Any peer of the same group is accepted, and the membership
   * is whatever the protocol last reported.
   */
  public static Membership registered(NodeId self, long startId) {
    return new Membership(MembersStore.withoutFile(), self, true, startId);
  }

  /**
   * Reads the members file without modifying it.
   *
   * @param members the initial members, used if the file does not exist; empty to join an existing
   *     group
   * @param startId a random id for this start
   * @throws StorageFault if the file is unreadable or invalid
   */
  public static Membership read(SmallFile file, NodeId self, List<NodeId> members, long startId) {
    return new Membership(MembersStore.read(file, members), self, false, startId);
  }

  /** Writes the members file of an initial member of a new group. */
  public static void initialize(SmallFile file, List<NodeId> members) {
    file.replace(MembershipRecord.initial(members).encode());
  }

  /**
   * Writes a new members file for a replica whose disk was lost.
   *
   * @param wallSeconds the current time, used as the new directory's creation stamp so that it is
   *     higher than that of the lost directory
   */
  public static void writeAfterLostDisk(SmallFile file, List<NodeId> members, long wallSeconds) {
    writeAfterLostDisk(file, members, wallSeconds, GroupHistory.UNKNOWN);
  }

  /** Like {@link #writeAfterLostDisk(SmallFile, List, long)}, for one history only. */
  public static void writeAfterLostDisk(
      SmallFile file, List<NodeId> members, long wallSeconds, GroupHistory history) {
    Starts none = new Starts(Math.max(1, wallSeconds), 1, List.of());
    MembershipState place = MembershipState.recovered(Configuration.ofVoters(members));
    file.replace(new MembershipRecord(place, none).with(history).encode());
  }

  /**
   * Records a forced recovery with this replica as the only member. Former members that still have
   * the old state can no longer connect.
   *
   * @param configuration the log entry that makes it the only member
   * @param lineage a random non-zero id of the recovered group, used to fence former members
   */
  public void forceSingleMember(Entry configuration, long lineage) {
    forceSingleMember(configuration, lineage, true);
  }

  /**
   * Records a forced recovery like {@link #forceSingleMember(Entry, long)}.
   *
   * @param newHistory false if the replica only completes a backend switch with the former members
   */
  public synchronized void forceSingleMember(
      Entry configuration, long lineage, boolean newHistory) {
    store.write(record().afterForcedRecovery(configuration, lineage, newHistory));
  }

  /**
   * Lifts the exclusion of a stopped replica. The history that caused it cannot exclude the replica
   * again, but a peer of the same history can.
   */
  public synchronized void readmit() {
    store.write(record().readmitted());
  }

  /**
   * Returns the error message to report when the configured members differ from the group's actual
   * members.
   */
  public static String mismatchMessage(String source, List<NodeId> group, List<NodeId> configured) {
    return MembershipChangeRules.mismatchMessage(source, group, configured);
  }

  /**
   * Returns the last committed configuration. If the member list is kept in an object store,
   * returns the configuration that the protocol last reported instead.
   */
  public Configuration configuration() {
    return view().configuration();
  }

  /**
   * Returns the members to ask about a backend switch. A replica that has missed the switch cannot
   * learn from the log that one of them has moved.
   */
  public List<Member> lastKnownMembers() {
    return withoutRetiredAddresses(configuration()).members().stream()
        .map(admissions::relocate)
        .toList();
  }

  /**
   * Compares the configuration file with the stored addresses, to detect that the whole group has
   * moved. See {@link AddressBook}.
   *
   * @param logged the configurations that are known before the log is opened, oldest first
   */
  public synchronized void setListedAddresses(
      SortedMap<NodeId, String> listed, boolean joins, List<Configuration> logged) {
    listing = new AddressBook.Listing(self, Address.of(listed), joins);
    store.stage(record().with(record().addressesFor(listing, logged, 0)));
  }

  /** Completes {@link #setListedAddresses} with the configurations in the log. */
  public synchronized void onLogOpened(List<Configuration> logged, long lastSlot) {
    if (listing != null) {
      store.stage(
          record().with(record().addressesFor(listing, logged, lastSlot + 1).list(listing)));
    }
  }

  /** Returns the addresses that members have left, as far as this directory has seen it. */
  public List<String> formerAddresses() {
    return record().addresses().former().stream().map(Address::value).toList();
  }

  /** Removes the addresses that the group has left as a whole. */
  public Configuration withoutRetiredAddresses(Configuration members) {
    return new Configuration(
        members.members().stream().map(record().addresses()::hide).toList(), members.firstEpoch());
  }

  /** Returns a member with the listed address if the group has left its logged one. */
  public Member withUsableAddress(Member member) {
    return record().addresses().resolve(member);
  }

  /** Call this before {@link #onCommitted} for a configuration entry, but not for a snapshot. */
  public synchronized void onChangeApplied(long slot, Configuration members) {
    if (slot > configurationSlot()) {
      store.stage(record().with(record().addresses().afterChange(slot, configuration(), members)));
    }
  }

  /** Records that the group has switched its backend, so that its snapshots list the members. */
  public void markSwitched() {
    handshakes.markSwitched();
  }

  /** Records that the object store has shown a backend switch that this replica missed. */
  public void onLogRetired() {
    admissions.onLogRetired();
  }

  /** Returns the {@link #configuration} with its slot. */
  public GroupView view() {
    MembershipState state = record().memberState();
    Configuration latest = handshakes.latestConfiguration();
    return new GroupView(
        state.slot(), usesRemoteRegistry && latest != null ? latest : state.committed());
  }

  /** Returns the slot of the last committed membership change, or 0 if there has been none. */
  public long configurationSlot() {
    return record().memberState().slot();
  }

  /**
   * Returns true if this replica is a member, and false if it is waiting to be added or was
   * removed.
   */
  public boolean isMember() {
    return !store.hasFile() || record().memberState().isMember();
  }

  /** Returns true if this replica has learned that it was removed from the group. */
  public boolean isRemoved() {
    return record().memberState().isRemoved();
  }

  /**
   * Returns true if this replica lost its disk and no peer has confirmed its membership since.
   * Until a peer does so, the replica cannot tell whether it was removed from the group.
   */
  public boolean isMembershipUnconfirmed() {
    return record().memberState().isJoinSlotUnknown();
  }

  /** Records the latest configuration in the log, committed or not. */
  public void setLatestConfiguration(Configuration latest) {
    handshakes.setLatestConfiguration(latest);
  }

  /**
   * Records a committed configuration. May block on disk I/O.
   *
   * @return true if the membership changed
   */
  public synchronized boolean onCommitted(long slot, Configuration members) {
    if (slot <= record().memberState().slot()
        || members.equals(record().memberState().committed())) {
      return false;
    }
    configuration().members().stream()
        .filter(member -> !members.has(member.node()))
        .forEach(removed -> peers.setConnected(removed.node(), false));
    store.persist(record().with(record().memberState().afterChange(self, slot, members)));
    return true;
  }

  /**
   * Records which directories held the members' names at an applied slot. May block on disk I/O.
   */
  public synchronized void onDirectoriesApplied(
      long appliedSlot, Map<NodeId, MemberDirectory> directories) {
    // If an operator has deleted the file, the snapshot at startup may be older than what it
    // recorded.
    if (!store.hasFile() || (isNew() && !handshakes.isStarted())) {
      return;
    }
    if (appliedSlot < configurationSlot()) {
      return; // A replay must not bring back the records of removed members.
    }
    MembershipRecord changed = record();
    for (Map.Entry<NodeId, MemberDirectory> each : directories.entrySet()) {
      NodeId name = each.getKey();
      MemberDirectory recorded = each.getValue();
      if (!name.equals(self)) {
        changed = changed.with(name, changed.peer(name).afterApplied(appliedSlot, recorded));
      } else if (recorded.id() == record().directory().id()) {
        changed =
            changed.with(record().directory().as(LocalDirectory.Status.RECORDED, recorded.slot()));
      } else if (!isNew() && record().starts().generation() == 0 && isOnlyVoter(configuration())) {
        // No peer can stop a replica that is a quorum by itself.
        changed = changed.with(record().directory().displaced());
      }
    }
    store.persist(changed);
  }

  /**
   * Returns the directory of this replica or of a connected peer. Returns null if there is none, or
   * if the log has given the name to another directory since the handshake.
   */
  public @Nullable MemberDirectory admittedDirectory(NodeId node) {
    return peers.admittedDirectory(node);
  }

  /**
   * Returns the accepted peers whose name has passed to another directory, and forgets their
   * handshakes.
   */
  public synchronized List<NodeId> dropDisplacedPeers() {
    return peers.dropDisplacedPeers();
  }

  /** Returns the feature level that this replica or a connected peer allows, or 0. */
  public int featureLevelOf(NodeId node) {
    return handshakes.featureLevelOf(node);
  }

  /**
   * Returns true if d022432b or an earlier release has run this directory, and 93c39806, which
   * defines {@code RocksState.digest()} differently, has not run it since.
   */
  public boolean hasHistoryDigests() {
    return store.hasHistoryDigests();
  }

  /** Like {@link #hasHistoryDigests()}, for the content of a members file. */
  public static boolean hasHistoryDigests(byte[] file) {
    return MembersFileCodec.hasHistoryDigests(file);
  }

  /** Sets the highest feature level that this replica allows the leader to activate. */
  public synchronized void announceFeatureLevel(int allowed) {
    handshakes.announceFeatureLevel(allowed);
  }

  /** Rejects the peers that cannot read the active feature level from now on. */
  public synchronized void requireFeatureLevel(int active) {
    handshakes.requireFeatureLevel(active);
  }

  /** Sets the address that this replica announces to its peers. */
  public synchronized void setAddress(String announced) {
    handshakes.setAddress(announced);
  }

  /** Sets the monotonic clock that times the handshakes after a lost disk. */
  public synchronized void setClock(LongSupplier nanos) {
    admissions.setClock(nanos);
  }

  /** Returns the addresses that this replica and its connected peers announce. */
  public Map<NodeId, String> announcedAddresses() {
    return peers.announcedAddresses(handshakes.address());
  }

  /** Records that an accepted peer has sent a message or has disconnected. */
  public void setConnected(NodeId peer, boolean isConnected) {
    peers.setConnected(peer, isConnected);
  }

  /** Returns the group's history, as far as this replica knows it. */
  public GroupHistory history() {
    return record().history();
  }

  /** Returns true if a configuration's only voter is an earlier holder of this replica's name. */
  public boolean isEarlierHolderOnlyVoter(Configuration latest, long lastLogSlot) {
    return (record().isCatchingUp(lastLogSlot) || record().directory().isDisplaced())
        && isOnlyVoter(latest);
  }

  private boolean isOnlyVoter(Configuration members) {
    return members.voters().equals(List.of(self));
  }

  /** Returns the id of each peer's last recorded startup. */
  public SortedMap<NodeId, Long> peerStarts() {
    return record().peerStarts();
  }

  /** Returns true if this directory replaces a lost disk and has not chosen a history yet. */
  public boolean isChoosingHistory() {
    MembershipRecord known = record();
    return known.directory().isWaiting()
        && known.memberState().isJoinSlotUnknown()
        && !known.identity().isKnown();
  }

  /**
   * Returns true if recent handshakes let the replacement of a lost disk join a history that runs
   * another backend.
   *
   * @param needsLeader false for an object store, with which any replica can become the leader
   */
  public synchronized boolean isWitnessed(GroupHistory history, boolean needsLeader) {
    return admissions.isWitnessed(history, needsLeader);
  }

  HandshakeBuilder handshakes() {
    return handshakes;
  }

  long directoryId() {
    return record().directory().id();
  }

  /** Returns the random id of this startup. */
  public long startId() {
    return startId;
  }

  /** Returns the group id known to this replica. */
  public GroupIdentity identity() {
    return record().identity();
  }

  /**
   * Returns the group id to propose if the log does not contain one yet. This is the locally stored
   * id if there is one, and a random id otherwise.
   */
  public GroupIdentity proposedIdentity() {
    return identity().isKnown() ? identity() : GroupIdentity.of(startId);
  }

  /** Stores the group id that the log has committed. May block on disk I/O. */
  public void storeGroupId(GroupIdentity committed) {
    storeHistory(GroupHistory.of(committed));
  }

  /**
   * Stores a history that the log has committed, unless a descendant is stored. May block on disk
   * I/O.
   */
  public synchronized void storeHistory(GroupHistory committed) {
    GroupHistory.Relation relation = committed.relationTo(history());
    if (relation == GroupHistory.Relation.SAME
        ? committed.ancestors().size() > history().ancestors().size()
        : relation != GroupHistory.Relation.ANCESTOR) {
      store.persist(record().with(committed));
    }
  }

  /**
   * Returns true if there was no members file, because the replica is new or was upgraded from a
   * release without one.
   */
  public boolean isNew() {
    return store.isNew();
  }

  /** Returns why this replica is excluded from the group, or null if it is not. */
  public @Nullable String exclusionReason() {
    Exclusion exclusion = exclusion();
    return exclusion == null ? null : exclusion.message();
  }

  /** Returns this replica's exclusion, or null if it is not excluded. */
  public @Nullable Exclusion exclusion() {
    return record().exclusion();
  }

  /** Returns why the group does not accept this directory under its name yet, or null. */
  public @Nullable String waitReason() {
    return admissions.waitReason();
  }

  /**
   * Persists this startup in the start history. Must be called before the replica connects to any
   * peer.
   *
   * @param replicaStatus supplies the replica's recent status
   * @throws StorageFault if the write fails and no earlier start is recorded
   */
  public synchronized void recordStartup(Supplier<ReplicaStatus> replicaStatus) {
    handshakes.onStarted(replicaStatus);
    store.recordStartup(startId);
  }

  /**
   * Returns true if this replica has recorded the other replica's latest startup. Visible for
   * testing.
   */
  public boolean hasRecordedStartupOf(Membership other) {
    Met known = record().peer(other.self).met();
    return known != null && known.last().id() == other.startId;
  }

  /** Returns the handshake to send to a peer. */
  public Handshake handshake(NodeId to) {
    return handshakes.consistentStateFor(to).encode();
  }

  /** Returns the handshake without its extension. */
  public Greeting handshakeFor(NodeId to) {
    return handshakes.consistentStateFor(to).greeting();
  }

  /**
   * Calls {@link #admit} for a handshake without an extension, from a peer that this replica
   * dialed.
   */
  public @Nullable String onOutboundHandshake(NodeId from, Greeting theirs) {
    return admit(from, new Handshake(theirs), true, true);
  }

  /**
   * Calls {@link #admit} for a handshake without an extension, from a peer that dialed this
   * replica.
   */
  public @Nullable String onInboundHandshake(NodeId from, Greeting theirs) {
    return admit(from, new Handshake(theirs), false, true);
  }

  /**
   * Checks a peer's handshake, which may {@linkplain #exclusion exclude} this replica. See {@link
   * io.quorate.core.port.Transport.Listener#admit} for the parameters and the result.
   */
  public synchronized @Nullable String admit(
      NodeId from, Handshake handshake, boolean dialed, boolean compatible) {
    return admissions.admit(from, handshake, dialed, compatible);
  }

  /** Persists the last slot that a peer acknowledged, after its connection has ended. */
  public synchronized void onDisconnect(NodeId from) {
    Met known = handshakes.withProgress(from, record().peer(from).met());
    if (known != null) {
      store.persist(record().with(from, record().peer(from).with(known)));
    }
  }

  private MembershipRecord record() {
    return store.record();
  }
}
