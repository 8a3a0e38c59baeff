// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.core.log.FaultySlot;
import io.quorate.core.quorum.LogRepair;
import io.quorate.paxos.message.PaxosMessage.EntryId;
import io.quorate.paxos.message.PaxosMessage.RepairRequest;
import io.quorate.paxos.message.PaxosMessage.SnapshotWanted;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.List;

/** Builds the Paxos messages that {@link LogRepair} sends. */
record RepairMessageFactory(PaxosLog log) implements LogRepair.Messages {
  @Override
  public RepairRequest fetchRequest(List<FaultySlot> slots) {
    return new RepairRequest(
        log.promised(),
        slots.stream().map(slot -> new EntryId(slot.slot(), slot.epoch())).toList());
  }

  @Override
  public SnapshotWanted snapshotRequest(long slot) {
    return new SnapshotWanted(log.promised(), slot);
  }
}
