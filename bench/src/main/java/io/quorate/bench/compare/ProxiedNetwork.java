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
 * {@link ReplicaProxyManager}. S3 replicas would otherwise discover each other's real ports in the
 * bucket and bypass a partition.
 */
record ProxiedNetwork(Network delegate) implements Network {

  @Override
  public ReplicaEnd open(Place place) {
    return new ProxiedEndpoint(delegate.open(place));
  }

  @Override
  public RemoteReplica connect(@Nullable GroupId group, Endpoint address) {
    return delegate.connect(group, address);
  }

  @Override
  public List<String> notices() {
    return delegate.notices();
  }

  private record ProxiedEndpoint(ReplicaEnd delegate) implements ReplicaEnd {
    @Override
    public Transport transport() {
      return new ProxiedTransport(delegate.transport());
    }

    @Override
    public void serve(ReplicaDoor handler) {
      delegate.serve(handler);
    }

    @Override
    public void stopServing() {
      delegate.stopServing();
    }

    @Override
    public void close() {
      delegate.close();
    }
  }

  private record ProxiedTransport(Transport delegate) implements Transport {
    @Override
    public void members(List<Member> members) {
      delegate.members(
          members.stream()
              .map(each -> new Member(each.node(), each.part(), "", each.inPlaceOf()))
              .toList());
    }

    @Override
    public void start(Listener listener) {
      delegate.start(listener);
    }

    @Override
    public void send(NodeId to, List<ProtocolMessage> messages) {
      delegate.send(to, messages);
    }

    @Override
    public boolean isMonitored(NodeId peer) {
      return delegate.isMonitored(peer);
    }

    @Override
    public long reserveWakeUpNanos() {
      return delegate.reserveWakeUpNanos();
    }

    @Override
    public void setAwake(boolean awake) {
      delegate.setAwake(awake);
    }

    @Override
    public boolean isOverloaded() {
      return delegate.isOverloaded();
    }

    @Override
    public long congestionNanos() {
      return delegate.congestionNanos();
    }

    @Override
    public SortedMap<String, Long> counters() {
      return delegate.counters();
    }

    @Override
    public void close() {
      delegate.close();
    }
  }
}
