// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.grpc.Status;
import io.quorate.api.NodeId;
import io.quorate.core.runtime.ReplicaContext;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.grpc.ConnectionFailureReason;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The connection state for one peer: at most one active stream, and the last connection problem.
 */
final class PeerLink {

  private final Logger log;
  private final NodeId peer;
  private final TransportStats stats;
  private volatile @Nullable PeerStream activeStream;
  private volatile @Nullable ConnectionFailureReason problem;
  private @Nullable UUID activeRunId; // guarded by this
  private @Nullable PeerStream closedStream; // guarded by this
  private boolean closed;

  PeerLink(ReplicaContext context, NodeId peer, TransportStats stats) {
    this.peer = peer;
    this.stats = stats;
    this.log = ReplicaLogger.of(PeerLink.class, context);
  }

  NodeId peer() {
    return peer;
  }

  boolean isConnected() {
    return activeStream != null;
  }

  /** Returns true if the active connection is to a peer process with a different run ID. */
  synchronized boolean isConnectedToOtherThan(UUID runId) {
    return activeStream != null && !runId.equals(activeRunId);
  }

  @Nullable ConnectionFailureReason problem() {
    return problem;
  }

  @Nullable PeerStream activeStream() {
    return activeStream;
  }

  /** Makes a stream the active one after its handshake, and closes the previous one. */
  void onEstablished(PeerStream stream, UUID runId) {
    PeerStream older;
    synchronized (this) {
      if (closed) {
        older = stream;
      } else {
        older = activeStream;
        activeStream = stream;
        activeRunId = runId;
        problem = null;
        stats.connects.increment();
      }
    }
    if (older != null && older != stream) {
      older.close(Status.ABORTED.withDescription("replaced by a newer connection"));
    } else if (older == stream) {
      stream.close(Status.UNAVAILABLE.withDescription("closing"));
    }
    log.info("connected to {}", peer);
  }

  /**
   * Handles the end of a stream, whether or not it was established.
   *
   * @return true if it was the active stream until it ended or this link was closed
   */
  synchronized boolean onStreamEnded(PeerStream stream) {
    if (activeStream != stream) {
      return closedStream == stream;
    }
    activeStream = null;
    log.info("connection to {} lost", peer);
    return true;
  }

  /** Records a connection problem, and logs it if its kind has changed. */
  void onFailure(ConnectionFailureReason reason) {
    ConnectionFailureReason before;
    synchronized (this) {
      if (closed || activeStream != null) {
        return;
      }
      before = problem;
      problem = reason;
    }
    if (before == null || before.kind() != reason.kind()) {
      if (reason.isPersistent()) {
        log.warn("no connection to {}: {}", peer, reason.text());
      } else {
        log.info("no connection to {}: {}", peer, reason.text());
      }
    }
  }

  void close() {
    PeerStream stream;
    synchronized (this) {
      closed = true;
      stream = activeStream;
      closedStream = stream;
      activeStream = null;
    }
    if (stream != null) {
      stream.close(Status.UNAVAILABLE.withDescription("closing"));
    }
  }
}
