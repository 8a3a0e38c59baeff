// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.grpc.EventLoops;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TlsFiles;
import io.quorate.grpc.TransportLimits;
import io.quorate.grpc.access.AccessControl;
import io.quorate.node.config.Endpoint;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a node's server.
 *
 * @param listen the address to bind; port 0 selects an ephemeral port
 * @param members the member addresses to advertise to clients
 * @param tls the TLS files, or null for plaintext
 * @param access the access rules
 */
public record ServerConfig(
    EventLoops loops,
    GroupId group,
    NodeId self,
    ListenAddress listen,
    SortedMap<NodeId, Endpoint> members,
    @Nullable TlsFiles tls,
    AccessControl access,
    TransportLimits limits) {

  /** Makes an immutable copy of the members. */
  public ServerConfig {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
  }
}
