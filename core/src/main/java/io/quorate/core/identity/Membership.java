// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.port.SmallFile;
import io.quorate.core.port.Transport;
import io.quorate.core.port.Transport.Rejection;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.StopReason;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Persists a replica's knowledge of its group, and checks the handshakes of peers against it.
 *
 * <p>This class is thread-safe. Its synchronized methods may wait for the disk, so network threads
 * and the replica loop must use only the others. An update becomes visible after it was written, or
 * after the write has failed, because a full disk must not prevent replicas from connecting.
 */
public final class Membership {
  /** The key under which a replica's status details report the directory id. */
  public static final String DIRECTORY_DETAIL = "directory_id";

  static final String SEE_DOCS = "; see 'Lost or damaged files' in docs/operating/recovery.md";

  private final NodeId self;
  private final boolean usesRemoteRegistry;
  private final long startId;
  private final MembersStore store;
  private final AdmissionHandler admissions;

  /** The peers whose records have changed since {@link #takeReconnects}. Guarded by this. */
  private final Set<NodeId> changedPeers = new TreeSet<>();

  private volatile GroupIdentity given = GroupIdentity.UNKNOWN;
  private volatile GroupIdentity loggedId = GroupIdentity.UNKNOWN;
  private volatile String location = "memory";
  private volatile @Nullable Configuration latestConfiguration;

  /** The slot of the last configuration that had this replica's name in its log at startup. */
  private volatile long lastListedSlot;

  private Membership(MembersStore store, NodeId self, boolean usesRemoteRegistry, long startId) {
    this.store = store;
    this.self = self;
    this.usesRemoteRegistry = usesRemoteRegistry;
    this.startId = startId;
    admissions = new AdmissionHandler(self, store);
    store.assignDirectoryId(startId);
  }

  /** Returns an instance for storage without a members file, which cannot detect lost data. */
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
   * @param startId a random id for this start, or 0 if the replica does not start
   * @throws StorageFault if the file is unreadable or invalid
   */
  public static Membership read(SmallFile file, NodeId self, List<NodeId> members, long startId) {
    return new Membership(MembersStore.read(file, self, members), self, false, startId);
  }

  MembershipRecord record() {
    return store.record();
  }

  /** Changes the file of a stopped replica, or throws {@link StorageFault}. */
  synchronized void rewrite(Consumer<MembershipRecord.Editor> change) {
    store.write(record().edit(change));
  }

  /** Lets a directory that has taken no part in a creation join a group instead. */
  public synchronized void joinIfUnused() {
    MembershipRecord known = record();
    if (known.directory().origin() == LocalDirectory.Origin.INITIAL
        && !identity().isKnown()
        && known.creation() == 0
        && known.acceptedList() == 0) {
      store.stage(known.edit(MembershipRecord.Editor::becomeJoiner));
    }
  }

  /** Returns true if there was no members file. */
  public boolean isNew() {
    return store.isNew();
  }

  /**
   * Sets what the replica's settings and its other files add. Call this before it starts.
   *
   * @param givenId the value of {@code group-id}, which may be unknown
   * @param where where the group's log is, for messages
   */
  public void configure(GroupIdentity givenId, String where, Tombstone destroyed) {
    location = where;
    given = givenId;
    admissions.setTombstone(destroyed);
  }

  /**
   * Persists this start. Call this before the replica connects to any peer.
   *
   * @param address the address that this replica announces to its peers
   * @param status supplies the replica's recent status
   * @throws StorageFault if the write fails and no earlier start is recorded
   */
  public synchronized void recordStartup(String address, Supplier<ReplicaStatus> status) {
    admissions.setAddress(address);
    admissions.onStarted(status);
    store.recordStartup(startId);
  }

  /** Stores the ids of a directory that is only a cache, before a switch relies on them. */
  public synchronized void recordCache(GroupHistory history) {
    if (isNew() || !history.equals(history())) {
      store.write(record().edit(next -> next.history = history));
    }
  }

  // The group id.

  /** Returns the group's history, as far as this replica knows it. */
  public GroupHistory history() {
    return record().history();
  }

  /** Returns the group id, which is unknown until the directory has got one. */
  public GroupIdentity identity() {
    return history().id();
  }

  /** Returns the id of the data directory, or 0 if it has no members file. */
  public long directoryId() {
    return record().directory().id();
  }

  /** Returns true while the replica must not connect, because its directory has no group id. */
  public boolean awaitsGroupId() {
    return store.hasFile() && !identity().isKnown();
  }

  /** Returns the warning for a group id that this replica has just helped to create. */
  public String describeCreation() {
    return "created a new group with id %s in %s".formatted(identity(), location);
  }

  /** Returns the destroyed groups that have used the directory, which never include its own. */
  public Tombstone tombstone() {
    return admissions.tombstone();
  }

  /**
   * Returns this replica's report.
   *
   * @param hasData whether it has a snapshot or any log entry
   * @param addresses the addresses in its configuration file
   */
  public IdentityReport report(boolean hasData, boolean hasLeader, Collection<String> addresses) {
    MembershipRecord known = record();
    IdentityReport.Stage stage = IdentityReport.Stage.OTHER;
    if (store.hasFile()
        && !known.history().id().isKnown()
        && known.directory().hasHeldName()
        && known.exclusion() == null) {
      stage =
          hasData || !known.peers().isEmpty()
              ? IdentityReport.Stage.MIGRATED
              : IdentityReport.Stage.EMPTY;
    }
    Set<String> all = new TreeSet<>(addresses);
    all.addAll(announcedAddresses().values());
    AddressBook.Address.of(withoutRetiredAddresses(configuration()))
        .forEach(each -> all.add(each.value()));
    return new IdentityReport(
        self,
        stage,
        known.history(),
        known.directory().id(),
        known.creation(),
        known.acceptedList(),
        known.roster(),
        hasLeader,
        List.copyOf(all));
  }

  /**
   * Takes the next step toward a group id; see {@link GroupDiscovery}.
   *
   * @return true if the step has changed this replica's report
   * @throws StorageFault if the step cannot be stored. It can be repeated
   */
  public synchronized boolean discover(boolean hasData, PeerSurvey survey) {
    if (!awaitsGroupId() || exclusion() != null) {
      return false;
    }
    MembershipRecord before = record();
    IdentityReport own = report(hasData, false, List.of());
    Configuration latest = requireNonNullElse(latestConfiguration, configuration());
    var step = new GroupDiscovery(before, own, loggedId, latest, survey).decide();
    if (!step.record().equals(before)) {
      store.write(step.record());
    }
    admissions.setWaitReason(step.waitReason());
    return !step.record().equals(before);
  }

  /**
   * Returns the group id to propose if the log does not contain it.
   *
   * @param restored whether the log has the ids of earlier histories, which may include the given
   *     one
   */
  public GroupIdentity proposedIdentity(boolean restored) {
    if (identity().isKnown()) {
      return identity();
    }
    return given.isKnown() && !restored ? given : GroupIdentity.of(startId);
  }

  /** Prevents the creation of a group id, because the log has one that may be outdated. */
  public void setLoggedId(GroupIdentity applied) {
    loggedId = applied;
  }

  /**
   * Stores a history that the log has committed. A members file keeps its own id, and learns only
   * the ancestors. May block on disk I/O.
   */
  public synchronized void storeHistory(GroupHistory committed) {
    boolean isOwn = committed.id().equals(identity());
    if (isOwn
        ? committed.ancestors().size() > history().ancestors().size()
        : !identity().isKnown() || !store.hasFile()) {
      store.persist(record().edit(next -> next.history = committed));
      admissions.setWaitReason(null);
    }
  }

  /**
   * Returns why the replica is not in the group that {@code group-id} names, or null.
   *
   * @param formerIds the ancestors in the applied state, which a restored directory lacks at first
   */
  public @Nullable String describeWrongGroup(List<GroupIdentity> formerIds) {
    return given.isKnown()
            && identity().isKnown()
            && !history().includes(given)
            && !formerIds.contains(given)
        ? ("this replica's data belongs to group id %s, but group-id is %s. Mount the right disk or"
                + " name the right bucket, or correct group-id")
            .formatted(identity(), given)
        : null;
  }

  // The members.

  /** Returns the {@link #configuration} with its slot. */
  public GroupView view() {
    GroupView applied = record().roster().view();
    Configuration latest = latestConfiguration;
    return usesRemoteRegistry && latest != null ? new GroupView(applied.slot(), latest) : applied;
  }

  /**
   * Returns the last committed configuration. If the member list is kept in an object store,
   * returns the configuration that the protocol last reported instead.
   */
  public Configuration configuration() {
    return view().configuration();
  }

  /** Returns the slot of the last committed membership change, or 0 if there has been none. */
  public long configurationSlot() {
    return record().roster().view().slot();
  }

  /** Returns the applied members and their directories. */
  public Roster roster() {
    return record().roster();
  }

  /** Returns false if this replica is waiting to be added, or was removed. */
  public boolean isMember() {
    LocalDirectory own = record().directory();
    return !store.hasFile()
        || (!isRemoved() && (own.recorded() || own.origin() != LocalDirectory.Origin.JOINED));
  }

  /** Returns true if this replica has learned that it was removed from the group. */
  public boolean isRemoved() {
    Exclusion exclusion = exclusion();
    return exclusion != null && exclusion.reason() == StopReason.REMOVED;
  }

  /** Returns true if this directory was entitled to its name at a slot, or at an earlier one. */
  public boolean heldNameBy(long slot) {
    LocalDirectory own = record().directory();
    return own.hasHeldName() && own.since() <= slot;
  }

  /**
   * Returns true if this directory replaces a lost disk, and its own log has not recorded it yet.
   */
  public boolean isReplacement() {
    return record().directory().origin() == LocalDirectory.Origin.REPLACEMENT;
  }

  /** Returns true if a configuration's only voter is another holder of this replica's name. */
  public boolean isOtherHolderOnlyVoter(Configuration latest, long lastLogSlot) {
    LocalDirectory own = record().directory();
    return store.hasFile()
        && (!own.hasHeldName() || own.isCatchingUp(lastLogSlot))
        && latest.voters().equals(List.of(self));
  }

  /** Records a configuration that the log has at startup, committed or not. */
  public void onFoundInLog(long slot, Configuration members) {
    if (members.has(self)) {
      lastListedSlot = Math.max(lastListedSlot, slot);
    }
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
    if (slot <= configurationSlot() || members.equals(roster().members())) {
      return false;
    }
    update(record().with(self, roster().afterChange(slot, members)));
    return true;
  }

  /** Records the directories that the log has at an applied slot. May block on disk I/O. */
  public synchronized void onDirectoriesApplied(long slot, Map<NodeId, MemberDirectory> logged) {
    if (!store.hasFile() || slot < configurationSlot()) {
      return; // A replay must not bring back the records of removed members.
    }
    MembershipRecord changed = record().with(self, roster().afterApplied(slot, logged));
    MemberDirectory own = logged.get(self);
    if (own != null && own.id() == directoryId()) {
      changed = changed.edit(next -> next.directory = next.directory.afterOwnRecord(own.slot()));
    }
    MemberDirectory holder = changed.roster().holders().get(self);
    boolean displaced = exclusion() == null && changed.directory().isDisplacedBy(holder);
    update(displaced ? changed.with(Exclusion.displacedBy(requireNonNull(holder))) : changed);
  }

  private void update(MembershipRecord changed) {
    Roster before = roster();
    store.persist(changed);
    Set<NodeId> names = new TreeSet<>(roster().holders().keySet());
    Stream.of(before, roster())
        .forEach(each -> each.members().members().forEach(member -> names.add(member.node())));
    for (NodeId name : names) {
      boolean same =
          before.holderOf(name) == roster().holderOf(name)
              && before.isVacant(name) == roster().isVacant(name)
              && before.members().has(name) == roster().members().has(name);
      if (!same && store.hasFile() && !name.equals(self) && admissions.onRecordChanged(name)) {
        changedPeers.add(name);
      }
    }
  }

  /**
   * Returns the peers that must be dialed again, because another directory may now have the name.
   */
  public synchronized List<NodeId> takeReconnects() {
    List<NodeId> peers =
        changedPeers.stream().filter(peer -> !admissions.isConnected(peer)).toList();
    changedPeers.clear();
    return peers;
  }

  /**
   * Returns the directory that a leader should have recorded for a member, or 0 if it knows none.
   */
  public long directoryToRecord(NodeId member, long epoch) {
    if (member.equals(self)) {
      return record().directory().hasHeldName() && exclusion() == null ? directoryId() : 0;
    }
    return admissions.directoryToRecord(member, epoch);
  }

  /** Sets the slot of the membership change that all records of this leader wait behind, or 0. */
  public void setBlockingChange(long slot) {
    admissions.setBlockingChange(slot);
  }

  /** Returns this replica's exclusion, or null if it is not excluded. */
  public @Nullable Exclusion exclusion() {
    return record().exclusion();
  }

  /** Returns why this directory has no group id or no admission yet, or null. */
  public @Nullable String waitReason() {
    if (!record().directory().hasHeldName()
        && store.hasFile()
        && roster().members().voters().equals(List.of(self))) {
      return "the data directory is empty or outdated: the group's only voter had another one."
          + " Mount the right disk. If it is lost, restore a backup or run"
          + " 'quorate recover --force-members'";
    }
    return admissions.waitReason();
  }

  // The handshake.

  /** Returns the handshake to send to a peer. */
  public byte[] handshake(NodeId to) {
    return admissions.stateFor(to).encode();
  }

  /**
   * Checks a peer's handshake, which may {@linkplain #exclusion exclude} this replica. See {@link
   * Transport.Listener#admit} for the parameters and the result.
   */
  public synchronized Transport.@Nullable Rejection admit(
      NodeId from, byte[] handshake, boolean dialed, boolean compatible) {
    Exclusion exclusion = exclusion();
    if (exclusion != null) {
      return exclusion.asRejection(self);
    }
    PeerState theirs;
    try {
      theirs = PeerState.decode(from, handshake);
    } catch (IllegalArgumentException e) {
      return new Transport.Rejection(from + " sent an invalid handshake: " + e.getMessage(), false);
    }
    var policy =
        new AdmissionPolicy(
            record(),
            admissions.stateFor(from),
            theirs,
            dialed && hasOwnedAddress(from, theirs.address()));
    AdmissionPolicy.Verdict verdict = policy.decide(compatible);
    if (isOutdatedRemoval(verdict.record().exclusion(), theirs)) {
      return new Rejection(from + " has not applied the addition of " + self + " yet", true);
    }
    update(verdict.record());
    boolean replaces = theirs.directory().origin() == LocalDirectory.Origin.REPLACEMENT;
    if (verdict.rejection() == null && !store.dropPredecessorOf(from, replaces)) {
      return new Rejection(self + " cannot store the new data directory of " + from, true);
    }
    admissions.onVerdict(theirs, verdict, dialed, compatible);
    if (compatible && verdict.trusted() && verdict.rejection() != null) {
      update(record().with(self, admissions.offer(theirs, dialed)));
    }
    return verdict.rejection();
  }

  /**
   * Returns true if a peer's membership lacks this replica only because it predates the addition.
   * That happens during a replay without members files, when no directory knows its record.
   */
  private boolean isOutdatedRemoval(@Nullable Exclusion exclusion, PeerState peer) {
    return exclusion != null
        && exclusion.reason() == StopReason.REMOVED
        && peer.roster().view().slot() < lastListedSlot;
  }

  /**
   * Returns false if another group at a peer's address proves nothing. A machine that an operator
   * has just added may have kept an old directory, and a former S3 member's address may be reused.
   * A machine that announces another address may have been reached through an outdated DNS record.
   */
  private boolean hasOwnedAddress(NodeId peer, String announced) {
    Configuration members = configuration();
    if (!store.hasFile() || members.members().isEmpty()) {
      return members.members().isEmpty() || members.has(peer);
    }
    List<String> known =
        Stream.concat(record().knownAddresses().stream(), record().addresses().listed().stream())
            .filter(each -> each.node().equals(peer))
            .map(AddressBook.Address::value)
            .toList();
    if (!known.isEmpty() && !known.contains(announced)) {
      return false;
    }
    return members.isVoter(peer)
        || roster().holderOf(peer) != 0
        || record().peers().containsKey(peer);
  }

  /** Persists the last slot that a peer acknowledged, after its connection has ended. */
  public synchronized void onDisconnect(NodeId from) {
    store.persist(admissions.afterDisconnect(from));
  }

  /** Records that an accepted peer has sent a message or has disconnected. */
  public void setConnected(NodeId peer, boolean isConnected) {
    admissions.setConnected(peer, isConnected);
  }

  /**
   * Returns true if this replica has recorded the other one's latest start. Visible for testing.
   */
  public boolean hasRecordedStartupOf(Membership other) {
    PeerRecord known = record().peers().get(other.self);
    return known != null && known.last().id() == other.startId;
  }

  // The addresses.

  /** Returns true if a file lists no member at its recorded address; see {@link DirectoryTools}. */
  public boolean isMovedBy(SortedMap<NodeId, String> listed, boolean joins) {
    return record()
        .addresses()
        .isMove(self, joins, AddressBook.Address.of(listed), record().knownAddresses());
  }

  AddressBook addressesAfterMove(SortedMap<NodeId, String> listed) {
    return record()
        .addresses()
        .retire(record().knownAddresses())
        .list(AddressBook.Address.of(listed));
  }

  /** Sets the addresses in the configuration file. The start of the replica stores them. */
  public synchronized void setListedAddresses(SortedMap<NodeId, String> listed, boolean joins) {
    AddressBook book =
        isMovedBy(listed, joins)
            ? addressesAfterMove(listed)
            : record().addresses().list(AddressBook.Address.of(listed));
    store.stage(record().edit(next -> next.addresses = book));
  }

  /** Returns the addresses that this replica and its connected peers announce. */
  public Map<NodeId, String> announcedAddresses() {
    return admissions.announcedAddresses();
  }

  /** Returns the addresses that members have left, as far as this directory has seen it. */
  public List<String> formerAddresses() {
    return record().addresses().former().stream().map(AddressBook.Address::value).toList();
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

  /**
   * Returns the members to ask about a backend switch. A replica that has missed the switch cannot
   * learn from the log that one of them has moved.
   */
  public List<Member> lastKnownMembers() {
    return withoutRetiredAddresses(configuration()).members().stream()
        .map(admissions::relocate)
        .toList();
  }

  /** Records that the object store has shown a backend switch that this replica missed. */
  public void onLogRetired() {
    admissions.onLogRetired();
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
}
