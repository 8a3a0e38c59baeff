// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.storage;

import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.shared.ActorWaker;
import io.quorate.core.runtime.shared.HaltController;
import io.quorate.core.snapshot.SnapshotDownloadInfo;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves snapshots to clients that take backups. Any thread may queue a request. The log reader's
 * thread serves it, because that may block on disk I/O.
 */
public final class SnapshotServer {
  private static final int WAITING_MAX = 256;

  private record Request(SnapshotDownloadInfo.Query query, ReplySink sink, long tag) {}

  private final SnapshotStore snapshots;
  private final SnapshotLeases leases;
  private final HaltController halt;
  private final SnapshotScrubber scrubber;
  private final ArrayDeque<Request> waiting = new ArrayDeque<>(); // Guarded by this.

  /** Wakes the log reader. */
  final ActorWaker reader = new ActorWaker();

  public SnapshotServer(
      SnapshotStore snapshots,
      SnapshotLeases leases,
      HaltController halt,
      SnapshotScrubber scrubber) {
    this.scrubber = scrubber;
    this.snapshots = snapshots;
    this.leases = leases;
    this.halt = halt;
  }

  /** Queues a request, which is answered asynchronously. */
  public void submit(SnapshotDownloadInfo.Query query, ReplySink sink, long tag) {
    boolean taken;
    synchronized (this) {
      taken = !halt.isHalted() && waiting.size() < WAITING_MAX;
      if (taken) {
        waiting.add(new Request(query, sink, tag));
      }
    }
    if (!taken) {
      ReplyUtils.reject(
          sink,
          tag,
          halt.isHalted()
              ? halt.refusal()
              : Refusal.of(
                  RefusalCode.OVERLOADED, "too many pending snapshot downloads on this replica"));
    } else {
      reader.wake();
    }
  }

  private synchronized @Nullable Request next() {
    return waiting.poll();
  }

  /** Serves one request. Returns true if more are waiting. */
  boolean turn(Now now) {
    Request request = next();
    if (request == null) {
      return false;
    }
    try {
      byte[] answer = buildResponse(request.query, now);
      if (answer.length == 0) {
        ReplyUtils.reject(
            request.sink,
            request.tag,
            Refusal.of(RefusalCode.NOT_READY, "the snapshot is no longer available"));
      } else {
        ReplyUtils.done(request.sink, request.tag, 0, 0, answer);
      }
    } catch (StorageFault e) {
      // Fail only this download. The store has already removed the damaged snapshot from its list.
      ReplyUtils.reject(
          request.sink,
          request.tag,
          Refusal.of(RefusalCode.NOT_READY, String.valueOf(e.getMessage())));
    }
    synchronized (this) {
      return !waiting.isEmpty();
    }
  }

  private byte[] buildResponse(SnapshotDownloadInfo.Query query, Now now) {
    List<SnapshotRef> complete = snapshots.list();
    SnapshotRef wanted = null;
    for (SnapshotRef snapshot : complete) {
      if (query.id().isEmpty() || query.id().equals(snapshot.id())) {
        wanted = snapshot;
      }
    }
    if (wanted == null) {
      return new byte[0];
    }
    leases.pinForClient(query.clientId(), wanted, now);
    if (query.id().isEmpty()) {
      return new SnapshotDownloadInfo(wanted.id(), wanted.sizeBytes(), wanted.sha256()).encode();
    }
    int limit = Math.clamp(query.bytesMax(), 0, SnapshotDownloadInfo.CHUNK_BYTES_MAX);
    try {
      return snapshots.readChunk(wanted, query.offset(), limit);
    } catch (StorageFault e) {
      scrubber.replaceIfLost(wanted);
      throw e;
    }
  }

  /** Rejects all waiting requests after the replica has halted. */
  public void rejectAll() {
    for (Request request = next(); request != null; request = next()) {
      ReplyUtils.reject(request.sink, request.tag, halt.refusal());
    }
  }
}
