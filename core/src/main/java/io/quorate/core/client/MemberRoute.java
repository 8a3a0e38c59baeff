// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.client.ReplicaConnector.Connection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to one remote member, and the other addresses that the member may have.
 * Fields that are not volatile are guarded by the {@link MemberLocator}.
 */
final class MemberRoute {
  private static final int REPORTED_MAX = 8;
  private static final long RECONNECT_NANOS = 1_000_000_000;

  /**
   * How long a proxy may be down before it is bypassed. This is as long as the transport takes to
   * give up on a hung connection. The wait must end, because an outdated address that still leads
   * to the member looks just like a proxy.
   */
  private static final long PROXY_TIMEOUT_NANOS = 15_000_000_000L;

  final NodeId node;
  final MemberPoll poll;
  private final @Nullable String configured;

  /** The most recently reported addresses, oldest first. */
  private final List<String> reported = new ArrayList<>();

  /** The address that the member advertised when it responded at the configured one. */
  private @Nullable String proxyTarget;

  private long lastResponseNanos;
  private boolean moved;
  private volatile String address;
  private volatile Connection connection;
  private volatile boolean failed;
  private boolean suspected;
  private long ignoreFailuresUntilNanos = Long.MIN_VALUE;

  MemberRoute(
      NodeId node, String address, boolean configured, Connection connection, Runnable wake) {
    this.node = node;
    this.configured = configured ? address : null;
    this.address = address;
    this.connection = connection;
    this.poll = new MemberPoll(wake);
  }

  String address() {
    return address;
  }

  Connection connection() {
    return connection;
  }

  boolean isConfigured() {
    return configured != null;
  }

  boolean isConfiguredAt(String candidate) {
    return candidate.equals(configured);
  }

  void onResponse(long nowNanos) {
    lastResponseNanos = nowNanos;
  }

  /** Records that the right replica has responded at an address. */
  void onIdentified(String at, ReplicaConnector.Identity found, long nowNanos) {
    onResponse(nowNanos);
    if (isConfiguredAt(at)) {
      // A later change of the logged address may be a move that has not happened yet.
      String logged = proxyTarget == null ? found.members().get(node) : proxyTarget;
      proxyTarget = found.announced().getOrDefault(node, logged);
    }
  }

  /** Returns true if only the configured address was used, and it recently led to the candidate. */
  boolean isProxyFor(String candidate, long nowNanos) {
    return !moved
        && candidate.equals(proxyTarget)
        && nowNanos - lastResponseNanos < PROXY_TIMEOUT_NANOS;
  }

  void addCandidate(String candidate) {
    reported.remove(candidate);
    reported.add(candidate);
    if (reported.size() > REPORTED_MAX) {
      reported.remove(0);
    }
  }

  /**
   * Returns the addresses other than the current one. The configured address is never forgotten,
   * because the reported ones may be reachable only from the network of the replicas.
   */
  List<String> candidates() {
    List<String> all = new ArrayList<>(reported);
    if (configured != null && !all.contains(configured)) {
      all.add(configured);
    }
    all.remove(address);
    return all;
  }

  /** Records a failed call. Thread-safe. */
  void onFailure() {
    failed = true;
  }

  /** Returns true if a call has failed since the end of the last discovery round. */
  boolean isSuspected(long nowNanos) {
    if (failed) {
      failed = false;
      suspected |= nowNanos >= ignoreFailuresUntilNanos;
    }
    return suspected;
  }

  void clearSuspicion() {
    suspected = false;
  }

  void moveTo(String newAddress, Connection newConnection) {
    Connection old = connection;
    moved = true;
    address = newAddress;
    connection = newConnection;
    old.close();
  }

  void reconnect(long nowNanos) {
    // Reconnecting fails calls. If they counted, a client behind a load balancer, where the name
    // never matches, would reconnect forever.
    ignoreFailuresUntilNanos = nowNanos + RECONNECT_NANOS;
    suspected = false;
    connection.reconnect();
  }
}
