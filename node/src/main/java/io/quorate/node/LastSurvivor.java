// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.identity.Membership;
import io.quorate.core.port.Backend;
import io.quorate.core.recovery.ForcedRecovery;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.StartException;
import io.quorate.node.plugin.StorageEngine;
import io.quorate.node.recovery.RecoveryTimestampGenerator;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.NavigableMap;

/**
 * Forces a replica to continue as a single-member group after a majority is permanently lost.
 *
 * <p>Every entry in its log is treated as committed. Acknowledged commands that it never received
 * are lost. The new group and the members of the old group reject each other. The new group's
 * indexes and epochs are higher than any that the old group could have reached.
 *
 * <p>If several replicas have survived, compare those with the highest {@link #generation}. Skip
 * any whose log ends before the highest {@link #commitSlot}, or has another {@linkplain
 * #entryEpochs epoch} there than the replica that committed it. Of the rest, choose the highest
 * {@link #logEpoch}, and then the highest {@link #lastSlot}. Do not choose by length alone: a
 * deposed leader can have the longest log and still lack acknowledged commands.
 *
 * <p>The replica's files stay open until this object is closed.
 */
public final class LastSurvivor implements AutoCloseable {
  private final StoppedReplica replica;
  private final Membership membership;
  private final ForcedRecovery start;
  private final long second = RecoveryTimestampGenerator.nextSecond();

  private LastSurvivor(StoppedReplica replica) throws Backend.CannotRecover {
    QuorateConfig config = replica.config();
    StorageEngine.Opened files = replica.files();
    if (replica.isSwitchIncomplete()) {
      throw new StartException(
          config.node()
              + " was stopped during a backend switch. Start it with 'quorate serve' to"
              + " complete the switch, then stop it and try again");
    }
    if (files.members() == null) {
      throw new Backend.CannotRecover("this storage engine does not persist group membership");
    }
    this.replica = replica;
    membership = replica.membership();
    // Never cancel a switch to an object store. It needs no quorum, and the store may already
    // contain newer writes.
    start =
        ForcedRecovery.plan(
            ReplicaPlugins.backendOf(config, replica.backend()),
            config.node(),
            membership,
            files.log(),
            files.snapshots(),
            second,
            seal -> !ReplicaPlugins.backendOf(config, seal.successor()).needs().objects());
  }

  /**
   * Opens and reads the replica's files. Like every start, this cleans up after a crash, but it
   * keeps all synced data. This call blocks.
   *
   * @throws ConfigurationException if the backend does not support this recovery or the files are
   *     damaged; the message suggests an alternative
   * @throws StartException if the replica has no files, or any member is running
   */
  public static LastSurvivor open(QuorateConfig config) {
    ReplicaPlugins plugins = ReplicaPlugins.of(config);
    if (!plugins.backend().needs().objects()) { // Otherwise the backend explains the alternative.
      StoppedReplica.requireExists(config, plugins);
    }
    NodeId running = PeerProbe.findRunningMember(config);
    if (running != null) {
      throw new StartException(
          running
              + " of group "
              + config.group()
              + " is running. If a majority of the replicas can be started, start them and"
              + " replace the lost members with 'quorate admin replace'. Otherwise, stop "
              + running
              + " first");
    }
    StoppedReplica replica = StoppedReplica.open(config, plugins);
    boolean opened = false;
    try {
      var survivor = new LastSurvivor(replica);
      opened = true;
      return survivor;
    } catch (Backend.CannotRecover e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    } finally {
      if (!opened) {
        replica.close();
      }
    }
  }

  /** Returns the old group's members, as last known to the replica. */
  public Configuration members() {
    return membership.configuration();
  }

  /**
   * Returns the backend of the replica's log, which after a switch may not be the configured one.
   */
  public String backend() {
    return replica.backend().name();
  }

  /** Returns the number of backend switches that precede the replica's log. */
  public int generation() {
    return replica.generation();
  }

  /**
   * Returns the term (Raft) or ballot (Paxos) in which the last entry was created, or the last
   * normal view whose log the replica has stored (VSR).
   */
  public long logEpoch() {
    return start.logEpoch();
  }

  /** Returns the last slot that is recorded as committed. Later slots may be committed too. */
  public long commitSlot() {
    return start.commitSlot();
  }

  /**
   * Returns the epochs of the entries from {@link #commitSlot} to {@link #lastSlot}, each by the
   * first slot that has it. Two logs with the same epoch at a slot are identical up to that slot.
   */
  public NavigableMap<Long, Long> entryEpochs() {
    return start.entryEpochs();
  }

  /** Returns the slot of the last log entry, which may be in a snapshot. */
  public long lastSlot() {
    return start.head().slot();
  }

  /** Returns the approximate consensus time of the last log entry. */
  public Instant lastWritten() {
    return Instant.EPOCH.plusNanos(start.head().timeFloorNanos());
  }

  /** Returns the exclusive lower bound of the new group's indexes, session ids and epochs. */
  public long continuesAbove() {
    return start.floor();
  }

  /**
   * Makes this replica the only member. Other replicas must join as new members. This call blocks.
   */
  public void goOnAlone() {
    RecoveryTimestampGenerator.await(second);
    start.execute(new SecureRandom().nextLong() | 1);
  }

  /** Closes the replica's files. */
  @Override
  public void close() {
    replica.close();
  }
}
