// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.client;

import io.quorate.api.NodeId;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.client.ExpectedHistory.Response;
import io.quorate.core.runtime.ThreadPools;
import io.quorate.node.plugin.Network.Identification;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.node.plugin.Network.RemoteReplica;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Asks the members for their identities, and updates a client's expected history. Thread-safe. */
final class HistoryDiscovery {
  /** How long the first call waits for further members after one has responded. */
  private static final long GRACE_MILLIS = 300;

  private static final long INTERVAL_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
  private static final ScheduledExecutorService TIMER = ThreadPools.timer("quorate-discovery");

  private final ExpectedHistory expected;
  private final Map<NodeId, RemoteReplica> remotes;
  private long nextQueryNanos = System.nanoTime(); // Guarded by this.
  private long intervalNanos = TimeUnit.SECONDS.toNanos(1); // Guarded by this.

  /** Creates an instance that uses a live view of the connections. */
  HistoryDiscovery(ExpectedHistory expected, Map<NodeId, RemoteReplica> remotes) {
    this.expected = expected;
    this.remotes = remotes;
  }

  /**
   * Queries the members with exponential backoff until a majority has reported the same history.
   */
  void confirm(Duration timeout) {
    if (expected.needsConfirmation() && isQueryDue()) {
      var unused = queryAll(timeout);
    }
  }

  private synchronized boolean isQueryDue() {
    long now = System.nanoTime();
    if (now - nextQueryNanos < 0) {
      return false;
    }
    nextQueryNanos = now + intervalNanos;
    intervalNanos = Math.min(2 * intervalNanos, INTERVAL_NANOS_MAX);
    return true;
  }

  /**
   * Queries all members without blocking. The result for a member is empty if it is unreachable, or
   * if a replica of another history listens at its address.
   */
  SortedMap<NodeId, CompletableFuture<Optional<Introduction>>> queryAll(Duration timeout) {
    List<Response> responses = new CopyOnWriteArrayList<>();
    SortedMap<NodeId, CompletableFuture<Optional<Introduction>>> results = new TreeMap<>();
    remotes.forEach((node, remote) ->
        results.put(
            node,
            remote
                .identify(timeout.toNanos())
                .handle((found, failure) ->
                    found == null ? Optional.empty() : onResponse(node, found, responses))));
    CompletableFuture<Void> unused =
        CompletableFuture.allOf(results.values().toArray(CompletableFuture<?>[]::new))
            .thenRun(() -> expected.update(responses, /* complete= */ true));
    return results;
  }

  private Optional<Introduction> onResponse(
      NodeId node, Identification found, List<Response> responses) {
    responses.add(new Response(node, found.introduction().node(), found.history()));
    expected.update(responses, /* complete= */ false);
    if (!expected.ready().isDone()) {
      // Dead machines may never respond, and an S3 group does not need a majority.
      Runnable stopWaiting =
          () -> {
            if (!expected.ready().isDone()) {
              expected.update(responses, /* complete= */ true);
            }
          };
      var unused = TIMER.schedule(stopWaiting, GRACE_MILLIS, TimeUnit.MILLISECONDS);
    }
    return expected.excludes(found.history())
        ? Optional.empty()
        : Optional.of(found.introduction());
  }
}
