// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.node.plugin.NotAllowed;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of a backend switch to individual replicas. Errors are returned as responses,
 * so the futures never complete exceptionally.
 */
final class BackendSwitchRequestSender {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration STATUS_TIMEOUT_MIN = Duration.ofSeconds(3);

  /**
   * The response to a request.
   *
   * @param code the error code, or null if the request succeeded
   */
  record Response(byte[] body, @Nullable RefusalCode code, String error) {
    static Response failure(RefusalCode code, String error) {
      return new Response(new byte[0], code, error);
    }

    boolean succeeded() {
      return code == null;
    }
  }

  private final QuorateClient client;
  private final Duration timeout;
  private final Duration statusTimeout;

  BackendSwitchRequestSender(QuorateClient client, Duration timeout) {
    this.client = client;
    this.timeout = timeout;
    Duration share = timeout.dividedBy(5);
    this.statusTimeout = share.compareTo(STATUS_TIMEOUT_MIN) < 0 ? STATUS_TIMEOUT_MIN : share;
  }

  /** Returns true if the client's timeout has elapsed since the given {@link System#nanoTime}. */
  boolean hasTimedOut(long startNanos) {
    return Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) >= 0;
  }

  /** Refreshes the client's member list, and fetches the status of all members. */
  GroupBackendSwitchStatus discover() throws InterruptedException {
    client.findMembers(statusTimeout);
    Set<NodeId> asked = new HashSet<>();
    while (true) {
      GroupBackendSwitchStatus group = poll();
      asked.addAll(group.replicas().keySet());
      asked.addAll(group.failures().keySet());
      Set<NodeId> joined =
          group
              .mostRecent()
              .map(replica -> client.findJoinedMembers(replica.report().node(), statusTimeout))
              .orElse(Set.of());
      if (!asked.addAll(joined)) {
        return group;
      }
    }
  }

  /** Fetches the status of all known members in parallel. */
  GroupBackendSwitchStatus poll() throws InterruptedException {
    SortedMap<NodeId, GroupBackendSwitchStatus.Entry> replicas = new TreeMap<>();
    SortedMap<NodeId, Response> failures = new TreeMap<>();
    Map<NodeId, ReplicaReport> reports = new ConcurrentHashMap<>();
    // Each replica gets two requests, and the first may be retried at another address.
    sendToAll(
            client.members().keySet(),
            statusTimeout.multipliedBy(3),
            node -> fetchStatus(node, reports))
        .forEach((node, response) -> {
          ReplicaReport report = reports.get(node);
          if (report != null && response.succeeded()) {
            replicas.put(
                node,
                new GroupBackendSwitchStatus.Entry(
                    report, BackendSwitchStatus.decode(response.body())));
          } else {
            failures.put(node, response);
          }
        });
    return new GroupBackendSwitchStatus(replicas, failures);
  }

  private CompletableFuture<Response> fetchStatus(NodeId node, Map<NodeId, ReplicaReport> reports) {
    return client
        .report(node, statusTimeout)
        .thenCompose(report -> {
          if (!report.node().equals(node)) {
            return CompletableFuture.completedFuture(
                Response.failure(RefusalCode.NOT_READY, "its address is used by " + report.node()));
          }
          reports.put(node, report);
          return send(node, new BackendSwitchRequest.Status());
        })
        .exceptionally(failure -> {
          Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
          return Response.failure(
              cause instanceof NotAllowed ? RefusalCode.UNSUPPORTED : RefusalCode.NOT_READY,
              String.valueOf(cause.getMessage()));
        });
  }

  /** Sends a request and waits for the response, up to the timeout for status requests. */
  Response sendAndWait(NodeId node, BackendSwitchRequest request) throws InterruptedException {
    return sendAndWait(node, request, statusTimeout);
  }

  Response sendAndWait(NodeId node, BackendSwitchRequest request, Duration limit)
      throws InterruptedException {
    return await(send(node, request), System.nanoTime(), limit);
  }

  CompletableFuture<Response> send(NodeId node, BackendSwitchRequest request) {
    Gateway gateway = client.gateway(node);
    return call(gateway, sink -> gateway.ask(Gateway.Subject.SWITCH, request.encode(), sink, 0));
  }

  CompletableFuture<Response> takeSnapshot(NodeId node) {
    Gateway gateway = client.gateway(node);
    return call(gateway, sink -> gateway.admin(new AdminCommand.TakeSnapshot(), sink, 0));
  }

  private static CompletableFuture<Response> call(
      Gateway gateway, Consumer<Gateway.ReplySink> request) {
    CompletableFuture<Response> response = new CompletableFuture<>();
    request.accept(
        new Gateway.ReplySink() {
          @Override
          public void done(long tag, long index, long epoch, byte[] result) {
            response.complete(new Response(result, null, ""));
          }

          @Override
          public void refused(long tag, Refusal refusal) {
            response.complete(Response.failure(refusal.code().general(), refusal.text()));
          }

          @Override
          public void flush() {}
        });
    gateway.flush();
    return response;
  }

  /** Sends a request to each replica in parallel, and waits for all responses. */
  static SortedMap<NodeId, Response> sendToAll(
      Collection<NodeId> nodes,
      Duration limit,
      Function<NodeId, CompletableFuture<Response>> request)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    Map<NodeId, CompletableFuture<Response>> calls = new TreeMap<>();
    nodes.forEach(node -> calls.put(node, request.apply(node)));
    SortedMap<NodeId, Response> responses = new TreeMap<>();
    for (Map.Entry<NodeId, CompletableFuture<Response>> call : calls.entrySet()) {
      responses.put(call.getKey(), await(call.getValue(), startNanos, limit));
    }
    return responses;
  }

  private static Response await(
      CompletableFuture<Response> response, long startNanos, Duration limit)
      throws InterruptedException {
    try {
      return response.get(
          limit.minusNanos(System.nanoTime() - startNanos).toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return Response.failure(
          RefusalCode.INDETERMINATE, "no response within " + limit.toSeconds() + " s");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Waits before the next poll or retry. */
  static void backOff() throws InterruptedException {
    Thread.sleep(POLL_INTERVAL);
  }
}
