// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.peer;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.runtime.ReplicaContext;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.TransportLimits;
import io.quorate.grpc.access.AccessControl;
import io.quorate.node.config.Endpoint;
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
    EventLoops loops,
    GroupId group,
    NodeId self,
    UUID runId,
    String configurationHash,
    SortedMap<NodeId, Endpoint> members,
    @Nullable TlsFiles tls,
    AccessControl access,
    TransportLimits limits,
    int generation) {

  /** Checks that this replica is one of the members. */
  public PeerConfig {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    if (!members.containsKey(self)) {
      throw new IllegalArgumentException(
          "node " + self + " is not one of the members " + members.keySet());
    }
  }

  ReplicaContext context() {
    return ReplicaContext.of(group, self);
  }
}
