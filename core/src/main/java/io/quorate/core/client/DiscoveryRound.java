// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.client.ExpectedHistory.Response;
import io.quorate.core.client.ReplicaConnector.Connection;
import io.quorate.core.client.ReplicaConnector.Identity;
import io.quorate.core.group.GroupHistory.Relation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks who listens at the address of each member, and updates the client's history, members and
 * addresses from the responses. Guarded by the {@link MemberLocator}.
 *
 * <p>A member keeps its address as long as it responds there. Otherwise the round asks at its other
 * addresses, and switches to one at which it responds. A stale report therefore does no harm.
 */
final class DiscoveryRound {
  /** How long the first call waits for further members after one has responded. */
  private static final long GRACE_NANOS = 300_000_000;

  /** How well a response matches the member that was asked, from worst to best. */
  private enum Match {
    NO_RESPONSE,
    OTHER_NAME,
    OTHER_HISTORY,
    /** The replica is starting, or has an empty directory. */
    UNKNOWN_HISTORY,
    FULL
  }

  /** One request to one address. */
  private static final class Probe {
    final String address;
    final Connection connection;
    volatile @Nullable Identity response;
    volatile boolean arrived;

    /** Copies of the fields above that do not change during a turn. */
    @Nullable Identity identity;

    boolean done;
    boolean merged;

    Probe(String address, Connection connection) {
      this.address = address;
      this.connection = connection;
    }
  }

  private final RoutingTable table;
  private final ExpectedHistory expected;
  private final long timeoutNanos;
  private final Runnable wake;

  /** For each member, the probe of its current address and then those of its candidates. */
  private final Map<MemberRoute, List<Probe>> probes = new LinkedHashMap<>();

  /** The members that any replica of the expected history has listed. */
  private final Set<NodeId> listed = new TreeSet<>();

  private final CompletableFuture<Void> result = new CompletableFuture<>();

  /** Whether a replica that knows the group has listed its members. An empty one lists itself. */
  private boolean informed;

  /** Whether the requests to the members' other addresses have ended too. */
  private boolean searched;

  private boolean replacesMembers;
  private @Nullable MemberRoute wanted;
  private long graceEndNanos = Long.MAX_VALUE;
  private boolean graceOver;
  private boolean ended;

  DiscoveryRound(RoutingTable table, ExpectedHistory expected, long timeoutNanos, Runnable wake) {
    this.table = table;
    this.expected = expected;
    this.timeoutNanos = timeoutNanos;
    this.wake = wake;
  }

  /** Makes the round replace the members with the first list that arrives. */
  CompletableFuture<Void> replaceMembers() {
    replacesMembers = true;
    return result;
  }

  /** Makes the round search for a member without asking at its current address again. */
  CompletableFuture<Void> searchFor(MemberRoute route) {
    wanted = route;
    return result;
  }

  /** Returns when {@link #advance} must run even if no response arrives. */
  long dueNanos() {
    return expected.isLearning() && !graceOver ? graceEndNanos : Long.MAX_VALUE;
  }

  /** Returns true while the round waits for its first response. */
  boolean isUnanswered() {
    return !ended && graceEndNanos == Long.MAX_VALUE;
  }

  /** Sends the requests, or handles their responses. Returns true if the round has ended. */
  boolean advance(long nowNanos) {
    if (probes.isEmpty()) {
      table.routes().forEach(this::start);
    }
    if (collectResponses(nowNanos)) {
      expected.update(votes(), /* complete= */ false);
    }
    // Dead machines may never respond, and an S3 group does not need a majority.
    graceOver = nowNanos >= graceEndNanos;
    if (expected.isLearning() && (graceOver || isComplete())) {
      expected.update(votes(), /* complete= */ true);
    }
    if (!expected.ready().isDone()) {
      return false;
    }
    updateRoutes();
    if (isComplete()) {
      searched = true;
      expected.update(votes(), /* complete= */ true);
      updateRoutes(); // The responses of a restored group count only now.
    }
    if (isComplete()) {
      if (wanted == null && !replacesMembers) {
        expected.checkReplaced(responses(), table.memberAddresses());
      }
      if (!replacesMembers) {
        probes.forEach((route, asked) -> conclude(route, asked.get(0), nowNanos));
      }
      close();
    }
    return ended;
  }

  private void start(MemberRoute route) {
    Probe probe = new Probe(route.address(), route.connection());
    probes.put(route, new ArrayList<>(List.of(probe)));
    if (route.equals(wanted)) {
      probe.done = true;
    } else {
      send(probe);
    }
  }

  private void send(Probe probe) {
    probe.connection.identify(
        timeoutNanos,
        response -> {
          probe.response = response;
          probe.arrived = true;
          wake.run();
        });
  }

  private List<Probe> allProbes() {
    List<Probe> all = new ArrayList<>();
    probes.values().forEach(all::addAll);
    return all;
  }

  private boolean isComplete() {
    return allProbes().stream().allMatch(probe -> probe.done);
  }

  private boolean collectResponses(long nowNanos) {
    boolean any = false;
    for (Probe probe : allProbes()) {
      if (probe.arrived && !probe.done) {
        probe.done = true;
        probe.identity = probe.response;
        any |= probe.identity != null;
      }
    }
    if (any) {
      graceEndNanos = Math.min(graceEndNanos, nowNanos + GRACE_NANOS);
    }
    return any;
  }

  /** Returns at most one response per member, however many addresses it has. */
  private List<Response> votes() {
    List<Response> votes = new ArrayList<>();
    for (MemberRoute route : probes.keySet()) {
      Probe best = best(route);
      Identity found = best.identity;
      if (found != null && !mayBeCopy(route, best)) {
        votes.add(new Response(route.node, best.address, found));
      }
    }
    return votes;
  }

  private List<Response> responses() {
    List<Response> responses = new ArrayList<>();
    probes.forEach((route, asked) -> {
      for (Probe probe : asked) {
        if (probe.identity != null) {
          responses.add(new Response(route.node, probe.address, probe.identity));
        }
      }
    });
    return responses;
  }

  private Probe best(MemberRoute route) {
    List<Probe> asked = Objects.requireNonNull(probes.get(route));
    Probe best = asked.get(0);
    for (Probe probe : asked) {
      if (!mayBeCopy(route, probe) && match(route, probe).compareTo(match(route, best)) > 0) {
        best = probe;
      }
    }
    return best;
  }

  /**
   * A descendant at a reported address may be a test system that was restored from a backup, so it
   * counts only if the original does not respond at any of its addresses.
   */
  private boolean mayBeCopy(MemberRoute route, Probe probe) {
    Identity found = probe.identity;
    if (found == null || route.isConfiguredAt(probe.address)) {
      return false;
    }
    Relation relation = found.history().relationTo(expected.current());
    if (relation == Relation.DESCENDANT && !searched) {
      return true;
    }
    return relation != Relation.SAME
        && allProbes().stream()
            .flatMap(each -> Stream.ofNullable(each.identity))
            .anyMatch(each -> found.history().relationTo(each.history()) == Relation.DESCENDANT);
  }

  private Match match(MemberRoute route, Probe probe) {
    Identity found = probe.identity;
    if (found == null) {
      return Match.NO_RESPONSE;
    }
    if (!found.node().equals(route.node)) {
      return Match.OTHER_NAME;
    }
    if (!expected.current().id().isKnown()) {
      return Match.FULL;
    }
    if (!found.history().id().isKnown()) {
      return Match.UNKNOWN_HISTORY;
    }
    return expected.excludes(found.history()) ? Match.OTHER_HISTORY : Match.FULL;
  }

  private boolean lacksHistory(Identity found) {
    return expected.current().id().isKnown() && !found.history().id().isKnown();
  }

  private void updateRoutes() {
    for (Probe probe : allProbes()) {
      Identity found = probe.identity;
      if (found != null && !probe.merged && !expected.excludes(found.history())) {
        probe.merged = true;
        merge(found);
      }
    }
    probes.forEach((route, asked) -> {
      if (match(route, asked.get(0)) != Match.FULL && !replacesMembers) {
        search(route, asked);
      }
    });
  }

  private void merge(Identity found) {
    boolean first = listed.isEmpty();
    listed.addAll(found.members().keySet());
    informed |= !found.members().isEmpty() && !lacksHistory(found);
    if (first || !replacesMembers) {
      table.addMembers(found.members());
    } else {
      table.addCandidates(found.members());
    }
    if (!replacesMembers) {
      table.addMembers(announcedMembers(found));
    }
    table.addCandidates(found.announced());
    if (replacesMembers && first && !listed.isEmpty()) {
      table.routes().stream().filter(route -> !listed.contains(route.node)).forEach(table::remove);
      result.complete(null);
    }
  }

  /**
   * A replica that is behind or was never added may be connected to members that it does not list.
   * It counts as a member only if it lists itself.
   */
  private static Map<NodeId, String> announcedMembers(Identity found) {
    Map<NodeId, String> members = new TreeMap<>(found.announced());
    if (!found.members().containsKey(found.node())) {
      members.remove(found.node());
    }
    return members;
  }

  private void search(MemberRoute route, List<Probe> asked) {
    Probe current = asked.get(0);
    if (!current.done || !isInUse(route, current)) {
      return;
    }
    Probe best = best(route);
    if (!best.equals(current) && match(route, best).compareTo(Match.UNKNOWN_HISTORY) >= 0) {
      route.moveTo(best.address, best.connection);
      if (route.equals(wanted)) {
        result.complete(null);
      }
      return;
    }
    for (String address : route.candidates()) {
      boolean known = asked.stream().anyMatch(probe -> probe.address.equals(address));
      Connection connection = known ? null : table.tryConnect(address);
      if (connection != null) {
        Probe probe = new Probe(address, connection);
        asked.add(probe);
        send(probe);
      }
    }
  }

  /** No call can fail on a former member, but a stale replica may have omitted it wrongly. */
  private boolean isSuspected(MemberRoute route, long nowNanos) {
    return route.isSuspected(nowNanos) || !table.members().contains(route.node);
  }

  /** Returns false if this round or another one has replaced or closed the probe's connection. */
  private boolean isInUse(MemberRoute route, Probe probe) {
    return route.equals(table.route(route.node)) && route.connection().equals(probe.connection);
  }

  private void conclude(MemberRoute route, Probe current, long nowNanos) {
    Match match = match(route, current);
    boolean misdirected = match == Match.OTHER_NAME || match == Match.OTHER_HISTORY;
    if (isSuspected(route, nowNanos) && misdirected && isInUse(route, current)) {
      route.reconnect(nowNanos);
    }
    route.clearSuspicion();
    // The configured name of a load balancer is not a member, but it leads to one.
    boolean alias = match == Match.OTHER_NAME && current.merged && route.isConfigured();
    if (alias) {
      table.addMembers(Map.of(route.node, route.address())); // A poll drops it while it is down.
    } else if (informed && !listed.contains(route.node)) {
      table.remove(route);
    }
  }

  /** Ends the round, and closes the connections to the candidates that were not chosen. */
  void close() {
    ended = true;
    probes.forEach((route, asked) -> {
      for (Probe probe : asked.subList(1, asked.size())) {
        if (!route.connection().equals(probe.connection)) {
          probe.connection.close();
        }
      }
    });
    result.complete(null);
  }
}
