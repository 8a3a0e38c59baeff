// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.quorum.VolatileState;
import org.jspecify.annotations.Nullable;

/** The volatile state of a VSR replica, including its status in the current view. */
public final class SoftState extends VolatileState {

  private ViewStatus status = ViewStatus.VIEW_CHANGE;

  /** Creates the state of a replica that has not joined a view yet. */
  public SoftState(NodeId self) {
    super(self);
  }

  /** Returns the current status. */
  public ViewStatus status() {
    return status;
  }

  /** Returns the primary of the current view, or null until a message from it has arrived. */
  public @Nullable NodeId primary() {
    return leader();
  }

  @Override
  public Role role() {
    return status.role();
  }

  /** Changes the status. */
  public void transitionTo(ViewStatus next, @Nullable NodeId nextPrimary, String reason) {
    changePhase(next == ViewStatus.PRIMARY, nextPrimary, reason);
    status = next;
  }
}
