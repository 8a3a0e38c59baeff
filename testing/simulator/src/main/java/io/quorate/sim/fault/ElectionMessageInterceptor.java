// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.HeldMessage.ReleaseCondition;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.net.SimNetwork.Frame;
import io.quorate.sim.oracle.RoleChangeEvent;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which messages an {@link ElectionStorm} holds. Only messages between replicas without a
 * leader are eligible. Short holds swap neighbouring steps of one election. At most one long hold
 * per round keeps a message across a random sequence of events, so that it arrives in a state for
 * which it was not meant.
 */
final class ElectionMessageInterceptor implements SimNetwork.Interceptor, World.Listener {
  private static final long MILLI = 1_000_000;

  /** Time that a long hold allows for each of its events. */
  private static final long EVENT_NANOS_MAX = 1_200 * MILLI;

  private static final List<ReleaseCondition> SHORT_HOLDS =
      List.of(ReleaseCondition.RECEIVER_RECEIVES, ReleaseCondition.RECEIVER_SENDS);

  private static final List<ReleaseCondition> LONG_HOLDS =
      List.of(
          ReleaseCondition.RECEIVER_FOLLOWS,
          ReleaseCondition.RECEIVER_CAMPAIGNS,
          ReleaseCondition.NEW_LEADER);

  private final World world;
  private final SimCluster cluster;
  private final SimRandom random;
  private final LeaderDisruptor disruptions;
  private final NodeRestarter restarts;
  private final Consumer<Boolean> onLongHold;
  private final ElectionStateTracker views;
  private final MessageDelayer holds;
  private final DiskStallInjector slowDisks;
  private final double earlyReturnRate;
  private final double shortHoldRate;
  private final double slowDiskRate;
  private final double restartRate;

  /** The events for the long hold of this round; empty if it has none, or has started it. */
  private List<ReleaseCondition> longHoldEvents = List.of();

  /** Whether only a message from a later epoch is eligible; it changes its receiver the most. */
  private boolean holdsLaterEpoch;

  /** Eligible messages that pass before the long hold starts. */
  private int passing;

  private @Nullable HeldMessage longHold;
  private boolean stopped;

  /**
   * Draws the rates of one storm.
   *
   * @param onLongHold called with true when a long hold starts, and with false when it ends
   */
  ElectionMessageInterceptor(
      World world,
      SimCluster cluster,
      SimRandom random,
      LeaderDisruptor disruptions,
      NodeRestarter restarts,
      Consumer<Boolean> onLongHold) {
    this.world = world;
    this.cluster = cluster;
    this.random = random;
    this.disruptions = disruptions;
    this.restarts = restarts;
    this.onLongHold = onLongHold;
    this.views = new ElectionStateTracker(cluster);
    this.slowDisks = new DiskStallInjector(world);
    this.earlyReturnRate = random.pick(List.of(0.1, 0.4, 0.8));
    this.shortHoldRate = random.pick(List.of(0.0, 0.2, 0.5));
    this.slowDiskRate = random.pick(List.of(0.0, 0.5, 1.0));
    this.restartRate = random.pick(List.of(0.1, 0.6, 1.0));
    this.holds = new MessageDelayer(world, cluster.network(), this::onProgress);
  }

  /** Draws the long hold of the next election, and the message that it applies to. */
  void planRound(boolean withLongHold) {
    if (withLongHold) {
      boolean leaderReturnsEarly = random.chance(earlyReturnRate);
      longHoldEvents =
          leaderReturnsEarly ? List.of(ReleaseCondition.RECEIVER_FOLLOWS) : drawEvents();
    }
    holdsLaterEpoch = random.chance(0.7);
    passing = holdsLaterEpoch && random.chance(0.7) ? 0 : random.below(cluster.members().size());
  }

  /** Drops the long hold of this round if it has not started. */
  void cancelLongHold() {
    longHoldEvents = List.of();
  }

  /** Delivers everything that is held. */
  void stop() {
    stopped = true;
    holds.releaseAll();
    slowDisks.endAll();
  }

  @Override
  public boolean keeps(NodeId from, NodeId to, Frame frame) {
    if (holds.queues(from, to, frame)) {
      return true;
    }
    if (!views.areElecting(from, to) || !cluster.node(to).isLive()) {
      return false;
    }
    slowDisks.onMessage(to.value());
    boolean eligible = !holdsLaterEpoch || views.isAhead(from, to);
    if (!longHoldEvents.isEmpty() && eligible && passing-- == 0) {
      List<ReleaseCondition> events =
          outlivesSender(cluster.node(from)) ? afterRestart() : longHoldEvents;
      HeldMessage hold = new HeldMessage(from, to, frame, events);
      long timeoutNanos = events.size() * EVENT_NANOS_MAX;
      longHoldEvents = List.of();
      longHold = hold;
      holds.add(hold, timeoutNanos);
      onLongHold.accept(true);
      return true;
    }
    if (hasEntries(frame) && random.chance(0.7)) { // Large messages are often overtaken.
      holds.add(
          new HeldMessage(from, to, frame, List.of(ReleaseCondition.RECEIVER_RECEIVES)),
          300 * MILLI);
      return true;
    }
    if (random.chance(shortHoldRate)) {
      List<ReleaseCondition> event = List.of(random.pick(SHORT_HOLDS));
      holds.add(new HeldMessage(from, to, frame, event), random.logBetween(2, 100) * MILLI);
      return true;
    }
    holds.onElectionMessage(to);
    return false;
  }

  /** Prefers senders whose disk may be lost, because a plain restart forgets much less. */
  private boolean outlivesSender(SimNode sender) {
    return random.chance(restartRate) && (restarts.reserveDisk(sender) || random.chance(0.1));
  }

  /**
   * A receiver with a leader ignores messages of elections, so most holds wait for the next one.
   */
  private List<ReleaseCondition> afterRestart() {
    return random.chance(0.8)
        ? List.of(ReleaseCondition.SENDER_RECOVERS, ReleaseCondition.RECEIVER_CAMPAIGNS)
        : List.of(ReleaseCondition.SENDER_RECOVERS);
  }

  private static boolean hasEntries(Frame frame) {
    return frame.shown().stream().anyMatch(ElectionMessageInterceptor::bringsEntries);
  }

  static boolean bringsEntries(Object sent) {
    return sent instanceof ProtocolMessage message && message.bringsEntries();
  }

  /** Draws one or two different events, and rarely more. */
  private List<ReleaseCondition> drawEvents() {
    List<ReleaseCondition> left = new ArrayList<>(LONG_HOLDS);
    List<ReleaseCondition> events = new ArrayList<>();
    do {
      events.add(left.remove(random.below(left.size())));
    } while (!left.isEmpty() && random.chance(events.size() == 1 ? 0.4 : 0.2));
    return events;
  }

  /** Causes the event that the long hold waits for, because it would rarely happen on its own. */
  private void onProgress(HeldMessage hold) {
    if (stopped || !hold.equals(longHold)) {
      return;
    }
    ReleaseCondition event = hold.awaited.peekFirst();
    if (event == null) {
      onLongHold.accept(false);
    } else if (event == ReleaseCondition.RECEIVER_FOLLOWS) {
      disruptions.end();
    } else if (event == ReleaseCondition.RECEIVER_CAMPAIGNS) {
      SimNode leader = cluster.leader();
      if (leader != null && !leader.id().equals(hold.to)) {
        disruptions.hide(leader, cluster.node(hold.to));
      }
    } else if (event == ReleaseCondition.SENDER_RECOVERS) {
      restarts.restart(cluster.node(hold.from));
      disruptions.end(); // Recovery needs a leader.
    }
  }

  @Override
  public void told(TraceKind kind, String at, Object what) {
    holds.told(kind, at, what);
    if (what instanceof RoleChangeEvent event) {
      NodeId node = NodeId.of(at);
      views.onRole(node, event.change());
      if (event.change().role() == Role.CANDIDATE && random.chance(slowDiskRate)) {
        world.after(0, () -> slowDisk(cluster.node(node)));
      }
    }
  }

  private void slowDisk(SimNode candidate) {
    if (!stopped) {
      slowDisks.stall(candidate, random.chance(0.7) ? 1 : 3);
    }
  }
}
