// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/**
 * Where a replica listens.
 *
 * @param host name or address; an IPv6 address stands without brackets
 * @param port 0 lets the system choose, for servers only
 */
public record Endpoint(String host, int port) {
  private static final Pattern IPV4 = Pattern.compile("[0-9]+(\\.[0-9]+){3}");

  /** Refuses an empty host and a port that does not exist. */
  public Endpoint {
    if (host.isBlank()) {
      throw new IllegalArgumentException("an address needs a host, as in \"10.0.0.1:7101\"");
    }
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException(
          "port " + port + " of \"" + host + ":" + port + "\" is not between 0 and 65535");
    }
  }

  /** Reads {@code host:port} or {@code [ipv6]:port}. */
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
          "\"" + text + "\": write an IPv6 address in brackets, as in [::1]:7101");
    }
    try {
      return new Endpoint(host, Integer.parseInt(text.substring(colon + 1)));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("\"" + text + "\" does not end in a port number", e);
    }
  }

  /** Whether the host is an address and no name. */
  boolean isLiteral() {
    return host.indexOf(':') >= 0 || IPV4.matcher(host).matches();
  }

  /** Whether what is sent there stays on this machine; asks no name service. */
  public boolean isLoopback() {
    try {
      return host.equals("localhost")
          || isLiteral() && InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false; // not an address after all
    }
  }

  /** Whether the host can be found without asking a name service elsewhere. */
  boolean isLocalOrLiteral() {
    return host.equals("localhost") || isLiteral();
  }

  /** Looks the host up; may block on the name service. */
  public InetSocketAddress resolve() throws UnknownHostException {
    return resolve(0);
  }

  /**
   * Looks the host up, anew each time; may block on the name service. The result does not know the
   * name: gRPC takes names for parts of a URI, and throws at those that have an underscore or end
   * in a number, as containers' do.
   *
   * @param attempt a host with several addresses gives each in turn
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

  /** As {@link #parse} reads it. */
  @Override
  public String toString() {
    return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
  }
}
