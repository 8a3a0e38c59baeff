// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.balance.LeaderPreference;
import io.quorate.core.events.EventRetentionConfig;
import io.quorate.core.port.ActorHost;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.snapshot.SnapshotInterval;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Settings that differ between replicas, as they do during a rolling configuration change. As a
 * result, one replica may reject a command that another accepts. By default, all replicas have the
 * same settings.
 */
public final class PerNodeSettings {
  /** A replica's state machine, and what runs it. */
  record Application(StateMachine machine, ActorHost host, ApplyOptions options) {}

  private final Map<NodeId, Integer> commandBytesMax = new TreeMap<>();
  private final Map<String, NodeId> readOnlyAt = new TreeMap<>();
  private EventRetentionConfig eventRetention = EventRetentionConfig.DEFAULT;
  private final Map<NodeId, LeaderPreference> leaderPreferences = new TreeMap<>();
  private LeaderPreference commonPreference = LeaderPreference.NONE;
  private boolean shipped;
  private BiPredicate<NodeId, String> toleratedHalts = (node, reason) -> false;
  private BiFunction<SimNode, ReplicaObserver, ReplicaObserver> decorator =
      (node, observer) -> observer;
  private BiFunction<SimNode, Application, Application> applications = (node, plain) -> plain;

  private Consumer<SimNode> restoreObserver = node -> {};

  PerNodeSettings() {}

  /** Sets the event retention of all replicas. It takes effect at each replica's next start. */
  public void retainEvents(EventRetentionConfig retention) {
    eventRetention = retention;
  }

  EventRetentionConfig eventRetention() {
    return eventRetention;
  }

  /** Sets the command size limit of one replica. It takes effect at the replica's next start. */
  public void limitCommands(NodeId node, int bytes) {
    commandBytesMax.put(node, bytes);
  }

  /** Revokes a client's write access on one replica, replacing any earlier revocation. */
  public void revokeWrites(String client, NodeId node) {
    readOnlyAt.put(client, node);
  }

  /** Grants all clients write access on all replicas. */
  public void grantAll() {
    readOnlyAt.clear();
  }

  /**
   * Returns the refusal that the transport's access check would send, or null if the write is
   * allowed.
   */
  @Nullable Refusal checkWriteAccess(String client, NodeId node) {
    return node.equals(readOnlyAt.get(client))
        ? Refusal.of(RefusalCode.UNSUPPORTED, client + " does not have write access on " + node)
        : null;
  }

  /** Sets the leader preference of one replica. It takes effect at the replica's next start. */
  public void preferLeaders(NodeId node, LeaderPreference preference) {
    leaderPreferences.put(node, preference);
  }

  /** Sets the leader preference of all replicas that have none of their own. */
  public void preferLeaders(LeaderPreference preference) {
    commonPreference = preference;
  }

  LeaderPreference leaderPreferenceOf(NodeId node) {
    return leaderPreferences.getOrDefault(node, commonPreference);
  }

  /** Adds replicas that may halt, and the reasons for which they may. */
  public void tolerateHalts(BiPredicate<NodeId, String> tolerated) {
    toleratedHalts = toleratedHalts.or(tolerated);
  }

  boolean toleratesHalt(NodeId node, String reason) {
    return toleratedHalts.test(node, reason);
  }

  /** Sets a function that wraps the observer of each new process. */
  void decorateObservers(BiFunction<SimNode, ReplicaObserver, ReplicaObserver> function) {
    decorator = function;
  }

  ReplicaObserver decorate(SimNode node, ReplicaObserver observer) {
    return decorator.apply(node, observer);
  }

  /** Sets a function that wraps the application whenever a backend starts. */
  void decorateApplications(BiFunction<SimNode, Application, Application> function) {
    applications = function;
  }

  Application decorate(SimNode node, Application plain) {
    return applications.apply(node, plain);
  }

  /** Sets the callback that runs before a replica restores a snapshot that it has received. */
  public void observeRestores(Consumer<SimNode> observer) {
    restoreObserver = observer;
  }

  void beforeRestore(SimNode node) {
    restoreObserver.accept(node);
  }

  /** Applies the {@link ShippedSettings} to a cluster that has not started yet. */
  public void useShippedSettings() {
    shipped = true;
    eventRetention = EventRetentionConfig.DEFAULT;
  }

  int snapshotIntervalFactorMax() {
    return shipped ? SnapshotInterval.DEFAULT_FACTOR_MAX : 1;
  }

  RuntimeLimits limitsOf(NodeId node, RuntimeLimits common, Backend.Needs needs) {
    if (shipped) {
      return ShippedSettings.limits(needs, common);
    }
    int commandBytes = commandBytesMax.getOrDefault(node, common.commandBytesMax());
    return ClusterOptions.resize(
        common,
        commandBytes,
        common.inFlightBytesMax(),
        common.batchBytesMax(),
        common.batchCommandsMax());
  }
}
