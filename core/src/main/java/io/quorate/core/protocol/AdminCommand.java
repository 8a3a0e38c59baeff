// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.group.ChangeRequest;
import org.jspecify.annotations.Nullable;

/** An administrative request to a replica. */
public sealed interface AdminCommand {

  /** Transfers leadership to {@code target}, or to the best successor if it is null. */
  record TransferLeadership(@Nullable NodeId target) implements AdminCommand {}

  /**
   * Changes the membership. The request completes when the change is committed. The leader takes
   * any further steps on its own, such as promoting a joining replica to voter.
   */
  record ChangeMembers(ChangeRequest request) implements AdminCommand {}

  /**
   * Announces a clean shutdown, so that peers can stop trying to contact this replica. Only the
   * replica's own process sends it.
   */
  record Leave() implements AdminCommand {}

  /**
   * Takes a snapshot immediately. The runtime handles this request without involving the consensus
   * protocol.
   */
  record TakeSnapshot() implements AdminCommand {}
}
