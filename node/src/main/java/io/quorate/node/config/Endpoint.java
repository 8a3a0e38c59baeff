// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.config;

import io.quorate.core.group.Addresses;
import java.net.InetAddress;

/**
 * The network address of a replica.
 *
 * @param host a host name or IP address; IPv6 addresses have no brackets. It is normalized, so
 *     {@code Node1} equals {@code node1}, and {@code 0:0:0:0:0:0:0:1} equals {@code ::1}
 * @param port the port number, from 1 to 65535
 */
public record Endpoint(String host, int port) implements Comparable<Endpoint> {
  /** Checks that the host is not blank and the port is in range. */
  public Endpoint {
    if (host.isBlank()) {
      throw new IllegalArgumentException("the host is missing");
    }
    if (port < 1 || port > 65535) {
      throw new IllegalArgumentException("the port must be between 1 and 65535, was " + port);
    }
    host = Addresses.normalizeHost(host);
  }

  /**
   * Parses {@code host:port} or {@code [ipv6]:port}.
   *
   * @throws IllegalArgumentException if the text is not a valid address
   */
  public static Endpoint parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 0) {
      boolean port = !text.isBlank() && text.chars().allMatch(Character::isDigit);
      throw new IllegalArgumentException(
          "\"" + text + "\" has no " + (port ? "host" : "port") + "; use host:port");
    }
    String host = text.substring(0, colon).strip();
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    } else if (host.indexOf(':') >= 0) {
      throw new IllegalArgumentException(
          "\"" + text + "\" is ambiguous; use [address]:port for an IPv6 address");
    }
    if (host.isBlank() || host.chars().anyMatch(Endpoint::isIllegalHostCharacter)) {
      throw new IllegalArgumentException("\"" + text + "\" has no valid host; use host:port");
    }
    try {
      return new Endpoint(host, Integer.parseInt(text.substring(colon + 1).strip()));
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "\"" + text + "\" has no valid port; use host:port with a port from 1 to 65535", e);
    }
  }

  private static boolean isIllegalHostCharacter(int character) {
    return Character.isWhitespace(character) || character == '/' || character == '@';
  }

  /** Returns true if the host is {@code localhost} or a loopback address. Does not query DNS. */
  public boolean isLoopback() {
    try {
      return host.equals("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
    } catch (IllegalArgumentException e) {
      return false; // It is a host name.
    }
  }

  @Override
  public int compareTo(Endpoint other) {
    int byHost = host.compareTo(other.host);
    return byHost != 0 ? byHost : Integer.compare(port, other.port);
  }

  @Override
  public String toString() {
    return Addresses.join(host, String.valueOf(port));
  }
}
