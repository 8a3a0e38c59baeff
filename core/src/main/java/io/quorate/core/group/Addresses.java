// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.group;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * Gives each network address one spelling, so that addresses can be compared as text. It does not
 * use {@code InetAddress}, which looks up interfaces and is missing in the browser lab.
 */
public final class Addresses {
  private static final int IPV6_GROUPS = 8;
  private static final String IPV4 = "\\d{1,3}(\\.\\d{1,3}){3}";
  private static final String IPV6_GROUP = "[0-9a-f]{1,4}";
  private static final List<Integer> IPV4_MAPPED = List.of(0, 0, 0, 0, 0, 0xffff);

  private Addresses() {}

  /** Joins a host and a port, with brackets around an IPv6 address. */
  public static String join(String host, String port) {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }

  /** Returns the spelling of a {@code host:port}. Text without a port is returned unchanged. */
  public static String normalize(String address) {
    int colon = address.lastIndexOf(':');
    if (colon < 0) {
      return address;
    }
    String host = address.substring(0, colon);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    return join(
        normalizeHost(bracketed ? host.substring(1, host.length() - 1) : host),
        withoutLeadingZeros(address.substring(colon + 1)));
  }

  /**
   * Returns a name in lower case, an IPv4 address without leading zeros, or an IPv6 address in its
   * shortest form (RFC 5952). The case of a zone, such as {@code %eth0}, matters and is kept.
   */
  public static String normalizeHost(String host) {
    int percent = host.indexOf('%');
    String zone = percent < 0 ? "" : host.substring(percent);
    String name = host.substring(0, host.length() - zone.length()).toLowerCase(Locale.ROOT);
    if (name.matches(IPV4)) {
      return withoutLeadingZeros(name) + zone;
    }
    return (name.indexOf(':') >= 0 ? normalizeIpv6(name) : name) + zone;
  }

  /**
   * Removes the dot that ends an absolute host name from a {@code host:port}. The result identifies
   * the member, but is not for dialing: without the dot, DNS also tries the search domains.
   */
  public static String withoutFinalDot(String address) {
    return address.replace(".:", ":");
  }

  private static String withoutLeadingZeros(String numbers) {
    return numbers.replaceAll("\\b0+(\\d)", "$1");
  }

  /** Invalid text is returned unchanged, and is reported when it is dialed. */
  private static String normalizeIpv6(String text) {
    String[] halves = text.split("::", -1);
    List<Integer> groups = groupsOf(halves[0]);
    if (halves.length == 2) {
      List<Integer> tail = groupsOf(halves[1]);
      groups.addAll(Collections.nCopies(Math.max(1, IPV6_GROUPS - groups.size() - tail.size()), 0));
      groups.addAll(tail);
    }
    if (halves.length > 2 || groups.size() != IPV6_GROUPS || groups.contains(-1)) {
      return text;
    }
    if (groups.subList(0, 6).equals(IPV4_MAPPED)) {
      return dotted(groups.get(6)) + "." + dotted(groups.get(7));
    }
    String full = String.join(":", groups.stream().map(Integer::toHexString).toList());
    for (int zeros = IPV6_GROUPS; zeros >= 2; zeros--) {
      String shortened = full.replaceFirst("(^|:)0(:0){" + (zeros - 1) + "}(:|$)", "::");
      if (!shortened.equals(full)) {
        return shortened;
      }
    }
    return full;
  }

  /** Returns the 16-bit groups, with -1 for an invalid one. */
  private static List<Integer> groupsOf(String text) {
    List<Integer> groups = new ArrayList<>();
    for (String part : text.isEmpty() ? new String[0] : text.split(":", -1)) {
      if (part.matches(IPV4)) {
        String[] octets = part.split("\\.", -1);
        groups.add(groupOf(octets[0], octets[1]));
        groups.add(groupOf(octets[2], octets[3]));
      } else {
        groups.add(part.matches(IPV6_GROUP) ? Integer.parseInt(part, 16) : -1);
      }
    }
    return groups;
  }

  private static int groupOf(String highOctet, String lowOctet) {
    int high = Integer.parseInt(highOctet);
    int low = Integer.parseInt(lowOctet);
    return Math.max(high, low) > 255 ? -1 : (high << 8) | low;
  }

  private static String dotted(int group) {
    return (group >> 8) + "." + (group & 0xff);
  }
}
