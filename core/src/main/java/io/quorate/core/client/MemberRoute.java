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

  final NodeId node;
  final MemberPoll poll;
  private final @Nullable String configured;
  private final boolean pinned;

  /** The most recently reported addresses, oldest first. */
  private final List<String> reported = new ArrayList<>();

  private volatile String address;
  private volatile Connection connection;
  private volatile boolean failed;
  private boolean suspected;
  private long ignoreFailuresUntilNanos = Long.MIN_VALUE;

  /** Where the first address of a route comes from. */
  enum Source {
    REPORTED,
    CONFIGURED,
    /** It is configured, and the client must use no other. */
    PINNED
  }

  MemberRoute(NodeId node, String address, Source source, Connection connection, Runnable wake) {
    this.node = node;
    this.configured = source == Source.REPORTED ? null : address;
    this.pinned = source == Source.PINNED;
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

  void addCandidate(String candidate) {
    if (pinned) {
      return;
    }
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
