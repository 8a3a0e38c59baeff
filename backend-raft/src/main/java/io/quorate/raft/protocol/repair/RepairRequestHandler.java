// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.raft.protocol.repair;

import io.quorate.api.NodeId;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Outgoing;
import io.quorate.raft.message.RaftMessage.FetchEntries;
import io.quorate.raft.message.RaftMessage.FetchReply;
import io.quorate.raft.protocol.election.SoftState;
import io.quorate.raft.protocol.log.RaftLog;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Serves repair requests from replicas with damaged entries, regardless of this replica's role.
 *
 * <p>Reporting an entry as absent is a promise never to acknowledge it in this or an earlier term.
 * Like a vote, such a reply is sent only once the term is durable. A replica makes no such promise
 * if its own copy is damaged or its log may have lost its tail. Rule: Never report a damaged entry
 * as absent.
 */
public final class RepairRequestHandler {
  private record PendingLoad(long loadId, List<FaultySlot> requested) {}

  private final RaftLog log;
  private final SoftState state;
  private final int bytesMax;
  // The disk read in progress for each peer. A peer has at most one, so repeated requests do not
  // start additional reads.
  private final TreeMap<NodeId, PendingLoad> pendingLoads = new TreeMap<>();

  /**
   * Creates a handler that reads from the given log.
   *
   * @param bytesMax the maximum size of the entries in one reply; a single entry may exceed it
   */
  public RepairRequestHandler(RaftLog log, SoftState state, int bytesMax) {
    this.log = log;
    this.state = state;
    this.bytesMax = bytesMax;
  }

  /**
   * Replies from memory where possible, and loads the other entries from disk.
   *
   * @param loadId the ID to use if a load is needed
   */
  public void onFetch(NodeId from, FetchEntries request, long loadId, Effects out) {
    List<FaultySlot> onDisk = new ArrayList<>();
    FetchReply response =
        new FetchReply(
            log.term(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    long bytes = 0;
    for (FaultySlot requested : request.slots()) {
      Entry cached = log.window().get(requested.slot());
      if (requested.slot() <= log.base().slot()) {
        response.compacted().add(requested);
      } else if (!log.matches(requested.slot(), requested.epoch())) {
        (state.logIntact() ? response.absent() : response.damaged()).add(requested);
      } else if (cached != null) {
        bytes += cached.sizeBytes();
        if (response.entries().isEmpty() || bytes <= bytesMax) {
          response.entries().add(cached);
        }
      } else if (log.faulty().at(requested.slot()) != null) {
        response.damaged().add(requested);
      } else if (extendsRange(onDisk, requested)) {
        onDisk.add(requested);
      }
    }
    if (!response.isEmpty()) {
      reply(from, response, out);
    }
    if (!onDisk.isEmpty() && response.entries().isEmpty() && !pendingLoads.containsKey(from)) {
      pendingLoads.put(from, new PendingLoad(loadId, onDisk));
      out.load(loadId, onDisk.getFirst().slot(), onDisk.getLast().slot(), bytesMax);
    }
  }

  /**
   * Returns true if {@code next} is on disk and can be added to {@code run} without leaving a gap.
   * A disk read covers only one contiguous range of slots.
   */
  private boolean extendsRange(List<FaultySlot> run, FaultySlot next) {
    return next.slot() <= log.written()
        && (run.isEmpty() || run.getLast().slot() + 1 == next.slot());
  }

  /**
   * Sends loaded entries to the peer that requested them. Returns false if the disk read was
   * started by another component.
   */
  public boolean onLoaded(long loadId, List<Entry> entries, Effects out) {
    for (NodeId requester : pendingLoads.keySet()) {
      PendingLoad pending = pendingLoads.get(requester);
      if (pending != null && pending.loadId == loadId) {
        pendingLoads.remove(requester);
        List<Entry> verified = new ArrayList<>();
        for (int i = 0; i < Math.min(entries.size(), pending.requested.size()); i++) {
          ChainHash requested = pending.requested.get(i).hash();
          if (entries.get(i).hash().equals(requested)) {
            verified.add(entries.get(i));
          }
        }
        if (!verified.isEmpty()) {
          reply(
              requester,
              new FetchReply(log.term(), verified, List.of(), List.of(), List.of()),
              out);
        }
        return true;
      }
    }
    return false;
  }

  private void reply(NodeId to, FetchReply response, Effects out) {
    Outgoing message = new Outgoing(to, response);
    if (response.absent().isEmpty() || log.hardStateDurable()) {
      out.send(message);
    } else {
      log.release(message);
    }
  }
}
