// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Module;
import io.quorate.api.NodeId;
import io.quorate.api.ReplicatedLog;
import io.quorate.core.client.Answer;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.core.group.ChangeRequest;
import io.quorate.core.group.GroupView;
import io.quorate.core.outbox.EffectPage;
import io.quorate.core.outbox.Origin;
import io.quorate.core.outbox.Settlement;
import io.quorate.core.port.Clock;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.AdminCommand;
import io.quorate.core.runtime.SystemClock;
import io.quorate.core.runtime.ThreadHost;
import io.quorate.node.backup.Waits;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.Network;
import io.quorate.node.plugin.Network.Introduction;
import io.quorate.node.plugin.Network.RemoteReplica;
import io.quorate.node.plugin.StartException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * A remote client of one group: the same {@link ReplicatedLog} that a replica has in its own
 * process, and what operators ask.
 *
 * <pre>{@code
 * try (QuorateClient client = QuorateClient.connect(List.of(Endpoint.parse("10.0.0.1:7101")))) {
 *   byte[] answer = client.log().read(query, ReadConsistency.LINEARIZABLE).join();
 * }
 * }</pre>
 *
 * <p>Safe for several threads. Connections are made as needed and repaired by themselves.
 */
public final class QuorateClient implements AutoCloseable {
  private static final Duration INTRODUCTION_LEAST = Duration.ofSeconds(3);
  private static final Duration GROUP_CHECK_MAX = Duration.ofSeconds(1);

  private final GroupConfig group;
  private final Network network;
  private final MemberDirectory directory;
  private final LogClient log;

  QuorateClient(GroupConfig group, Network network, Clock clock, ClientOptions options) {
    this.group = group;
    this.network = network;
    this.directory = new MemberDirectory(group, network);
    this.log =
        LogClient.start(directory, clock, new ThreadHost(clock), options, new SecureRandom());
  }

  /** Turns to the members of a configured group; returns at once, even if none can be reached. */
  public static QuorateClient connect(GroupConfig group) {
    return connect(group, ClientSettings.DEFAULT);
  }

  /** As {@link #connect(GroupConfig)}, with custom timeouts and callbacks. */
  public static QuorateClient connect(GroupConfig group, ClientSettings settings) {
    return new QuorateClient(
        group, network(group.transport()), new SystemClock(), settings.options());
  }

  /**
   * Connects with internal options.
   *
   * @deprecated Use {@link #connect(GroupConfig, ClientSettings)}.
   */
  @Deprecated
  public static QuorateClient connect(GroupConfig group, ClientOptions options) {
    return connect(group, new ClientSettings(options));
  }

  /**
   * Asks the replicas at these addresses for the other members, and turns to all of them. Plain
   * connections; with TLS use a configuration. Blocks for a few seconds at most.
   *
   * @throws StartException none of them can be reached, or they belong to different groups
   */
  public static QuorateClient connect(List<Endpoint> endpoints) {
    return connect(endpoints, ClientSettings.DEFAULT);
  }

  /** As {@link #connect(List)}, with custom timeouts and callbacks. */
  public static QuorateClient connect(List<Endpoint> endpoints, ClientSettings settings) {
    return connect(endpoints, Map.of(), settings);
  }

  /**
   * Connects with internal options.
   *
   * @deprecated Use {@link #connect(List, ClientSettings)}.
   */
  @Deprecated
  public static QuorateClient connect(List<Endpoint> endpoints, ClientOptions options) {
    return connect(endpoints, new ClientSettings(options));
  }

  /**
   * As {@link #connect(List, ClientSettings)}, with settings of the connections.
   *
   * @param connections with the keys of a file, such as {@code tls.authority} and {@code
   *     grpc.token-file}
   * @throws io.quorate.node.config.ConfigurationException with everything that is wrong with them
   */
  public static QuorateClient connect(
      List<Endpoint> endpoints, Map<String, String> connections, ClientSettings settings) {
    ClientOptions options = settings.options();
    Module transport = ConfigReader.transport(connections);
    Network network = network(transport);
    return new QuorateClient(
        learn(endpoints, network, transport, options), network, new SystemClock(), options);
  }

  /**
   * Connects with internal options.
   *
   * @deprecated Use {@link #connect(List, Map, ClientSettings)}.
   */
  @Deprecated
  public static QuorateClient connect(
      List<Endpoint> endpoints, Map<String, String> settings, ClientOptions options) {
    return connect(endpoints, settings, new ClientSettings(options));
  }

  private static GroupConfig learn(
      List<Endpoint> endpoints, Network network, Module transport, ClientOptions options) {
    Duration share = options.timeout().dividedBy(3);
    Duration patience = share.compareTo(INTRODUCTION_LEAST) < 0 ? INTRODUCTION_LEAST : share;
    List<RemoteReplica> asked = new ArrayList<>();
    List<CompletableFuture<Introduction>> answers = new ArrayList<>();
    for (Endpoint endpoint : endpoints) {
      RemoteReplica remote = network.connect(null, endpoint);
      asked.add(remote);
      answers.add(remote.introduction(patience.toNanos()));
    }
    SortedMap<NodeId, Endpoint> members = new TreeMap<>();
    SortedMap<NodeId, Endpoint> reached = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    Introduction first = null;
    for (int i = 0; i < answers.size(); i++) {
      try {
        Introduction answer = answers.get(i).get();
        if (first != null && !answer.group().equals(first.group())) {
          throw new StartException(
              "the replicas belong to different groups: " + first.group() + ", " + answer.group());
        }
        first = first == null ? answer : first;
        members.putAll(answer.members());
        reached.put(answer.node(), endpoints.get(i));
      } catch (ExecutionException e) {
        failures.add(endpoints.get(i) + ": " + Waits.cause(e).getMessage());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        failures.add(endpoints.get(i) + ": interrupted");
      }
    }
    asked.forEach(RemoteReplica::close);
    if (first == null) {
      throw new StartException("no replica can be reached: " + String.join("; ", failures));
    }
    members.putAll(reached); // an address that worked is better than a configured one
    return new GroupConfig(first.group(), "", members, Optional.empty(), "", transport);
  }

  /**
   * Finds out whether the configured members are of the configured group at all. Returns as soon as
   * one says so, and also when none can be reached: that may be mended by waiting. Blocks for a
   * second at most, if no member answers.
   *
   * @throws StartException members answer, but all that do are of another group
   */
  public void requireGroup() {
    CompletableFuture<Void> found = new CompletableFuture<>();
    List<RemoteReplica> asked = new ArrayList<>();
    List<CompletableFuture<Void>> answers = new ArrayList<>();
    List<String> strangers = Collections.synchronizedList(new ArrayList<>());
    group
        .members()
        .forEach((node, address) -> {
          RemoteReplica remote = network.connect(null, address);
          asked.add(remote);
          answers.add(
              remote
                  .introduction(GROUP_CHECK_MAX.toNanos())
                  .handle((answer, failure) -> {
                    if (answer != null && answer.group().equals(group.group())) {
                      found.complete(null);
                    } else if (answer != null) {
                      strangers.add(
                          "node %s at %s is of group %s"
                              .formatted(answer.node(), address, answer.group()));
                    }
                    return null;
                  }));
        });
    CompletableFuture<Void> all =
        CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]));
    CompletableFuture.anyOf(found, all).join();
    asked.forEach(RemoteReplica::close);
    if (!found.isDone() && !strangers.isEmpty()) {
      Collections.sort(strangers); // they came in any order
      throw new StartException(
          "the configuration is of group %s, but %s; correct the group or the addresses"
              .formatted(group.group(), String.join(", ", strangers)));
    }
  }

  static Network network(Module transport) {
    return Plugins.instance(Network.class, transport);
  }

  /** The replicated state machine; closing it closes this client. */
  public ReplicatedLog log() {
    return log;
  }

  /** The members of the group with their addresses, as far as they are known here. */
  public SortedMap<NodeId, Endpoint> members() {
    return directory.addresses();
  }

  /**
   * Asks who belongs to the group by now, and where each listens; {@link #members} knows it then.
   * Blocks until one of them has answered, or until none did in time.
   */
  public void findMembers(Duration timeout) {
    directory.find(timeout);
  }

  /** Returns the operations on members, effects and the state machine version. */
  public GroupAdmin admin() {
    return new GroupAdmin(this, log, false);
  }

  /** Returns a replica's committed configuration as SPI types. Prefer {@link GroupAdmin#voters}. */
  public CompletableFuture<GroupView> group(NodeId replica) {
    return new AdminCalls(remote(replica).gateway()).members();
  }

  /**
   * Sends a membership change as an SPI type, for tools that make it conditional on the result of
   * {@link #group}. Completes when the request is in the log. Applications use {@link #admin}.
   */
  public CompletableFuture<Void> changeMembers(NodeId leader, ChangeRequest request) {
    return new AdminCalls(remote(leader).gateway()).call(new AdminCommand.ChangeMembers(request));
  }

  /**
   * What people should know of the connections before it gets in the way, a sentence each, such as
   * a certificate that expires within 30 days; mostly empty.
   */
  public List<String> notices() {
    return network.notices();
  }

  /**
   * Asks one replica how it is; fails with {@link java.io.IOException}, in one sentence, if it
   * cannot be reached in time. The {@link io.quorate.api.ReplicaSummary} in the answer is what
   * programs need, the rest is for tools.
   */
  public CompletableFuture<ReplicaReport> report(NodeId node, Duration timeout) {
    Answer<ReplicaReport> answer = new Answer<>(ClientOptions.DEFAULT.callbacks());
    CompletableFuture<ReplicaReport> unused =
        remote(node)
            .report(timeout.toNanos())
            .exceptionallyCompose(failure ->
                directory.tryAsTold(node)
                    ? remote(node).report(timeout.toNanos())
                    : CompletableFuture.failedFuture(failure))
            .whenComplete((report, failure) -> {
              if (failure == null) {
                answer.done(report);
              } else {
                answer.failed(failure);
              }
            });
    return answer;
  }

  /**
   * Asks {@code leader} to hand leadership over; fails with a {@link
   * io.quorate.api.error.ConsensusException} when it does not lead or cannot.
   *
   * @param target empty: to the replica that is furthest
   */
  public CompletableFuture<Void> transferLeadership(NodeId leader, Optional<NodeId> target) {
    return new AdminCalls(remote(leader).gateway())
        .call(new AdminCommand.TransferLeadership(target.orElse(null)));
  }

  /** Asks one replica for a snapshot now; completes when it is durable. */
  public CompletableFuture<Void> takeSnapshot(NodeId node) {
    return new AdminCalls(remote(node).gateway()).call(new AdminCommand.TakeSnapshot());
  }

  /**
   * Returns the next page of pending effects.
   *
   * @deprecated Use {@link GroupAdmin#effects} or {@link GroupAdmin#deadLetters}.
   */
  @Deprecated
  public CompletableFuture<EffectPage> effects(Origin after, boolean deadOnly) {
    return admin().page(after, deadOnly);
  }

  /**
   * Retries an effect. Returns false if it is not pending.
   *
   * @deprecated Use {@link GroupAdmin#retryEffect}.
   */
  @Deprecated
  public CompletableFuture<Boolean> retryEffect(Origin effect) {
    return log.settle(new Settlement.Again(effect));
  }

  /**
   * Discards an effect. Returns false if it is not pending.
   *
   * @deprecated Use {@link GroupAdmin#dropEffect}.
   */
  @Deprecated
  public CompletableFuture<Boolean> dropEffect(Origin effect) {
    return log.settle(new Settlement.Dropped(effect));
  }

  /** The door of one replica. */
  Gateway gateway(NodeId node) {
    return remote(node).gateway();
  }

  private RemoteReplica remote(NodeId node) {
    RemoteReplica remote = directory.remote(node);
    if (remote == null) {
      throw new IllegalArgumentException(node + " is not one of the members " + members().keySet());
    }
    return remote;
  }

  /** Ends all calls, each with what is known of it, and the connections. */
  @Override
  public void close() {
    log.close();
  }
}
