// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.NodeId;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Gateway;
import io.quorate.core.snapshot.SnapshotDownloadInfo;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Downloads a peer's snapshot into the local snapshot store, one chunk at a time. */
final class SnapshotFetcher {
  private static final long TIMEOUT_NANOS = 10_000_000_000L;

  private final ReplicaEnvironment environment;
  private final NodeId self;
  private final NodeId peer;
  private final SnapshotRef snapshot;
  private final Runnable wake;
  private long offset;
  private @Nullable PendingPeerRequest call;

  SnapshotFetcher(
      ReplicaEnvironment environment,
      NodeId self,
      NodeId peer,
      SnapshotRef snapshot,
      Runnable wake) {
    this.environment = environment;
    this.self = self;
    this.peer = peer;
    this.snapshot = snapshot;
    this.wake = wake;
  }

  /**
   * Stores the chunk that has arrived, if any, and requests the next one.
   *
   * @return true if the snapshot is complete, verified and durable
   * @throws IOException if the peer did not send a chunk
   */
  boolean advance(long nowNanos) throws IOException {
    if (call != null) {
      if (!call.isComplete(nowNanos)) {
        return false;
      }
      byte[] chunk = call.result();
      if (chunk == null) {
        throw new IOException("cannot download a snapshot from " + peer + ": " + call.failure());
      }
      offset = environment.snapshots().receive(snapshot, offset, chunk);
      if (offset == snapshot.sizeBytes()) {
        return true;
      }
    }
    var query =
        new SnapshotDownloadInfo.Query(
            self.value().hashCode(), snapshot.id(), offset, SnapshotDownloadInfo.CHUNK_BYTES_MAX);
    call =
        PendingPeerRequest.send(
            () -> environment.gateway(peer),
            Gateway.Subject.SNAPSHOTS,
            query.encode(),
            nowNanos + TIMEOUT_NANOS,
            wake);
    return false;
  }
}
