// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.group.BackendSpec;
import io.quorate.core.group.GroupHistory;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.node.client.AdminRequest;
import io.quorate.node.client.Responses;
import io.quorate.node.client.Waits;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.node.plugin.Network.RemoteReplica;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the running members of a group, and asks them to delete themselves. All methods block. */
final class DestroyRequestSender implements AutoCloseable {
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration DESTROY_TIMEOUT = Duration.ofMinutes(5);
  static final Duration ID_POLL_INTERVAL = Duration.ofMillis(100);
  static final int ID_POLLS_MAX = 30;

  private final GroupConfig group;
  private final Network network;
  private final @Nullable NodeId self;
  private final Map<Endpoint, RemoteReplica> connections = new HashMap<>();
  private final Set<Endpoint> ownAddresses = new TreeSet<>();
  private final Map<Endpoint, NodeId> names = new TreeMap<>();
  private final Map<Endpoint, Introduction> running = new TreeMap<>();
  private final Map<Endpoint, Throwable> failures = new TreeMap<>();

  /** Creates a sender that skips {@code self}, which the caller deletes. */
  DestroyRequestSender(GroupConfig group, Network network, @Nullable NodeId self) {
    this.group = group;
    this.network = network;
    this.self = self;
  }

  /** Contacts the given members, and returns the group ids that they report. */
  Set<GroupIdentity> probe(Map<NodeId, Endpoint> members) throws IOException {
    List<Endpoint> pending = new ArrayList<>();
    members.forEach((node, address) -> {
      if (node.equals(self)) {
        ownAddresses.add(address);
      } else if (names.putIfAbsent(address, node) == null) {
        pending.add(address);
      }
    });
    // A member that has just started learns the group id shortly after the others.
    for (int poll = 0; poll < ID_POLLS_MAX && !pending.isEmpty(); poll++) {
      if (poll > 0) {
        Waits.pause(ID_POLL_INTERVAL);
      }
      running.keySet().removeAll(pending);
      running.putAll(identify(pending));
      running.entrySet().removeIf(each -> !each.getValue().node().equals(names.get(each.getKey())));
      pending.retainAll(membersOf(GroupIdentity.UNKNOWN));
    }
    return running.values().stream()
        .map(found -> found.history().id())
        .filter(GroupIdentity::isKnown)
        .collect(Collectors.toSet());
  }

  /**
   * Destroys the running members of a history.
   *
   * @throws IOException if one of them refuses the dry run, in which case nothing was deleted
   */
  GroupDestruction destroy(GroupHistory history) throws IOException {
    GroupIdentity id = history.id();
    List<Endpoint> targets = List.of();
    if (id.isKnown()) {
      for (Introduction member : List.copyOf(running.values())) {
        if (member.history().id().equals(id)) {
          probe(member.members());
        }
      }
      targets = List.copyOf(ask(membersOf(id), PROBE_TIMEOUT, AdminRequest.CHECK_DESTROY).keySet());
    }
    requireNoRefusal();
    Set<Endpoint> deleted = ask(targets, DESTROY_TIMEOUT, AdminRequest.destroy(id)).keySet();
    return outcome(history, deleted.stream().map(names::get).sorted().toList());
  }

  /** Throws if a member has refused a request, as it does if the caller lacks a right. */
  void requireNoRefusal() throws IOException {
    for (Map.Entry<Endpoint, Throwable> failure : failures.entrySet()) {
      // A lost connection is no refusal, because another caller may have destroyed the member.
      if (AdminRequest.isRefusal(failure.getValue())) {
        throw new IOException(
            "nothing was deleted, because "
                + names.get(failure.getKey())
                + " has refused: "
                + failure.getValue().getMessage());
      }
    }
  }

  private GroupDestruction outcome(GroupHistory history, List<NodeId> destroyed) {
    var remaining = new TreeMap<NodeId, String>();
    names.forEach((address, node) -> {
      Introduction found = running.get(address);
      Throwable failure = failures.get(address);
      if (failure != null) {
        remaining.put(node, String.valueOf(failure.getMessage()));
      } else if (found == null) {
        remaining.put(node, "another replica has its address " + address);
      } else if (!found.history().id().isKnown()) {
        remaining.put(node, "it does not know the group id");
      } else if (history.ancestors().contains(found.history().id())) {
        remaining.put(node, "it has the history from before a recovery");
      }
    });
    destroyed.forEach(remaining::remove);
    return new GroupDestruction(destroyed, remaining);
  }

  /** Returns the group id of a majority of the configured members, if there is one. */
  GroupIdentity findMajority() {
    Collection<Endpoint> configured = group.members().values();
    for (Introduction member : running.values()) {
      GroupIdentity id = member.history().id();
      if (2 * membersOf(id).stream().filter(configured::contains).count() > configured.size()) {
        return id;
      }
    }
    return GroupIdentity.UNKNOWN;
  }

  /** Lists the running members with their group ids. */
  String describeRunning() {
    return running.entrySet().stream()
        .filter(each -> each.getValue().history().id().isKnown())
        .map(each ->
            "%s at %s with group id %s"
                .formatted(names.get(each.getKey()), each.getKey(), each.getValue().history().id()))
        .collect(Collectors.joining(", "));
  }

  /** Returns the group id of the healthy members that use an object store, if there are any. */
  GroupIdentity findUserOf(BackendSpec store) throws InterruptedIOException {
    return findUserOf(store, GroupIdentity.UNKNOWN);
  }

  /**
   * Like {@link #findUserOf(BackendSpec)}, but also accepts an unhealthy member of the given group.
   * Any other may have halted because the store holds the log of another group.
   */
  GroupIdentity findUserOf(BackendSpec store, GroupIdentity likely) throws InterruptedIOException {
    return ask(List.copyOf(running.keySet()), PROBE_TIMEOUT, AdminRequest.SWITCH_STATUS)
        .values()
        .stream()
        .filter(status -> status.problem().isEmpty() || status.identity().equals(likely))
        .filter(status -> BackendSpecs.isEquivalent(status.backend(), store))
        .map(BackendSwitchStatus::identity)
        .filter(GroupIdentity::isKnown)
        .findFirst()
        .orElse(GroupIdentity.UNKNOWN);
  }

  /** Returns true if the group has a running replica at the skipped member's address. */
  boolean isSelfRunning(GroupIdentity id) throws InterruptedIOException {
    return id.isKnown()
        && identify(List.copyOf(ownAddresses)).values().stream()
            .anyMatch(found -> found.node().equals(self) && found.history().id().equals(id));
  }

  private Map<Endpoint, Introduction> identify(List<Endpoint> targets)
      throws InterruptedIOException {
    return send(
        targets,
        PROBE_TIMEOUT.multipliedBy(2),
        replica -> replica.introduction(PROBE_TIMEOUT.toNanos()));
  }

  private List<Endpoint> membersOf(GroupIdentity id) {
    return running.entrySet().stream()
        .filter(each -> each.getValue().history().id().equals(id))
        .map(Map.Entry::getKey)
        .toList();
  }

  private <T> Map<Endpoint, T> ask(
      List<Endpoint> targets, Duration timeout, AdminRequest<T> request)
      throws InterruptedIOException {
    return send(targets, timeout, replica -> request.sendTo(replica.gateway()));
  }

  /**
   * Sends a request to all targets in parallel. Returns the responses, and records the failures.
   */
  private <T> Map<Endpoint, T> send(
      List<Endpoint> targets,
      Duration timeout,
      Function<RemoteReplica, CompletableFuture<T>> request)
      throws InterruptedIOException {
    Responses<Endpoint, T> responses =
        Responses.await(targets, timeout, request.compose(this::connection));
    Waits.checkInterrupt();
    failures.putAll(responses.failures());
    return responses.results();
  }

  private RemoteReplica connection(Endpoint address) {
    return connections.computeIfAbsent(address, _ -> network.connect(group.group(), address));
  }

  @Override
  public void close() {
    connections.values().forEach(RemoteReplica::close);
  }
}
