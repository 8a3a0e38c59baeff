// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.statetransfer;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.LogView;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.quorum.LogReadIdGenerator;
import io.quorate.vsr.message.VsrMessage.NewState;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.List;
import java.util.TreeMap;

/** Serves other replicas' requests for ops, from memory or from disk. */
public final class OpSender {
  private final VsrLog log;
  private final LogReadIdGenerator readIds;
  private final int bytesMax;
  private final TreeMap<NodeId, Long> pendingLoads = new TreeMap<>();

  /**
   * Creates a sender that reads from the given log.
   *
   * @param bytesMax the maximum size of the ops in one reply
   */
  public OpSender(VsrLog log, LogReadIdGenerator readIds, int bytesMax) {
    this.log = log;
    this.readIds = readIds;
    this.bytesMax = bytesMax;
  }

  /** Abandons pending disk reads, which may belong to a log that is being replaced. */
  public void reset() {
    pendingLoads.clear();
  }

  /**
   * Returns true if {@code fromOp} has not been compacted. This includes op-numbers beyond the end
   * of the log.
   */
  public boolean isRetained(long fromOp) {
    return fromOp > log.base().slot();
  }

  /**
   * Sends the stored ops from {@code fromOp} to {@code throughOp}, up to the size limit of one
   * reply.
   *
   * @return the last op sent, or 0 if there are none or they must first be read from disk
   */
  public long sendOps(NodeId to, long fromOp, long throughOp, Effects out) {
    if (!isRetained(fromOp) || fromOp > log.last()) {
      return 0;
    }
    LogView window = log.window();
    if (fromOp < window.firstSlot()) {
      load(to, fromOp, Math.min(Math.min(window.firstSlot() - 1, throughOp), log.written()), out);
      return 0;
    }
    List<Entry> entries = log.read(fromOp, throughOp, bytesMax);
    send(to, entries, out);
    return entries.isEmpty() ? 0 : fromOp + entries.size() - 1;
  }

  private void send(NodeId to, List<Entry> entries, Effects out) {
    if (!entries.isEmpty()) {
      log.send(new Outgoing(to, new NewState(log.view(), entries)), out);
    }
  }

  private void load(NodeId to, long fromOp, long throughOp, Effects out) {
    if (throughOp < fromOp || pendingLoads.containsKey(to)) {
      return; // There is nothing to read, or a disk read for this peer is already in progress.
    }
    long id = readIds.next();
    pendingLoads.put(to, id);
    out.load(id, fromOp, throughOp, bytesMax);
  }

  /** Sends ops read from disk. Returns false if the disk read was started by another component. */
  public boolean onLoaded(long id, List<Entry> entries, Effects out) {
    for (NodeId to : pendingLoads.keySet()) {
      if (pendingLoads.get(to) == id) {
        pendingLoads.remove(to);
        send(to, entries, out);
        return true;
      }
    }
    return false;
  }
}
