// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group.peers;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.port.SmallFile;
import io.quorate.core.protocol.ReplicaStatus;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A data directory, and the membership of the replica that runs on it. */
final class TestDirectory implements SmallFile {
  static final NodeId N1 = NodeId.of("n1");
  static final NodeId N2 = NodeId.of("n2");
  static final NodeId N3 = NodeId.of("n3");
  static final List<NodeId> ALL = List.of(N1, N2, N3);

  private static final AtomicLong START_IDS = new AtomicLong();

  final NodeId name;
  byte @Nullable [] disk;
  Membership replica;
  Role role = Role.FOLLOWER;
  long lastSlot;

  /** Starts a replica on an empty directory. With no members, it waits to join. */
  TestDirectory(NodeId name, List<NodeId> members) {
    this.name = name;
    run(Membership.read(this, name, members, START_IDS.incrementAndGet()));
  }

  TestDirectory restart() {
    return run(Membership.read(this, name, ALL, START_IDS.incrementAndGet()));
  }

  TestDirectory onObjectStore() {
    return run(Membership.registered(name, START_IDS.incrementAndGet()));
  }

  private TestDirectory run(Membership started) {
    replica = started;
    replica.setAddress(name + ":1");
    replica.recordStartup(
        () -> new ReplicaStatus(name, role, "", 1, null, "", 1, lastSlot, 0, 0, List.of()));
    return this;
  }

  TestDirectory in(GroupIdentity group) {
    replica.storeGroupId(group);
    return this;
  }

  void forceRecovery(long slot) {
    byte[] alone = Configuration.ofVoters(List.of(name)).encode();
    replica.forceSingleMember(
        Entry.control(EntryKind.CONFIGURATION, slot, 3, 1, 0, ChainHash.ROOT, alone),
        START_IDS.incrementAndGet());
  }

  /** Opens a connection in the order of the gRPC transport. Returns true if both sides accept. */
  boolean dial(TestDirectory peer) {
    return dial(peer, true);
  }

  private boolean dial(TestDirectory peer, boolean compatible) {
    String there = peer.replica.admit(name, replica.handshake(peer.name), false, compatible);
    String here = replica.admit(peer.name, peer.replica.handshake(name), true, compatible);
    return compatible && here == null && there == null;
  }

  /** Dials a peer that runs another backend. */
  boolean dialIncompatible(TestDirectory peer) {
    return dial(peer, false);
  }

  String state() {
    Exclusion exclusion = replica.exclusion();
    return exclusion != null
        ? exclusion.kind().name()
        : replica.waitReason() != null ? "waits" : "";
  }

  @Override
  public byte @Nullable [] read() {
    return disk;
  }

  @Override
  public void replace(byte[] bytes) {
    disk = bytes;
  }
}
