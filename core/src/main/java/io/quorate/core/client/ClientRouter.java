// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.client;

import io.quorate.api.NodeId;
import io.quorate.core.log.CommandKind;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SubmitRequest;
import io.quorate.core.session.KeepAliveCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides where each call of a client goes: to the presumed leader, or to the replica that the
 * client reads from. It reports failures to its directory, normally a {@link MemberLocator}, which
 * corrects the members, their addresses and the history. Thread-safe; only failures and new watches
 * take a lock.
 */
final class ClientRouter {
  private final GatewayDirectory directory;
  private final long probeIntervalNanos;
  private final Consumer<NodeId> onLeaderReplaced;
  private volatile NodeId leader;
  private volatile NodeId readReplica;
  private volatile @Nullable NodeId watchReplica;
  private final ArrayDeque<NodeId> watchHints = new ArrayDeque<>(0);
  private @Nullable NodeId lastFailed;

  /** The replicas that have refused a call or timed out, the most recent one last. */
  private final List<NodeId> tried = new ArrayList<>();

  private long lastProbeNanos = Long.MIN_VALUE / 2;

  /**
   * Creates a router that tries the directory's first replica first.
   *
   * @param onLeaderReplaced called with an unresponsive replica when a probe finds another leader
   */
  ClientRouter(
      GatewayDirectory directory,
      RandomGenerator random,
      long probeIntervalNanos,
      Consumer<NodeId> onLeaderReplaced) {
    this.directory = directory;
    this.probeIntervalNanos = probeIntervalNanos;
    this.onLeaderReplaced = onLeaderReplaced;
    this.readReplica = directory.nodes().get(directory.chooseReadReplica(random));
    this.leader = directory.nodes().get(0);
  }

  /** Returns the presumed leader. */
  NodeId leader() {
    return leader;
  }

  /** Returns the preferred replica for reads that do not have to go to the leader. */
  NodeId readReplica() {
    NodeId chosen = readReplica;
    if (!nodes().contains(chosen)) {
      chosen = after(chosen);
      readReplica = chosen;
    }
    return chosen;
  }

  List<NodeId> nodes() {
    return directory.nodes();
  }

  String address(NodeId node) {
    return directory.address(node);
  }

  Gateway gateway(NodeId node) {
    return directory.gateway(node);
  }

  /** Reads from the next replica, unless another call has already switched. */
  synchronized void rotateReadReplica(NodeId contacted) {
    directory.unreachable(contacted);
    if (contacted.equals(readReplica)) {
      readReplica = after(contacted);
    }
  }

  /**
   * Switches from the {@code contacted} replica to the leader that it suggested, or to the next
   * replica if there is no usable hint. A hint that points to the most recently failed replica is
   * ignored, because a partitioned follower may keep reporting a dead leader.
   *
   * @return true if the caller can retry without a backoff
   */
  synchronized boolean failOver(NodeId contacted, @Nullable NodeId hint) {
    // If the hint names the contacted replica, the connection may lead to another one.
    boolean usable = hint != null && !hint.equals(contacted) && !hint.equals(lastFailed);
    if (!usable) {
      directory.unreachable(contacted);
    }
    if (!contacted.equals(leader)) {
      return true; // Another call has already switched to a different replica.
    }
    tried.remove(contacted);
    tried.add(contacted);
    if (hint == null) {
      lastFailed = contacted;
    } else if (!nodes().contains(hint)) {
      directory.unreachable(hint);
    } else if (usable) {
      leader = hint;
      return true;
    }
    leader = leastRecentlyTried(contacted);
    return false;
  }

  /** In a fixed order, an outdated hint could close a cycle that never reaches some replicas. */
  private NodeId leastRecentlyTried(NodeId contacted) {
    List<NodeId> nodes = new ArrayList<>(nodes());
    tried.retainAll(nodes);
    Collections.rotate(nodes, -(nodes.indexOf(contacted) + 1));
    return Collections.min(nodes, Comparator.comparingInt(tried::indexOf));
  }

  /** Returns the replica on which a new watch starts. */
  NodeId watchReplica() {
    NodeId last = watchReplica;
    return last != null && nodes().contains(last) ? last : readReplica();
  }

  /**
   * Returns the next replica for a watch that has failed on one. New watches start there too.
   * Otherwise, short-lived watches might never get past a long list of former members.
   */
  NodeId failOverWatch(NodeId contacted) {
    NodeId next = after(contacted);
    watchReplica = next;
    return next;
  }

  /** Sets the replicas that new watches try first. */
  synchronized void setWatchHints(List<NodeId> replicas) {
    watchHints.clear();
    watchHints.addAll(replicas);
  }

  synchronized @Nullable NodeId watchHint() {
    watchHints.retainAll(nodes());
    return watchHints.peek();
  }

  synchronized void dropWatchHint(NodeId failed) {
    watchHints.remove(failed);
  }

  private NodeId after(NodeId contacted) {
    List<NodeId> nodes = nodes();
    return nodes.get((nodes.indexOf(contacted) + 1) % nodes.size());
  }

  /**
   * Checks whether an unresponsive leader has been replaced, because its machine may have failed
   * without closing the connection. Sends a session's keep-alive to the other replicas: a follower
   * rejects it and names the leader, and a leader accepts it with no harmful effect. Rate-limited.
   */
  void probeForLeader(NodeId unresponsive, long session, long nowNanos) {
    synchronized (this) {
      if (nowNanos - lastProbeNanos < probeIntervalNanos) {
        return;
      }
      lastProbeNanos = nowNanos;
    }
    byte[] payload = KeepAliveCommand.encode(new long[] {session}, 1);
    for (NodeId node : nodes()) {
      if (!node.equals(unresponsive)) {
        probe(unresponsive, node, payload);
      }
    }
  }

  private void replaceLeader(NodeId unresponsive, NodeId found) {
    synchronized (this) {
      if (!leader.equals(unresponsive)) {
        return;
      }
      if (!nodes().contains(found)) {
        directory.unreachable(found);
        return;
      }
      leader = found;
    }
    onLeaderReplaced.accept(unresponsive);
  }

  private void probe(NodeId unresponsive, NodeId target, byte[] payload) {
    ReplySink sink =
        ReplyUtils.sink(
            _ -> replaceLeader(unresponsive, target),
            refusal -> {
              NodeId hint = refusal.leader();
              if (hint != null && !hint.equals(unresponsive)) {
                replaceLeader(unresponsive, hint);
              }
            });
    try {
      Gateway gateway = gateway(target);
      gateway.submit(SubmitRequest.of(CommandKind.KEEP_ALIVE, payload), sink, 0);
      gateway.flush();
    } catch (RuntimeException e) {
      directory.unreachable(target); // The remaining replicas must still be probed.
    }
  }
}
