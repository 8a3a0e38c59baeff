// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.grpc.network;

import io.quorate.grpc.ListenAddress;
import io.quorate.node.config.Endpoint;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Determines the address that a replica binds.
 *
 * @param address the value of {@code quorate.listen}, or null to bind the advertised address. Port
 *     0 stands for the advertised port.
 * @param resolveTimeout how long to wait for the host name to resolve to a local address
 * @param insecure whether the replica may listen beyond loopback without authentication
 */
public record ListenSettings(
    @Nullable ListenAddress address, Duration resolveTimeout, boolean insecure) {
  /**
   * The default settings, which bind the advertised address and wait up to five minutes for DNS.
   */
  public static final ListenSettings DEFAULT =
      new ListenSettings(null, Duration.ofMinutes(5), false);

  ListenAddress bindAddress(Endpoint advertised) {
    if (address == null) {
      return ListenAddress.of(advertised);
    }
    return address.port() == 0 ? new ListenAddress(address.host(), advertised.port()) : address;
  }
}
