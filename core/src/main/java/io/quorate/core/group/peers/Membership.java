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
 * What one replica remembers of its group across restarts, and what follows when it meets another
 * one: each is told in which start it was met last, and whoever does not remember that start takes
 * no part until it was recovered. Safe for several threads; blocks where it learns something new,
 * which is durable before it counts, unless the disk takes nothing: a full disk must not keep a
 * group from meeting.
 */
public final class Membership {
  static final String MANUAL =
      "; see 'A replica whose files are lost or damaged' in docs/operating.md";

  private static final Admission REGISTERED = new Admission(0, Admission.Word.UNDECIDED, 0);

  private final @Nullable SmallFile file;
  private final NodeId self;
  private final boolean isNew;
  private final boolean registers;
  private final long startId;
  private volatile MembersRecord record;
  private final SortedSet<NodeId> olderReleases = new TreeSet<>();
  private @Nullable Supplier<ReplicaStatus> status;
  private @Nullable Configuration inForce;
  private long lastSlot;

  private Membership(
      @Nullable SmallFile file,
      NodeId self,
      boolean isNew,
      boolean registers,
      long startId,
      MembersRecord record) {
    this.registers = registers;
    this.startId = startId;
    this.file = file;
    this.self = self;
    this.isNew = isNew;
    this.record = record;
  }

  /**
   * For a replica whose storage has no place for it: it remembers nothing, and nothing is asked of
   * it.
   */
  public static Membership unknown(NodeId self, long startId) {
    return without(self, false, startId);
  }

  /**
   * For a replica whose folder may be lost, because the group's log is elsewhere, where its members
   * register: whoever greets belongs to the group, and what the protocol said last is who does.
   */
  public static Membership registered(NodeId self, long startId) {
    return without(self, true, startId);
  }

  private static Membership without(NodeId self, boolean registers, long startId) {
    return new Membership(
        null,
        self,
        false,
        registers,
        startId,
        new MembersRecord(Place.founding(Configuration.UNKNOWN), Starts.NONE));
  }

  /**
   * Reads what the folder remembers; changes nothing.
   *
   * @param members who found the group, if nothing is remembered yet; none: this replica is to join
   *     one
   * @param startId random, drawn for this start
   * @throws StorageFault the file is of no use
   */
  public static Membership read(SmallFile file, NodeId self, List<NodeId> members, long startId) {
    byte @Nullable [] bytes = file.read();
    if (bytes == null) {
      return new Membership(
          file, self, true, false, startId, new MembersRecord(founding(members), Starts.NONE));
    }
    MembersRecord found;
    try {
      found = MembersRecord.decode(bytes);
    } catch (RuntimeException e) {
      throw new StorageFault(
          "the record of the members cannot be used: "
              + e.getMessage()
              + ". Without it the replica does not know what it promised: move its folder away and"
              + " bring it back with quorate recover --amnesia"
              + MANUAL,
          e);
    }
    return new Membership(file, self, false, false, startId, found);
  }

  /**
   * Makes the record of a replica that takes the place of one whose disk is lost.
   *
   * @param wallSeconds makes it newer than the one that was lost
   */
  public static void writeAfterLostDisk(SmallFile file, List<NodeId> members, long wallSeconds) {
    Starts none = new Starts(Math.max(1, wallSeconds), 1, List.of());
    Place place = Place.recovered(Configuration.ofVoters(members));
    file.replace(new MembersRecord(place, none).encode());
  }

  /**
   * Writes down that this replica goes on alone: those who were with it, and do not know that, are
   * never to meet it again.
   *
   * @param configuration entry of the log that names it alone
   * @param line drawn for this group, not 0
   */
  public synchronized void goOnAlone(Entry configuration, long line) {
    Configuration only = Configuration.decode(configuration.body());
    MembersRecord changed = record.with(record.place().alone(configuration.slot(), only, line));
    if (file != null) {
      file.replace(changed.encode());
    }
    record = changed;
  }

  private static Place founding(List<NodeId> members) {
    return Place.founding(Configuration.ofVoters(members));
  }

  /** One sentence for a configuration that names other members than the group has. */
  public static String otherMembers(String source, List<NodeId> group, List<NodeId> configured) {
    return "the group has the members "
        + names(group)
        + " according to "
        + source
        + ", but quorate.members names "
        + names(configured)
        + ": what the group says counts. Members are changed with quorate admin add, replace and"
        + " remove; a new one is started with quorate serve --join";
  }

  private static String names(List<NodeId> members) {
    return String.join(", ", members.stream().map(NodeId::value).toList());
  }

  /** The members as of the last change that is known to be committed; any thread. */
  public synchronized Configuration configuration() {
    return registers && inForce != null ? inForce : record.place().committed();
  }

  /** Slot of that change; 0 if there was none since the group was founded. */
  public synchronized long configuredAt() {
    return record.place().slot();
  }

  /** Whether this replica belongs to the group; if not, it waits to be taken in. */
  public synchronized boolean isMember() {
    return file == null || record.place().isMember();
  }

  /** Whether this replica was removed from the group, and knows it. */
  public synchronized boolean isRemoved() {
    return record.place().isRemoved();
  }

  /**
   * Whether this replica cannot tell if it was removed: its disk was lost, and no member has
   * greeted it as one since.
   */
  public synchronized boolean hasForgotten() {
    return record.place().hasForgotten();
  }

  /** Members that were met and are of a release that cannot change members. */
  public synchronized List<NodeId> olderReleases() {
    return olderReleases.stream().filter(configuration()::has).toList();
  }

  /** What the log says last, committed or not. */
  public synchronized void inForce(Configuration latest) {
    inForce = latest;
  }

  /**
   * The log says, committed, who belongs to the group. May block for as long as the disk takes.
   *
   * @return whether that is news
   */
  public synchronized boolean committed(long slot, Configuration members) {
    if (slot <= record.place().slot() || members.equals(record.place().committed())) {
      return false;
    }
    keep(record.with(record.place().changed(self, slot, members)));
    return true;
  }

  /** Returns the group id as far as this replica knows it. Never waits for the disk. */
  public GroupIdentity identity() {
    return record.identity();
  }

  /** Returns the id to propose if the log has none: the stored one, or else a random one. */
  public GroupIdentity proposedIdentity() {
    return identity().isKnown() ? identity() : GroupIdentity.of(startId);
  }

  /** Stores the group id that the log has committed. May block for as long as the disk takes. */
  public synchronized void identify(GroupIdentity committed) {
    if (!committed.equals(record.identity())) {
      keep(record.with(committed));
    }
  }

  /** Whether nothing was remembered: the first start of this replica, or of this release on it. */
  public boolean isNew() {
    return isNew;
  }

  /** Why this replica takes no part; null while it may. */
  public synchronized @Nullable String aside() {
    return record.aside();
  }

  /**
   * Notes one more start; before the replica speaks to anybody.
   *
   * @param picture of the replica, recent enough
   * @throws StorageFault nothing can be written, and nothing was before
   */
  public synchronized void begin(Supplier<ReplicaStatus> picture) {
    status = picture;
    // Who recovers knows that its log may have lost its end, perhaps since an earlier start.
    lastSlot = recovering() ? Long.MAX_VALUE : picture.get().lastSlot();
    if (file == null || record.aside() != null) {
      return;
    }
    MembersRecord changed = record.with(record.starts().with(startId));
    try {
      file.replace(changed.encode());
      record = changed;
    } catch (StorageFault e) {
      if (record.starts().isEmpty()) {
        throw e;
      }
      // Goes on as its last start: less is known of it, and nothing wrong.
    }
  }

  /** Whether this replica remembers the present start of another one; for tests. */
  public synchronized boolean knows(Membership other) {
    Met known = record.met().get(other.self);
    return known != null && known.last().id() == other.startId;
  }

  /** What to tell another replica. */
  public synchronized Greeting greeting(NodeId to) {
    if (file == null || record.starts().isEmpty()) {
      Admission admission = registers ? REGISTERED : Admission.UNTOLD;
      return new Greeting(Starts.NONE, false, 0, null, admission, record.identity());
    }
    Admission admission = record.place().wordFor(to, inForce);
    return new Greeting(
        record.starts(), recovering(), lastSlot, met(to), admission, record.identity());
  }

  /**
   * Checks a peer's greeting. This replica may find that it must take no part, see {@link
   * #aside()}. A peer that is rejected changes nothing here.
   *
   * @return why the two must not talk; null if they may
   */
  public @Nullable String meet(NodeId from, Greeting theirs) {
    return check(from, theirs, true);
  }

  /** Same as {@link #meet}, for a peer that opened the connection from an unknown address. */
  public @Nullable String meetCaller(NodeId from, Greeting theirs) {
    return check(from, theirs, false);
  }

  private synchronized @Nullable String check(NodeId from, Greeting theirs, boolean dialed) {
    if (file == null) {
      boolean foreign = record.identity().conflictsWith(theirs.identity());
      return foreign ? PeerCheck.otherGroup(self, record.identity(), from, theirs) : null;
    }
    if (record.aside() != null) {
      return excluded();
    }
    switch (new PeerCheck(self, record, inForce, greeting(from), from, theirs, dialed).verdict()) {
      case PeerCheck.Rejected rejected -> {
        return rejected.reason();
      }
      case PeerCheck.Excluded excluded -> {
        keep(excluded.record());
        return excluded();
      }
      case PeerCheck.Accepted accepted -> {
        if (theirs.admission().word() == Admission.Word.UNTOLD) {
          olderReleases.add(from);
        } else {
          olderReleases.remove(from);
        }
        if (!accepted.record().equals(record)) {
          keep(accepted.record());
        }
        return null;
      }
    }
  }

  private String excluded() {
    return self + " takes no part in its group: " + record.aside();
  }

  /** The connection to another replica ended: what it had acknowledged is worth to be kept. */
  public synchronized void parted(NodeId from) {
    Met known = met(from);
    if (file != null && known != null && !known.equals(record.met().get(from))) {
      keep(record.with(from, known));
    }
  }

  /** What is remembered of a peer, with what a leader knows of it by now. */
  private @Nullable Met met(NodeId peer) {
    Met known = record.met().get(peer);
    ReplicaStatus picture = picture();
    if (known == null || picture.role() != Role.LEADER) {
      return known;
    }
    long acknowledged = known.acknowledgedSlot();
    for (ReplicaStatus.Peer each : picture.peers()) {
      if (each.node().equals(peer)) {
        acknowledged = Math.max(acknowledged, Math.min(each.matchSlot(), picture.commitSlot()));
      }
    }
    return new Met(known.last(), acknowledged);
  }

  private boolean recovering() {
    return picture().role() == Role.RECOVERING;
  }

  private ReplicaStatus picture() {
    Supplier<ReplicaStatus> known = status;
    if (known == null) {
      throw new InvariantViolation(self + " meets others before it began");
    }
    return known.get();
  }

  private void keep(MembersRecord changed) {
    record = changed;
    SmallFile place = file;
    if (place != null) {
      try {
        place.replace(changed.encode());
      } catch (StorageFault e) {
        return; // written with the next change
      }
    }
  }
}
