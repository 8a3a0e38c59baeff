// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.protocol.Trace;
import io.quorate.paxos.PaxosConfig;
import io.quorate.paxos.message.PaxosMessage.Accept;
import io.quorate.paxos.message.PaxosMessage.EntryId;
import io.quorate.paxos.message.PaxosMessage.Fetch;
import io.quorate.paxos.message.PaxosMessage.FetchResponse;
import io.quorate.paxos.message.PaxosMessage.RepairRequest;
import io.quorate.paxos.message.PaxosMessage.RepairResponse;
import io.quorate.paxos.message.PaxosMessage.SnapshotChunk;
import io.quorate.paxos.protocol.log.PaxosLog;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves requests for entries. A leader resends missed entries to acceptors as proposals in its
 * ballot, or sends a snapshot if they have been compacted. An acceptor sends its accepted entries
 * to a new proposer.
 */
final class EntrySender {
  /**
   * A fetch or repair request that is waiting for entries to be read from disk.
   *
   * @param forRepair true for a repair request, which is answered regardless of the ballot
   * @param commit the commit slot when the read began
   */
  private record PendingLoad(NodeId requester, long ballot, boolean forRepair, long commit) {}

  private final PaxosConfig config;
  private final PaxosLog log;
  private final TreeMap<Long, PendingLoad> pendingLoads = new TreeMap<>();
  private long lastLoadId;

  EntrySender(PaxosConfig config, PaxosLog log) {
    this.config = config;
    this.log = log;
  }

  /**
   * Answers a proposer's phase 1 fetch request with the entries that this acceptor has accepted.
   */
  void sendAccepted(NodeId proposer, Fetch request, Effects out) {
    long from = request.from();
    if (from <= log.last() && from < log.window().firstSlot()) {
      load(proposer, request, out);
      return;
    }
    out.send(
        new Outgoing(
            proposer,
            new FetchResponse(
                request.ballot(),
                from <= log.commit()
                    ? readRange(from, Math.min(request.through(), log.commit()))
                    : log.acceptedEntries(
                        from, request.through(), config.pipeline().acceptBytesMax()),
                log.commit())));
  }

  /** Resends the proposals that an acceptor has missed. */
  void resendProposals(AcceptorProgress peer, Fetch request, Now now, Effects out) {
    long from = request.from();
    SnapshotRef sending = peer.snapshot();
    if (from <= log.base().slot()) {
      if (sending == null || sending.slot() < log.base().slot()) {
        sendSnapshot(peer, now, out);
      }
      return;
    }
    if (sending != null && from > sending.slot()) {
      peer.endSnapshot();
    }
    if (from > log.last()) {
      return;
    }
    if (from < log.window().firstSlot()) {
      load(peer.node(), request, out);
      return;
    }
    resendProposals(peer.node(), readRange(from, Math.min(request.through(), log.last())), out);
  }

  private List<Entry> readRange(long from, long through) {
    return log.read(from, through, config.pipeline().acceptBytesMax());
  }

  private void resendProposals(NodeId to, List<Entry> entries, Effects out) {
    if (!entries.isEmpty() && entries.getFirst().slot() > log.base().slot()) {
      long parentEpoch = log.epochAt(entries.getFirst().slot() - 1);
      out.send(new Outgoing(to, new Accept(log.promised(), parentEpoch, log.commit(), entries)));
    }
  }

  private void load(NodeId requester, Fetch request, Effects out) {
    long lastIntactSlot = log.faulty().firstFrom(request.from()) - 1;
    long through =
        Math.min(Math.min(request.through(), lastIntactSlot), log.window().firstSlot() - 1);
    load(
        new PendingLoad(requester, request.ballot(), false, log.commit()),
        request.from(),
        through,
        out);
  }

  private void load(PendingLoad pending, long from, long through, Effects out) {
    if (from > through) {
      return; // The entry cannot be sent, because the local copy is damaged.
    }
    pendingLoads
        .values()
        .removeIf(
            // Drop any pending request of the same kind from this peer, because the new one
            // supersedes it.
            each ->
                each.requester.equals(pending.requester) && each.forRepair == pending.forRepair);
    lastLoadId++;
    pendingLoads.put(lastLoadId, pending);
    out.load(lastLoadId, from, through, config.pipeline().acceptBytesMax());
  }

  /** Answers a repair request with intact copies of the entries. */
  void onRepairRequest(NodeId to, RepairRequest request, Effects out) {
    List<Entry> cached = new ArrayList<>();
    long bytes = 0;
    long firstOnDisk = 0;
    long lastOnDisk = 0;
    for (EntryId entryId : request.wanted()) {
      Entry entry = log.entry(entryId.slot(), entryId.epoch());
      if (entry != null) {
        bytes += entry.sizeBytes();
        if (cached.isEmpty() || bytes <= config.pipeline().acceptBytesMax()) {
          cached.add(entry);
        }
      } else if (entryId.slot() > log.base().slot()
          && log.hasIntact(entryId.slot(), entryId.epoch())
          && (firstOnDisk == 0 || entryId.slot() == lastOnDisk + 1)) {
        firstOnDisk = firstOnDisk == 0 ? entryId.slot() : firstOnDisk;
        // Read only one contiguous range from disk. The peer requests the remaining entries later.
        lastOnDisk = entryId.slot();
      }
    }
    if (cached.isEmpty() && firstOnDisk > 0) {
      load(new PendingLoad(to, request.ballot(), true, log.commit()), firstOnDisk, lastOnDisk, out);
    } else {
      out.send(new Outgoing(to, new RepairResponse(request.ballot(), log.base().slot(), cached)));
    }
  }

  /**
   * Sends entries that were read from disk to the replica that requested them. If the promised
   * ballot has changed since the request, the entries are sent only if they were requested for a
   * repair.
   */
  void onLoaded(Event.Loaded loaded, boolean isLeader, Effects out) {
    PendingLoad pending = pendingLoads.remove(loaded.loadId());
    if (pending != null && pending.forRepair) {
      out.send(
          new Outgoing(
              pending.requester,
              new RepairResponse(pending.ballot, log.base().slot(), loaded.entries())));
    } else if (pending == null || pending.ballot != log.promised()) {
      out.trace(
          new Trace.Noted(
              "paxos fetch",
              "ignoring the result of an obsolete log read with ID " + loaded.loadId()));
    } else if (isLeader) {
      resendProposals(pending.requester, loaded.entries(), out);
    } else {
      out.send(
          new Outgoing(
              pending.requester,
              new FetchResponse(pending.ballot, loaded.entries(), pending.commit)));
    }
  }

  /**
   * Sends the latest snapshot to a follower that cannot repair a damaged entry because a peer has
   * compacted it.
   */
  void onSnapshotWanted(AcceptorProgress peer, long slot, Now now, Effects out) {
    SnapshotRef newest = log.snapshot();
    if (peer.snapshot() == null && newest != null && newest.slot() >= slot) {
      sendSnapshot(peer, now, out);
    }
  }

  private void sendSnapshot(AcceptorProgress peer, Now now, Effects out) {
    SnapshotRef newest = log.snapshot();
    if (newest != null) {
      out.trace(new Trace.Noted("paxos snapshot", "sending " + newest + " to " + peer.node()));
      peer.startSnapshot(newest, config.snapshots().chunkBytes(), now, out);
    }
  }

  /**
   * Sends a snapshot chunk read from disk, or restarts the transfer if the snapshot was replaced.
   */
  void onChunkRead(
      @Nullable AcceptorProgress peer, Event.SnapshotChunk chunk, Now now, Effects out) {
    if (peer == null) {
      return;
    }
    switch (peer.onChunkRead(chunk, now)) {
      case NEXT ->
          out.send(
              new Outgoing(
                  peer.node(),
                  new SnapshotChunk(
                      log.promised(), chunk.snapshot(), chunk.offset(), chunk.bytes())));
      case GONE -> {
        peer.endSnapshot();
        if (!chunk.snapshot().equals(log.snapshot())) {
          sendSnapshot(peer, now, out);
        }
      }
      case NOT_AWAITED -> {}
    }
  }
}
