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
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.Entry;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.protocol.ReplicaStatus;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Persists a replica's knowledge of its group, and checks peer handshakes against it. Each side of
 * a handshake reports the most recent startup of the other side that it knows of. A replica that
 * has no record of that startup has lost data, and is excluded from quorums until it is recovered.
 *
 * <p>This class is thread-safe. Methods that update the record block until the update is durable.
 * If that write fails, they continue anyway, because a full disk must not prevent replicas from
 * connecting.
 */
public final class Membership {
  static final String SEE_DOCS = "; see 'Lost or damaged files' in docs/operating/recovery.md";

  private static final Admission REGISTERED = new Admission(0, Admission.Word.UNDECIDED, 0);

  private final @Nullable SmallFile file;
  private final NodeId self;
  private final boolean isNew;
  private final boolean usesRemoteRegistry;
  private final long startId;
  private volatile MembershipRecord record;
  private final SortedSet<NodeId> legacyMembers = new TreeSet<>();
  private @Nullable Supplier<ReplicaStatus> status;
  private @Nullable Configuration latestConfiguration;
  private long lastSlot;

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
      found = MembershipRecord.decode(bytes);
    } catch (RuntimeException e) {
      throw new StorageFault(
          "cannot read the members file: "
              + e.getMessage()
              + ". The replica cannot start safely without it. Move the data directory aside"
              + " and run 'quorate recover --lost-disk'"
              + SEE_DOCS,
          e);
    }
    return new Membership(file, self, false, false, startId, found);
  }

  /**
   * Writes a new members file for a replica whose disk was lost.
   *
   * @param wallSeconds the current time, used as the new directory's generation number so that it
   *     is higher than that of the lost directory
   */
  public static void writeAfterLostDisk(SmallFile file, List<NodeId> members, long wallSeconds) {
    Starts none = new Starts(Math.max(1, wallSeconds), 1, List.of());
    MembershipState place = MembershipState.recovered(Configuration.ofVoters(members));
    file.replace(new MembershipRecord(place, none).encode());
  }

  /**
   * Records a forced recovery with this replica as the only member. Former members that still have
   * the old state can no longer connect.
   *
   * @param configuration the log entry that makes it the only member
   * @param lineage a random non-zero id of the recovered group, used to fence former members
   */
  public synchronized void forceSingleMember(Entry configuration, long lineage) {
    Configuration only = Configuration.decode(configuration.body());
    MembershipRecord changed =
        record.with(record.memberState().afterForcedRecovery(configuration.slot(), only, lineage));
    if (file != null) {
      file.replace(changed.encode());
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
    return "the group has the members "
        + joinNames(group)
        + " according to "
        + source
        + ", but quorate.members lists "
        + joinNames(configured)
        + ". The group's membership takes precedence. To change it, use"
        + " 'quorate admin add', 'quorate admin replace' or 'quorate admin remove'. Start"
        + " new members with 'quorate serve --join'";
  }

  private static String joinNames(List<NodeId> members) {
    return String.join(", ", members.stream().map(NodeId::value).toList());
  }

  /**
   * Returns the last committed configuration. If the member list is kept in an object store,
   * returns the configuration that the protocol last reported instead.
   */
  public synchronized Configuration configuration() {
    return usesRemoteRegistry && latestConfiguration != null
        ? latestConfiguration
        : record.memberState().committed();
  }

  /** Returns the slot of the last committed membership change, or 0 if there has been none. */
  public synchronized long configurationSlot() {
    return record.memberState().slot();
  }

  /**
   * Returns true if this replica is a member, and false if it is waiting to be added or was
   * removed.
   */
  public synchronized boolean isMember() {
    return file == null || record.memberState().isMember();
  }

  /** Returns true if this replica has learned that it was removed from the group. */
  public synchronized boolean isRemoved() {
    return record.memberState().isRemoved();
  }

  /**
   * Returns true if this replica lost its disk and no peer has confirmed its membership since.
   * Until a peer does so, the replica cannot tell whether it was removed from the group.
   */
  public synchronized boolean isMembershipUnconfirmed() {
    return record.memberState().isJoinSlotUnknown();
  }

  /**
   * Returns the members that, according to their last handshake, run a release that does not
   * support membership changes.
   */
  public synchronized List<NodeId> legacyMembers() {
    return legacyMembers.stream().filter(configuration()::has).toList();
  }

  /** Records the latest configuration in the log, committed or not. */
  public synchronized void setLatestConfiguration(Configuration latest) {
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
    persist(record.with(record.memberState().afterChange(self, slot, members)));
    return true;
  }

  /** Returns the random id of this startup. */
  public long startId() {
    return startId;
  }

  /** Returns the group id known to this replica. Never blocks on disk I/O. */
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
  public synchronized void storeGroupId(GroupIdentity committed) {
    if (!committed.equals(record.identity())) {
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
  public synchronized @Nullable String exclusionReason() {
    return record.exclusionReason();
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
    if (file == null || record.exclusionReason() != null) {
      return;
    }
    MembershipRecord changed = record.with(record.starts().with(startId));
    try {
      file.replace(changed.encode());
      record = changed;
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
  public synchronized boolean hasRecordedStartupOf(Membership other) {
    Met known = record.peers().get(other.self);
    return known != null && known.last().id() == other.startId;
  }

  /** Returns the handshake to send to a peer. */
  public synchronized Greeting handshakeFor(NodeId to) {
    if (file == null || record.starts().isEmpty()) {
      Admission admission = usesRemoteRegistry ? REGISTERED : Admission.UNTOLD;
      return new Greeting(Starts.NONE, false, 0, null, admission, record.identity());
    }
    Admission admission = record.memberState().admissionFor(to, latestConfiguration);
    return new Greeting(
        record.starts(), isRecovering(), lastSlot, peerRecord(to), admission, record.identity());
  }

  /**
   * Checks a peer's handshake, which may exclude this replica; see {@link #exclusionReason()}. No
   * state is changed if the peer is rejected.
   *
   * @return the reason for refusing the connection, or null to accept it
   */
  public @Nullable String onOutboundHandshake(NodeId from, Greeting theirs) {
    return check(from, theirs, true);
  }

  /**
   * Checks a handshake like {@link #onOutboundHandshake}, but for a connection that the peer
   * opened, whose source address is not verified.
   */
  public @Nullable String onInboundHandshake(NodeId from, Greeting theirs) {
    return check(from, theirs, false);
  }

  private synchronized @Nullable String check(NodeId from, Greeting theirs, boolean dialed) {
    if (file == null) {
      boolean foreign = record.identity().conflictsWith(theirs.identity());
      return foreign
          ? HandshakeValidator.otherGroupMessage(self, record.identity(), from, theirs)
          : null;
    }
    if (record.exclusionReason() != null) {
      return exclusionMessage();
    }
    switch (new HandshakeValidator(
            self, record, latestConfiguration, handshakeFor(from), from, theirs, dialed)
        .validate()) {
      case HandshakeValidator.Rejected rejected -> {
        return rejected.reason();
      }
      case HandshakeValidator.Excluded excluded -> {
        persist(excluded.record());
        return exclusionMessage();
      }
      case HandshakeValidator.Accepted accepted -> {
        if (theirs.admission().word() == Admission.Word.UNTOLD) {
          legacyMembers.add(from);
        } else {
          legacyMembers.remove(from);
        }
        if (!accepted.record().equals(record)) {
          persist(accepted.record());
        }
        return null;
      }
    }
  }

  private String exclusionMessage() {
    return self + " is excluded from its group: " + record.exclusionReason();
  }

  /** Persists the last slot that a peer acknowledged, after its connection has ended. */
  public synchronized void onDisconnect(NodeId from) {
    Met known = peerRecord(from);
    if (file != null && known != null && !known.equals(record.peers().get(from))) {
      persist(record.with(from, known));
    }
  }

  /**
   * Returns the stored record of a peer. If this replica is the leader, the record is updated with
   * the peer's replication progress.
   */
  private @Nullable Met peerRecord(NodeId peer) {
    Met known = record.peers().get(peer);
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
    record = changed;
    SmallFile place = file;
    if (place != null) {
      try {
        place.replace(changed.encode());
      } catch (StorageFault e) {
        return; // Ignore the failure. The record is written again on its next change.
      }
    }
  }
}
