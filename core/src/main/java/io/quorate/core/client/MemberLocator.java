// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.client.ReplicaConnector.Connection;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.LocalGateway;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members of a group, their addresses and their history for a {@link ClientRouter}. It
 * polls the members, and starts a {@link DiscoveryRound} when a call fails.
 *
 * <p>All decisions are made in {@link #turn}, which receives the time. Calls and responses only set
 * a flag and wake the client, so they never take this object's lock. Thread-safe.
 */
public final class MemberLocator implements GatewayDirectory {
  /** The time between polls, the minimum time between rounds, and the timeout of their requests. */
  private static final long INTERVAL_NANOS = 2_000_000_000;

  /** The minimum time between rounds while calls wait for the group id. */
  private static final long LEARNING_INTERVAL_NANOS = 200_000_000;

  /** No call works without the id, and the first request of a cold, busy JVM can take seconds. */
  private static final long LEARNING_TIMEOUT_NANOS = 20_000_000_000L;

  private static final long UNSET = Long.MIN_VALUE;

  private record Local(NodeId node, LocalGateway gateway, MemberPoll poll) {}

  private final GroupId group;
  private final ExpectedHistory expected;
  private final @Nullable Local local;
  private final RoutingTable table;
  private volatile Runnable wake = () -> {};
  private volatile boolean signalled;
  private volatile boolean used;
  private volatile boolean unknownLeader;

  // Guarded by this.
  private final List<DiscoveryRound> rounds = new ArrayList<>();
  private boolean closed;

  // Confined to the client's timer task.
  private long nextPollNanos = UNSET;
  private long lastRoundNanos = UNSET;
  private long dueNanos = UNSET;

  /** The members that any replica has listed since the last polls were sent. */
  private final Set<NodeId> listed = new TreeSet<>();

  private MemberLocator(
      GroupId group,
      Map<NodeId, String> members,
      MemberRoute.Source source,
      ReplicaConnector connector,
      ExpectedHistory expected,
      @Nullable NodeId self,
      @Nullable LocalGateway replica) {
    this.group = group;
    this.expected = expected;
    local =
        self == null || replica == null
            ? null
            : new Local(self, replica, new MemberPoll(this::signal));
    table = new RoutingTable(members, source, self, connector, expected, this::signal);
  }

  /**
   * Creates the locator of a remote client.
   *
   * @param pinned whether the given members must be reached only at the given addresses
   */
  public static MemberLocator remote(
      GroupId group,
      Map<NodeId, String> members,
      boolean pinned,
      ReplicaConnector connector,
      ExpectedHistory expected) {
    var source = pinned ? MemberRoute.Source.PINNED : MemberRoute.Source.CONFIGURED;
    return new MemberLocator(group, members, source, connector, expected, null, null);
  }

  /**
   * Creates the locator of a client in a replica's process. It tries that replica first, and needs
   * no timer while it is idle.
   */
  public static MemberLocator embedded(
      GroupId group,
      Map<NodeId, String> members,
      ReplicaConnector connector,
      ExpectedHistory expected,
      NodeId self,
      LocalGateway replica) {
    var locator =
        new MemberLocator(
            group, members, MemberRoute.Source.CONFIGURED, connector, expected, self, replica);
    locator.discoverHistory();
    return locator;
  }

  @Override
  public void start(Runnable wakeClient) {
    wake = wakeClient;
  }

  private void signal() {
    signalled = true;
    wake.run();
  }

  @Override
  public GroupId group() {
    return group;
  }

  @Override
  public GroupHistory history() {
    return expected.current();
  }

  @Override
  public void onSeen(long index) {
    expected.onSeen(index);
  }

  @Override
  public @Nullable String lossReason() {
    return expected.lossReason();
  }

  @Override
  public List<NodeId> nodes() {
    return table.members();
  }

  /** Chooses the local replica if there is one, and otherwise a random one to spread the load. */
  @Override
  public int chooseReadReplica(RandomGenerator random) {
    return local == null ? random.nextInt(nodes().size()) : 0;
  }

  @Override
  public Gateway gateway(NodeId node) {
    if (local != null && local.node.equals(node)) {
      return local.gateway;
    }
    discoverHistory();
    String doubt = expected.doubt();
    if (doubt != null) {
      // The errors of the members that are down would hide the cause.
      return new RefusingGateway(Refusal.of(RefusalCode.NOT_READY, doubt));
    }
    Connection connection = connection(node);
    // An idle caller may still name a member that was forgotten long ago.
    return connection == null ? gateway(nodes().get(0)) : connection.gateway();
  }

  /** Returns the connection to a remote member, or null if the member is unknown. */
  public @Nullable Connection connection(NodeId node) {
    MemberRoute route = table.route(node);
    return route == null ? null : route.connection();
  }

  /**
   * Returns true if a call for one particular member has reached another replica. A name that the
   * group does not list may stand for a load balancer, so any member may respond to it.
   */
  public boolean isMisdirected(NodeId node, ReplicaConnector.Identity found) {
    return expected.excludes(found.history())
        || (!found.node().equals(node) && found.members().containsKey(node));
  }

  @Override
  public String address(NodeId node) {
    MemberRoute route = table.route(node);
    return route == null ? node.value() : route.address();
  }

  /** Returns the current addresses of the remote members. */
  public Map<NodeId, String> addresses() {
    List<NodeId> members = nodes();
    Map<NodeId, String> addresses = new TreeMap<>();
    for (MemberRoute route : table.routes()) {
      if (members.contains(route.node)) {
        addresses.put(route.node, route.address());
      }
    }
    return addresses;
  }

  @Override
  public void unreachable(NodeId node) {
    MemberRoute route = table.route(node);
    if (route != null) {
      route.onFailure();
    } else if (local == null || !local.node.equals(node)) {
      unknownLeader = true;
    } else {
      return;
    }
    signal();
  }

  /** Starts asking the members for their history, which the first call would have to wait for. */
  public void discoverHistory() {
    if (!used) {
      used = true;
      signal();
    }
  }

  /**
   * Replaces the members with those of the first replica to respond. The future also completes if
   * none responds.
   */
  public CompletableFuture<Void> discoverMembers(long timeoutNanos) {
    DiscoveryRound round = newRound(timeoutNanos);
    CompletableFuture<Void> result = round.replaceMembers();
    submit(round);
    return result;
  }

  /** Adds the members that a replica of the group has listed. */
  public synchronized void addMembers(Map<NodeId, String> listed) {
    if (!closed) {
      table.addMembers(listed);
    }
  }

  /**
   * Searches the other addresses of a member that did not respond. The future completes when the
   * member has a new {@link #connection}, or was not found.
   */
  public synchronized CompletableFuture<Void> relocate(NodeId node, long timeoutNanos) {
    MemberRoute route = table.route(node);
    if (route == null || route.candidates().isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    DiscoveryRound round = newRound(timeoutNanos);
    CompletableFuture<Void> result = round.searchFor(route);
    submit(round);
    return result;
  }

  private DiscoveryRound newRound(long timeoutNanos) {
    return new DiscoveryRound(table, expected, timeoutNanos, this::signal);
  }

  private synchronized void submit(DiscoveryRound round) {
    if (closed) {
      round.close();
    } else {
      rounds.add(round);
      signal();
    }
  }

  @Override
  public long turn(long nowNanos, boolean hasSessions) {
    if (signalled || nowNanos >= Math.min(dueNanos, nextPollNanos)) {
      signalled = false;
      dueNanos = update(nowNanos, hasSessions);
    }
    return dueNanos;
  }

  private synchronized long update(long nowNanos, boolean hasSessions) {
    if (closed) {
      return Long.MAX_VALUE;
    }
    if (nextPollNanos == UNSET) {
      nextPollNanos = nowNanos + INTERVAL_NANOS;
    } else if (nowNanos >= nextPollNanos) {
      nextPollNanos = nowNanos + INTERVAL_NANOS;
      readPolls();
      pollMembers(/* all= */ local == null || hasSessions);
    }
    boolean failing = hasFailures(nowNanos);
    if (failing) {
      askLocalReplica();
    }
    if ((failing || (used && expected.isLearning())) && nowNanos >= nextRoundNanos(failing)) {
      lastRoundNanos = nowNanos;
      unknownLeader = false;
      rounds.add(newRound(expected.isLearning() ? LEARNING_TIMEOUT_NANOS : INTERVAL_NANOS));
    }
    readPolls();
    long next = local == null ? nextPollNanos : Long.MAX_VALUE;
    for (DiscoveryRound round : List.copyOf(rounds)) {
      if (closed || round.advance(nowNanos)) {
        rounds.remove(round);
      } else {
        next = Math.min(next, round.dueNanos());
      }
    }
    return hasFailures(nowNanos) ? Math.min(next, Math.max(nowNanos, nextRoundNanos(true))) : next;
  }

  private long nextRoundNanos(boolean failing) {
    boolean urgent =
        failing && expected.isLearning() && rounds.stream().noneMatch(DiscoveryRound::isUnanswered);
    return lastRoundNanos + (urgent ? LEARNING_INTERVAL_NANOS : INTERVAL_NANOS);
  }

  private boolean hasFailures(long nowNanos) {
    boolean any = unknownLeader;
    for (MemberRoute route : table.routes()) {
      any |= route.isSuspected(nowNanos);
    }
    return any;
  }

  private void askLocalReplica() {
    if (local != null) {
      local.poll.send(local.gateway);
      table.addMembers(local.gateway.announcedAddresses());
    }
  }

  /**
   * Without polls, an idle client would lose its group once all members had moved or been replaced.
   * A member that does not respond, and that no response lists, has left the group.
   *
   * @param all whether to poll the listed members too
   */
  private void pollMembers(boolean all) {
    used = true;
    List<MemberRoute> members =
        table.routes().stream().filter(route -> nodes().contains(route.node)).toList();
    // If no member serves this client, the group may have been restored or replaced.
    boolean unserved = all && members.stream().allMatch(route -> route.poll.isUnanswered());
    for (MemberRoute route : members) {
      boolean silent = route.poll.isUnanswered();
      boolean omitted = !listed.isEmpty() && !listed.contains(route.node);
      if (omitted && silent) {
        table.remove(route);
      } else if (omitted || all) {
        if (unserved || (silent && !route.candidates().isEmpty())) {
          route.onFailure();
        }
        route.poll.send(route.connection().gateway());
      }
    }
    if (local != null) {
      local.poll.send(local.gateway);
    }
    listed.clear();
  }

  private void readPoll(MemberPoll poll) {
    Map<NodeId, String> addresses = poll.takeAddresses();
    listed.addAll(addresses.keySet());
    table.addMembers(addresses);
  }

  private void readPolls() {
    if (local != null) {
      readPoll(local.poll);
    }
    for (MemberRoute route : table.routes()) {
      readPoll(route.poll);
      String rollback = route.poll.rollback();
      if (rollback != null) {
        expected.onRolledBack(rollback);
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    rounds.forEach(DiscoveryRound::close);
    rounds.clear();
    table.routes().forEach(route -> route.connection().close());
  }
}
