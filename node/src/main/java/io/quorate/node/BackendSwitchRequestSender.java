// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.group.LogSeal;
import io.quorate.core.runtime.switching.BackendSwitchRequest;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.node.client.AdminRequest;
import io.quorate.node.client.Responses;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Sends the requests of a backend switch to individual replicas. All methods block. */
final class BackendSwitchRequestSender {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration STATUS_TIMEOUT_MIN = Duration.ofSeconds(3);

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
    var responses = ask(group.reports().keySet(), statusTimeout, AdminRequest.SWITCH_STATUS);
    var all = new GroupBackendSwitchStatus(new TreeMap<>(), new TreeMap<>(group.failures()));
    all.failures().putAll(responses.failures());
    group
        .reports()
        .forEach((node, report) -> {
          BackendSwitchStatus status = responses.results().get(node);
          if (!report.node().equals(node)) {
            all.failures().put(node, new IOException("its address is used by " + report.node()));
          } else if (status != null) {
            all.replicas().put(node, new GroupBackendSwitchStatus.Entry(report, status));
          }
        });
    return all;
  }

  /** Asks the leader to seal the log. Returns the failure, or null on success. */
  @Nullable Throwable seal(NodeId leader, LogSeal seal) throws InterruptedException {
    var request = AdminRequest.of(new BackendSwitchRequest.Commit(seal));
    return ask(List.of(leader), statusTimeout, request).failures().get(leader);
  }

  /** Sends a request to each replica in parallel, and waits for all responses. */
  <T> Responses<NodeId, T> ask(Collection<NodeId> nodes, Duration limit, AdminRequest<T> request)
      throws InterruptedException {
    var responses = Responses.await(nodes, limit, node -> request.sendTo(client.gateway(node)));
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return responses;
  }

  /** Waits before the next poll or retry. */
  static void backOff() throws InterruptedException {
    Thread.sleep(POLL_INTERVAL);
  }
}
