// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupPast;
import io.quorate.core.port.Gateway;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects a client to addresses, on a real or a simulated network. No method waits for a reply.
 */
public interface ReplicaConnector {
  /**
   * A replica's report about itself and its group.
   *
   * @param members the addresses in its log and its configuration
   * @param announced the addresses that it and its connected peers advertise
   */
  record Identity(
      NodeId node,
      GroupHistory history,
      Map<NodeId, String> members,
      Map<NodeId, String> announced,
      GroupPast past) {}

  /**
   * A connection that opens on first use. It resolves its host name only when it opens or has
   * broken, so it can stay with a machine that the name no longer refers to.
   */
  interface Connection {
    /** Returns the gateway, whose calls only a replica of the expected history serves. */
    Gateway gateway();

    /**
     * Asks the replica that the gateway is connected to, or else the one at the address.
     *
     * @param callback runs once within the timeout, on any thread, with null if the request failed
     */
    void identify(long timeoutNanos, Consumer<@Nullable Identity> callback);

    /** Breaks the connection, so that the host name is resolved again. */
    void reconnect();

    /** Fails all pending and future calls. */
    void close();
  }

  /** Creates a connection. Throws if the address or the credentials are invalid. */
  Connection connect(String address, ExpectedHistory expected);

  /** Like {@link #connect}, for a running client. Returns null instead of throwing. */
  default @Nullable Connection tryConnect(String address, ExpectedHistory expected) {
    return connect(address, expected);
  }
}
