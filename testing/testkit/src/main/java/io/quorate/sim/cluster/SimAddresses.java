// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.sim.world.World;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The IP addresses and DNS records of a cluster. An address has the form {@code host:port}, where
 * the host is a name or an IP address. A machine runs one replica of a group, so ports are ignored.
 */
public final class SimAddresses {
  private static final String SUBNET = "10.0.";

  private final World world;
  private final Map<String, DnsRecord> records = new HashMap<>();
  private final Map<String, SimNode> holders = new HashMap<>();
  private int allocated;

  private record DnsRecord(@Nullable String cachedIp, long cachedUntilNanos, String ip) {}

  SimAddresses(World world) {
    this.world = world;
  }

  /** Returns an IP address that was never used. */
  public String newIp() {
    allocated++;
    return SUBNET + allocated / 256 + "." + allocated % 256;
  }

  /**
   * Points a host name at an IP address. Until the delay has passed, it resolves as it does now.
   */
  public void publish(String host, String ip, long delayNanos) {
    records.put(hostOf(host), new DnsRecord(resolve(host), world.now() + delayNanos, ip));
  }

  /** Returns the IP address that was last published for a host. An unknown host gets a new one. */
  public String publishedIp(String host) {
    return records.computeIfAbsent(hostOf(host), _ -> new DnsRecord(null, 0, newIp())).ip;
  }

  /** Returns the IP address to which an address resolves now, or null if its host is unknown. */
  public @Nullable String resolve(String address) {
    String host = hostOf(address);
    DnsRecord found = records.get(host);
    if (found == null) {
      return host.startsWith(SUBNET) ? host : null;
    }
    return world.now() < found.cachedUntilNanos ? found.cachedIp : found.ip;
  }

  /** Returns the machine to which an address or IP address leads now, or null. It may be down. */
  public @Nullable SimNode nodeAt(@Nullable String address) {
    return address == null ? null : holders.get(resolve(address));
  }

  /** Gives an IP address to a machine, and crashes its previous holder. */
  void assign(String ip, SimNode node) {
    holders.values().remove(node);
    SimNode previous = holders.put(ip, node);
    if (previous != null) {
      previous.crash();
    }
  }

  private static String hostOf(String address) {
    int colon = address.indexOf(':');
    return colon < 0 ? address : address.substring(0, colon);
  }
}
