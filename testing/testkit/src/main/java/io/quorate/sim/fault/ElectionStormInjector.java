// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.Role;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.oracle.RoleChangeEvent;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Causes repeated elections. Each round disrupts the leader, lets {@link
 * ElectionMessageInterceptor} reorder the election, and brings the old leader back during or after
 * it.
 *
 * <p>Rounds are driven by protocol events rather than by time, so they work with any protocol and
 * any election timeout. Each storm uses its own random fault rates, because uniform rates would
 * rarely produce several similar rounds in a row.
 */
final class ElectionStormInjector implements World.Listener {
  private static final long MILLI = 1_000_000;

  /**
   * The maximum time to wait for a protocol event. The event may never occur, for example if no
   * quorum is reachable.
   */
  private static final long WAIT_NANOS_MAX = 800 * MILLI;

  private static final long LONG_HOLD_NANOS_MAX = 5_000 * MILLI;

  /**
   * The probability of restarting the followers between elections. A restart resets their adaptive
   * election timeouts, which would otherwise keep growing and make elections less frequent.
   */
  private static final double RESTART_RATE = 0.3;

  private enum AwaitedEvent {
    NONE,
    MESSAGE,
    ENTRIES,
    NEW_LEADER,
    END_OF_HOLD
  }

  private final World world;
  private final SimCluster cluster;
  private final SimRandom random;
  private final LeaderDisruptor disruptions;
  private final ElectionMessageInterceptor messages;
  private final double shortTermRate;
  private final double lagRate;
  private final double gradualRate;

  private AwaitedEvent awaited = AwaitedEvent.NONE;
  private long signalsLeft;
  private Runnable next = () -> {};
  private World.@Nullable Timer timeout;
  private boolean stopped;

  ElectionStormInjector(SimCluster cluster, SimRandom random, FaultInjector injector) {
    this.world = cluster.world();
    this.cluster = cluster;
    this.random = random;
    this.disruptions = new LeaderDisruptor(world, cluster, random);
    this.messages =
        new ElectionMessageInterceptor(cluster, random, disruptions, injector, this::onLongHold);
    this.shortTermRate = random.pick(List.of(0.1, 0.5, 0.9));
    this.lagRate = random.pick(List.of(0.0, 0.1, 0.5));
    this.gradualRate = random.pick(List.of(0.0, 0.3, 0.9));
  }

  void start() {
    world.subscribe(this);
    cluster.network().intercept(messages);
    await(AwaitedEvent.NONE, 0, 0, this::startRound);
  }

  /** Ends all faults and delivers all delayed messages. */
  void stop() {
    if (!stopped) {
      stopped = true;
      world.unsubscribe(this);
      cluster.network().intercept(null);
      messages.stop();
      disruptions.healAll();
    }
  }

  private void startRound() {
    disruptions.healAll();
    SimNode leader = cluster.leader();
    if (leader == null) {
      await(AwaitedEvent.NEW_LEADER, 1, WAIT_NANOS_MAX, this::scheduleNextRound);
      return;
    }
    world.coverage().hit("storm.round");
    if (random.chance(gradualRate)) {
      List<SimNode> followers = new ArrayList<>(disruptions.peersOf(leader));
      await(AwaitedEvent.ENTRIES, 1, 200 * MILLI, () -> cutNextLink(leader, followers));
    } else {
      disruptions.disrupt(leader, random.pick(List.of(LeaderDisruptor.Kind.values())));
      awaitElection(random.chance(0.85));
    }
  }

  /**
   * Disconnects one more follower each time the leader sends entries, so that the followers end up
   * with different logs and commit slots.
   */
  private void cutNextLink(SimNode leader, List<SimNode> followers) {
    if (!followers.isEmpty()) {
      disruptions.cutLinkFromLeader(leader, followers.remove(random.below(followers.size())));
    }
    if (followers.isEmpty()) {
      // Use a long message delay only occasionally, because it usually blocks the election.
      awaitElection(random.chance(0.2));
    } else {
      await(AwaitedEvent.ENTRIES, 1, 200 * MILLI, () -> cutNextLink(leader, followers));
    }
  }

  private void awaitElection(boolean withLongHold) {
    messages.planRound(withLongHold);
    await(AwaitedEvent.NEW_LEADER, 1, WAIT_NANOS_MAX, this::endRoundLate);
  }

  /**
   * Postpones the end of the election round while a message is being delayed, and continues once
   * the message is released.
   */
  private void onLongHold(boolean active) {
    if (active) {
      await(AwaitedEvent.END_OF_HOLD, 1, LONG_HOLD_NANOS_MAX, this::endRoundLate);
    } else {
      signal(AwaitedEvent.END_OF_HOLD);
    }
  }

  /**
   * Keeps the old leader disrupted for a few more messages, so that it misses the start of the new
   * epoch.
   */
  private void endRoundLate() {
    messages.cancelLongHold();
    await(AwaitedEvent.MESSAGE, random.logBetween(1, 60), 100 * MILLI, this::endRound);
  }

  private void endRound() {
    disruptions.healAll();
    scheduleNextRound();
  }

  /**
   * Lets the new leader run for a random time before the next election is forced. Some of these
   * periods are very short, which leaves the replicas with different commit slots.
   */
  private void scheduleNextRound() {
    SimNode node = random.pick(cluster.nodes());
    if (random.chance(lagRate) && !node.isLeader()) {
      disruptions.isolate(node);
    }
    if (random.chance(RESTART_RATE)) {
      disruptions.restartFollowers();
    }
    if (random.chance(shortTermRate)) {
      await(AwaitedEvent.MESSAGE, random.logBetween(1, 40), 100 * MILLI, this::startRound);
    } else {
      await(AwaitedEvent.NONE, 0, random.logBetween(20 * MILLI, 600 * MILLI), this::startRound);
    }
  }

  @Override
  public void onTrace(TraceKind kind, String at, Object what) {
    messages.onTrace(kind, at, what);
    if (kind == TraceKind.SEND) {
      signal(AwaitedEvent.MESSAGE);
      if (ElectionMessageInterceptor.containsEntries(what)) {
        signal(AwaitedEvent.ENTRIES);
      }
    } else if (what instanceof RoleChangeEvent event && event.change().role() == Role.LEADER) {
      signal(AwaitedEvent.NEW_LEADER);
    }
  }

  /**
   * Runs {@code then} after the event has occurred {@code count} times, or when the timeout
   * expires. Cancels any previous wait.
   */
  private void await(AwaitedEvent signal, long count, long timeoutNanos, Runnable then) {
    awaited = signal;
    signalsLeft = count;
    next = then;
    scheduleNext(timeoutNanos);
  }

  private void signal(AwaitedEvent signal) {
    if (signal == awaited && --signalsLeft == 0) {
      // Continue in a new simulator event, because a replica may still be handling the current one.
      scheduleNext(0);
    }
  }

  private void scheduleNext(long delayNanos) {
    if (timeout != null) {
      timeout.cancel();
    }
    timeout =
        world.after(
            delayNanos,
            () -> {
              if (!stopped) {
                next.run();
              }
            });
  }
}
