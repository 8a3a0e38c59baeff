// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.switching;

import io.quorate.api.Role;
import io.quorate.core.port.Actor;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Now;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.shared.ActorWaker;
import io.quorate.core.runtime.shared.ReplicaComponents;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Prepares a replica to stop without delaying its group. A step that fails or times out is skipped.
 */
final class GracefulShutdown implements Actor {
  private static final Logger LOG = ReplicaLogger.of(GracefulShutdown.class);

  private enum Step {
    /** Waits for a majority to confirm this replica's latest command results. */
    SAVE_RESULTS(1),
    /** Lets another replica take over, if this one is the leader. */
    TRANSFER_LEADERSHIP(3),
    /** Deregisters this replica, if the group lists its running replicas in an object store. */
    DEREGISTER(2);

    final long timeoutSeconds;

    Step(long timeoutSeconds) {
      this.timeoutSeconds = timeoutSeconds;
    }
  }

  final ActorWaker waker = new ActorWaker();

  private final Replica replica;
  private final Duration hashTimeout;
  private final Runnable done;
  private final ArrayDeque<Step> remaining = new ArrayDeque<>(List.of(Step.values()));
  private @Nullable PendingPeerRequest request;

  GracefulShutdown(Replica replica, Duration hashTimeout, Runnable done) {
    this.hashTimeout = hashTimeout;
    this.replica = replica;
    this.done = done;
  }

  @Override
  public long turn(Now now) {
    while (!remaining.isEmpty()) {
      Step step = remaining.getFirst();
      PendingPeerRequest current = request;
      if (current == null) {
        current =
            new PendingPeerRequest(
                now.monotonicNanos() + step.timeoutSeconds * 1_000_000_000L, waker::wake);
        request = current;
        begin(step, current);
      }
      long extraNanos =
          step == Step.SAVE_RESULTS && replica.isSaveDelayedByHash() ? hashTimeout.toNanos() : 0;
      if (!current.isComplete(now.monotonicNanos() - extraNanos)) {
        return current.deadlineNanos() + extraNanos;
      }
      if (current.result() == null) {
        logFailure(step, current.failure());
      }
      request = null;
      remaining.removeFirst();
      if (remaining.isEmpty()) {
        done.run();
      }
    }
    return Long.MAX_VALUE;
  }

  private void begin(Step step, Gateway.ReplySink sink) {
    ReplicaComponents components = replica.components();
    switch (step) {
      case SAVE_RESULTS -> replica.saveResults(hashTimeout, () -> complete(sink));
      case TRANSFER_LEADERSHIP ->
          sendIf(
              replica.role().role() == Role.LEADER
                  && components.storage().members().configuration().voters().size() != 1,
              new AdminCommand.TransferLeadership(null),
              sink);
      case DEREGISTER ->
          sendIf(components.backend().needs().objects(), new AdminCommand.Leave(), sink);
    }
  }

  private void sendIf(boolean needed, AdminCommand command, Gateway.ReplySink sink) {
    if (needed && replica.haltReason() == null) {
      replica.gateway().admin(command, sink, 0);
      replica.gateway().flush();
    } else {
      complete(sink);
    }
  }

  private static void complete(Gateway.ReplySink sink) {
    ReplyUtils.done(sink, 0, 0, 0, new byte[0]);
  }

  private static void logFailure(Step step, String reason) {
    if (step == Step.TRANSFER_LEADERSHIP) {
      LOG.info("leadership transfer before shutdown failed: {}", reason);
    } else {
      LOG.debug("skipping the shutdown step {}: {}", step, reason);
    }
  }
}
