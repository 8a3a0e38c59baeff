// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.node.plugin.Network.RemoteReplica;
import io.quorate.node.plugin.Network.ReplicaEnd;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MemberConnectionManagerTest {
  private static final GroupId GROUP = GroupId.of("orders");
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");
  private static final Endpoint OLD = Endpoint.parse("10.0.0.3:7101");
  private static final Endpoint NEW = Endpoint.parse("10.0.0.9:7101");

  /** A fake gateway that reports n3 as a member and ignores all other requests. */
  private record FakeGateway(Endpoint address) implements Gateway {
    @Override
    public void ask(Subject subject, byte[] question, ReplySink sink, long tag) {
      List<Member> members =
          List.of(new Member(N1, Part.VOTER, ""), new Member(N3, Part.VOTER, NEW.toString()));
      sink.done(tag, 0, 0, new GroupView(1, new Configuration(members, 0)).encode());
    }

    @Override
    public void submit(
        CommandKind kind,
        long session,
        long sequence,
        long acknowledgedBelow,
        byte[] payload,
        int offset,
        int payloadBytes,
        ReplySink sink,
        long tag) {}

    @Override
    public void read(ReadConsistency consistency, byte[] query, ReplySink sink, long tag) {}

    @Override
    public void admin(AdminCommand command, ReplySink sink, long tag) {}

    @Override
    public void flush() {}
  }

  /** A fake network whose replicas report the address that they know for n3. */
  private static final class FakeNetwork implements Network {
    private final SortedMap<Endpoint, Endpoint> reportedN3Addresses = new TreeMap<>();
    private final SortedMap<Endpoint, NodeId> listening = new TreeMap<>();
    private final List<Endpoint> closed = new ArrayList<>();
    private final CompletableFuture<Endpoint> firstConnected = new CompletableFuture<>();

    @Override
    public ReplicaEnd open(Place place) {
      throw new UnsupportedOperationException("this fake supports only clients");
    }

    @Override
    public RemoteReplica connect(@Nullable GroupId group, Endpoint address) {
      firstConnected.complete(address);
      return new RemoteReplica() {
        @Override
        public CompletableFuture<Introduction> introduction(long timeoutNanos) {
          Endpoint third = reportedN3Addresses.get(address);
          return third == null
              ? CompletableFuture.failedFuture(new IOException("connection refused: " + address))
              : CompletableFuture.completedFuture(
                  new Introduction(
                      GROUP,
                      listening.getOrDefault(address, N1),
                      new TreeMap<>(Map.of(N3, third))));
        }

        @Override
        public Gateway gateway() {
          return new FakeGateway(address);
        }

        @Override
        public CompletableFuture<ReplicaReport> report(long timeoutNanos) {
          throw new UnsupportedOperationException("not supported by this fake");
        }

        @Override
        public void close() {
          closed.add(address);
        }
      };
    }
  }

  private final SortedMap<NodeId, Endpoint> members = new TreeMap<>();
  private final FakeNetwork replicas = new FakeNetwork();
  private final ExpectedHistory expected =
      ExpectedHistory.ofMember(() -> GroupHistory.of(GroupIdentity.of(1)));

  private MemberConnectionManager directory() {
    members.put(N1, Endpoint.parse("10.0.0.1:7101"));
    members.put(N2, Endpoint.parse("10.0.0.2:7101"));
    members.put(N3, OLD);
    return new MemberConnectionManager(GROUP, members, members.keySet(), replicas);
  }

  @Test
  void remoteClientsReadFromDifferentReplicas() {
    SplittableRandom random = new SplittableRandom(1);

    assertThat(Stream.generate(() -> directory().chooseReadReplica(random)).limit(30))
        .containsOnly(0, 1, 2);
  }

  @Test
  void embeddedClientsReadFromTheLocalReplica() {
    members.putAll(Map.of(N1, OLD, N2, NEW));
    MemberConnectionManager directory =
        new MemberConnectionManager(GROUP, members, replicas, N2, new FakeGateway(NEW), expected);
    SplittableRandom random = new SplittableRandom(1);

    assertThat(
            Stream.generate(() -> directory.nodes().get(directory.chooseReadReplica(random)))
                .limit(30))
        .containsOnly(N2);
  }

  @Test
  void findsMovedMemberThroughPeers() {
    MemberConnectionManager directory = directory();
    replicas.reportedN3Addresses.put(Endpoint.parse("10.0.0.1:7101"), OLD);
    replicas.reportedN3Addresses.put(Endpoint.parse("10.0.0.2:7101"), NEW);

    directory.unreachable(N3);
    assertThat(directory.gateway(N3)).isEqualTo(new FakeGateway(NEW));
    assertThat(replicas.closed).containsExactly(OLD);
  }

  @Test // The configuration file may have an outdated address.
  void discoveryUsesReportedAddress() {
    MemberConnectionManager directory = directory();
    replicas.reportedN3Addresses.put(Endpoint.parse("10.0.0.1:7101"), NEW);

    directory.discoverMembers(Duration.ofSeconds(1));
    assertThat(directory.tryReportedAddress(N3)).isTrue();
    assertThat(directory.gateway(N3)).isEqualTo(new FakeGateway(NEW));
    assertThat(directory.addresses()).containsOnly(Map.entry(N3, NEW));
  }

  @Test // The address that peers report may be reachable only from their network.
  void retriesConfiguredAddress() {
    MemberConnectionManager directory = directory();
    replicas.reportedN3Addresses.put(Endpoint.parse("10.0.0.1:7101"), NEW);

    directory.tryNextAddress(N3, Stream.of(NEW));
    assertThat(directory.gateway(N3)).isEqualTo(new FakeGateway(NEW));
    directory.tryNextAddress(N3, Stream.of(NEW));
    assertThat(directory.gateway(N3)).isEqualTo(new FakeGateway(OLD));
  }

  // An address that works is kept, because the address that peers report may be unreachable behind
  // NAT.
  @Test
  void keepsAddressOfRespondingMember() {
    MemberConnectionManager directory = directory();
    replicas.reportedN3Addresses.put(Endpoint.parse("10.0.0.1:7101"), NEW);
    replicas.reportedN3Addresses.put(OLD, NEW);
    replicas.listening.put(OLD, N3);

    directory.unreachable(N3);

    assertThat(directory.gateway(N3)).isEqualTo(new FakeGateway(OLD));
    assertThat(replicas.closed).isEmpty();
  }

  @Test
  void switchesAddressIfAnotherNodeResponds() {
    MemberConnectionManager directory = directory();
    replicas.reportedN3Addresses.put(Endpoint.parse("10.0.0.1:7101"), NEW);
    replicas.reportedN3Addresses.put(OLD, NEW);
    replicas.listening.put(OLD, N2);

    directory.unreachable(N3);

    assertThat(directory.gateway(N3)).isEqualTo(new FakeGateway(NEW));
  }

  @Test
  void remoteClientSchedulesMembershipRefresh() {
    assertThat(directory().followMembers()).isBetween(1L, Duration.ofSeconds(2).toNanos());
  }

  @Test
  void embeddedClientRefreshesMembersWithoutTimer() {
    members.put(N1, OLD);
    MemberConnectionManager directory =
        new MemberConnectionManager(GROUP, members, replicas, N1, new FakeGateway(OLD), expected);

    assertThat(directory.followMembers()).isEqualTo(Long.MAX_VALUE);

    assertThat(replicas.firstConnected).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(NEW);
    assertThat(directory.addresses()).containsEntry(N3, NEW);
  }

  @Test
  void findsMovedMemberThroughTheLocalReplica() {
    members.putAll(Map.of(N1, Endpoint.parse("10.0.0.1:7101"), N3, OLD));
    MemberConnectionManager directory =
        new MemberConnectionManager(GROUP, members, replicas, N1, new FakeGateway(OLD), expected);
    directory.addMembers(List.of(new Member(N3, Part.VOTER, NEW.toString())));

    directory.unreachable(N3);

    assertThat(directory.gateway(N3)).isEqualTo(new FakeGateway(NEW));
  }

  @Test
  void keepsConnectionDuringOutage() {
    MemberConnectionManager directory = directory();
    Gateway before = directory.gateway(N3);
    replicas.reportedN3Addresses.put(Endpoint.parse("10.0.0.1:7101"), OLD);

    directory.unreachable(N3);
    assertThat(directory.gateway(N3)).isSameAs(before);
    assertThat(replicas.closed).isEmpty();
  }
}
