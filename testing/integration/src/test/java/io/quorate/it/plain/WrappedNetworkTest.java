// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.plain;

import static io.quorate.it.plain.PlainClient.assertStatus;
import static io.quorate.it.plain.PlainClient.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.grpc.Status.Code;
import io.quorate.api.GroupId;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.Transport;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.samples.kv.KvStateMachine;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
final class WrappedNetworkTest {
  @TempDir private Path directory;

  @Test
  void wrapperNeedsOnlyTheAbstractMethods() {
    try (var cluster = store(gateway -> gateway);
        var client = PlainClient.to(cluster.start("n1"))) {
      assertThat(client.kv().put(put("a", "1")).getRevision()).isPositive();
    }
  }

  @Test
  void plainCallsDoNotBypassAWrappedGateway() {
    try (var cluster =
            store(gateway ->
                Reflection.newProxy(
                    LocalGateway.class, (proxy, method, args) -> method.invoke(gateway, args)));
        var client = PlainClient.to(cluster.start("n1"))) {
      assertStatus(Code.UNIMPLEMENTED, "wraps", () -> client.kv().put(put("a", "1")));
    }
  }

  private LocalCluster store(UnaryOperator<LocalGateway> wrap) {
    return new LocalCluster(directory, "raft", 1)
        .withStarter(config ->
            QuorateNode.start(
                config, new KvStateMachine(), disk -> disk, network -> new Wrapper(network, wrap)));
  }

  private record Wrapper(Network network, UnaryOperator<LocalGateway> wrap) implements Network {
    @Override
    public ReplicaEnd open(Place place) {
      ReplicaEnd end = network.open(place);
      return new ReplicaEnd() {
        @Override
        public Transport transport() {
          return end.transport();
        }

        @Override
        public void serve(LocalGateway gateway) {
          end.serve(wrap.apply(gateway));
        }

        @Override
        public void stopServing() {
          end.stopServing();
        }

        @Override
        public void close() {
          end.close();
        }
      };
    }

    @Override
    public RemoteReplica connect(@Nullable GroupId group, Endpoint address) {
      return network.connect(group, address);
    }
  }
}
