// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.core.client.ReplicaConnector.Identity;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.group.GroupPast;
import io.quorate.core.group.GroupView;
import io.quorate.core.group.Member;
import io.quorate.core.group.Part;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MemberLocatorTest {
  private static final long MILLI = 1_000_000;
  private static final GroupId GROUP = GroupId.of("orders");
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final NodeId N3 = NodeId.of("n3");
  private static final GroupHistory OURS = GroupHistory.of(GroupIdentity.of(4));
  private static final GroupHistory OTHER = GroupHistory.of(GroupIdentity.of(8));
  private static final GroupPast PAST = new GroupPast(true, List.of());
  private static final Map<NodeId, String> CONFIGURED = Map.of(N1, "a", N2, "b", N3, "c");

  private final Map<NodeId, String> logged = new TreeMap<>(CONFIGURED);
  private final Map<NodeId, String> announced = new TreeMap<>();
  private final Map<String, Identity> listeners = new TreeMap<>();
  private final Set<String> silent = new TreeSet<>();
  private final Set<String> forbidden = new TreeSet<>();
  private final List<String> open = new ArrayList<>();
  private final List<String> asked = new ArrayList<>();
  private final List<String> polled = new ArrayList<>();
  private final List<String> reconnected = new ArrayList<>();
  private MemberLocator locator = remote(GroupIdentity.UNKNOWN, /* pinned= */ false);
  private boolean silentPolls;
  private long timeoutNanos;
  private long nowNanos = -5_000 * MILLI;

  MemberLocatorTest() {
    CONFIGURED.forEach((node, address) -> listen(address, node, OURS));
  }

  @Test
  void healthyGroupIsIdentifiedOnce() {
    run(60_000);

    assertThat(locator.history()).isEqualTo(OURS);
    assertThat(asked).containsExactly("a", "b", "c");
  }

  @Test
  void waitingCallsLearnTheIdOfANewGroupQuickly() {
    CONFIGURED.forEach((node, address) -> listen(address, node, GroupHistory.UNKNOWN));
    fail(N1);
    CONFIGURED.forEach((node, address) -> listen(address, node, OURS));

    locator.unreachable(N1);
    run(250);

    assertThat(locator.history()).isEqualTo(OURS);
  }

  @Test
  void slowClientLearnsTheIdWithoutFloodingItself() {
    silent.addAll(CONFIGURED.values());
    for (int i = 0; i < 50; i++) {
      locator.unreachable(N1);
      run(100);
    }
    assertThat(asked).hasSize(3 * CONFIGURED.size());
    assertThat(timeoutNanos).isGreaterThan(5_000 * MILLI);

    // The other machines stay silent, which must not delay the client until they time out.
    silent.remove("a");
    fail(N1);

    assertThat(locator.history()).isEqualTo(OURS);
  }

  @Test
  void clientThatStartsInAnOutageWaitsForItsGroup() {
    listeners.clear();
    listeners.put("c", new Identity(N3, OTHER, Map.of(N1, "x", N2, "y", N3, "c"), Map.of(), PAST));
    listen("x", N1, OTHER);
    listen("y", N2, OTHER);
    run(10_000);

    assertThat(locator.gateway(N1))
        .isInstanceOfSatisfying(
            RefusingGateway.class,
            gateway ->
                assertThat(gateway.refusal().text()).contains("group-id", OTHER.id().toString()));
    assertThat(asked).doesNotContain("x", "y");

    listen("a", N1, OURS);
    fail(N1);
    assertThat(locator.history()).isEqualTo(OURS);
    assertThat(locator.gateway(N1)).isInstanceOf(Fake.class);
  }

  @Test
  void givenIdNeedsNoMajority() {
    locator = remote(OURS.id(), /* pinned= */ false);
    listeners.clear();
    listeners.put("c", new Identity(N3, OURS, Map.of(N1, "x", N3, "c"), Map.of(), PAST));
    listen("x", N1, OURS);

    fail(N1);

    assertThat(locator.address(N1)).isEqualTo("x");
  }

  @Test
  void firstCallDoesNotWaitForDeadMachines() {
    silent.addAll(List.of("b", "c"));
    locator.discoverHistory();
    run(200);
    assertThat(locator.history()).isEqualTo(GroupHistory.UNKNOWN);

    run(200);
    assertThat(locator.history()).isEqualTo(OURS);
  }

  @Test
  void idleClientFollowsMembersThatMoveRepeatedly() {
    for (String suffix : List.of("1", "2")) {
      for (NodeId node : List.of(N1, N2, N3)) {
        listeners.remove(logged.put(node, node + suffix));
        listen(node + suffix, node, OURS);
        run(6_000);
      }
    }

    assertThat(locator.addresses()).isEqualTo(logged);
    assertThat(open).containsExactlyInAnyOrderElementsOf(logged.values());
  }

  @Test
  void embeddedClientAsksItsReplicaAndNeedsNoTimer() {
    locator =
        MemberLocator.embedded(
            GROUP,
            CONFIGURED,
            this::connect,
            ExpectedHistory.ofMember(() -> OURS),
            N2,
            new Fake("b"));
    assertThat(locator.nodes().get(locator.chooseReadReplica(new SplittableRandom(1))))
        .isEqualTo(N2);
    assertThat(locator.turn(nowNanos, false)).isEqualTo(Long.MAX_VALUE);
    assertThat(asked).isEmpty();
    listeners.keySet().retainAll(Set.of("b"));
    listen("x", N1, OURS);
    announced.put(N1, "x");

    fail(N1);

    assertThat(locator.address(N1)).isEqualTo("x");
    assertThat(locator.turn(nowNanos, false)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void embeddedClientFindsAConnectedLeaderWithoutALoggedAddress() {
    logged.keySet().retainAll(Set.of(N2));
    locator =
        MemberLocator.embedded(
            GROUP, logged, this::connect, ExpectedHistory.ofMember(() -> OURS), N2, new Fake("b"));
    announced.put(N1, "a");
    locator.unreachable(N1);
    locator.turn(nowNanos, false);
    assertThat(open).contains("a");
  }

  @Test
  void remoteClientsReadFromDifferentReplicas() {
    var random = new SplittableRandom(1);
    assertThat(Stream.generate(() -> locator.chooseReadReplica(random)).limit(30))
        .containsOnly(0, 1, 2);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the member has moved,                none,    member,  x",
    "it responds behind NAT,              member,  member,  c",
    "it is down behind NAT,               none,    none,    c",
    "another member has its old address,  peer,    member,  x",
    "another group has its old address,   foreign, member,  x",
    "its old machine has restarted empty, empty,   member,  x",
    "another member has the reported one, none,    peer,    c",
    "another group has the reported one,  none,    foreign, c"
  })
  void choosesTheAddressAtWhichTheMemberResponds(
      String scenario, String configured, String reported, String chosen) {
    run(3_000);
    logged.put(N3, "x");
    Map.of("c", configured, "x", reported)
        .forEach((address, listener) -> {
          switch (listener) {
            case "member" -> listen(address, N3, OURS);
            case "peer" -> listen(address, N2, OURS);
            case "foreign" -> listen(address, N3, OTHER);
            case "empty" -> listen(address, N3, GroupHistory.UNKNOWN);
            default -> listeners.remove(address);
          }
        });

    fail(N3);

    assertThat(locator.address(N3)).as(scenario).isEqualTo(chosen);
    assertThat(open).containsExactlyInAnyOrder("a", "b", chosen);
  }

  @Test
  void givesUpIfTheGroupIsRecreated() {
    run(3_000);
    CONFIGURED.forEach((node, address) -> listen(address, node, OTHER));

    fail(N1);

    assertThat(locator.history()).isEqualTo(OURS);
    assertThat(locator.lossReason()).contains(OURS.id().toString(), OTHER.id().toString());
  }

  @Test
  void idleClientFollowsARestore() {
    run(3_000);
    GroupHistory restored = OURS.child(OTHER.id());
    CONFIGURED.forEach((node, address) -> listen(address, node, restored));
    silentPolls = true;

    run(5_000);

    assertThat(locator.history()).isEqualTo(restored);
  }

  @Test
  void clientWithOneAddressIgnoresACopyAtTheAddressOfAnotherMember() {
    var expected = ExpectedHistory.ofRemoteClient(Set.of("a"), GroupIdentity.UNKNOWN);
    locator = MemberLocator.remote(GROUP, CONFIGURED, /* pinned= */ false, this::connect, expected);
    run(3_000);
    listen("c", NodeId.of("copy"), OURS.child(OTHER.id()));

    fail(N3);

    assertThat(locator.history()).isEqualTo(OURS);
  }

  @Test
  void outlastsAnOutageWhileAnotherGroupHasTheAddressesThatTheMembersLeft() {
    idleClientFollowsMembersThatMoveRepeatedly();
    listeners.clear();
    CONFIGURED.forEach((node, address) -> listen(address, node, OTHER));
    run(10_000);

    logged.forEach((node, address) -> listen(address, node, OURS));
    fail(N1);

    assertThat(locator.lossReason()).isNull();
    assertThat(locator.addresses()).isEqualTo(logged);
  }

  @Test
  void outageBehindNatDoesNotLeadToAnotherGroupAtTheReportedAddresses() {
    for (NodeId node : List.of(N1, N2, N3)) {
      logged.put(node, node + ".internal");
      listen(node + ".internal", node, OTHER);
    }
    run(3_000);

    listeners.keySet().removeAll(CONFIGURED.values());
    run(10_000);
    CONFIGURED.forEach((node, address) -> listen(address, node, OURS));
    run(10_000);

    assertThat(locator.history()).isEqualTo(OURS);
    assertThat(locator.addresses()).isEqualTo(CONFIGURED);
  }

  @ParameterizedTest
  @CsvSource({"true, c", "false, internal"})
  void bypassesAProxyUnlessItsAddressIsPinned(boolean pinned, String chosen) {
    locator = remote(GroupIdentity.UNKNOWN, pinned);
    logged.put(N3, "internal");
    listen("internal", N3, OURS);
    run(3_000);

    listeners.remove("c");
    fail(N3);

    assertThat(locator.address(N3)).isEqualTo(chosen);
    assertThat(asked.contains("internal")).isNotEqualTo(pinned);
  }

  @Test
  void leavesAnAddressThatRejectsTheToken() {
    logged.put(N3, "internal");
    listen("internal", N3, OURS);
    run(3_000);

    listeners.remove("c");
    forbidden.add("c");
    run(20_000);

    assertThat(locator.address(N3)).isEqualTo("internal");
  }

  @Test
  void returnsToALoadBalancerThatWasDown() {
    NodeId balancer = NodeId.of("lb");
    listen("lb", N1, OURS);
    var expected = ExpectedHistory.ofRemoteClient(Set.of("lb"), GroupIdentity.UNKNOWN);
    locator = MemberLocator.remote(GROUP, Map.of(balancer, "lb"), true, this::connect, expected);
    run(10_000);
    listeners.remove("lb");
    run(5_000);

    listeners.clear();
    listen("lb", N1, OURS);
    fail(N1);
    fail(N1);

    assertThat(locator.nodes()).contains(balancer);
  }

  @Test
  void leavesALoadBalancerThatLeadsToAnotherMemberAtOnce() {
    logged.put(N3, "internal");
    listen("internal", N3, OURS);
    run(3_000);

    listen("c", N2, OURS);
    fail(N3);

    assertThat(locator.address(N3)).isEqualTo("internal");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a member that has moved,  n3, false",
    "the copy was empty first, n3, true",
    "a new member,             n4, false"
  })
  void restoredCopyAtAReportedAddressCountsOnlyIfTheGroupIsGone(
      String scenario, String name, boolean startsEmpty) {
    run(3_000);
    NodeId node = NodeId.of(name);
    GroupHistory restored = OURS.child(OTHER.id());
    logged.put(node, "x");
    listeners.remove("c");
    listen("x", node, startsEmpty ? GroupHistory.UNKNOWN : restored);
    fail(N3);
    listen("x", node, restored);

    fail(node);
    assertThat(locator.history()).as(scenario).isEqualTo(OURS);

    listeners.keySet().retainAll(Set.of("x"));
    fail(node);
    assertThat(locator.history()).isEqualTo(restored);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void searchesAllAddressesBeforeItFollowsACopy(boolean behindProxies) {
    if (!behindProxies) {
      run(3_000);
    }
    logged.replaceAll((node, address) -> node + ".internal");
    logged.forEach((node, address) -> listen(address, node, OURS));
    run(3_000);
    NodeId added = NodeId.of("n4");
    logged.put(added, "x");
    listen("x", added, OURS.child(OTHER.id()));
    run(3_000);

    listeners.keySet().removeAll(CONFIGURED.values());
    run(20_000);

    assertThat(locator.history()).isEqualTo(OURS);
    assertThat(locator.address(N1)).isEqualTo("n1.internal");
  }

  @Test
  void prefersTheRecoveredGroupToACopyOfIt() {
    run(3_000);
    GroupHistory recovered = OURS.child(OTHER.id());
    CONFIGURED.forEach((node, address) -> listen(address, node, recovered));
    NodeId added = NodeId.of("n4");
    logged.put(added, "x");
    listen("x", added, recovered.child(GroupIdentity.of(12)));
    run(3_000);

    fail(N1);

    assertThat(locator.history()).isEqualTo(recovered);
  }

  @Test
  void reconnectsOnlyToTheWrongReplicaAndOnlyOncePerFailure() {
    run(3_000);
    listen("b", N3, OURS);
    listen("c", N3, OTHER);

    fail(N1);
    assertThat(reconnected).isEmpty();
    fail(N2);
    fail(N3);
    run(20_000);

    assertThat(reconnected).containsExactly("b", "c");
  }

  @Test
  void reconnectsToAMemberThatAStaleReplicaAtItsAddressOmits() {
    run(3_000);
    logged.remove(N3);
    fail(N1);
    listen("c", N2, OURS);

    fail(N1);

    assertThat(reconnected).contains("c");
  }

  @Test
  void findsAMovedMemberThatTheLastKnownReplicaOmitted() {
    NodeId added = NodeId.of("n4");
    listeners.keySet().retainAll(Set.of("a"));
    for (String address : List.of("x", "y")) {
      logged.put(added, address);
      fail(N1);
    }
    logged.remove(added);
    fail(N1);
    fail(N1);

    listeners.clear();
    logged.put(added, "y");
    listen("y", added, OURS);
    fail(N1);

    assertThat(locator.addresses()).containsEntry(added, "y");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void dropsAMemberThatHasLeftWithoutAFailedCall(boolean embedded) {
    if (embedded) {
      var expected = ExpectedHistory.ofMember(() -> OURS);
      locator =
          MemberLocator.embedded(GROUP, CONFIGURED, this::connect, expected, N1, new Fake("a"));
    }
    NodeId pod = NodeId.of("pod");
    logged.put(pod, "x");
    listen("x", pod, OURS);
    run(5_000);
    assertThat(locator.nodes()).contains(pod);

    logged.remove(pod);
    announced.put(pod, "x"); // The replicas have not noticed that the connection has ended.
    listeners.keySet().removeAll(Set.of("x", "c"));
    run(7_000);
    assertThat(locator.nodes())
        .as("a listed member stays while it is down")
        .containsOnly(N1, N2, N3);

    asked.clear();
    polled.clear();
    run(10_000);
    assertThat(asked).isEmpty();
    assertThat(polled).contains("a").doesNotContain("x");
  }

  @Test
  void keepsAMemberThatRespondsAlthoughItIsNotListed() {
    run(3_000);
    logged.remove(N3);

    run(10_000);

    assertThat(locator.nodes()).containsExactly(N1, N2, N3);
  }

  @Test
  void keepsFewConnectionsToFormerMembers() {
    NodeId last = N3;
    for (int i = 0; i < 30; i++) {
      listeners.remove(logged.remove(last));
      last = NodeId.of("m" + i);
      logged.put(last, "m" + i);
      listen("m" + i, last, OURS);
      fail(last);
    }

    assertThat(locator.nodes()).containsExactly(N1, N2, last);
    assertThat(open).hasSize(12);
    assertThat(locator.gateway(NodeId.of("m0"))).isNotNull();
  }

  @Test
  void removingAForgottenRouteKeepsItsReplacement() {
    var expected = ExpectedHistory.ofRemoteClient(Set.of("a"), GroupIdentity.UNKNOWN);
    var table =
        new RoutingTable(
            Map.of(N1, "a"),
            MemberRoute.Source.CONFIGURED,
            null,
            this::connect,
            expected,
            () -> {});
    table.addMembers(Map.of(N2, "b"));
    MemberRoute forgotten = table.route(N2);
    table.remove(forgotten);
    replaceManyMembers(table);
    table.addMembers(Map.of(N2, "b"));

    table.remove(forgotten);
    table.addMembers(Map.of(N2, "b"));
    replaceManyMembers(table);

    assertThat(table.members()).containsExactly(N1, N2);
    assertThat(table.route(N2)).isNotNull().isNotSameAs(forgotten);
  }

  private static void replaceManyMembers(RoutingTable table) {
    for (int i = 0; i < 20; i++) {
      NodeId node = NodeId.of("m" + i);
      table.addMembers(Map.of(node, node.value()));
      table.remove(table.route(node));
    }
  }

  @Test
  void emptyReplicaDoesNotReplaceTheMembers() {
    run(3_000);
    listeners.clear();
    listeners.put("a", new Identity(N1, GroupHistory.UNKNOWN, Map.of(N1, "a"), Map.of(), PAST));

    fail(N2);

    assertThat(locator.nodes()).containsExactly(N1, N2, N3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void findsTheGroupThroughAReplicaThatWasNeverAdded(boolean knowsHistory) {
    run(3_000);
    NodeId successor = NodeId.of("n4");
    listeners.clear();
    logged.keySet().retainAll(Set.of(N1));
    announced.putAll(Map.of(N3, "c", successor, "x"));
    listen("c", N3, knowsHistory ? OURS : GroupHistory.UNKNOWN);
    listeners.put("x", new Identity(successor, OURS, Map.of(successor, "x"), Map.of(), PAST));

    fail(N1);
    fail(N1);

    assertThat(locator.addresses()).containsEntry(successor, "x").doesNotContainKey(N3);
  }

  @Test
  void memberWithoutALoggedAddressReturnsAtItsKnownOne() {
    logged.remove(N3);
    listeners.remove("c");
    fail(N3);
    assertThat(locator.nodes()).containsExactly(N1, N2);

    logged.put(N3, "");
    logged.put(NodeId.of("unknown"), "");
    run(10_000);

    assertThat(locator.addresses()).isEqualTo(CONFIGURED);
    assertThat(asked).doesNotContain("");
  }

  @Test
  void closingEndsTheSearch() {
    listeners.remove("c");
    logged.put(N3, "x");
    silent.add("x");
    run(3_000);
    CompletableFuture<Void> search = locator.relocate(N3, MILLI);
    run(100);

    locator.close();

    assertThat(search).isCompleted();
    assertThat(locator.discoverMembers(MILLI)).isCompleted();
    assertThat(open).isEmpty();
  }

  private MemberLocator remote(GroupIdentity given, boolean pinned) {
    var expected = ExpectedHistory.ofRemoteClient(Set.copyOf(CONFIGURED.values()), given);
    return MemberLocator.remote(GROUP, CONFIGURED, pinned, this::connect, expected);
  }

  private void listen(String address, NodeId node, GroupHistory history) {
    listeners.put(address, new Identity(node, history, logged, announced, PAST));
  }

  private void fail(NodeId node) {
    locator.unreachable(node);
    run(2_500);
  }

  private void run(long millis) {
    for (long end = nowNanos + millis * MILLI; nowNanos < end; nowNanos += 10 * MILLI) {
      locator.turn(nowNanos, false);
    }
  }

  private Fake connect(String address, ExpectedHistory unused) {
    open.add(address);
    return new Fake(address);
  }

  /** The connection to an address, and the replica that listens there. */
  private final class Fake implements ReplicaConnector.Connection, LocalGateway {
    private final String address;

    Fake(String address) {
      this.address = address;
    }

    @Override
    public Gateway gateway() {
      return this;
    }

    @Override
    public void identify(long timeoutNanos, Consumer<@Nullable Identity> callback) {
      asked.add(address);
      MemberLocatorTest.this.timeoutNanos = timeoutNanos;
      if (!silent.contains(address)) {
        callback.accept(listeners.get(address));
      }
    }

    @Override
    public void reconnect() {
      reconnected.add(address);
      locator
          .addresses()
          .forEach((node, at) -> {
            if (at.equals(address)) {
              locator.unreachable(node); // The calls in flight fail.
            }
          });
    }

    @Override
    public void close() {
      open.remove(address);
    }

    @Override
    public void ask(Subject subject, byte[] request, ReplySink sink, long tag) {
      polled.add(address);
      if (listeners.containsKey(address) && !silentPolls) {
        List<Member> members = new ArrayList<>();
        logged.forEach((node, at) -> members.add(new Member(node, Part.VOTER, at)));
        sink.done(tag, 0, 0, new GroupView(1, new Configuration(members, 0)).encode());
      } else if (forbidden.contains(address)) {
        sink.refused(tag, Refusal.of(RefusalCode.NOT_AUTHORIZED, "unknown token"));
      }
    }

    @Override
    public Map<NodeId, String> announcedAddresses() {
      return announced;
    }

    @Override
    public ReplicaReport report() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void submit(SubmitRequest command, ReplySink sink, long tag) {}

    @Override
    public void read(ReadConsistency consistency, byte[] query, ReplySink sink, long tag) {}

    @Override
    public void admin(AdminCommand command, ReplySink sink, long tag) {}

    @Override
    public void flush() {}
  }
}
