// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import io.quorate.core.group.Addresses;
import io.quorate.node.config.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Arrays;

/**
 * The address that a server binds.
 *
 * @param host a host name or IP address; IPv6 addresses have no brackets
 * @param port the port, or 0 if it is not decided yet
 */
public record ListenAddress(String host, int port) {
  /** Returns the address at which a server is reachable under this endpoint. */
  public static ListenAddress of(Endpoint endpoint) {
    return new ListenAddress(endpoint.host(), endpoint.port());
  }

  /** Returns true if the host resolves, and only to loopback addresses. May block on DNS. */
  public boolean resolvesToLoopback() {
    try {
      return Arrays.stream(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /**
   * Resolves the host to an address that a server can bind. May block on DNS.
   *
   * @throws UnknownHostException if the host is a name that has no address on this machine
   */
  public InetSocketAddress resolveLocal() throws UnknownHostException {
    InetAddress[] addresses;
    try {
      addresses = InetAddress.getAllByName(host);
    } catch (UnknownHostException e) {
      throw (UnknownHostException)
          new UnknownHostException("the host name cannot be resolved").initCause(e);
    }
    for (InetAddress address : addresses) {
      if (!GrpcChannelFactory.needsDns(host) || canBind(address)) {
        return new InetSocketAddress(address, port);
      }
    }
    throw new UnknownHostException(
        "the host resolves to "
            + addresses[0].getHostAddress()
            + ", which is not an address of this machine");
  }

  private static boolean canBind(InetAddress address) {
    try (Socket socket = new Socket()) {
      socket.bind(new InetSocketAddress(address, 0));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public String toString() {
    return Addresses.join(host, String.valueOf(port));
  }
}
