// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Admission;
import io.quorate.core.greeting.Greeting;
import io.quorate.core.greeting.Handshake;
import io.quorate.core.greeting.Met;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.peers.AddressBook.Address;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * One side of a handshake, with its extension decoded. A later release may append fields to the
 * extension.
 *
 * @param directory the sender's directory; its id is 0 if the sender keeps its log in an object
 *     store or runs an earlier release
 * @param receiver the sender's record of the receiver
 * @param leads whether the sender is a leader, which shows that its group has a quorum
 * @param behind whether the sender may not know who holds the receiver's name, for example because
 *     it has not yet applied the configuration that adds itself
 * @param addressee the name of the replica that the sender expects, or empty for earlier releases
 * @param clearedBy if the sender {@linkplain #isWipedVoter was wiped}, the peers that have reported
 *     no other directory under its name
 * @param initialVoters the voters that the sender took from its configuration file, or an empty
 *     list if it has joined or knows of a change
 * @param commitSlot the sender's commit slot, or 0 for earlier releases
 * @param inUse the addresses of the sender's connected peers, if the group has ever moved. After a
 *     move back, they reconnect two members that do not list each other
 * @param skippedAddress the receiver's logged address if it is a voter of which a switch has left
 *     no record, otherwise empty
 */
record PeerState(
    Greeting greeting,
    GroupHistory history,
    LocalDirectory directory,
    String address,
    PeerRecord receiver,
    FeatureLevels levels,
    boolean leads,
    boolean excluded,
    boolean behind,
    String addressee,
    List<NodeId> clearedBy,
    List<NodeId> initialVoters,
    long commitSlot,
    AddressBook.Retired retired,
    List<Address> inUse,
    String skippedAddress,
    Tombstone tombstone) {
  private static final ByteReader.Errors<IllegalArgumentException> MALFORMED =
      ByteReader.Errors.of("the handshake", IllegalArgumentException::new);

  /**
   * A replica's feature levels.
   *
   * @param readable the highest level that its release can read
   * @param allowed the highest level that its settings allow the leader to activate
   * @param active the level that it has applied
   */
  record FeatureLevels(int readable, int allowed, int active) {}

  MemberDirectory asMember() {
    return new MemberDirectory(directory.id(), greeting.starts().generation(), directory.slot());
  }

  /** Returns false if the sender expected another replica. */
  boolean isAddressedTo(NodeId name) {
    return addressee.isEmpty() || addressee.equals(name.value());
  }

  /** Returns true if this side has recorded a startup of the other side's directory. */
  boolean hasMet(PeerState other) {
    Met known = receiver.met();
    return known != null && other.greeting.starts().contain(known.last());
  }

  /** Returns true if the sender replaces a lost disk, and the log has not recorded it yet. */
  boolean isUnrecordedReplacement() {
    return greeting.recovering()
        && asMember().creationStamp() > 0
        && directory.status() != LocalDirectory.Status.RECORDED;
  }

  /** Returns the slot up to which the sender has missed no membership change. */
  long membersKnownThrough() {
    return Math.max(greeting.admission().slot(), commitSlot);
  }

  /** Returns a slot at which the sender counts the receiver as a member, or -1. */
  long admitsAt() {
    Admission admission = greeting.admission();
    return switch (admission.word()) {
      case MEMBER -> admission.slot();
      case EXPECTED -> admission.slot() + 1;
      case UNTOLD, UNDECIDED, STRANGER -> -1;
    };
  }

  /**
   * Returns true if the other side wants to join, and this side cannot know yet who holds that
   * name. A displaced directory has lost its records of the peers.
   */
  boolean cannotAdmit(PeerState other) {
    return (behind || directory.isDisplaced())
        && !leads
        && other.directory.isWaiting()
        && other.asMember().creationStamp() == 0
        && other.greeting.admission().word() == Admission.Word.UNDECIDED;
  }

  /**
   * Returns true if the sender was wiped after the checks for a switch, and has not accepted a peer
   * since.
   */
  boolean isWipedVoter() {
    return greeting.recovering()
        && asMember().isKnown()
        && asMember().creationStamp() == 0
        && directory.status() == LocalDirectory.Status.INITIAL
        && greeting.admission().word() == Admission.Word.UNDECIDED;
  }

  /**
   * Returns true if this side keeps its log, and knows no other directory under the other's name.
   */
  boolean clears(PeerState other) {
    return !greeting.recovering()
        && !excluded
        && !history.relationTo(other.history).differs()
        && (receiver.equals(PeerRecord.NONE) || hasMet(other));
  }

  /**
   * Returns this side without a slot that was reported in a history which the other side has
   * replaced, because slots of different histories cannot be compared.
   */
  PeerState inHistoryOf(PeerState other) {
    GroupIdentity source = directory.reportedIn();
    if (!source.conflictsWith(other.history.id())
        || !(other.leads || other.history.ancestors().contains(source))) {
      return this;
    }
    var unreported = new LocalDirectory(directory.id(), directory.status(), -1);
    return new PeerState(
        greeting,
        history,
        unreported,
        address,
        receiver,
        levels,
        leads,
        excluded,
        behind,
        addressee,
        clearedBy,
        initialVoters,
        commitSlot,
        retired,
        inUse,
        skippedAddress,
        tombstone);
  }

  /**
   * Returns true if the two were created with different voters, whose quorums need not overlap.
   * Replicas that already work together stay connected, so that an upgrade does not split them.
   */
  boolean hasDifferentInitialVoters(PeerState other) {
    boolean established =
        hasMet(other)
            || other.hasMet(this)
            || (history.id().isKnown() && other.history.id().isKnown());
    return !initialVoters.isEmpty()
        && !other.initialVoters.isEmpty()
        && !initialVoters.equals(other.initialVoters)
        && (!established || isNewTo(other) || other.isNewTo(this));
  }

  /** Returns true if a recovery has prepared this directory, which then has a group id at once. */
  private boolean isNewTo(PeerState other) {
    return isUnrecordedReplacement() || other.receiver.isFromRestore();
  }

  boolean usesObjectStore() {
    return greeting.starts().isEmpty() && greeting.admission().word() == Admission.Word.UNDECIDED;
  }

  Handshake encode() {
    ByteWriter out = new ByteWriter().putInt(history.ancestors().size());
    history.ancestors().forEach(ancestor -> out.putLong(ancestor.value()));
    out.putLong(directory.id()).putByte(directory.status().ordinal()).putLong(directory.slot());
    out.putLong(directory.reportedIn().value());
    MemberDirectory known = receiver.directory();
    out.putText(address).putLong(known.id()).putLong(known.creationStamp()).putLong(known.slot());
    out.putText(receiver.address());
    out.putInt(levels.readable).putInt(levels.allowed).putInt(levels.active);
    out.putFlag(leads).putFlag(excluded).putFlag(behind).putText(addressee);
    writeTexts(out, clearedBy);
    writeTexts(out, initialVoters);
    out.putLong(commitSlot);
    writeTexts(out, retired.addresses());
    out.putLong(retired.sinceSlot());
    writeTexts(out, inUse);
    out.putText(skippedAddress);
    writeTexts(out, tombstone.ids());
    return new Handshake(greeting, out.toBytes());
  }

  /**
   * Decodes the result of {@link #encode}, or the handshake of an earlier release.
   *
   * @throws IllegalArgumentException if the extension is malformed
   */
  static PeerState decode(Handshake handshake) {
    Greeting greeting = handshake.greeting();
    if (handshake.extension().length == 0) {
      return LegacyPeers.stateOf(greeting);
    }
    var in = new ByteReader<>(handshake.extension(), MALFORMED);
    List<GroupIdentity> ancestors = new ArrayList<>();
    for (int count = in.getCount(Long.BYTES); count > 0; count--) {
      ancestors.add(new GroupIdentity(in.getLong()));
    }
    var directory =
        new LocalDirectory(
            in.getLong(), statusOf(in.getByte()), in.getLong(), new GroupIdentity(in.getLong()));
    String address = in.getText().replaceAll("\\s", ""); // The members file stores it as one word.
    var receiver =
        new PeerRecord(
            new MemberDirectory(in.getLong(), in.getLong(), in.getLong()),
            greeting.receiver(),
            in.getText());
    var levels = new FeatureLevels(in.getInt(), in.getInt(), in.getInt());
    boolean leads = in.getFlag();
    boolean excluded = in.getFlag();
    boolean behind = in.getFlag();
    boolean hasMore = in.remaining() > 0; // The extension of release 93c39806 ends here.
    return new PeerState(
        greeting,
        new GroupHistory(greeting.identity(), ancestors),
        directory,
        address,
        receiver,
        levels,
        leads,
        excluded,
        behind,
        hasMore ? in.getText() : "",
        hasMore ? readTexts(in, NodeId::of) : List.of(),
        hasMore ? readTexts(in, NodeId::of) : List.of(),
        hasMore ? in.getLong() : 0,
        hasMore
            ? new AddressBook.Retired(readTexts(in, Address::parse), in.getLong())
            : AddressBook.Retired.NONE,
        hasMore ? readTexts(in, Address::parse) : List.of(),
        hasMore ? in.getText() : "",
        hasMore ? new Tombstone(readTexts(in, Long::valueOf)) : Tombstone.NONE);
  }

  private static LocalDirectory.Status statusOf(int number) {
    if (number >= LocalDirectory.Status.values().length) {
      throw new IllegalArgumentException("unknown directory status " + number);
    }
    return LocalDirectory.Status.values()[number];
  }

  private static void writeTexts(ByteWriter out, List<?> values) {
    out.putInt(values.size());
    values.forEach(value -> out.putText(value.toString()));
  }

  private static <T> List<T> readTexts(
      ByteReader<IllegalArgumentException> in, Function<String, T> parser) {
    List<T> values = new ArrayList<>();
    for (int count = in.getCount(1); count > 0; count--) {
      values.add(parser.apply(in.getText()));
    }
    return values;
  }
}
