// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.world;

import io.quorate.api.NodeId;
import io.quorate.core.check.Check;
import io.quorate.core.log.CommandKind;
import io.quorate.core.log.Entry;
import io.quorate.core.log.EntryKind;
import io.quorate.core.log.Slab;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.sim.oracle.ProtocolInvariant;
import java.util.HashSet;

/**
 * Checks that replicas take snapshots only at ops with a checkpoint command. Use it only in
 * simulations where no operator requests additional snapshots.
 */
public final class CheckpointInvariant implements ProtocolInvariant {
  private final HashSet<Long> checkpointOps = new HashSet<>();
  private final Slab.Cursor cursor = new Slab.Cursor();

  @Override
  public void onEvent(NodeId node, Event event) {
    if (event instanceof Event.SnapshotSaved saved) {
      long slot = saved.snapshot().slot();
      Check.that(
          checkpointOps.contains(slot),
          "%s took a snapshot at op %s, but that op is not a checkpoint",
          node,
          slot);
    }
  }

  @Override
  public void onLeave(NodeId from, NodeId to, ProtocolMessage message) {}

  @Override
  public void onCommitted(NodeId node, Entry entry) {
    if (entry.kind() != EntryKind.COMMANDS) {
      return;
    }
    cursor.reset(entry);
    while (cursor.advance()) {
      if (cursor.kind() == CommandKind.CHECKPOINT) {
        checkpointOps.add(entry.slot());
      }
    }
  }
}
