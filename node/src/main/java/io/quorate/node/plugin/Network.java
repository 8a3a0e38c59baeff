// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.plugin;

import io.quorate.api.GroupId;
import io.quorate.api.HostedGroup;
import io.quorate.api.NodeId;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupPast;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.Transport;
import io.quorate.node.config.Endpoint;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Connects replicas with each other and with their remote clients. */
public interface Network {

  /**
   * The network identity and settings of one replica.
   *
   * @param members the addresses of all members including this one, sorted by id
   * @param agreement the hash of the settings that all members must share; the handshake rejects
   *     peers with a different hash
   * @param codec the codec for protocol messages
   */
  record Place(
      GroupId group,
      NodeId self,
      SortedMap<NodeId, Endpoint> members,
      String agreement,
      MessageCodec codec) {
    /** Returns this replica's advertised address. */
    public Endpoint address() {
      Endpoint address = members.get(self);
      if (address == null) {
        throw new IllegalArgumentException(self + " is not one of the members " + members.keySet());
      }
      return address;
    }
  }

  /** The network endpoint of one replica. */
  interface ReplicaEnd extends AutoCloseable {
    /** Returns the transport to the peers. The runtime starts and closes it. */
    Transport transport();

    /** Returns true if this endpoint implements {@link #replaceTransport}. */
    default boolean canReplaceTransport() {
      return false;
    }

    /**
     * Closes the transport and creates one for the next backend, which {@link #transport} then
     * returns. The port and the client connections stay open.
     *
     * @param generation the number of backend switches so far. The transport must reject peers of
     *     other generations. The initial transport has generation 0
     * @param membersRegister whether the backend lists only running replicas as members. If so, the
     *     replicas in {@code place} may use {@link Network#connectAsReplica} even while unlisted
     */
    default void replaceTransport(Place place, int generation, boolean membersRegister) {
      throw new UnsupportedOperationException("this network does not support backend switching");
    }

    /**
     * Starts serving remote clients. Until then, they must retry later or at another replica.
     * Wrapping {@code gateway} disables the plain gRPC services, whose calls would bypass the
     * wrapper.
     */
    void serve(LocalGateway gateway);

    /**
     * Adds the network's counters and problems, such as an expired certificate, to the replica's
     * report. Local and remote callers must see the same result. Never blocks.
     */
    default ReplicaReport withNetworkStatus(ReplicaReport report) {
      return report;
    }

    /** Returns true if a replica of another group listens at the same address. Never blocks. */
    default boolean sharesAddress() {
      return false;
    }

    /** Disconnects remote clients after responding to their in-flight requests. */
    void stopServing();

    /** Releases the port and closes all connections. This method is idempotent. */
    @Override
    void close();
  }

  /**
   * The identity that a replica reports to clients.
   *
   * @param members the members known to the replica, with their configured addresses
   * @param announced see {@link LocalGateway#announcedAddresses}
   */
  record Introduction(
      GroupId group,
      NodeId node,
      SortedMap<NodeId, Endpoint> members,
      GroupHistory history,
      SortedMap<NodeId, Endpoint> announced,
      GroupPast past) {
    /** Creates the introduction of a replica that reports no history. */
    public Introduction(GroupId group, NodeId node, SortedMap<NodeId, Endpoint> members) {
      this(group, node, members, GroupHistory.UNKNOWN, new TreeMap<>(), GroupPast.UNKNOWN);
    }
  }

  /** A client's connection to a remote replica. It reconnects automatically until closed. */
  interface RemoteReplica extends AutoCloseable {
    /**
     * Requests the replica's identity. If the replica is unreachable or rejects the client, the
     * future fails within {@code timeoutNanos} with a one-sentence {@link java.io.IOException}. The
     * request uses the connection of {@link #gateway(ExpectedHistory)} if that is open, because the
     * host name may refer to another machine by now.
     */
    CompletableFuture<Introduction> introduction(long timeoutNanos);

    /** Returns the replica's gateway. Requests lost in transit fail with {@code INDETERMINATE}. */
    Gateway gateway();

    /**
     * Returns a gateway whose calls fail with {@code NOT_READY} unless the replica has the expected
     * history. Called at most once. The default implementation does not check the history.
     */
    default Gateway gateway(ExpectedHistory expected) {
      return gateway();
    }

    /**
     * Breaks the connections of the gateways because the wrong replica has responded, so that the
     * host name is resolved again. Never blocks.
     */
    default void reconnect() {}

    /**
     * Replaces the idle connections that lead to the wrong replica, so that the next call resolves
     * the host name again. Never blocks.
     */
    default void redialIf(Predicate<Introduction> misdirected) {}

    /**
     * Requests the replica's status. If the replica is unreachable, the future fails within {@code
     * timeoutNanos} with {@link java.io.IOException}.
     */
    CompletableFuture<ReplicaReport> report(long timeoutNanos);

    /**
     * Requests the status of all groups at this address that the caller may read. The future fails
     * like that of {@link #report}.
     */
    default CompletableFuture<List<HostedGroup>> groups(long timeoutNanos) {
      return report(timeoutNanos).thenApply(report -> List.of(HostedGroup.of(report)));
    }

    /** Closes the connection. */
    @Override
    void close();
  }

  /**
   * Throws if {@link #open} would refuse the security settings. A node calls this before it creates
   * any file. This call may block on DNS.
   *
   * @param advertised the replica's address, or null if only its data directory has it
   */
  default void checkMayOpen(@Nullable Endpoint advertised) {}

  /**
   * Binds a replica's port. This call blocks, and may wait for the replica's host name to resolve.
   *
   * @throws StartException if the port is in use or not permitted, the host is not local, or the
   *     TLS files are invalid
   */
  ReplicaEnd open(Place place);

  /**
   * Includes a replica that is not running in {@link RemoteReplica#groups}, if other groups listen
   * at its address. This call binds no port.
   *
   * @param members the addresses of the members, including this replica
   * @return an action that removes the replica from the list
   */
  default Runnable listStopped(HostedGroup status, SortedMap<NodeId, Endpoint> members) {
    return () -> {};
  }

  /**
   * Creates a client connection to a replica. Returns immediately, even if it is unreachable.
   *
   * @param group the group that the replica must belong to, or null to accept any
   * @throws StartException if the TLS files are invalid
   */
  RemoteReplica connect(@Nullable GroupId group, Endpoint address);

  /**
   * Creates a connection that a replica uses to catch up with a backend switch. If the caller has
   * valid peer credentials, the remote replica must serve its switch status and snapshots on this
   * connection, regardless of the access rules for clients.
   */
  default RemoteReplica connectAsReplica(GroupId group, Endpoint address) {
    return connect(group, address);
  }

  /**
   * Returns warnings for operators, one sentence each, such as a local or remote certificate that
   * expires soon. Never blocks.
   */
  default List<String> notices() {
    return List.of();
  }
}
