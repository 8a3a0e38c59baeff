// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.node.client.Responses;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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
    return withSwitchStatus(GroupStatus.discover(client, statusTimeout));
  }

  /** Fetches the status of all known members in parallel. */
  GroupBackendSwitchStatus poll() throws InterruptedException {
    return withSwitchStatus(GroupStatus.query(client, client.members().keySet(), statusTimeout));
  }

  private GroupBackendSwitchStatus withSwitchStatus(GroupStatus group) throws InterruptedException {
    SortedMap<NodeId, GroupBackendSwitchStatus.Entry> replicas = new TreeMap<>();
    SortedMap<NodeId, Response> failures = new TreeMap<>();
    group
        .failures()
        .forEach((node, failure) -> {
          RefusalCode code =
              group.wasRefusedBy(node) ? RefusalCode.UNSUPPORTED : RefusalCode.NOT_READY;
          failures.put(node, Response.failure(code, String.valueOf(failure.getMessage())));
        });
    SortedMap<NodeId, Response> responses =
        sendToAll(
            group.reports().keySet(),
            statusTimeout,
            node -> send(node, new BackendSwitchRequest.Status()));
    group
        .reports()
        .forEach((node, report) -> {
          Response response = Objects.requireNonNull(responses.get(node));
          if (!report.node().equals(node)) {
            failures.put(
                node,
                Response.failure(RefusalCode.NOT_READY, "its address is used by " + report.node()));
          } else if (response.succeeded()) {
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

  /** Sends a request and waits for the response, up to the timeout for status requests. */
  Response sendAndWait(NodeId node, BackendSwitchRequest request) throws InterruptedException {
    return sendAndWait(node, request, statusTimeout);
  }

  Response sendAndWait(NodeId node, BackendSwitchRequest request, Duration limit)
      throws InterruptedException {
    return sendToAll(List.of(node), limit, _ -> send(node, request)).firstEntry().getValue();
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
        ReplyUtils.sink(
            result -> response.complete(new Response(result, null, "")),
            refusal ->
                response.complete(Response.failure(refusal.code().general(), refusal.text()))));
    gateway.flush();
    return response;
  }

  /** Sends a request to each replica in parallel, and waits for all responses. */
  static SortedMap<NodeId, Response> sendToAll(
      Collection<NodeId> nodes,
      Duration limit,
      Function<NodeId, CompletableFuture<Response>> request)
      throws InterruptedException {
    Responses<NodeId, Response> responses = Responses.await(nodes, limit, request);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    SortedMap<NodeId, Response> all = new TreeMap<>(responses.results());
    responses
        .failures()
        .forEach((node, timeout) ->
            all.put(
                node,
                Response.failure(RefusalCode.INDETERMINATE, String.valueOf(timeout.getMessage()))));
    return all;
  }

  /** Waits before the next poll or retry. */
  static void backOff() throws InterruptedException {
    Thread.sleep(POLL_INTERVAL);
  }
}
