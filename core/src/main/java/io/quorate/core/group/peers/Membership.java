// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.greeting.Admission;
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
import io.quorate.core.log.Entry;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.protocol.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Persists a replica's knowledge of its group, and checks peer handshakes against it. Each side of
 * a handshake reports the most recent startup of the other side that it knows of. A replica that
 * has no record of that startup has lost data, and is excluded from quorums until it is recovered.
 *
 * <p>This class is thread-safe. Its synchronized methods may wait for the disk, so network threads
 * and the replica loop must use only the others. An update becomes visible after it was written, or
 * after the write has failed, because a full disk must not prevent replicas from connecting.
 */
public final class Membership {
  static final String SEE_DOCS = "; see 'Lost or damaged files' in docs/operating/recovery.md";

  private static final int READABLE_FEATURE_LEVEL = 1;
  private static final Admission REGISTERED = new Admission(0, Admission.Word.UNDECIDED, 0);

  private final @Nullable SmallFile file;
  private final NodeId self;
  private final boolean isNew;
  private final boolean usesRemoteRegistry;
  private final long startId;
  private volatile MembershipRecord record;

  /** The last accepted handshake of each peer. */
  private final Map<NodeId, PeerState> accepted = new ConcurrentHashMap<>();

  private final Map<NodeId, Boolean> connected = new ConcurrentHashMap<>();
  private final MovedPeers moved = new MovedPeers();
  private final HistoryWitnesses witnesses = new HistoryWitnesses();

  /** See {@link PeerState#clearedBy}. */
  private volatile List<NodeId> clearedBy = List.of();

  private volatile PeerState.FeatureLevels levels =
      new PeerState.FeatureLevels(READABLE_FEATURE_LEVEL, 0, 0);
  private volatile @Nullable String waitReason;
  private volatile boolean levelZeroPeer;
  private volatile boolean logRetired;
  private volatile boolean switched;
  private boolean historyDigests;
  private volatile String address = "";
  private LongSupplier monotonicNanos = () -> 0;
  private volatile @Nullable Supplier<ReplicaStatus> status;
  private volatile @Nullable Configuration latestConfiguration;
  private volatile long lastSlot;

  private Membership(
      @Nullable SmallFile file,
      NodeId self,
      boolean isNew,
      boolean usesRemoteRegistry,
      long startId,
      MembershipRecord record) {
    this.usesRemoteRegistry = usesRemoteRegistry;
    this.startId = startId;
    this.file = file;
    this.self = self;
    this.isNew = isNew;
    this.record = record;
  }

  /**
   * Returns an instance for storage without a members file. The instance persists nothing and does
   * not check for lost data.
   */
  public static Membership unknown(NodeId self, long startId) {
    return withoutFile(self, false, startId);
  }

  /**
   * Returns an instance for a backend that stores its log and member list remotely, so that losing
   * the local directory loses no data. Any peer of the same group is accepted, and the membership
   * is whatever the protocol last reported.
   */
  public static Membership registered(NodeId self, long startId) {
    return withoutFile(self, true, startId);
  }

  private static Membership withoutFile(NodeId self, boolean usesRemoteRegistry, long startId) {
    return new Membership(
        null,
        self,
        false,
        usesRemoteRegistry,
        startId,
        new MembershipRecord(MembershipState.initial(Configuration.UNKNOWN), Starts.NONE));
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
    byte @Nullable [] bytes = file.read();
    if (bytes == null) {
      return new Membership(
          file,
          self,
          true,
          false,
          startId,
          new MembershipRecord(initialState(members), Starts.NONE));
    }
    MembershipRecord found;
    try {
      found = MembersFileCodec.decode(bytes);
    } catch (RuntimeException e) {
      throw new StorageFault(
          "cannot read the members file: "
              + e.getMessage()
              + ". The replica cannot start safely without it. Move the data directory aside"
              + " and run 'quorate recover --lost-disk'"
              + SEE_DOCS,
          e);
    }
    var membership = new Membership(file, self, false, false, startId, found);
    membership.historyDigests = MembersFileCodec.hasHistoryDigests(bytes);
    return membership;
  }

  /** Writes the members file of an initial member of a new group. */
  public static void initialize(SmallFile file, List<NodeId> members) {
    file.replace(new MembershipRecord(initialState(members), Starts.NONE).encode());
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
    Configuration only = Configuration.decode(configuration.body());
    MembershipRecord changed =
        record
            .with(record.memberState().afterForcedRecovery(configuration.slot(), only, lineage))
            .withoutPeers();
    // Neither the rest of the log nor an admission will ever arrive.
    if (isCatchingUp(configuration.slot()) || record.directory().isWaiting()) {
      changed =
          changed.with(
              new LocalDirectory(
                  record.directory().id(), LocalDirectory.Status.ADMITTED, configuration.slot()));
    }
    if (newHistory && identity().isKnown()) {
      changed =
          changed.with(
              history().child(GroupIdentity.of(identity().value() ^ Long.reverse(lineage))));
    }
    write(changed);
  }

  /**
   * Lifts the exclusion of a stopped replica. The history that caused it cannot exclude the replica
   * again, but a peer of the same history can.
   */
  public synchronized void readmit() {
    write(record.readmitted());
  }

  private void write(MembershipRecord changed) {
    if (file != null) {
      file.replace(MembersFileCodec.encode(changed, historyDigests));
    }
    record = changed;
  }

  private static MembershipState initialState(List<NodeId> members) {
    return MembershipState.initial(Configuration.ofVoters(members));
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
    return configuration().members().stream().map(moved::relocate).toList();
  }

  /** Records that the group has switched its backend, so that its snapshots list the members. */
  public void markSwitched() {
    switched = true;
  }

  /** Records that the object store has shown a backend switch that this replica missed. */
  public void onLogRetired() {
    logRetired = true;
  }

  /** Returns the {@link #configuration} with its slot. */
  public GroupView view() {
    MembershipState state = record.memberState();
    Configuration latest = latestConfiguration;
    return new GroupView(
        state.slot(), usesRemoteRegistry && latest != null ? latest : state.committed());
  }

  /** Returns the slot of the last committed membership change, or 0 if there has been none. */
  public long configurationSlot() {
    return record.memberState().slot();
  }

  /**
   * Returns true if this replica is a member, and false if it is waiting to be added or was
   * removed.
   */
  public boolean isMember() {
    return file == null || record.memberState().isMember();
  }

  /** Returns true if this replica has learned that it was removed from the group. */
  public boolean isRemoved() {
    return record.memberState().isRemoved();
  }

  /**
   * Returns true if this replica lost its disk and no peer has confirmed its membership since.
   * Until a peer does so, the replica cannot tell whether it was removed from the group.
   */
  public boolean isMembershipUnconfirmed() {
    return record.memberState().isJoinSlotUnknown();
  }

  /**
   * Returns the members that, according to their last handshake, run a release that does not
   * support membership changes.
   */
  public List<NodeId> legacyMembers() {
    return configuration().members().stream().map(Member::node).filter(this::isLegacy).toList();
  }

  private boolean isLegacy(NodeId peer) {
    PeerState state = accepted.get(peer);
    return file != null
        && state != null
        && state.greeting().admission().word() == Admission.Word.UNTOLD;
  }

  /** Records the latest configuration in the log, committed or not. */
  public void setLatestConfiguration(Configuration latest) {
    latestConfiguration = latest;
  }

  /**
   * Records a committed configuration. May block on disk I/O.
   *
   * @return true if the membership changed
   */
  public synchronized boolean onCommitted(long slot, Configuration members) {
    if (slot <= record.memberState().slot() || members.equals(record.memberState().committed())) {
      return false;
    }
    List.copyOf(connected.keySet()).stream()
        .filter(peer -> configuration().has(peer) && !members.has(peer))
        .forEach(connected::remove);
    persist(record.with(record.memberState().afterChange(self, slot, members)));
    return true;
  }

  /**
   * Records which directories held the members' names at an applied slot. May block on disk I/O.
   */
  public synchronized void onDirectoriesApplied(
      long appliedSlot, Map<NodeId, MemberDirectory> directories) {
    // If an operator has deleted the file, the snapshot at startup may be older than what it
    // recorded.
    if (file == null || (isNew && status == null)) {
      return;
    }
    if (appliedSlot < configurationSlot()) {
      return; // A replay must not bring back the records of removed members.
    }
    MembershipRecord changed = record;
    for (Map.Entry<NodeId, MemberDirectory> each : directories.entrySet()) {
      NodeId name = each.getKey();
      MemberDirectory recorded = each.getValue();
      if (!name.equals(self)) {
        changed = changed.with(name, changed.peer(name).afterApplied(appliedSlot, recorded));
      } else if (recorded.id() == record.directory().id()) {
        changed =
            changed.with(record.directory().as(LocalDirectory.Status.RECORDED, recorded.slot()));
      } else if (!isNew && record.starts().generation() == 0 && isOnlyVoter(configuration())) {
        // No peer can stop a replica that is a quorum by itself.
        changed = changed.with(record.directory().displaced());
      }
    }
    persist(changed);
  }

  /**
   * Returns the directory of this replica or of a connected peer. Returns null if there is none, or
   * if the log has given the name to another directory since the handshake.
   */
  public @Nullable MemberDirectory admittedDirectory(NodeId node) {
    MembershipRecord known = record;
    if (node.equals(self)) {
      LocalDirectory own = known.directory();
      return own.id() == 0
          ? null
          : new MemberDirectory(own.id(), known.starts().generation(), own.slot());
    }
    PeerState peer = connected.containsKey(node) ? accepted.get(node) : null;
    // A removed peer has no record, but its last message may have marked it as connected.
    if (peer == null || peer.directory().id() == 0 || known.peer(node).equals(PeerRecord.NONE)) {
      return null;
    }
    return holdsName(peer, known.peer(node).directory()) ? peer.asMember() : null;
  }

  private static boolean holdsName(PeerState peer, MemberDirectory held) {
    return !held.isKnown()
        || held.id() == peer.directory().id()
        || DataLossDetector.replacesLostDisk(peer, held);
  }

  /**
   * Returns the accepted peers whose name has passed to another directory, and forgets their
   * handshakes.
   */
  public synchronized List<NodeId> dropDisplacedPeers() {
    List<NodeId> displaced = new ArrayList<>();
    record
        .peers()
        .forEach((name, known) -> {
          PeerState peer = accepted.get(name);
          // A peer without a members file would be accepted again at once.
          if (peer != null
              && !peer.greeting().starts().isEmpty()
              && !holdsName(peer, known.directory())) {
            displaced.add(name);
          }
        });
    displaced.forEach(accepted::remove);
    return displaced;
  }

  /** Returns the feature level that this replica or a connected peer allows, or 0. */
  public int featureLevelOf(NodeId node) {
    PeerState peer = connected.containsKey(node) ? accepted.get(node) : null;
    return node.equals(self) ? levels.allowed() : peer == null ? 0 : peer.levels().allowed();
  }

  /** Returns true if a peer's last handshake came from d022432b or earlier. */
  public boolean hasLevelZeroPeer() {
    return levelZeroPeer;
  }

  /**
   * Returns true if d022432b or an earlier release has run this directory, and 93c39806, which
   * defines {@code RocksState.digest()} differently, has not run it since.
   */
  public boolean hasHistoryDigests() {
    return historyDigests;
  }

  /** Like {@link #hasHistoryDigests()}, for the content of a members file. */
  public static boolean hasHistoryDigests(byte[] file) {
    return MembersFileCodec.hasHistoryDigests(file);
  }

  /** Sets the highest feature level that this replica allows the leader to activate. */
  public synchronized void announceFeatureLevel(int allowed) {
    levels = new PeerState.FeatureLevels(levels.readable(), allowed, levels.active());
  }

  /** Rejects the peers that cannot read the active feature level from now on. */
  public synchronized void requireFeatureLevel(int active) {
    levels = new PeerState.FeatureLevels(levels.readable(), levels.allowed(), active);
  }

  /** Sets the address that this replica announces to its peers. */
  public synchronized void setAddress(String announced) {
    address = announced;
  }

  /** Sets the monotonic clock that times the handshakes after a lost disk. */
  public synchronized void setClock(LongSupplier nanos) {
    monotonicNanos = nanos;
  }

  /** Returns the addresses that this replica and its connected peers announce. */
  public Map<NodeId, String> announcedAddresses() {
    Map<NodeId, String> addresses = new TreeMap<>();
    addresses.put(self, address);
    accepted.forEach((peer, state) -> {
      if (connected.containsKey(peer)) {
        addresses.put(peer, state.address());
      }
    });
    addresses.values().removeIf(String::isEmpty);
    return addresses;
  }

  /** Records that an accepted peer has sent a message or has disconnected. */
  public void setConnected(NodeId peer, boolean isConnected) {
    if (!isConnected) {
      connected.remove(peer);
    } else if (!connected.containsKey(peer)) {
      connected.put(peer, true);
    }
  }

  /** Returns the group's history, as far as this replica knows it. */
  public GroupHistory history() {
    return record.history();
  }

  /**
   * Returns true if a log that ends at the given slot does not yet reach the point at which this
   * directory joined. Its configurations may then list an earlier holder of this replica's name.
   */
  boolean isCatchingUp(long lastLogSlot) {
    MembershipRecord known = record;
    return known.starts().generation() == 0
        && known.directory().status() == LocalDirectory.Status.ADMITTED
        && lastLogSlot < known.directory().slot();
  }

  /** Returns true if a configuration's only voter is an earlier holder of this replica's name. */
  public boolean isEarlierHolderOnlyVoter(Configuration latest, long lastLogSlot) {
    return (isCatchingUp(lastLogSlot) || record.directory().isDisplaced()) && isOnlyVoter(latest);
  }

  private boolean isOnlyVoter(Configuration members) {
    return members.voters().equals(List.of(self));
  }

  /** Returns the id of each peer's last recorded startup. */
  public SortedMap<NodeId, Long> peerStarts() {
    return record.peerStarts();
  }

  /** Returns true if this directory replaces a lost disk and has not chosen a history yet. */
  public boolean isChoosingHistory() {
    MembershipRecord known = record;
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
    return witnesses.confirms(history, needsLeader, monotonicNanos.getAsLong());
  }

  /** Returns the random id of this startup. */
  public long startId() {
    return startId;
  }

  /** Returns the group id known to this replica. */
  public GroupIdentity identity() {
    return record.identity();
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
      persist(record.with(committed));
    }
  }

  /**
   * Returns true if there was no members file, because the replica is new or was upgraded from a
   * release without one.
   */
  public boolean isNew() {
    return isNew;
  }

  /** Returns why this replica is excluded from the group, or null if it is not. */
  public @Nullable String exclusionReason() {
    Exclusion exclusion = exclusion();
    return exclusion == null ? null : exclusion.message();
  }

  /** Returns this replica's exclusion, or null if it is not excluded. */
  public @Nullable Exclusion exclusion() {
    return record.exclusion();
  }

  /** Returns why no peer accepts this directory under its name yet, or null. */
  public @Nullable String waitReason() {
    if (waitReason == null
        && record.directory().isDisplaced()
        && isOnlyVoter(record.memberState().committed())) {
      return "the data directory is empty or outdated: the group's only voter had another one."
          + " Mount the right disk. If it is lost, restore a backup or run"
          + " 'quorate recover --force-members'";
    }
    return connected.isEmpty() ? waitReason : null;
  }

  /**
   * Persists this startup in the start history. Must be called before the replica connects to any
   * peer.
   *
   * @param replicaStatus supplies the replica's recent status
   * @throws StorageFault if the write fails and no earlier start is recorded
   */
  public synchronized void recordStartup(Supplier<ReplicaStatus> replicaStatus) {
    status = replicaStatus;
    // A recovering replica reports Long.MAX_VALUE so that peers skip the check for lost entries. It
    // already knows that its log may be incomplete.
    lastSlot = isRecovering() ? Long.MAX_VALUE : replicaStatus.get().lastSlot();
    if (file == null || exclusion() != null) {
      return;
    }
    MembershipRecord changed = record.with(record.starts().with(startId));
    LocalDirectory own = record.directory();
    if (own.id() == 0) {
      long id = file.directoryId() == 0 ? changed.starts().ids().getFirst() : file.directoryId();
      changed = changed.with(new LocalDirectory(id, own.status(), own.slot()));
    }
    try {
      write(changed);
    } catch (StorageFault e) {
      if (record.starts().isEmpty()) {
        throw e;
      }
      // The new startup could not be persisted, so keep using the previous startup's id. Peers may
      // then fail to detect that this directory was replaced by an older copy, but they will never
      // report data loss by mistake.
    }
  }

  /**
   * Returns true if this replica has recorded the other replica's latest startup. Visible for
   * testing.
   */
  public boolean hasRecordedStartupOf(Membership other) {
    Met known = record.peer(other.self).met();
    return known != null && known.last().id() == other.startId;
  }

  /** Returns the handshake to send to a peer. */
  public Handshake handshake(NodeId to) {
    return consistentStateFor(to).encode();
  }

  /** A peer's earlier start, paired with its later acknowledgements, would look like lost data. */
  private PeerState consistentStateFor(NodeId to) {
    while (true) {
      MembershipRecord known = record;
      PeerState state = stateFor(to, known, latestConfiguration);
      if (known.equals(record)) {
        return state;
      }
    }
  }

  /** Takes the record and the configuration as arguments, because both can change meanwhile. */
  private PeerState stateFor(NodeId to, MembershipRecord known, @Nullable Configuration logged) {
    Greeting greeting = greetingFor(to, known, logged);
    MembershipState state = known.memberState();
    Configuration latest = Objects.requireNonNullElse(logged, state.committed());
    Member registered = usesRemoteRegistry ? latest.member(to) : null;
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
        status == null ? 0 : replicaStatus().commitSlot());
  }

  /** Returns the part of the handshake that every release understands. */
  public Greeting handshakeFor(NodeId to) {
    return consistentStateFor(to).greeting();
  }

  private Greeting greetingFor(NodeId to, MembershipRecord known, @Nullable Configuration logged) {
    if (file == null || known.starts().isEmpty()) {
      Admission admission = usesRemoteRegistry ? REGISTERED : Admission.UNTOLD;
      return new Greeting(Starts.NONE, false, 0, null, admission, known.identity());
    }
    Admission admission = known.memberState().admissionFor(to, logged);
    Met receiver = withProgress(to, known.peer(to).met());
    return new Greeting(
        known.starts(), isRecovering(), lastSlot, receiver, admission, known.identity());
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
    if (exclusion() != null) {
      return exclusionMessage();
    }
    PeerState theirs;
    try {
      theirs = PeerState.decode(handshake);
    } catch (IllegalArgumentException e) {
      return from + " sent an invalid handshake: " + e.getMessage();
    }
    if (record.directory().isWaiting() && (dialed || theirs.isAddressedTo(self))) {
      witnesses.record(from, theirs, dialed, monotonicNanos.getAsLong());
    }
    boolean catchingUp =
        status != null && !isRecovering() && isCatchingUp(replicaStatus().lastSlot());
    Configuration logged = latestConfiguration;
    Configuration latest = Objects.requireNonNullElse(logged, record.memberState().committed());
    PeerState ours = stateFor(from, record, logged);
    if (!ours.isWipedVoter()) {
      clearedBy = List.of();
    } else if (compatible && theirs.isAddressedTo(self) && theirs.clears(ours)) {
      SortedSet<NodeId> more = new TreeSet<>(clearedBy);
      more.add(from);
      clearedBy = List.copyOf(more);
    }
    var policy =
        new AdmissionPolicy(
            self, record, latest, ours, from, theirs, dialed, catchingUp, witnesses);
    AdmissionPolicy.Verdict verdict = compatible ? policy.decide() : policy.decideIncompatible();
    if (dialed) {
      moved.onDialed(from, theirs.address());
    } else if (verdict instanceof AdmissionPolicy.Accepted) {
      moved.forget(from);
    } else if (verdict == null
        && policy.isRecordedPeer(logRetired)
        && !connected.containsKey(from)) {
      moved.onCall(from, theirs.address());
    }
    if (verdict == null) {
      // A removed machine may be connected under this name. The log would displace it, but this
      // replica may get no log without the successor.
      PeerState holder = accepted.get(from);
      MemberDirectory claimed = theirs.asMember();
      if (holder != null && policy.isLaterHolder() && !holdsName(holder, claimed)) {
        persist(record.with(from, record.peer(from).afterApplied(claimed.slot(), claimed)));
      }
      return null;
    }
    return switch (verdict) {
      case AdmissionPolicy.Rejected rejected -> rejected.reason();
      case AdmissionPolicy.Waiting waiting -> {
        persist(waiting.record());
        waitReason = waiting.reason();
        yield self + " is waiting: " + waiting.reason();
      }
      case AdmissionPolicy.Excluded excluded -> {
        persist(excluded.record());
        yield exclusionMessage();
      }
      case AdmissionPolicy.Accepted admitted -> {
        persist(admitted.record());
        accepted.put(from, theirs);
        levelZeroPeer = accepted.values().stream().anyMatch(peer -> peer.levels().readable() == 0);
        setConnected(from, true);
        waitReason = null;
        yield null;
      }
    };
  }

  private String exclusionMessage() {
    return self + " is excluded from its group: " + exclusionReason();
  }

  /** Persists the last slot that a peer acknowledged, after its connection has ended. */
  public synchronized void onDisconnect(NodeId from) {
    Met known = withProgress(from, record.peer(from).met());
    if (known != null) {
      persist(record.with(from, record.peer(from).with(known)));
    }
  }

  /** Adds a peer's replication progress to its record, if this replica is the leader. */
  private @Nullable Met withProgress(NodeId peer, @Nullable Met known) {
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

  private boolean isRecovering() {
    return replicaStatus().role() == Role.RECOVERING;
  }

  private ReplicaStatus replicaStatus() {
    Supplier<ReplicaStatus> known = status;
    if (known == null) {
      throw new InvariantViolation(self + " received a handshake before it started");
    }
    return known.get();
  }

  private void persist(MembershipRecord changed) {
    if (changed.equals(record)) {
      return;
    }
    try {
      write(changed);
    } catch (StorageFault e) {
      // The record is written again on its next change. Peers must not see a creation stamp that
      // a restart would undo, because the directory would then look like an old copy.
      record = changed.with(record.starts());
    }
  }
}
