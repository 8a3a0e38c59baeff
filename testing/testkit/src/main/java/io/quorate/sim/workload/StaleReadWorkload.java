// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.SessionOptions;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.LogClient;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.workload.KvClient.Pending;
import io.quorate.sim.world.Participant;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Detects stale reads after a leader change, using one client pinned to each replica. After each
 * election, the client pinned to the new leader writes a value, and the other clients then read it.
 * A deposed leader must not return the old value.
 */
final class StaleReadWorkload implements Participant {
  private static final ClientOptions CLIENT_OPTIONS =
      new ClientOptions(
          Duration.ofSeconds(3),
          Duration.ofSeconds(2),
          Duration.ofMillis(2),
          Duration.ofMillis(50),
          4);

  /**
   * The id of the first co-located client. It is high in order to avoid the ids of the regular
   * clients.
   */
  private static final int FIRST_CLIENT_ID = 100;

  /** Frequent elections multiply the reads that retry in vain at replicas that never joined. */
  private static final int BACKLOG_MAX = 150;

  private static final int READS = 3;
  private static final long WRITE_TIMEOUT_NANOS = 1_000_000_000;

  private final World world;
  private final SimCluster cluster;
  private final Ledger ledger;
  private final SimRandom random;
  private final int keys;
  private final TreeMap<NodeId, KvClient> clients = new TreeMap<>();
  private final TreeMap<NodeId, Pending> lastReads = new TreeMap<>();
  private final ArrayDeque<Pending> open = new ArrayDeque<>();
  private final List<LogClient> created = new ArrayList<>();
  private long written;
  private boolean stopped;

  /**
   * Creates the co-located clients of a cluster.
   *
   * @param keys the number of registers that they share with the other clients
   */
  StaleReadWorkload(World world, SimCluster cluster, Ledger ledger, int keys) {
    this.world = world;
    this.cluster = cluster;
    this.ledger = ledger;
    this.random = world.random("neighbours");
    this.keys = keys;
  }

  @Override
  public void start() {
    cluster.oracle().onTakeover(node -> world.after(1, () -> onNewLeader(node)));
    cluster.onHoldUp(this::onResponsesDelayed);
  }

  /** Stops issuing new calls, and closes the clients when the pending calls have completed. */
  @Override
  public void stop() {
    stopped = true;
    if (inFlight() > 0) {
      world.after(WRITE_TIMEOUT_NANOS, this::stop);
    } else {
      // A client that is pinned to a follower would resend a command that timed out forever.
      created.forEach(LogClient::abort);
    }
  }

  @Override
  public int inFlight() {
    open.removeIf(Pending::isDone);
    return open.size();
  }

  private KvClient clientFor(NodeId node) {
    return clients.computeIfAbsent(
        node,
        id -> {
          int number = FIRST_CLIENT_ID + created.size();
          created.add(cluster.client("c" + number, CLIENT_OPTIONS, List.of(id)));
          return new KvClient(number, created.getLast(), ledger, SessionOptions.DEFAULT);
        });
  }

  /**
   * Sends a read to a replica whose incoming messages are being delayed. This makes a leader ask
   * its peers to confirm its leadership, and their responses arrive late.
   */
  private void onResponsesDelayed(NodeId node) {
    if (!stopped) {
      open.add(clientFor(node).get(random.below(keys)));
    }
  }

  private void onNewLeader(NodeId leader) {
    if (stopped) {
      return;
    }
    world.coverage().hit("neighbours.takeover");
    int key = random.below(keys);
    Pending write = clientFor(leader).put(key, FIRST_CLIENT_ID + ++written);
    open.add(write);
    readAfter(write, leader, key, world.now() + WRITE_TIMEOUT_NANOS);
  }

  private void readAfter(Pending write, NodeId leader, int key, long untilNanos) {
    if (!write.isDone() && world.now() < untilNanos) {
      world.after(1_000_000, () -> readAfter(write, leader, key, untilNanos));
    } else if (!write.succeeded()) {
      clients.remove(leader); // Discard the client, because its session may have expired.
    } else if (!stopped) {
      for (SimNode node : cluster.nodes()) {
        if (!node.id().equals(leader)
            && node.isLive()
            && (node.isLeader() || !isBacklogged(node.id()))) {
          world
              .coverage()
              .hit(node.isLeader() ? "neighbours.read at an old leader" : "neighbours.read");
          for (int i = 0; i < READS; i++) {
            open.add(clientFor(node.id()).get(key, randomConsistency()));
          }
          lastReads.put(node.id(), open.getLast());
        }
      }
    }
  }

  private boolean isBacklogged(NodeId node) {
    Pending last = lastReads.get(node);
    return last != null && !last.isDone() && inFlight() > BACKLOG_MAX;
  }

  private ReadConsistency randomConsistency() {
    return switch (random.below(6)) {
      case 0 -> ReadConsistency.LEASE;
      case 1 -> ReadConsistency.bounded(Duration.ofMillis(random.between(10, 1_000)));
      default -> ReadConsistency.LINEARIZABLE;
    };
  }
}
