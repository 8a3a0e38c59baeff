// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolver.LookupPolicy;
import java.net.spi.InetAddressResolverProvider;
import java.security.Security;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Resolves only localhost and test-defined names, so that tests send no DNS queries. */
public final class TestHostResolver extends InetAddressResolverProvider {
  private static final Map<String, InetAddress> NAMES = new ConcurrentHashMap<>();

  private static final Map<String, CompletableFuture<?>> DELAYS = new ConcurrentHashMap<>();

  /** Maps a host name to an IP address, replacing any previous mapping. */
  public static void put(String name, String address) throws UnknownHostException {
    NAMES.put(name, InetAddress.getByName(address));
  }

  /** Makes the lookups of a name wait for the future. */
  public static void delay(String name, CompletableFuture<?> until) {
    DELAYS.put(name, until);
  }

  @Override
  public InetAddressResolver get(Configuration configuration) {
    // Disable DNS caching, because the tests remap host names.
    Security.setProperty("networkaddress.cache.ttl", "0");
    InetAddressResolver system = configuration.builtinResolver();
    return new InetAddressResolver() {
      @Override
      public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
          throws UnknownHostException {
        DELAYS.getOrDefault(host, CompletableFuture.allOf()).join();
        InetAddress known = NAMES.get(host);
        if (known == null && !host.equalsIgnoreCase("localhost")) {
          throw new UnknownHostException(host);
        }
        return known == null ? system.lookupByName(host, policy) : Stream.of(known);
      }

      @Override
      public String lookupByAddress(byte[] address) throws UnknownHostException {
        throw new UnknownHostException("reverse lookups are disabled in tests");
      }
    };
  }

  @Override
  public String name() {
    return "test resolver";
  }
}
