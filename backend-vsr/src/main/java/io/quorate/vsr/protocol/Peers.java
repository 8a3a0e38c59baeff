// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.group.ConfigurationHistory;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.quorum.FullDisks;
import io.quorate.core.quorum.MembershipChange;
import io.quorate.core.quorum.Quiescence;
import io.quorate.vsr.protocol.group.Group;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a primary knows of the others in its view: how far each is, when it was heard, whose disk is
 * full, and so who had better lead.
 */
final class Peers implements MembershipChange.Ground {
  private final VsrLog log;
  private final Group group;
  private final long patienceNanos;
  private final long bytesMax;
  private final FullDisks fullDisks;
  private final Quiescence rest;
  private final TreeMap<NodeId, Peer> peers = new TreeMap<>();
  private long nowNanos;

  /**
   * Nothing is known yet but who they are.
   *
   * @param patienceNanos after which one that is silent counts as dead
   * @param bytesMax ops that may be on their way to one of them
   * @param rest says whose silence counts
   */
  Peers(VsrLog log, Group group, long patienceNanos, long bytesMax, Quiescence rest, Now now) {
    this.rest = rest;
    this.bytesMax = bytesMax;
    this.log = log;
    this.group = group;
    this.patienceNanos = patienceNanos;
    this.fullDisks = new FullDisks(group.self());
    meet(now);
  }

  /** Takes up who belongs to the group by now; returns who is new. */
  List<NodeId> meet(Now now) {
    look(now);
    peers.keySet().removeIf(node -> !group.has(node));
    List<NodeId> newcomers = new ArrayList<>();
    for (NodeId other : group.others()) {
      if (!peers.containsKey(other)) {
        peers.put(other, new Peer(other, bytesMax, nowNanos));
        newcomers.add(other);
      }
    }
    return newcomers;
  }

  /** It is this late: whoever was not heard for long is dead. */
  void look(Now now) {
    nowNanos = now.monotonicNanos();
  }

  /** All of them, by name. */
  Collection<Peer> all() {
    return peers.values();
  }

  boolean has(NodeId node) {
    return peers.containsKey(node);
  }

  /** One that must be another member. */
  Peer get(NodeId node) {
    Peer peer = peers.get(node);
    if (peer == null) {
      throw new IllegalStateException(node + " is not another member");
    }
    return peer;
  }

  @Override
  public ConfigurationHistory configurations() {
    return log.configurations();
  }

  @Override
  public long commit() {
    return log.commit();
  }

  @Override
  public long lastSlot() {
    return log.last();
  }

  @Override
  public long match(NodeId node) {
    Peer peer = peers.get(node);
    return node.equals(group.self()) ? log.durable() : peer == null ? 0 : peer.acknowledged();
  }

  @Override
  public boolean isAlive(NodeId node) {
    Peer peer = peers.get(node);
    return node.equals(group.self())
        || (peer != null && nowNanos - rest.silentSinceNanos(peer.contactNanos()) < patienceNanos);
  }

  /** Whether everybody who lives has the whole log, and answered in this round. */
  boolean areCurrent(long round, Now now) {
    look(now);
    for (Peer peer : peers.values()) {
      boolean current = peer.acknowledged() == log.last() && peer.round() == round;
      if (!current && isAlive(peer.node())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Last round that a quorum echoed.
   *
   * @param own the last that was begun
   */
  long roundReached(long own) {
    return group.replicated(member -> {
      Peer peer = peers.get(member);
      return peer == null ? own : peer.round();
    });
  }

  /** Returns true if at least half of these have echoed the round; this replica always counts. */
  boolean halfHaveEchoed(List<NodeId> voters, long round) {
    int echoed = 0;
    for (NodeId voter : voters) {
      Peer peer = peers.get(voter);
      if (voter.equals(group.self()) || (peer != null && peer.round() >= round)) {
        echoed++;
      }
    }
    return 2 * echoed >= voters.size();
  }

  /** Last op that a quorum can restore from snapshots. */
  long checkpointReached() {
    return group.replicated(member -> {
      Peer peer = peers.get(member);
      return peer == null ? log.checkpoint() : peer.checkpoint();
    });
  }

  /** By then each of a quorum was heard. */
  long quorumHeardNanos() {
    return group.replicated(member -> {
      Peer peer = peers.get(member);
      return peer == null ? nowNanos : peer.contactNanos();
    });
  }

  /**
   * A member says whether its disk is full. Who recovers says nothing of it, and must get the log
   * before it does: not full.
   */
  void hearOfDisk(NodeId member, boolean full, Now now) {
    if (fullDisks.hear(member, full)) {
      countDisks(now);
    }
  }

  /** Finds out whose disks have room enough. */
  void countDisks(Now now) {
    look(now);
    fullDisks.count(
        this::isAlive, members -> group.replicated(member -> members.test(member) ? 1 : 0) == 1);
  }

  /** Whether a member is to get no ops, because others can commit without it. */
  boolean spares(NodeId member) {
    return fullDisks.spares(member);
  }

  /** Whether another member had better lead, because the disk here is full. */
  boolean hasMoreRoom() {
    return fullDisks.yields();
  }

  /** Which disks must get room before anything can be committed; empty if none. */
  String withoutRoom() {
    return fullDisks.withoutRoom();
  }

  /** Who has room, if anybody; of those, who has most of the log, and of those, who is next. */
  @Nullable NodeId mostSuitable(Now now) {
    look(now);
    Peer best = null;
    for (int i = 1; i < group.members().size(); i++) {
      Peer peer = get(group.primaryOf(log.view() + i));
      if (group.configuration().staysVoter(peer.node())
          && isAlive(peer.node())
          && (best == null || isFitter(peer, best))) {
        best = peer;
      }
    }
    return best == null ? null : best.node();
  }

  private boolean isFitter(Peer peer, Peer than) {
    boolean full = fullDisks.has(peer.node());
    return full == fullDisks.has(than.node()) ? peer.acknowledged() > than.acknowledged() : !full;
  }

  /** Last op that each of them has which is alive; the last one of all if none is. */
  long liveHave(Now now) {
    look(now);
    long have = log.last();
    for (Peer peer : peers.values()) {
      if (isAlive(peer.node())) {
        have = Math.min(have, peer.acknowledged());
      }
    }
    return have;
  }

  /** For people. */
  List<ReplicaStatus.Peer> picture(long atNanos) {
    List<ReplicaStatus.Peer> known = new ArrayList<>();
    for (Peer peer : peers.values()) {
      known.add(
          new ReplicaStatus.Peer(
              peer.node(),
              peer.acknowledged() == log.last() ? "current" : "behind",
              peer.acknowledged(),
              atNanos - peer.contactNanos()));
    }
    return known;
  }
}
