// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.identity;

import static java.util.Objects.requireNonNull;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SmallFile;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.StopReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A data directory with a running {@link Membership}, and no protocol. */
final class TestDirectory implements SmallFile {
  static final NodeId N1 = NodeId.of("n1");
  static final NodeId N2 = NodeId.of("n2");
  static final NodeId N3 = NodeId.of("n3");
  static final List<NodeId> ALL = List.of(N1, N2, N3);
  static final GroupIdentity GROUP = GroupIdentity.of(100);

  private static final AtomicLong START_IDS = new AtomicLong();

  final NodeId name;
  byte @Nullable [] disk;
  Membership replica;
  Role role = Role.FOLLOWER;
  String address;
  boolean isFull;
  long lastSlot;
  long commitSlot;

  /** Starts a replica after a tool has run on its empty directory. Without members, it joins. */
  TestDirectory(NodeId name, List<NodeId> members, Consumer<SmallFile> tool) {
    this.name = name;
    address = name + ":1";
    tool.accept(this);
    replica = start(members);
  }

  static TestDirectory empty(NodeId name) {
    return new TestDirectory(name, ALL, file -> {});
  }

  static TestDirectory initial(NodeId name, GroupIdentity group) {
    return new TestDirectory(name, ALL, file -> DirectoryTools.initialize(file, ALL, group));
  }

  /** Returns a directory that has got the group id from a member, and waits to be added. */
  static TestDirectory joining(NodeId name, TestDirectory member) {
    var joining = new TestDirectory(name, List.of(), file -> {});
    joining.replica.discover(false, survey(member.replica.identity(), member));
    return joining;
  }

  static TestDirectory replacement(NodeId name, TestDirectory member) {
    var replacement =
        new TestDirectory(
            name, ALL, file -> DirectoryTools.replaceLostDisk(file, name, member.report()));
    replacement.role = Role.RECOVERING;
    return replacement;
  }

  /** Returns a survey of a file that lists the peers that respond. */
  static PeerSurvey survey(GroupIdentity given, TestDirectory... peers) {
    SortedMap<NodeId, String> configured = new TreeMap<>();
    SortedMap<NodeId, IdentityReport> reports = new TreeMap<>();
    for (TestDirectory peer : peers) {
      configured.put(peer.name, peer.name + ":1");
      reports.put(peer.name, peer.report());
    }
    return new PeerSurvey(configured, reports, given, Tombstone.NONE);
  }

  TestDirectory restart() {
    replica = start(ALL);
    return this;
  }

  /** Starts a copy of this directory as it is now. */
  TestDirectory copy() {
    return new TestDirectory(name, ALL, file -> file.replace(requireNonNull(disk)));
  }

  private Membership start(List<NodeId> members) {
    Membership started = Membership.read(this, name, members, START_IDS.incrementAndGet());
    started.recordStartup(
        address,
        () ->
            new ReplicaStatus(name, role, "", 1, null, "", 1, lastSlot, 0, commitSlot, List.of()));
    return started;
  }

  IdentityReport report() {
    return replica.report(lastSlot > 0, role == Role.LEADER, List.of());
  }

  /** Applies the log up to a slot at which the given voters are the members. */
  void applyMembers(long slot, List<NodeId> voters, NodeId... learners) {
    List<Member> members = new ArrayList<>(Configuration.ofVoters(voters).members());
    Stream.of(learners).forEach(learner -> members.add(new Member(learner, Part.LEARNER, "")));
    replica.onCommitted(slot, new Configuration(members, 0));
    lastSlot = commitSlot = slot;
  }

  /** Applies an entry that records the directories, and keeps the other records. */
  void applyRecords(long slot, TestDirectory... recorded) {
    Map<NodeId, MemberDirectory> logged = new TreeMap<>(replica.roster().holders());
    for (TestDirectory each : recorded) {
      logged.put(each.name, new MemberDirectory(each.replica.directoryId(), slot));
    }
    replica.onDirectoriesApplied(slot, logged);
    lastSlot = commitSlot = slot;
  }

  /** Opens a connection in the order of the gRPC transport. Returns true if both sides accept. */
  boolean dial(TestDirectory peer) {
    var there = peer.replica.admit(name, replica.handshake(peer.name), false, true);
    var here = replica.admit(peer.name, peer.replica.handshake(name), true, true);
    return here == null && there == null;
  }

  @Nullable StopReason stopReason() {
    Exclusion exclusion = replica.exclusion();
    return exclusion == null ? null : exclusion.reason();
  }

  @Override
  public byte @Nullable [] read() {
    return disk;
  }

  @Override
  public void replace(byte[] bytes) {
    if (isFull) {
      throw new StorageFault("no space");
    }
    disk = bytes;
  }
}
