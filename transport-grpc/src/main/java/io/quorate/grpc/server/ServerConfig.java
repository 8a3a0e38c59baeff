// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.server;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.grpc.ListenAddress;
import io.quorate.grpc.TlsFiles;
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
    GroupId group,
    NodeId self,
    ListenAddress listen,
    SortedMap<NodeId, Endpoint> members,
    @Nullable TlsFiles tls,
    AccessControl access,
    Limits limits) {

  /** Makes an immutable copy of the members. */
  public ServerConfig {
    members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
  }

  /**
   * The server's size and concurrency limits.
   *
   * @param messageBytesMax the maximum size of a frame from a peer or client
   * @param callsMax the number of pending calls above which a connection stops reading
   * @param repliesBytesMax the size of queued responses above which a connection stops reading
   * @param frameBytes the frame size at which responses are sent without a flush
   */
  public record Limits(int messageBytesMax, int callsMax, long repliesBytesMax, int frameBytes) {

    /** Defaults suitable for clients with many commands in flight. */
    public static final Limits DEFAULT = new Limits(80 << 20, 1 << 17, 16L << 20, 64 << 10);
  }
}
