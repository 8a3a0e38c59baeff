// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol;

import io.quorate.core.check.Check;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.vsr.message.VsrMessage.GetState;
import io.quorate.vsr.message.VsrMessage.StateChunk;
import io.quorate.vsr.protocol.log.VsrLog;
import io.quorate.vsr.protocol.statetransfer.OpSender;

/**
 * The primary's side of state transfer (VRR §5.2): sends missing ops to a backup, or a snapshot if
 * the ops have been compacted.
 */
record StateTransfer(VsrLog log, OpSender sender, int chunkBytes) {

  void onGetState(BackupProgress peer, GetState request, Now now, Effects out) {
    SnapshotRef sending = peer.snapshot();
    if (sender.isRetained(request.fromOp())) {
      peer.endSnapshot();
      if (sender.sendOps(peer.node(), request.fromOp(), request.throughOp(), out) == log.last()) {
        peer.resumePush();
      }
    } else if (sending == null || sending.slot() < log.base().slot()) {
      sendSnapshot(peer, request.fromOp(), now, out);
    }
  }

  private void sendSnapshot(BackupProgress peer, long fromOp, Now now, Effects out) {
    SnapshotRef snapshot = log.snapshot();
    Check.that(
        snapshot != null && snapshot.slot() >= log.base().slot(),
        "the log is compacted up to slot %s, but no snapshot covers that slot",
        log.base().slot());
    if (snapshot != null) {
      out.trace(
          new Trace.Noted(
              "vsr §5.2 state transfer",
              peer.node() + " needs op " + fromOp + "; sending " + snapshot));
      peer.startSnapshot(snapshot, chunkBytes, now, out);
      peer.recordMissingOp(fromOp);
    }
  }

  void onChunkRead(BackupProgress peer, Event.SnapshotChunk chunk, Now now, Effects out) {
    switch (peer.onChunkRead(chunk, now)) {
      case NEXT ->
          out.send(
              new Outgoing(
                  peer.node(),
                  new StateChunk(log.view(), chunk.snapshot(), chunk.offset(), chunk.bytes())));
      case GONE -> peer.endSnapshot(); // The snapshot was deleted; the backup will retry.
      case NOT_AWAITED -> {}
    }
  }
}
