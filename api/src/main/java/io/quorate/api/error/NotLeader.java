// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.error;

import io.quorate.api.NodeId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * No leader was reachable in time, or the leader is not in the epoch that the command requires. The
 * command was not applied.
 */
public final class NotLeader extends ConsensusException {
  private static final long serialVersionUID = 1L;

  @SuppressWarnings("serial") // This exception is never serialized.
  private final @Nullable NodeId leader;

  /**
   * Creates an exception with the given message and leader hint.
   *
   * @param leader the leader known to the replica, or null
   */
  public NotLeader(String message, @Nullable NodeId leader) {
    super(message);
    this.leader = leader;
  }

  /** Returns the leader known to the contacted replica, if any. */
  public Optional<NodeId> leader() {
    return Optional.ofNullable(leader);
  }

  @Override
  public Outcome outcome() {
    return Outcome.NOT_APPLIED;
  }
}
