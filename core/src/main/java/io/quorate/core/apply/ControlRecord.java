// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.apply;

import io.quorate.api.NodeId;

/** A change of the {@link ControlState}, carried by a {@link ControlCommand}. */
public sealed interface ControlRecord {
  /** Raises the active feature level. It has no effect if that level is already active. */
  record ActivateLevel(int level) implements ControlRecord {}

  /** Records the data directory that holds a member's name. */
  record AssignDirectory(NodeId member, long id) implements ControlRecord {}
}
