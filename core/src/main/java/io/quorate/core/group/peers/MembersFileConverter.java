// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Met;
import io.quorate.core.greeting.Starts;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.LogSeal;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Derives the members file for a new backend from the file that the old backend used. */
public final class MembersFileConverter {
  private final NodeId self;
  private MembershipRecord old;

  /**
   * Creates a converter.
   *
   * @param oldFile the content of the members file, or null if there is none
   */
  public MembersFileConverter(NodeId self, byte @Nullable [] oldFile) {
    this.self = self;
    this.old =
        oldFile == null ? MembershipRecord.initial(List.of()) : MembersFileCodec.decode(oldFile);
  }

  /**
   * Returns true if this data directory may have replaced a lost one after the seal was proposed.
   * The lost directory may then have held votes and entries of the new backend. Completing recovery
   * in the old backend does not restore those.
   */
  public boolean mayHaveLostDiskSince(LogSeal seal) {
    Long start = seal.knownStarts().get(self);
    return old.starts().generation() > 0 && (start == null || !old.starts().ids().contains(start));
  }

  /**
   * Returns true if this replica passed the checks for a switch with a different data directory, or
   * with a newer version of this one.
   */
  public boolean wasReplacedSinceCheck(LogSeal seal) {
    return seal.checked().contains(self) && lacksStart(seal.knownStarts().getOrDefault(self, 0L));
  }

  /** Returns true if a switch skipped this member, and recorded a startup of another directory. */
  public boolean wasReplacedWhileSkipped(LogSeal seal) {
    return !seal.checked().contains(self) && lacksStart(seal.knownStarts().getOrDefault(self, 0L));
  }

  /**
   * Returns true if the configuration file moves the whole group away from the addresses of the
   * last start. Earlier releases did not record those.
   */
  public boolean isMovedBy(SortedMap<NodeId, String> listed, boolean joins) {
    var file = new AddressBook.Listing(self, AddressBook.Address.of(listed), joins);
    return !old.addresses().listed().isEmpty()
        && old.addresses().isMove(file, old.currentAddresses(List.of()));
  }

  /** Returns true if the directory has belonged to the group under a backend that uses disks. */
  public boolean hasGroupId() {
    return old.identity().isKnown();
  }

  /** Returns true if a peer that has recorded this startup would exclude the directory. */
  public boolean isExcludedByStart(long start) {
    return old.starts().generation() == 0 && lacksStart(start);
  }

  private boolean lacksStart(long start) {
    // After many restarts, the startup may have been dropped from the history. That cannot explain
    // its absence from a directory that has never stored the group id.
    boolean mayBeDropped = old.starts().first() > 1 && old.identity().isKnown();
    return start != 0 && !mayBeDropped && !old.starts().ids().contains(start);
  }

  /**
   * Keeps this directory from forming a quorum without an intact member, because it lacks the data
   * of the name's holder. An only voter also loses an earlier admission, since no peer checks it.
   */
  public void markDisplaced(boolean onlyVoter) {
    LocalDirectory own = old.directory();
    old = old.with(onlyVoter ? own.as(LocalDirectory.Status.WAITING, 0) : own.displaced());
  }

  /** Makes peers without a record of this directory accept it only at the member's address. */
  public void requireAdmission() {
    LocalDirectory own = old.directory();
    // With a creation stamp, a waiting directory would count as the replacement of a lost disk.
    if (!own.isWaiting() && old.starts().generation() == 0) {
      old = old.with(new LocalDirectory(own.id(), LocalDirectory.Status.WAITING, -1));
    }
  }

  /**
   * Gives an empty directory the history of a peer, whose snapshot may still have an ancestor's id.
   */
  public void adopt(GroupHistory source) {
    if (!old.identity().isKnown() && !source.ancestors().isEmpty()) {
      old = old.with(source);
    }
  }

  /** Returns the id of the last recorded startup of this replica and of each peer. */
  public SortedMap<NodeId, Long> knownStarts() {
    SortedMap<NodeId, Long> starts = old.peerStarts();
    if (!old.starts().isEmpty()) {
      starts.put(self, old.starts().last().id());
    }
    return starts;
  }

  /** Returns the id of the latest forced recovery that this replica knows of, or 0 if none. */
  public long lineage() {
    return old.memberState().lineage();
  }

  /**
   * Returns the content of the new file.
   *
   * @param members the membership at the position from which the replica starts, or {@link
   *     Configuration#UNKNOWN} if the replica is joining
   * @param lostDisk whether the replica must recover from a lost disk in the new backend
   * @param keepPeers whether to keep the recorded startups of the peers. Pass false if the group
   *     has used an object store since they were recorded, because peers may then discard their
   *     disks
   */
  public byte[] convert(LogSeal seal, GroupView members, boolean lostDisk, boolean keepPeers) {
    SortedMap<NodeId, PeerRecord> peers = new TreeMap<>();
    old.peers()
        .forEach((peer, known) -> {
          if (keepPeers && members.configuration().has(peer)) {
            // Reset the peer's acknowledged slot. It may refer to entries that the old backend
            // appended after its log was sealed, and the new log does not contain those entries.
            Met met = known.met();
            peers.put(peer, known.with(met == null ? null : new Met(met.last(), 0)));
          }
        });
    MembershipState state =
        lostDisk
            ? MembershipState.recovered(members.configuration())
            : MembershipState.afterSwitch(self, members, seal.lineage());
    // A wiped voter that has never started is treated as in a group that has never switched.
    LocalDirectory directory =
        lostDisk && old.starts().equals(Starts.NONE) ? LocalDirectory.INITIAL : old.directory();
    return new MembershipRecord(
            state,
            directory,
            old.starts(),
            peers,
            old.history(),
            null,
            old.ignored(),
            old.addresses())
        .encode();
  }
}
