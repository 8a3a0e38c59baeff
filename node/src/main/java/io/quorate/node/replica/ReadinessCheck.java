// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.replica;

import io.quorate.api.ReadConsistency;
import io.quorate.api.error.NotLeader;
import io.quorate.api.error.ReadRefused;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.switching.ReplicaLifecycle;
import io.quorate.node.client.AdminRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether a replica has caught up with its group. Thread-safe.
 *
 * <p>A follower's commit position never exceeds its own log, so it does not show how far behind the
 * follower is. This class uses a read barrier instead, which completes once the replica has applied
 * everything that the group had committed. The result is cached until the replica loses its leader
 * or stalls, so repeated readiness probes do not wake an idle group or cause object store requests.
 */
public final class ReadinessCheck {
  /**
   * The read consistency to use if a linearizable read is rejected, as it is by S3 followers that
   * are configured with {@code read-barrier = committed}.
   */
  private static final ReadConsistency FALLBACK = ReadConsistency.bounded(Duration.ofSeconds(5));

  private final Function<ReadConsistency, CompletableFuture<?>> readBarrier;
  private @Nullable CompletableFuture<?> barrier;

  public ReadinessCheck(Function<ReadConsistency, CompletableFuture<?>> readBarrier) {
    this.readBarrier = readBarrier;
  }

  public static ReadinessCheck of(ReplicaLifecycle switching) {

    return new ReadinessCheck(consistency -> {
      Replica replica = switching.replica();
      return replica == null
          ? CompletableFuture.failedFuture(new ReadRefused("the backend is being switched"))
          : new AdminRequest<>(
                  (_, sink) -> replica.readBarrier(consistency, sink), result -> result)
              .sendTo(switching.gateway());
    });
  }

  /**
   * Returns true if the replica has caught up. Starts a read barrier if needed, but does not block.
   */
  public synchronized boolean isReady(ReplicaReport report) {
    if (!report.canServe()) {
      barrier = null;
      return false;
    }
    if (barrier == null || barrier.isCompletedExceptionally()) {
      boolean redirected = barrier != null && barrier.exceptionNow() instanceof NotLeader;
      barrier = readBarrier.apply(redirected ? FALLBACK : ReadConsistency.LINEARIZABLE);
    }
    return barrier.isDone() && !barrier.isCompletedExceptionally();
  }
}
