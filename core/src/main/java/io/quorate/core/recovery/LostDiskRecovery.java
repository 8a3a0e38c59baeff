// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.recovery;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.LogSeal;
import io.quorate.core.group.peers.MembersFileConverter;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.log.DurableWrite;
import io.quorate.core.port.Backend;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.SmallFile;
import io.quorate.core.runtime.switching.BackendMetadata;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Prepares an empty directory to take the place of a member's lost disk. */
public final class LostDiskRecovery {
  private final NodeId self;
  private final List<NodeId> configured;
  private final Backend backend;
  private final @Nullable BackendMetadata switched;
  private final GroupHistory history;
  private final byte[] hardState;

  /** The status of the replica that answered at the configured address of {@code expected}. */
  public record Reply(NodeId expected, NodeId sender, BackendSwitchStatus status) {
    /** Returns the status of the peer with the latest backend, or null if none reports a switch. */
    public static @Nullable BackendSwitchStatus latestSwitch(Collection<Reply> replies) {
      return BackendSwitchStatus.latestSwitch(replies.stream().map(Reply::status).toList());
    }
  }

  /**
   * Plans the recovery without writing anything.
   *
   * @param initial the backend in the configuration file
   * @param backends creates the backend that a peer reports
   * @param replies the replies from the addresses of the other configured members
   * @throws Backend.CannotRecover if the backend cannot recover a disk in a group of this size
   * @throws IllegalStateException if the group is switching its backend
   */
  public LostDiskRecovery(
      NodeId self,
      List<NodeId> configured,
      Backend initial,
      Function<BackendSpec, Backend> backends,
      Collection<Reply> replies)
      throws Backend.CannotRecover {
    this.self = self;
    this.configured = configured;
    BackendSwitchStatus latest = Reply.latestSwitch(replies);
    GroupHistory confirmed =
        unanimousHistory(replies, latest == null ? initial.name() : latest.backend().name());
    // An old machine may report the switch. If possible, the replica decides that after it starts.
    BackendSwitchStatus peer = confirmed.id().isKnown() || !canRecover(initial) ? latest : null;
    backend = peer == null ? initial : backends.apply(peer.backend());
    switched = peer == null ? null : recordOf(peer);
    // A seal belongs to one history, and the members that it lists may all have left since.
    history = peer == null ? confirmed : peer.history();
    hardState =
        backend.afterLostDisk(peer == null ? configured.size() : peer.members().voters().size());
  }

  /** Returns the backend for which the directory is prepared. */
  public Backend backend() {
    return backend;
  }

  /** Returns true if the directory is prepared for a backend that the group has switched to. */
  public boolean followsSwitch() {
    return switched != null;
  }

  private boolean canRecover(Backend candidate) {
    try {
      var _ = candidate.afterLostDisk(configured.size());
      return true;
    } catch (Backend.CannotRecover e) {
      return false;
    }
  }

  /**
   * Returns the history if every peer confirms it, and they can elect a leader. Otherwise the first
   * handshakes decide.
   */
  private GroupHistory unanimousHistory(Collection<Reply> replies, String backendName) {
    Map<NodeId, BackendSwitchStatus> peers = new HashMap<>();
    for (Reply reply : replies) {
      BackendSwitchStatus peer = reply.status();
      if (reply.sender().equals(reply.expected())
          && peer.backend().name().equals(backendName)
          && configured.stream().allMatch(peer.members()::has)) {
        peers.put(reply.sender(), peer);
      }
    }
    List<GroupHistory> reported =
        peers.values().stream().map(BackendSwitchStatus::history).toList();
    boolean hasQuorum =
        peers.values().stream()
            .allMatch(peer -> peer.members().quorumHolds(voter -> canVote(peers.get(voter))));
    return hasQuorum && reported.size() == configured.size() - 1 && Set.copyOf(reported).size() == 1
        ? reported.getFirst()
        : GroupHistory.UNKNOWN;
  }

  private static boolean canVote(@Nullable BackendSwitchStatus peer) {
    return peer != null && peer.problem().isEmpty() && peer.lastSlot() != Long.MAX_VALUE;
  }

  private static BackendMetadata recordOf(BackendSwitchStatus peer) {
    LogSeal seal = peer.seal();
    if (seal == null
        || seal.generation() != peer.generation()
        || peer.members().voters().isEmpty()) {
      throw new IllegalStateException(
          "the group is switching its backend. Wait for the switch to complete, and try again");
    }
    return new BackendMetadata(seal, peer.backend(), null, seal.predecessorLog() == null);
  }

  /**
   * Writes the directory. A file is null if the storage engine has none.
   *
   * @param withLog passes the backend's empty log to its argument
   * @param wallSeconds the current time, which becomes the directory's creation stamp
   */
  public void execute(
      @Nullable SmallFile members,
      @Nullable SmallFile backendFile,
      Consumer<Consumer<LogStore>> withLog,
      long wallSeconds) {
    if (members != null) {
      Membership.writeAfterLostDisk(members, configured, wallSeconds, history);
    }
    if (switched == null || backendFile == null || members == null) {
      withLog.accept(this::writeHardState);
      return;
    }
    backendFile.replace(switched.encode());
    withLog.accept(this::writeHardState);
    members.replace(
        new MembersFileConverter(self, members.read())
            .convert(
                switched.seal(),
                new GroupView(0, switched.seal().members()),
                /* lostDisk= */ true,
                /* keepPeers= */ false));
  }

  private void writeHardState(LogStore log) {
    long token = log.recover(null, 1).head().slot() + 1;
    log.write(List.of(new DurableWrite(token, hardState, 0, null, List.of())));
  }
}
