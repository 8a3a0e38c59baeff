// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.port.ReplicaDoor;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.RemoteReplica;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A network that makes replicas use only their configured addresses, which are the proxies in
 * {@link LinkProxies}. S3 replicas would otherwise discover each other's real ports in the bucket
 * and bypass a partition.
 */
record ProxiedNetwork(Network real) implements Network {

  @Override
  public ReplicaEnd open(Place place) {
    return new ProxiedEndpoint(real.open(place));
  }

  @Override
  public RemoteReplica connect(@Nullable GroupId group, Endpoint address) {
    return real.connect(group, address);
  }

  @Override
  public List<String> notices() {
    return real.notices();
  }

  private record ProxiedEndpoint(ReplicaEnd real) implements ReplicaEnd {
    @Override
    public Transport transport() {
      return new ProxiedTransport(real.transport());
    }

    @Override
    public void serve(ReplicaDoor door) {
      real.serve(door);
    }

    @Override
    public void stopServing() {
      real.stopServing();
    }

    @Override
    public void close() {
      real.close();
    }
  }

  private record ProxiedTransport(Transport real) implements Transport {
    @Override
    public void members(List<Member> members) {
      real.members(
          members.stream()
              .map(each -> new Member(each.node(), each.part(), "", each.inPlaceOf()))
              .toList());
    }

    @Override
    public void start(Listener listener) {
      real.start(listener);
    }

    @Override
    public void send(NodeId to, List<ProtocolMessage> messages) {
      real.send(to, messages);
    }

    @Override
    public SortedMap<String, Long> counters() {
      return real.counters();
    }

    @Override
    public void close() {
      real.close();
    }
  }
}
