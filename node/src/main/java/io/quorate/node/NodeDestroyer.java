// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.core.group.GroupIdentity;
import io.quorate.core.log.Bytes;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Stops a running replica whose group is being destroyed, and deletes it. Thread-safe. */
final class NodeDestroyer {
  private final QuorateNode node;
  private final ReplicaEraser eraser;
  private final NodeShutdown shutdown;
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private volatile boolean done;

  NodeDestroyer(QuorateNode node, ReplicaEraser eraser, NodeShutdown shutdown) {
    this.node = node;
    this.eraser = eraser;
    this.shutdown = shutdown;
  }

  ReplicaEraser eraser() {
    return eraser;
  }

  boolean isDone() {
    return done;
  }

  /** Runs a listener after a remote caller has destroyed the replica. */
  void onDestroyed(Runnable listener) {
    var _ = released.thenRun(listener);
  }

  /** Handles {@link Gateway.Subject#DESTROY} on a network thread. */
  void handle(GroupIdentity own, byte[] request, Gateway.ReplySink sink, long tag) {
    var _ = eraser.tombstoneFile();
    if (request.length == 0) {
      ReplyUtils.done(sink, tag, 0, 0, new byte[0]);
      return;
    }
    if (request.length != Long.BYTES
        || !own.isKnown()
        || Bytes.getLong(request, 0) != own.value()) {
      throw new IllegalArgumentException("the replica belongs to another group");
    }
    shutdown.executeLater(() -> {
      try {
        destroy(own);
      } catch (IOException | RuntimeException e) {
        ReplyUtils.reject(
            sink, tag, Refusal.of(RefusalCode.HALTED, String.valueOf(e.getMessage())));
        return;
      }
      ReplyUtils.done(sink, tag, 0, 0, new byte[0]);
      node.releasePort();
      released.complete(true);
    });
  }

  /**
   * Deletes the replica. After a failure, the replica stays stopped and the call can be repeated.
   */
  synchronized void destroy(GroupIdentity group) throws IOException {
    if (!done) {
      node.stopAsDestroyed();
      eraser.erase(group);
      done = true;
    }
  }
}
