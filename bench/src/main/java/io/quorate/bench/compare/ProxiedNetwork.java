// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.Forwarding;
import io.quorate.core.group.Member;
import io.quorate.core.port.Transport;
import io.quorate.node.plugin.Network;
import java.util.List;

/**
 * Makes replicas use only their configured addresses, which are the proxies in {@link
 * ReplicaProxyManager}. S3 replicas would otherwise discover each other's real ports in the bucket
 * and bypass a partition.
 */
final class ProxiedNetwork {
  private ProxiedNetwork() {}

  static Network wrap(Network network) {
    return Forwarding.mapResult(
        Network.class,
        network,
        "open",
        Network.ReplicaEnd.class,
        end ->
            Forwarding.mapResult(
                Network.ReplicaEnd.class,
                end,
                "transport",
                Transport.class,
                ProxiedNetwork::withoutAddresses));
  }

  private static Transport withoutAddresses(Transport transport) {
    return Forwarding.intercept(
        Transport.class,
        transport,
        "members",
        (arguments, original) -> {
          arguments[0] =
              ((List<?>) arguments[0])
                  .stream()
                      .map(Member.class::cast)
                      .map(each -> new Member(each.node(), each.part(), "", each.inPlaceOf()))
                      .toList();
          return original.call();
        });
  }
}
