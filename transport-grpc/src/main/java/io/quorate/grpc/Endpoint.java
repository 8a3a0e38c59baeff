// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * The network address of a replica.
 *
 * @param host a host name or IP address; IPv6 addresses have no brackets
 * @param port the port; servers may use 0 for an ephemeral port
 */
public record Endpoint(String host, int port) {
  private static final Pattern IPV4 = Pattern.compile("[0-9]+(\\.[0-9]+){3}");

  /** Rejects a blank host or an out-of-range port. */
  public Endpoint {
    if (host.isBlank()) {
      throw new IllegalArgumentException(
          "the address has no host. Use host:port, such as \"10.0.0.1:7101\"");
    }
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException(
          "port " + port + " of \"" + host + ":" + port + "\" is not between 0 and 65535");
    }
  }

  /** Parses {@code host:port} or {@code [ipv6]:port}. */
  public static Endpoint parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon <= 0 || colon == text.length() - 1) {
      throw new IllegalArgumentException("\"" + text + "\" is not of the form host:port");
    }
    String host = text.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    } else if (host.indexOf(':') >= 0) {
      throw new IllegalArgumentException(
          "\""
              + text
              + "\" is not a valid address. Put an IPv6 address in brackets, as in [::1]:7101");
    }
    try {
      return new Endpoint(host, Integer.parseInt(text.substring(colon + 1)));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("\"" + text + "\" does not end in a port number", e);
    }
  }

  /** Returns true if the host is an IP address literal. */
  boolean isLiteral() {
    return host.indexOf(':') >= 0 || IPV4.matcher(host).matches();
  }

  /** Returns true if the host is {@code localhost} or a loopback address. Does not query DNS. */
  public boolean isLoopback() {
    try {
      return host.equals("localhost")
          || isLiteral() && InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false; // The host is not a valid IP address.
    }
  }

  /** Returns true if the host resolves, and only to loopback addresses. May block on DNS. */
  public boolean resolvesToLoopback() {
    try {
      return Arrays.stream(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Returns true if the host can be resolved without querying DNS. */
  boolean isLocalOrLiteral() {
    return host.equals("localhost") || isLiteral();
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
      if (isLocalOrLiteral() || canBind(address)) {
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

  /**
   * Resolves the host through the JVM's DNS cache. May block on DNS. The result omits the host
   * name, because gRPC parses names as part of a URI and rejects those that contain an underscore
   * or end in a number, as container names often do.
   *
   * @param attempt the attempt number, used to rotate through the host's addresses
   */
  InetSocketAddress resolve(int attempt) throws UnknownHostException {
    InetAddress[] addresses = InetAddress.getAllByName(host);
    InetAddress address = addresses[Math.floorMod(attempt, addresses.length)];
    InetAddress nameless =
        address instanceof Inet6Address scoped && scoped.getScopeId() != 0
            ? Inet6Address.getByAddress(null, address.getAddress(), scoped.getScopeId())
            : InetAddress.getByAddress(address.getAddress());
    return new InetSocketAddress(nameless, port);
  }

  /** Returns the address in the format that {@link #parse} accepts. */
  @Override
  public String toString() {
    return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
  }
}
