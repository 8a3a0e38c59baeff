// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import com.google.inject.Inject;
import com.google.inject.Injector;
import com.google.inject.Singleton;
import io.quorate.api.GroupId;
import io.quorate.api.HostedGroup;
import io.quorate.api.NodeId;
import io.quorate.api.error.Closed;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.StartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Starts, stops, deletes and lists the groups of a process. A host has at most one replica of each
 * group, and the groups may use different backends.
 *
 * <pre>{@code
 * try (QuorateHost host = new QuorateHost()) {
 *   QuorateNode orders = host.start(ordersConfig, new Orders());
 *   QuorateNode stock = host.start(stockConfig, new Stock());
 * }
 * }</pre>
 *
 * <p>A host does not store its list of groups, so the application starts them again after a
 * restart. In Guice, it is a singleton that needs no module. The application must close it.
 *
 * <p>This class is thread-safe. Calls that change the same group wait for each other, and calls for
 * different groups run concurrently.
 */
@Singleton
public final class QuorateHost implements AutoCloseable {

  private sealed interface State {}

  private record Starting(QuorateConfig config) implements State {}

  private record Running(QuorateNode node) implements State {}

  private record Failed(HostedGroup status, Runnable unlist) implements State {}

  private final Map<GroupId, State> groups = new ConcurrentHashMap<>();
  private final Set<GroupId> locked = new HashSet<>(); // Guarded by itself.
  private final boolean hasDefaultRuntime;
  private volatile boolean closed;
  private volatile QuorateRuntime runtime;

  /** Creates a host without groups, in the shared runtime. */
  @Inject
  public QuorateHost() {
    runtime = QuorateRuntime.shared();
    hasDefaultRuntime = true;
  }

  /** Creates a host whose groups use the given runtime. Closing the host does not close that. */
  public QuorateHost(QuorateRuntime runtime) {
    this.runtime = Objects.requireNonNull(runtime, "runtime");
    hasDefaultRuntime = false;
  }

  /** Lets Guice supply the runtime, without requiring one from other injectors. */
  @com.google.inject.Inject
  void useBoundRuntime(Injector injector) {
    if (hasDefaultRuntime) {
      runtime = QuorateRuntime.boundIn(injector);
    }
  }

  /**
   * Starts a replica like {@link QuorateNode#start(QuorateConfig, StateMachine)}. If that fails,
   * the group is listed as unhealthy until it is started, stopped or deleted.
   *
   * @throws IllegalStateException if the group is already running here, or this host is closed
   * @throws StartException if the port, data directory, files or object store cannot be used
   */
  public QuorateNode start(QuorateConfig config, StateMachine stateMachine) {
    return start(QuorateNode.builder(config, stateMachine));
  }

  /** Starts a replica that has effect handlers, role listeners or leader tasks. */
  public QuorateNode start(NodeBuilder replica) {
    QuorateConfig config = replica.config();
    GroupId group = config.group();
    lock(group);
    try {
      if (closed) {
        throw new IllegalStateException("this host is closed");
      }
      if (node(group).isPresent()) {
        throw new IllegalStateException(
            "group " + group + " is already running on this host. Stop it first");
      }
      remove(group);
      groups.put(group, new Starting(config));
      try {
        QuorateNode node =
            replica.start(runtime, UnaryOperator.identity(), UnaryOperator.identity());
        var state = new Running(node);
        groups.put(group, state);
        node.destroyer().onDestroyed(() -> groups.remove(group, state));
        return node;
      } catch (RuntimeException | Error e) {
        listAsFailed(config, config.members(), "cannot start: " + e.getMessage());
        throw e;
      }
    } finally {
      unlock(group);
    }
  }

  /** Returns the replica of a group, or empty if it has not been started or has been stopped. */
  public Optional<QuorateNode> node(GroupId group) {
    return groups.get(group) instanceof Running(QuorateNode node) && node.isRunning()
        ? Optional.of(node)
        : Optional.empty();
  }

  /** Returns the status of all groups, with the unhealthy ones first. Does not block. */
  public List<HostedGroup> groups() {
    List<HostedGroup> all = new ArrayList<>();
    for (State state : groups.values()) {
      try {
        all.add(
            switch (state) {
              case Starting(QuorateConfig config) ->
                  HostedGroup.starting(config.group(), config.node());
              case Running(QuorateNode node) -> HostedGroup.of(node.status());
              case Failed failed -> failed.status();
            });
      } catch (Closed ignored) {
        // Closing a node directly is the same as stopping its group.
      }
    }
    return all.stream().sorted().toList();
  }

  /**
   * {@linkplain QuorateNode#close Closes} the replica of a group and keeps its files.
   *
   * @return false if this host does not have the group
   */
  public boolean stop(GroupId group) {
    lock(group);
    try {
      return remove(group);
    } finally {
      unlock(group);
    }
  }

  /**
   * Stops a replica, but keeps it listed as unhealthy. Use this after a {@linkplain
   * QuorateNode#onHalt halt} to release the files for repair.
   *
   * @return false if the group is not running here
   */
  public boolean stopAsFailed(GroupId group, String reason) {
    lock(group);
    try {
      Optional<QuorateNode> running = node(group);
      running.ifPresent(node -> {
        SortedMap<NodeId, Endpoint> members = new TreeMap<>(node.config().members());
        members.put(node.config().node(), node.address());
        try {
          node.close();
        } finally {
          listAsFailed(node.config(), members, reason);
        }
      });
      return running.isPresent();
    } finally {
      unlock(group);
    }
  }

  /**
   * Stops a replica that was {@linkplain QuorateNode.Belonging#REMOVED removed} from its group, and
   * deletes its files. The replica need not be running. Repeating the call is harmless.
   *
   * @throws IllegalStateException if the replica has not recorded its removal. It keeps running
   * @throws IllegalArgumentException if the group runs here with another data directory
   * @throws StartException if the directory is in use, is damaged or belongs to another replica
   */
  public void delete(QuorateConfig config) {
    delete(config, /* force= */ false);
  }

  /**
   * Like {@link #delete}, but also deletes a member. For the group, this is the same as a lost
   * disk. Objects in a bucket and backups are never deleted. To delete a whole group, call {@link
   * #destroy}.
   */
  public void forceDelete(QuorateConfig config) {
    delete(config, /* force= */ true);
  }

  /**
   * Permanently deletes the group of this host's replica, which need not be running. All reachable
   * members stop and delete their files, and the objects of the log are deleted. Backups are kept.
   * A group that is started with the same name afterwards is empty.
   *
   * <p>One call is enough, but every host may make it. It affects only the group whose files this
   * host has, so call it also on a host that was down, even if the name has been reused meanwhile.
   * This call blocks.
   *
   * @return the members that may still have their files, each with the reason. If this host's
   *     replica was already destroyed, the call contacts no member and returns an empty map
   * @throws UncheckedIOException if a member refuses, or if the object store fails. The call can be
   *     repeated
   * @throws IllegalArgumentException if the group runs here with another data directory
   * @throws StartException if this host has never had the group, or the directory is in use or
   *     damaged
   */
  public SortedMap<NodeId, String> destroy(QuorateConfig config) {
    runtime.requireUsable();
    GroupId group = config.group();
    lock(group);
    try {
      QuorateNode node = nodeOf(config);
      if (node == null || !GroupDestruction.awaitGroupId(node)) {
        remove(group);
        return GroupDestruction.ofReplica(
                config, ReplicaPlugins.of(config, runtime.resources()), _ -> {})
            .remaining();
      }
      GroupDestruction result = GroupDestruction.ofNode(node);
      remove(group);
      return result.remaining();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot destroy group " + group + ": " + e.getMessage(), e);
    } finally {
      unlock(group);
    }
  }

  private @Nullable QuorateNode nodeOf(QuorateConfig config) {
    QuorateNode node = node(config.group()).orElse(null);
    if (node != null && !node.config().dataDirectory().equals(config.dataDirectory())) {
      throw new IllegalArgumentException(
          "group %s runs in %s, not in %s. Pass the configuration that it was started with"
              .formatted(config.group(), node.config().dataDirectory(), config.dataDirectory()));
    }
    return node;
  }

  private void delete(QuorateConfig config, boolean force) {
    GroupId group = config.group();
    ReplicaPlugins plugins = ReplicaPlugins.of(config, runtime.resources());
    lock(group);
    try {
      QuorateNode node = nodeOf(config);
      if (!force
          && !(node == null
              ? isRemovedOrAbsent(config, plugins)
              : node.belonging() == QuorateNode.Belonging.REMOVED)) {
        throw new IllegalStateException(
            "%s has not been removed from group %s, which may need its data. Remove it first, or call forceDelete"
                .formatted(config.node(), group));
      }
      remove(group);
      plugins.storage().delete(config.dataDirectory(), group, config.node());
    } finally {
      unlock(group);
    }
  }

  private static boolean isRemovedOrAbsent(QuorateConfig config, ReplicaPlugins plugins) {
    if (!StoppedReplica.exists(config, plugins)) {
      return true;
    }
    try (StoppedReplica replica = StoppedReplica.open(config, plugins)) {
      return replica.membership().isRemoved();
    }
  }

  /** Stops all groups, including those that are still starting, and waits for them. */
  @Override
  public void close() {
    Set<GroupId> all;
    synchronized (locked) {
      closed = true;
      all = new HashSet<>(locked);
      all.addAll(groups.keySet());
    }
    runtime.closeAll(all, this::stop);
  }

  private void listAsFailed(
      QuorateConfig config, SortedMap<NodeId, Endpoint> members, String reason) {
    HostedGroup status = HostedGroup.stopped(config.group(), config.node(), reason);
    Runnable unlist = () -> {};
    try {
      if (members.containsKey(config.node())) {
        unlist =
            QuorateClient.network(config.groupConfig().transport(), runtime)
                .listStopped(status, members);
      }
    } catch (ConfigurationException ignored) {
      // The access rules cannot be read any more, so only local callers may see the group.
    }
    groups.put(config.group(), new Failed(status, unlist));
  }

  private boolean remove(GroupId group) {
    State state = groups.remove(group);
    if (state instanceof Running(QuorateNode node)) {
      node.close();
    } else if (state instanceof Failed failed) {
      failed.unlist().run();
    }
    return state != null;
  }

  private void lock(GroupId group) {
    synchronized (locked) {
      while (!locked.add(group)) {
        try {
          locked.wait();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new IllegalStateException("interrupted while waiting for group " + group, e);
        }
      }
    }
  }

  private void unlock(GroupId group) {
    synchronized (locked) {
      locked.remove(group);
      locked.notifyAll();
    }
  }
}
