// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node.client;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.client.GatewayDirectory;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.Member;
import io.quorate.core.port.Gateway;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.node.plugin.Network.RemoteReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the connections to the local and remote members of a group. If a member is unreachable,
 * the others are asked for its address, because the configured one may be outdated.
 */
public final class MemberConnectionManager implements GatewayDirectory {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  private final GroupId group;
  private final SortedMap<NodeId, Endpoint> members;
  private final Network network;
  private final ExpectedHistory expected;
  private final HistoryDiscovery discovery;
  private final List<NodeId> nodes = new CopyOnWriteArrayList<>();
  private final @Nullable NodeId self;
  private final ConcurrentSkipListMap<NodeId, RemoteReplica> remotes =
      new ConcurrentSkipListMap<>();
  private final ConcurrentSkipListMap<NodeId, Gateway> gateways = new ConcurrentSkipListMap<>();
  private final SortedMap<NodeId, Endpoint> addresses = new ConcurrentSkipListMap<>();
  private final AtomicLong lastRefreshNanos = new AtomicLong(System.nanoTime());
  private final AtomicLong lastQueryNanos =
      new AtomicLong(System.nanoTime() - RESPONSE_TIMEOUT.toNanos());
  private volatile long lastLocalQueryNanos = System.nanoTime() - RESPONSE_TIMEOUT.toNanos();
  private SortedMap<NodeId, Endpoint> reported = new TreeMap<>(); // Guarded by this.
  private final SortedMap<NodeId, Endpoint> logged = new TreeMap<>(); // Guarded by this.
  private boolean closed; // Guarded by this.

  /**
   * Creates a manager for a client in a replica's process. The local gateway needs no connection
   * and is tried first.
   *
   * @param members the members known to the replica, which may differ from the configured ones
   */
  public MemberConnectionManager(
      GroupId group,
      SortedMap<NodeId, Endpoint> members,
      Network network,
      NodeId self,
      Gateway gateway,
      ExpectedHistory expected) {
    this(group, members, network, self, expected);
    gateways.put(self, gateway);
  }

  /**
   * Creates a manager for a remote client.
   *
   * @param named the members whose addresses the user gave. Only they decide which group is meant
   */
  public MemberConnectionManager(
      GroupId group, SortedMap<NodeId, Endpoint> members, Set<NodeId> named, Network network) {
    this(group, members, network, null, ExpectedHistory.ofRemoteClient(named));
  }

  private MemberConnectionManager(
      GroupId group,
      SortedMap<NodeId, Endpoint> members,
      Network network,
      @Nullable NodeId self,
      ExpectedHistory expected) {
    this.group = group;
    this.members = members;
    this.network = network;
    this.self = self;
    this.expected = expected;
    this.discovery = new HistoryDiscovery(expected, remotes);
    if (self != null) {
      nodes.add(self);
    }
    members.forEach((node, address) -> {
      if (!node.equals(self)) {
        nodes.add(node);
        connect(node, address);
      }
    });
  }

  private synchronized void connect(NodeId node, Endpoint address) {
    if (closed || address.equals(addresses.get(node))) {
      return;
    }
    RemoteReplica remote = network.connect(group, address);
    addresses.put(node, address);
    gateways.put(node, remote.gateway(expected));
    RemoteReplica before = remotes.put(node, remote);
    if (before != null) {
      before.close();
    }
  }

  @Override
  public GroupId group() {
    return group;
  }

  @Override
  public GroupHistory history() {
    return Objects.requireNonNullElse(expected.current(), GroupHistory.UNKNOWN);
  }

  @Override
  public List<NodeId> nodes() {
    return nodes;
  }

  /** Chooses the local replica if there is one, and otherwise a random one to spread the load. */
  @Override
  public int chooseReadReplica(RandomGenerator random) {
    return self == null ? random.nextInt(nodes.size()) : nodes.indexOf(self);
  }

  @Override
  public Gateway gateway(NodeId node) {
    discoverHistory();
    Gateway gateway = gateways.get(node);
    if (gateway == null) {
      throw new IllegalArgumentException(node + " is not a member of this group");
    }
    return gateway;
  }

  @Override
  public String address(NodeId node) {
    return Objects.toString(addresses.get(node), node.value());
  }

  /**
   * Refreshes the member list over the existing connections. Without regular refreshes, the client
   * would lose contact with the group once all members that it knows had been replaced.
   */
  @Override
  public void lookAround() {
    long now = System.nanoTime();
    long before = lastRefreshNanos.get();
    if (now - before < RESPONSE_TIMEOUT.toNanos() || !lastRefreshNanos.compareAndSet(before, now)) {
      return;
    }
    for (NodeId node : remotes.keySet()) {
      requestMembers(gateway(node));
    }
  }

  /**
   * Refreshes the members periodically. A client in a replica's process needs no timer, because it
   * can query the local replica at any time.
   */
  @Override
  public long followMembers() {
    long now = System.nanoTime();
    if (self == null) {
      lookAround();
      return Math.max(1, lastRefreshNanos.get() + RESPONSE_TIMEOUT.toNanos() - now);
    }
    if (now - lastLocalQueryNanos >= RESPONSE_TIMEOUT.toNanos()) {
      lastLocalQueryNanos = now;
      requestMembers(gateway(self));
    }
    return Long.MAX_VALUE;
  }

  private void requestMembers(Gateway replica) {
    CompletableFuture<Void> unused =
        new AdminRequestSender(replica)
            .members()
            .handle((view, failure) -> {
              if (view != null) {
                addMembers(view.configuration().members());
              }
              return null;
            });
  }

  /**
   * Connects to new members, and keeps the addresses of known ones as candidates. The log contains
   * addresses only for members that joined after the group was created.
   */
  synchronized void addMembers(List<Member> members) {
    for (Member member : members) {
      NodeId node = member.node();
      if (member.address().isEmpty() || node.equals(self)) {
        continue;
      }
      Endpoint address = Endpoint.parse(member.address());
      logged.put(node, address);
      if (!nodes.contains(node)) {
        connect(node, address);
        nodes.add(node);
      }
    }
  }

  @Override
  public void unreachable(NodeId node) {
    long now = System.nanoTime();
    long before = lastQueryNanos.get();
    if (now - before < RESPONSE_TIMEOUT.toNanos() || !lastQueryNanos.compareAndSet(before, now)) {
      return;
    }
    List<CompletableFuture<SortedMap<NodeId, Endpoint>>> responses = new ArrayList<>();
    discovery
        .queryAll(RESPONSE_TIMEOUT)
        .forEach((other, response) -> {
          if (!other.equals(node)) {
            responses.add(
                response.thenApply(
                    known -> known.map(Introduction::members).orElseGet(TreeMap::new)));
          }
        });
    CompletableFuture<Void> unused =
        CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
            .thenRun(() ->
                mergeMemberLists(node, responses.stream().map(CompletableFuture::join).toList()));
  }

  /**
   * Merges the member lists returned by other replicas into this directory. Unknown members are
   * added. The member {@code missing} is removed if at least one list was returned and no list
   * contains it.
   */
  synchronized void mergeMemberLists(NodeId missing, List<SortedMap<NodeId, Endpoint>> reported) {
    SortedMap<NodeId, Endpoint> named = new TreeMap<>();
    for (SortedMap<NodeId, Endpoint> each : reported) {
      named.putAll(each);
    }
    updateMembers(named);
    if (nodes.contains(missing) && !missing.equals(self)) {
      if (named.isEmpty() || named.containsKey(missing)) {
        tryNextAddress(
            missing, reported.stream().map(m -> m.get(missing)).filter(Objects::nonNull));
      } else {
        nodes.remove(missing);
      }
    }
  }

  private synchronized void updateMembers(SortedMap<NodeId, Endpoint> named) {
    reported = named;
    named.forEach((node, address) -> {
      if (!nodes.contains(node) && !node.equals(self)) {
        connect(node, address);
        nodes.add(node);
      }
    });
  }

  /**
   * Tries the next candidate address of an unreachable member. The candidates are its configured
   * address, its address in the log, and the addresses that other replicas report, which may be
   * newer or reachable only from their network. If the member responds at its current address, that
   * address is kept, because the member was merely not ready.
   */
  synchronized void tryNextAddress(NodeId node, Stream<Endpoint> reported) {
    Stream<Endpoint> stored =
        Stream.of(members.get(node), logged.get(node)).filter(Objects::nonNull);
    List<Endpoint> known = Stream.concat(stored, reported).distinct().toList();
    RemoteReplica present = remotes.get(node);
    if (known.isEmpty() || present == null) {
      return;
    }
    Endpoint next = known.get((known.indexOf(addresses.get(node)) + 1) % known.size());
    if (closed || next.equals(addresses.get(node))) {
      return;
    }
    CompletableFuture<Void> unused =
        present
            .identify(RESPONSE_TIMEOUT.toNanos())
            .handle((there, failure) -> {
              if (there == null
                  || !there.introduction().node().equals(node)
                  || expected.excludes(there.history())) {
                reconnect(node, present, next);
              }
              return null;
            });
  }

  private synchronized void reconnect(NodeId node, RemoteReplica from, Endpoint to) {
    // Reconnect only if the connection has not been replaced in the meantime.
    if (from.equals(remotes.get(node))) {
      connect(node, to);
    }
  }

  /**
   * Reconnects to a member at the address that other replicas report for it. Returns false if they
   * have not reported a different address.
   */
  public synchronized boolean tryReportedAddress(NodeId node) {
    Endpoint elsewhere = reported.get(node);
    if (elsewhere == null || elsewhere.equals(addresses.get(node)) || !remotes.containsKey(node)) {
      return false;
    }
    connect(node, elsewhere);
    return true;
  }

  /**
   * Returns the addresses of all known members. The local replica is listed with its configured
   * address.
   */
  public synchronized SortedMap<NodeId, Endpoint> addresses() {
    SortedMap<NodeId, Endpoint> known = new TreeMap<>(addresses);
    known.keySet().retainAll(nodes);
    Endpoint own = self == null ? null : members.get(self);
    if (self != null && own != null) {
      known.put(self, own);
    }
    return Collections.unmodifiableSortedMap(known);
  }

  /** Starts asking the members for their history, unless it is already known. Never blocks. */
  public void discoverHistory() {
    discovery.confirm(RESPONSE_TIMEOUT);
  }

  /** Replaces the member list with that of the first replica to respond. This call blocks. */
  public void discoverMembers(Duration timeout) {
    CompletableFuture<SortedMap<NodeId, Endpoint>> first = new CompletableFuture<>();
    List<CompletableFuture<Void>> responses = new ArrayList<>();
    for (var response : discovery.queryAll(timeout).values()) {
      responses.add(
          response.thenAccept(
              known -> known.map(Introduction::members).ifPresent(first::complete)));
    }
    CompletableFuture<Void> all =
        CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new));
    CompletableFuture.anyOf(first, all).join();
    if (first.isDone()) {
      updateMembers(first.join());
      synchronized (this) {
        nodes.removeIf(node -> !first.join().containsKey(node) && !node.equals(self));
      }
    }
  }

  /**
   * Returns the connection to a member, or null for the local replica. Its gateway does not check
   * the history, so that operators can reach every replica.
   */
  public @Nullable RemoteReplica remote(NodeId node) {
    return remotes.get(node);
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    remotes.values().forEach(RemoteReplica::close);
  }
}
