// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.shared;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.ThreadState;
import io.quorate.core.batch.Batcher;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogView;
import io.quorate.core.port.ForwardingSink;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.session.GroupMetadata;
import io.quorate.core.version.ExpectedVoters;
import io.quorate.core.version.PeerVersions;
import io.quorate.core.version.UpgradeRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manages state machine versions on the leader. It activates a version once all voters support it,
 * and rejects commands that the active version cannot apply. {@link #turn} is confined to the
 * replica loop; the other methods are thread-safe.
 */
public final class StateMachineVersionManager {
  private static final long RETRY_NANOS = 1_000_000_000;
  private static final long POLL_NANOS = 20_000_000;

  private final StateMachine machine;
  private final int version;
  private final boolean automatic;
  private final long startDelayNanos;
  private final PeerVersions peers;
  private final @Nullable ExpectedVoters expected;
  private final MembershipTracker group;
  private final ApplyProgress progress;
  private final Batcher batcher;
  private final UserFailureLog failureLog =
      new UserFailureLog(ReplicaLogger.of(StateMachineVersionManager.class));

  private long leaderEpoch = -1;
  private long notBeforeNanos;

  /**
   * The state machine version with which this leader bootstrapped the group, or 0 if the group
   * already existed.
   */
  private volatile int initialVersion;

  public StateMachineVersionManager(
      NodeId self,
      StateMachine machine,
      boolean automatic,
      boolean onObjectStore,
      MembershipTracker group,
      ApplyProgress progress,
      Batcher batcher) {
    this.machine = machine;
    this.version = Math.max(GroupMetadata.INITIAL_VERSION, machine.version());
    this.automatic = automatic;
    // With an object store, delay the first activation, because a replica can become the leader
    // before it has discovered all peers and their versions.
    this.startDelayNanos = onObjectStore ? RETRY_NANOS : 0;
    this.peers = new PeerVersions(self, version);
    this.expected = onObjectStore ? new ExpectedVoters(group.latest().voters()) : null;
    this.group = group;
    this.progress = progress;
    this.batcher = batcher;
  }

  /** Returns the highest state machine version that this replica's code supports. */
  public int version() {
    return version;
  }

  /**
   * Returns true if this replica's code supports a higher state machine version than the active
   * one.
   */
  public boolean canUpgrade() {
    return progress.version() < version;
  }

  public PeerVersions peers() {
    return peers;
  }

  /**
   * Proposes activating a new state machine version if one is ready. Must be called before a new
   * leader proposes any command.
   *
   * @return the time of the next call
   */
  public long turn(long nowNanos, RoleChange role, LogView log) {
    if (expected != null) {
      expected.update(group.latest(), nowNanos);
    }
    if (role.role() != Role.LEADER || !canUpgrade()) {
      return Long.MAX_VALUE;
    }
    if (role.epoch() != leaderEpoch) {
      leaderEpoch = role.epoch();
      notBeforeNanos = nowNanos + startDelayNanos;
      initialVersion = 0;
      // A new group has no earlier version to downgrade to, so it starts with the highest version
      // that its state machine supports.
      if (hasNoCommands(log) && propose(version, null, 0)) {
        initialVersion = version;
        notBeforeNanos = nowNanos + RETRY_NANOS;
      }
    }
    int next = nextVersion();
    if (next <= progress.version()) {
      return Long.MAX_VALUE;
    }
    if (nowNanos >= notBeforeNanos && isCaughtUpLeader(role) && propose(next, null, 0)) {
      notBeforeNanos = nowNanos + RETRY_NANOS;
      return nowNanos;
    }
    return Math.max(notBeforeNanos, nowNanos + POLL_NANOS);
  }

  /** Returns false if only the apply loop may call {@link #validate}. */
  public boolean validatesConcurrently() {
    return machine.validatesConcurrently();
  }

  /**
   * Validates a user command before it is logged. Returns the refusal, or null if the command is
   * accepted.
   */
  public @Nullable Refusal validate(byte[] command, RoleChange role) {
    int required;
    ThreadState thread = new ThreadState().save();
    try {
      required = machine.requiredVersion(command);
    } catch (Exception | Error e) {
      // Catch Error too, because malformed input can cause a StackOverflowError in the decoder.
      // Validation does not modify the state, so it is safe to continue.
      if (!(e instanceof IllegalArgumentException)) {
        failureLog.warn("StateMachine.requiredVersion() failed", e);
      }
      return Refusal.of(
          RefusalCode.MALFORMED_COMMAND,
          "the command was rejected because it cannot be decoded: " + e);
    } finally {
      thread.restore();
    }
    // Read the applied epoch before the active version. The apply loop writes them in the opposite
    // order, so the version is at least as recent as the epoch.
    boolean current = isCaughtUpLeader(role);
    int active = progress.version();
    if (required <= active) {
      return null;
    }
    String problem =
        "the command requires state machine version "
            + required
            + ", but version "
            + active
            + " is active";
    if (!current || required <= nextVersion()) {
      return Refusal.of(RefusalCode.NOT_READY, problem);
    }
    String obstacle = peers.activationError(voters(), required, false);
    return Refusal.of(
        RefusalCode.VERSION_NOT_ACTIVE,
        problem + ": " + (obstacle == null ? "run 'quorate admin upgrade'" : obstacle));
  }

  /** Handles an operator's upgrade request, and responds once the version is active. */
  public void upgrade(UpgradeRequest request, RoleChange role, ReplySink sink, long tag) {
    boolean current = isCaughtUpLeader(role);
    int active = progress.version();
    int wanted = request.version() > 0 ? request.version() : peers.supportedByAny(voters());
    byte[] result = new UpgradeRequest.Result(active, Math.max(active, wanted)).encode();
    String obstacle =
        wanted > active ? peers.activationError(voters(), wanted, request.force()) : null;
    if (role.role() != Role.LEADER) {
      sink.refused(tag, Refusal.notLeader(role.leader()));
    } else if (!current) {
      sink.refused(
          tag,
          Refusal.of(
              RefusalCode.NOT_READY,
              "the leader is still applying earlier log entries; try again"));
    } else if (request.version() > 0 && wanted < active) {
      sink.refused(
          tag,
          rejected("cannot downgrade the state machine: version " + active + " is already active"));
    } else if (obstacle != null) {
      sink.refused(tag, rejected("version " + wanted + " cannot be activated: " + obstacle));
    } else if (wanted <= active || request.dryRun()) {
      sink.done(tag, progress.appliedIndex(), role.epoch(), result);
    } else if (!propose(wanted, new FixedResult(sink, result), tag)) {
      sink.refused(tag, Refusal.of(RefusalCode.OVERLOADED, "too many commands are in flight"));
    }
    sink.flush();
  }

  /** Returns the state machine version that this leader will activate automatically. */
  private int nextVersion() {
    return Math.max(initialVersion, automatic ? peers.supportedByAll(voters()) : 0);
  }

  /** Returns the replicas that must support a version before it is activated. */
  List<NodeId> voters() {
    List<NodeId> current = group.latest().voters();
    return expected == null ? current : expected.including(current);
  }

  /**
   * Returns true if this replica is the leader and has applied all entries from earlier leaders.
   */
  private boolean isCaughtUpLeader(RoleChange role) {
    return role.role() == Role.LEADER && progress.appliedEpoch() == role.epoch();
  }

  private boolean propose(int next, @Nullable ReplySink sink, long tag) {
    return batcher.tryPrepend(
        CommandKind.OPEN_SESSION, GroupMetadata.versionProposal(next), sink, tag);
  }

  private static boolean hasNoCommands(LogView log) {
    Entry last = log.get(log.lastSlot());
    return log.lastSlot() == 0 || (last != null && last.lastIndex() == 0);
  }

  private static Refusal rejected(String reason) {
    return Refusal.of(RefusalCode.UNSUPPORTED, reason);
  }

  /** A sink that replaces the logged command's result with a fixed value. */
  private record FixedResult(ReplySink sink, byte[] result) implements ForwardingSink {
    @Override
    public void done(long tag, long index, long epoch, byte[] logged) {
      sink.done(tag, index, epoch, result);
    }
  }
}
