// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.backend;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.LogHead;
import io.quorate.core.port.Backend;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.Seat;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.codec.VsrCodec;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.protocol.VsrReplica;
import io.quorate.vsr.protocol.group.GroupConfiguration;
import io.quorate.vsr.protocol.group.Quorums;
import io.quorate.vsr.protocol.log.Superblock;
import java.time.Duration;
import java.util.List;

/** The VSR backend. All replicas that it creates share one {@code VsrConfig}. Thread-safe. */
public final class VsrBackend implements Backend {
  private final VsrConfig config;
  private final MessageCodec codec = new VsrCodec();

  /** Creates a backend whose replicas use the given settings. */
  public VsrBackend(VsrConfig config) {
    this.config = config;
  }

  @Override
  public String name() {
    return "vsr";
  }

  @Override
  public ReplicaCore core(Seat seat) {
    return new VsrReplica(seat, config);
  }

  @Override
  public Needs needs() {
    return Needs.CHECKPOINTS;
  }

  @Override
  public Duration clockTolerance() {
    return config.safeguards().clockToleranceMax();
  }

  @Override
  public boolean repairs() {
    return true;
  }

  @Override
  public byte[] afterLostDisk(int members) throws CannotRecover {
    int needed = quorums(members).viewChange();
    if (needed > members - 1) {
      throw CannotRecover.tooFewPeers(needed, members);
    }
    return Superblock.LOST.encode();
  }

  /**
   * Returns the hard state for a restored replica. The replica starts as if it had crashed during a
   * view change, with the view of its last op as the last normal view. The initial voters are
   * assigned the range of view-numbers that contains this view; see {@link
   * GroupConfiguration#withViewRangeOf}.
   */
  @Override
  public byte[] afterRestore(LogBase base, long epoch) {
    return new Superblock(epoch + 1, base.epoch(), false, null).encode();
  }

  /**
   * Returns the state that makes this replica the only member of its group. The state looks as if
   * the last primary had removed all other members, and this replica had then crashed during the
   * view change that makes it primary.
   */
  @Override
  public Alone alone(NodeId self, DurableState durable, long epoch) throws CannotRecover {
    try {
      var _ = quorums(1);
    } catch (IllegalArgumentException e) {
      throw new CannotRecover(String.valueOf(e.getMessage()));
    }
    byte[] hardState = durable.hardState();
    Superblock before = hardState == null ? Superblock.NONE : Superblock.decode(hardState);
    if (before.recovering()) {
      throw CannotRecover.whileRecovering(self);
    }
    long lastView = Math.max(before.lastNormalView(), durable.head().epoch());
    Configuration singleVoter = Configuration.ofVoters(List.of(self));
    // In a single-member group, this replica is the primary of every view, so it can skip directly
    // to a view above the given epoch.
    long next =
        GroupConfiguration.firstViewOf(singleVoter, self, Math.max(before.view(), lastView));
    long first = Math.max(next, epoch + 1);
    return new Alone(
        durable.head().configure(lastView, singleVoter.from(first).encode()),
        new Superblock(first, lastView, false, null).encode());
  }

  /**
   * Returns the last normal view, which a view change compares. If the replica has not fetched all
   * ops of that view's log yet, returns the view of its last stored op instead.
   */
  @Override
  public long logEpoch(DurableState durable) {
    byte[] hardState = durable.hardState();
    Superblock stored = hardState == null ? Superblock.NONE : Superblock.decode(hardState);
    LogSummary target = stored.target();
    LogHead head = durable.head();
    boolean complete = target == null || target.op() <= head.slot();
    return complete ? Math.max(stored.lastNormalView(), head.epoch()) : head.epoch();
  }

  @Override
  public int votersNeeded(int voters) {
    Quorums sizes = quorums(voters);
    return Math.max(sizes.replication(), sizes.viewChange());
  }

  private Quorums quorums(int members) {
    return Quorums.of(
        members, config.safeguards().replicationQuorum(), config.safeguards().viewChangeQuorum());
  }

  @Override
  public MessageCodec codec() {
    return codec;
  }
}
