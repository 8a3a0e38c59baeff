// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.runtime.ReplicaContext;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.access.AccessControl;
import io.quorate.node.config.Endpoint;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a replica's peer connections.
 *
 * @param runId a random ID generated on every process start
 * @param configurationHash a hash of all settings that members must agree on, compared in the
 *     handshake
 * @param members the addresses of all members, including this replica
 * @param tls the TLS files, or null for plaintext
 * @param access the rules that determine whether a replica's certificate must name it
 * @param generation the number of backend switches; only replicas of one generation can connect
 */
public record PeerConfig(
    GroupId group,
    NodeId self,
    UUID runId,
    String configurationHash,
    SortedMap<NodeId, Endpoint> members,
    @Nullable TlsFiles tls,
    AccessControl access,
    Limits limits,
    int generation) {

  /** Checks that this replica is one of the members. */
  public PeerConfig {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    if (!members.containsKey(self)) {
      throw new IllegalArgumentException(
          "node " + self + " is not one of the members " + members.keySet());
    }
  }

  /**
   * Size limits and timeouts.
   *
   * @param queueBytesMax the send queue limit per peer; a larger message is accepted if the queue
   *     is empty
   * @param frameBytesMax the size up to which messages are batched into one frame
   * @param messageBytesMax the maximum inbound frame size, which also limits messages
   * @param backoffMin the initial reconnect delay, doubled after each failure
   * @param backoffMax the maximum reconnect delay
   * @param mismatchRetry the reconnect delay after a handshake found a configuration mismatch
   * @param handshakeTimeout the time allowed to connect and complete the handshake
   */
  public record Limits(
      long queueBytesMax,
      int frameBytesMax,
      int messageBytesMax,
      Duration backoffMin,
      Duration backoffMax,
      Duration mismatchRetry,
      Duration handshakeTimeout) {

    /** Defaults suitable for entries of up to 64 MiB and a group within one site. */
    public static final Limits DEFAULT =
        new Limits(
            64L << 20,
            1 << 20,
            80 << 20,
            Duration.ofMillis(20),
            Duration.ofSeconds(1),
            Duration.ofSeconds(5),
            Duration.ofSeconds(3));
  }

  ReplicaContext context() {
    return ReplicaContext.of(group, self);
  }
}
