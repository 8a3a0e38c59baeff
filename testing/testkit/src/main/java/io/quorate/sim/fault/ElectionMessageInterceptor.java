// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.sim.cluster.SimCluster;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.DelayedMessage.ReleaseCondition;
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
 * Decides which messages an {@link ElectionStormInjector} delays. Only messages between replicas
 * that have no leader are eligible. There are two kinds of delay, called holds. A short hold
 * reorders adjacent steps of an election. A long hold delays a message until a random sequence of
 * events has occurred, so that the receiver's state has changed by the time it arrives. Each
 * election has at most one long hold.
 */
final class ElectionMessageInterceptor implements SimNetwork.Interceptor, World.Listener {
  private static final long MILLI = 1_000_000;

  /** The maximum time that a delayed message waits for each of the events that release it. */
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
  private final FaultInjector injector;
  private final Consumer<Boolean> onLongHold;
  private final ElectionStateTracker electionStates;
  private final MessageDelayer holds;
  private final DiskStallInjector slowDisks;
  private final double earlyReturnRate;
  private final double shortHoldRate;
  private final double slowDiskRate;
  private final double restartRate;

  /**
   * The sequence of events that the message chosen for a long delay must wait for. Empty if no long
   * delay is planned for this election, or if it has already started.
   */
  private List<ReleaseCondition> longHoldEvents = List.of();

  /**
   * Whether to delay only messages whose epoch is higher than the receiver's. Such messages change
   * the receiver's state the most.
   */
  private boolean holdsLaterEpoch;

  /** The number of eligible messages to deliver normally before one is chosen for a long delay. */
  private int messagesToSkip;

  private @Nullable DelayedMessage longHold;
  private boolean stopped;

  /**
   * Creates an interceptor with random delay probabilities for one election storm.
   *
   * @param onLongHold called with true when a long hold starts, and with false when it ends
   */
  ElectionMessageInterceptor(
      SimCluster cluster,
      SimRandom random,
      LeaderDisruptor disruptions,
      FaultInjector injector,
      Consumer<Boolean> onLongHold) {
    this.world = cluster.world();
    this.cluster = cluster;
    this.random = random;
    this.disruptions = disruptions;
    this.injector = injector;
    this.onLongHold = onLongHold;
    this.electionStates = new ElectionStateTracker(cluster);
    this.slowDisks = new DiskStallInjector(world);
    this.earlyReturnRate = random.pick(List.of(0.1, 0.4, 0.8));
    this.shortHoldRate = random.pick(List.of(0.0, 0.2, 0.5));
    this.slowDiskRate = random.pick(List.of(0.0, 0.5, 1.0));
    this.restartRate = random.pick(List.of(0.1, 0.6, 1.0));
    this.holds = new MessageDelayer(world, cluster.network(), this::onProgress);
  }

  /**
   * Randomly chooses which message of the next election gets a long delay, and which events end
   * that delay.
   */
  void planRound(boolean withLongHold) {
    if (withLongHold) {
      boolean leaderReturnsEarly = random.chance(earlyReturnRate);
      longHoldEvents =
          leaderReturnsEarly
              ? List.of(ReleaseCondition.RECEIVER_FOLLOWS)
              : randomReleaseConditions();
    }
    holdsLaterEpoch = random.chance(0.7);
    messagesToSkip =
        holdsLaterEpoch && random.chance(0.7)
            ? 0
            : random.below(Math.max(1, cluster.members().size()));
  }

  /** Cancels the long message delay planned for this round, unless it has already started. */
  void cancelLongHold() {
    longHoldEvents = List.of();
  }

  /** Stops intercepting and delivers all held messages. */
  void stop() {
    stopped = true;
    holds.releaseAll();
    slowDisks.endAll();
  }

  @Override
  public boolean tryHold(NodeId from, NodeId to, Frame frame) {
    if (holds.enqueueIfBlocked(from, to, frame)) {
      return true;
    }
    if (!electionStates.areElecting(from, to) || !cluster.node(to).isLive()) {
      return false;
    }
    slowDisks.onMessage(to.value());
    boolean eligible = !holdsLaterEpoch || electionStates.isAhead(from, to);
    if (!longHoldEvents.isEmpty() && eligible && messagesToSkip-- == 0) {
      List<ReleaseCondition> events =
          shouldHoldUntilSenderRestarts(cluster.node(from))
              ? releaseConditionsAfterRestart()
              : longHoldEvents;
      DelayedMessage hold = new DelayedMessage(from, to, frame, events);
      long timeoutNanos = events.size() * EVENT_NANOS_MAX;
      longHoldEvents = List.of();
      longHold = hold;
      holds.add(hold, timeoutNanos);
      onLongHold.accept(true);
      return true;
    }
    // Messages with entries are large, so let a smaller message overtake them most of the time.
    if (hasEntries(frame) && random.chance(0.7)) {
      holds.add(
          new DelayedMessage(from, to, frame, List.of(ReleaseCondition.RECEIVER_RECEIVES)),
          300 * MILLI);
      return true;
    }
    if (random.chance(shortHoldRate)) {
      List<ReleaseCondition> event = List.of(random.pick(SHORT_HOLDS));
      holds.add(new DelayedMessage(from, to, frame, event), random.logBetween(2, 100) * MILLI);
      return true;
    }
    holds.onElectionMessage(to);
    return false;
  }

  /**
   * Decides whether to hold a message until its sender restarts. Prefers senders whose disk may be
   * wiped, because a plain restart loses much less state.
   */
  private boolean shouldHoldUntilSenderRestarts(SimNode sender) {
    return random.chance(restartRate) && (injector.tryAllowDiskLoss(sender) || random.chance(0.1));
  }

  /**
   * Returns the events to wait for before delivering a message that is delayed until its sender has
   * restarted. These usually include the receiver's next election, because a replica that has a
   * leader ignores election messages.
   */
  private List<ReleaseCondition> releaseConditionsAfterRestart() {
    return random.chance(0.8)
        ? List.of(ReleaseCondition.SENDER_RECOVERS, ReleaseCondition.RECEIVER_CAMPAIGNS)
        : List.of(ReleaseCondition.SENDER_RECOVERS);
  }

  private static boolean hasEntries(Frame frame) {
    return frame.shown().stream().anyMatch(ElectionMessageInterceptor::containsEntries);
  }

  static boolean containsEntries(Object sent) {
    return sent instanceof ProtocolMessage message && message.bringsEntries();
  }

  /**
   * Picks a random sequence of distinct events, usually one or two, that must occur before a
   * delayed message is delivered.
   */
  private List<ReleaseCondition> randomReleaseConditions() {
    List<ReleaseCondition> left = new ArrayList<>(LONG_HOLDS);
    List<ReleaseCondition> events = new ArrayList<>();
    do {
      events.add(left.remove(random.below(left.size())));
    } while (!left.isEmpty() && random.chance(events.size() == 1 ? 0.4 : 0.2));
    return events;
  }

  /**
   * Triggers the event that the delayed message is waiting for, because it would rarely occur by
   * chance.
   */
  private void onProgress(DelayedMessage hold) {
    if (stopped || !hold.equals(longHold)) {
      return;
    }
    switch (hold.awaited.peekFirst()) {
      case null -> onLongHold.accept(false);
      case RECEIVER_FOLLOWS -> disruptions.healAll();
      case RECEIVER_CAMPAIGNS -> {
        SimNode leader = cluster.leader();
        if (leader != null && !leader.machine().equals(hold.to)) {
          disruptions.cutLinkFromLeader(leader, cluster.node(hold.to));
        }
      }
      case SENDER_RECOVERS -> {
        SimNode sender = cluster.node(hold.from);
        injector.inject(injector.now(restartFault(sender), sender, 0, MILLI));
        // Heal the injected faults, because the restarted sender can recover only if the group has
        // a leader.
        disruptions.healAll();
      }
      default -> {}
    }
  }

  /**
   * Chooses how the sender of a delayed message restarts. It usually keeps its data directory,
   * because the receiver drops the messages of a directory that has been replaced.
   */
  private FaultKind restartFault(SimNode sender) {
    if (!injector.tryAllowDiskLoss(sender)) {
      return FaultKind.CRASH;
    }
    boolean keepsDirectory = cluster.bucket() == null && random.chance(0.7);
    return keepsDirectory ? FaultKind.LOSE_MARKER : FaultKind.LOSE_DISK;
  }

  @Override
  public void onTrace(TraceKind kind, String at, Object what) {
    holds.onTrace(kind, at, what);
    if (what instanceof RoleChangeEvent event) {
      NodeId node = NodeId.of(at);
      electionStates.onRole(node, event.change());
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
