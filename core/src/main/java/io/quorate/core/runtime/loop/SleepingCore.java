// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.loop;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.log.DurableState;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaCore;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.Seat;
import io.quorate.core.sleep.PeerSignal;
import io.quorate.core.sleep.SleepMessage;
import java.util.ArrayList;
import java.util.List;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Suspends the timers of an idle protocol core. The leader announces the sleep to its followers,
 * and the transport's process heartbeats then replace those of the group. Any input other than a
 * heartbeat wakes the replica, which wakes its partners: the followers of a leader, or the leader
 * of a follower.
 *
 * <p>Sleep affects only failure detection. The core always sees the real time, so leases and
 * staleness bounds expire as usual. A slow heartbeat limits the harm of a missed wake-up.
 *
 * <p>Confined to the replica loop, unless a method states otherwise.
 */
public final class SleepingCore extends ForwardingCore {
  private static final long QUIET_NANOS = 1_000_000_000;
  private static final long CONGESTED_QUIET_NANOS = 100_000_000;
  private static final long SLOW_HEARTBEAT_MIN_NANOS = 20_000_000_000L;
  private static final long SLOW_HEARTBEAT_SPREAD_NANOS = 10_000_000_000L;
  private static final long SLOW_HEARTBEAT_GRID_NANOS = 100_000_000;
  private static final long FOLLOWER_TIMEOUT_NANOS = 35_000_000_000L;
  private static final long FOLLOWER_GRACE_NANOS = 15_000_000_000L;
  private static final long ROUND_TRIP_MAX_NANOS = 3_000_000_000L;
  private static final int POSTPONEMENTS_MAX = 3;
  private static final long NEVER = Long.MAX_VALUE;

  /**
   * The first slow heartbeat after an election comes early. New followers use a longer timeout for
   * six seconds, and only a heartbeat replaces it.
   */
  private static final long WARM_UP_NANOS = 6_500_000_000L;

  private final NodeId self;
  private final Transport transport;
  private final OutputDispatcher dispatcher;
  private final Runnable wakeLoop;
  private final TickThrottle throttle;
  private final long slowHeartbeatNanos;
  private final MpscUnboundedAtomicArrayQueue<PeerSignal> signals =
      new MpscUnboundedAtomicArrayQueue<>(8);

  /** The peers that sleep with this replica. A leader keeps them during a slow heartbeat. */
  private final List<NodeId> partners = new ArrayList<>();

  /** The partners whose process is overdue. */
  private final List<NodeId> overdue = new ArrayList<>();

  /** The peers that have answered a heartbeat since the last activity or sleep. */
  private final List<NodeId> answered = new ArrayList<>();

  /** The recovering followers that have offered to sleep. They complete no quorum. */
  private final List<NodeId> recovering = new ArrayList<>();

  private @Nullable RoleChange role;
  private long lastSlot;
  private long activityNanos;
  private long sleepUntilNanos;
  private long warmUntilNanos;
  private long roundTripNanos;

  /** The time from the core's last tick to its next one, which is a leader's heartbeat interval. */
  private long tickNanos;

  /**
   * The last time reserved for a paced wake-up. It is reused, so a flapping peer cannot fill the
   * schedule.
   */
  private long reservedNanos = Long.MIN_VALUE;

  private int postponements;
  private int extensions;
  private boolean peerReturned;
  private boolean statusChanged;
  private volatile boolean asleep;
  private boolean wakeUpPending;
  private volatile boolean failoverPending;
  private volatile boolean hasLeaderTask;
  private volatile boolean callerWaiting;

  /** The time to which the status of the sleeping core refers. */
  private volatile long statusNanos;

  private long stepNanos;

  public SleepingCore(
      ReplicaCore core,
      Seat seat,
      Transport transport,
      OutputDispatcher dispatcher,
      Runnable wakeLoop,
      TickThrottle throttle) {
    super(core);
    this.self = seat.self();
    this.transport = transport;
    this.dispatcher = dispatcher;
    this.wakeLoop = wakeLoop;
    this.throttle = throttle;
    // Groups that fall asleep together must not all send their slow heartbeats together.
    long hash = (seat.group().toString().hashCode() * 0x9E3779B97F4A7C15L) >>> 1;
    this.slowHeartbeatNanos =
        SLOW_HEARTBEAT_MIN_NANOS
            + (hash - hash % SLOW_HEARTBEAT_GRID_NANOS) % SLOW_HEARTBEAT_SPREAD_NANOS;
  }

  /** Returns true if the core's timers are suspended. Thread-safe. */
  public boolean isAsleep() {
    return asleep;
  }

  /** Returns true if a peer has failed, and the paced reaction has not started. Thread-safe. */
  public boolean isFailoverPending() {
    return failoverPending;
  }

  /** Queues a report from the transport. Thread-safe. */
  public void signal(PeerSignal signal) {
    if (transport.isMonitored(self)) {
      signals.add(signal);
      wakeLoop.run();
    }
  }

  /**
   * Exempts this replica from pacing when it may have to step down, because its leader task would
   * overlap with that of the next leader. Thread-safe.
   */
  public void onLeaderTask() {
    hasLeaderTask = true;
  }

  /** Wakes the replica at once, because a client is looking for the leader. Thread-safe. */
  public void onCallerWaiting() {
    if (asleep) {
      callerWaiting = true;
      wakeLoop.run();
    }
  }

  /** Updates a follower's silence, which the sleeping core does not measure. Thread-safe. */
  public ReplicaStatus.Peer refresh(ReplicaStatus.Peer peer, long nowNanos) {
    if (peer.silentNanos() == NEVER) {
      return peer;
    }
    long passedNanos = !asleep || transport.isMonitored(peer.node()) ? 0 : nowNanos - statusNanos;
    return new ReplicaStatus.Peer(
        peer.node(),
        peer.mode(),
        peer.matchSlot(),
        Math.max(0, peer.silentNanos() + passedNanos),
        peer.snapshotBytes(),
        peer.serving());
  }

  /** Drops the queued signals of a replica that has halted, and stops counting it as load. */
  void onHalted() {
    signals.clear();
    transport.setAwake(false);
  }

  /** Handles signals and deadlines. Call this before the other inputs of a turn. */
  void beginTurn(long nowNanos) {
    for (PeerSignal signal = signals.poll(); signal != null; signal = signals.poll()) {
      onSignal(signal, nowNanos);
    }
    if (nowNanos < wakeUpNanos() && !(asleep && callerWaiting)) {
      return;
    }
    if (mayPostponeWakeUp()) {
      postponements++;
      reservedNanos = nowNanos + transport.reserveWakeUpNanos();
    } else if (mayExtendSleep(nowNanos)) {
      extendSleep(nowNanos);
    } else if (isLeader() && !wakeUpPending) {
      resumeTimers(nowNanos); // The followers answer the slow heartbeat without waking.
    } else {
      wake(nowNanos);
    }
  }

  /**
   * Returns true if earlier wake-ups still overload the process, and nothing waits for this one.
   */
  private boolean mayPostponeWakeUp() {
    return wakeUpPending
        && !callerWaiting
        && !hasLeaderTask
        && postponements < POSTPONEMENTS_MAX
        && transport.isOverloaded();
  }

  /**
   * Returns true if only the time is due, and the process is overloaded or was paused. The timers
   * of thousands of groups would then wake them faster than they can fall asleep again.
   */
  private boolean mayExtendSleep(long nowNanos) {
    return !wakeUpPending
        && !callerWaiting
        && (isLeader() ? !hasLeaderTask && extensions < POSTPONEMENTS_MAX : extensions == 0)
        && throttle.isOverloadedOrPaused(nowNanos - sleepUntilNanos);
  }

  private void extendSleep(long nowNanos) {
    if (isLeader()) {
      // The timers of the groups must stay spread out after a pause.
      sleepUntilNanos =
          nowNanos + slowHeartbeatNanos - (nowNanos - sleepUntilNanos) % slowHeartbeatNanos;
      sendToPartners(new SleepMessage.Sleep(dispatcher.role().epoch(), lastSlot, roundTripNanos));
    } else {
      sleepUntilNanos = nowNanos + FOLLOWER_GRACE_NANOS;
    }
    extensions++;
  }

  private void onSignal(PeerSignal signal, long nowNanos) {
    switch (signal) {
      case PeerSignal.Overdue late -> {
        if (asleep && isAlive(late.peer())) {
          core.onPeerAlive(late.peer(), nowNanos - late.silentNanos());
          overdue.add(late.peer());
        }
      }
      case PeerSignal.Resumed resumed -> {
        if (!asleep && !isLeader()) {
          // The first wake-up may have been lost, and a learner sends nothing else.
          transport.send(resumed.peer(), List.of(new SleepMessage.Wake()));
        } else if (!overdue.remove(resumed.peer())) {
          onReturned(resumed.peer(), nowNanos);
        }
      }
      case PeerSignal.Connected connected -> onReturned(connected.peer(), nowNanos);
    }
    scheduleWakeUp(nowNanos);
  }

  private void onReturned(NodeId peer, long nowNanos) {
    if (asleep) {
      peerReturned |= isLeader() || partners.contains(peer);
      peerReturned |= isRecovering(); // The recovery may be waiting for this peer.
    } else if (isLeader()) {
      wake(nowNanos);
    }
  }

  /** Schedules or cancels a paced wake-up after a peer has failed or returned. */
  private void scheduleWakeUp(long nowNanos) {
    failoverPending = asleep && !core.isIdle(this::isAlive);
    boolean needed = failoverPending || peerReturned;
    if (failoverPending && hasLeaderTask && isLeader()) {
      reservedNanos = nowNanos;
    } else if (needed && !wakeUpPending && reservedNanos <= nowNanos) {
      reservedNanos = nowNanos + transport.reserveWakeUpNanos();
    }
    wakeUpPending = needed;
    statusChanged |= asleep;
  }

  @Override
  public void step(Event event, Now now, Effects out) {
    long nowNanos = now.monotonicNanos();
    if (event instanceof Event.Received received
        && received.message() instanceof SleepMessage message) {
      onSleepMessage(received.from(), message, nowNanos);
      return;
    }
    throttle.onInput(event, dispatcher.role(), nowNanos);
    if (isActivity(event)) {
      wake(nowNanos);
    } else if (asleep) {
      reportLivePeers(nowNanos);
    } else if (event instanceof Event.Received received
        && isQuiet(nowNanos)
        && !answered.contains(received.from())) {
      answered.add(received.from());
    }
    if (event instanceof Event.Tick) {
      throttle.excuseLatePeers(core, nowNanos);
    }
    stepNanos = nowNanos;
    core.step(event, now, out);
    if (event instanceof Event.Tick) {
      tickNanos = core.deadlineNanos() - nowNanos;
    } else if (asleep && event instanceof Event.Disconnected lost) {
      partners.remove(lost.peer());
      overdue.remove(lost.peer());
      scheduleWakeUp(nowNanos);
    } else if (isRecovering() && event instanceof Event.Received received) {
      offerSleepIfIdle(received.from(), nowNanos);
    }
  }

  /** A recovering follower may not answer heartbeats, so the leader cannot see that it is idle. */
  private void offerSleepIfIdle(NodeId peer, long nowNanos) {
    if (!asleep
        && isQuiet(nowNanos)
        && peer.equals(dispatcher.role().leader())
        && core.isIdle(transport::isMonitored)) {
      ReplicaStatus status = core.status();
      transport.send(peer, List.of(new SleepMessage.Sleep(status.epoch(), status.commitSlot(), 0)));
    }
  }

  private boolean isQuiet(long nowNanos) {
    long quietNanos = nowNanos - activityNanos;
    return quietNanos >= QUIET_NANOS
        || (quietNanos >= CONGESTED_QUIET_NANOS && throttle.isCongested());
  }

  private boolean isActivity(Event event) {
    return switch (event) {
      case Event.Tick tick -> false;
      case Event.Persisted persisted -> false;
      case Event.Applied applied -> false;
      case Event.ObjectDone done -> false;
      case Event.Disconnected lost -> false;
      case Event.Received received ->
          !received.message().isHeartbeat() || (asleep && !partners.contains(received.from()));
      default -> true;
    };
  }

  private void onSleepMessage(NodeId from, SleepMessage message, long nowNanos) {
    if (!(message instanceof SleepMessage.Sleep sleep)) {
      if (asleep) {
        resumeTimers(nowNanos);
      }
      partners.remove(from);
      wake(nowNanos);
    } else if (isLeader() && sleep.epoch() == dispatcher.role().epoch()) {
      if (sleep.slot() == lastSlot && !recovering.contains(from)) {
        recovering.add(from);
      }
    } else if (sleep.epoch() == core.status().epoch()
        && from.equals(dispatcher.role().leader())
        && sleep.slot() == core.status().commitSlot()
        && nowNanos - activityNanos >= CONGESTED_QUIET_NANOS / 2
        && core.isIdle(transport::isMonitored)) {
      fallAsleep(List.of(from), nowNanos + FOLLOWER_TIMEOUT_NANOS, sleep.roundTripNanos());
    } else {
      transport.send(from, List.of(new SleepMessage.Wake()));
    }
  }

  /**
   * Wakes the replica if its state has changed, or lets an idle leader sleep. Call this after the
   * outputs of a turn were flushed.
   */
  void endTurn(long nowNanos) {
    boolean changed = lastSlot != core.log().lastSlot() || !dispatcher.role().equals(role);
    if (changed || (asleep && !wakeUpPending && !core.isIdle(this::isAlive))) {
      lastSlot = core.log().lastSlot();
      if (!dispatcher.role().equals(role)) {
        warmUntilNanos = nowNanos + WARM_UP_NANOS;
      }
      role = dispatcher.role();
      wake(nowNanos);
    } else if (!asleep && isQuiet(nowNanos) && isLeader() && transport.isMonitored(self)) {
      announceSleepIfIdle(nowNanos);
    }
    if (asleep) {
      statusNanos = stepNanos;
    }
  }

  private void announceSleepIfIdle(long nowNanos) {
    if (!core.isIdle(answered::contains)) {
      return;
    }
    List<NodeId> followers = new ArrayList<>();
    for (ReplicaStatus.Peer peer : core.status().peers()) {
      boolean responds = peer.silentNanos() < QUIET_NANOS || peer.silentNanos() / 2 < tickNanos;
      boolean current = answered.contains(peer.node()) && peer.matchSlot() == lastSlot;
      boolean monitored = transport.isMonitored(peer.node());
      if (monitored && ((responds && current) || recovering.contains(peer.node()))) {
        followers.add(peer.node());
      } else if (monitored || responds) {
        return; // Only a follower that is down can be left out.
      }
    }
    if (core.isIdle(peer -> followers.contains(peer) && !recovering.contains(peer))) {
      long slowestNanos = followers.stream().mapToLong(core::roundTripNanos).max().orElse(0);
      // Slow heartbeats that are due at the same instant share their frames.
      long slowNanos = nowNanos - nowNanos % SLOW_HEARTBEAT_GRID_NANOS + slowHeartbeatNanos;
      long untilNanos = nowNanos < warmUntilNanos ? warmUntilNanos : slowNanos;
      fallAsleep(followers, untilNanos, slowestNanos);
      sendToPartners(new SleepMessage.Sleep(dispatcher.role().epoch(), lastSlot, slowestNanos));
    }
  }

  private void fallAsleep(List<NodeId> peers, long untilNanos, long slowestNanos) {
    roundTripNanos = Math.clamp(slowestNanos, 0, ROUND_TRIP_MAX_NANOS);
    partners.clear();
    partners.addAll(peers);
    answered.clear();
    sleepUntilNanos = untilNanos;
    extensions = 0;
    statusChanged = true;
    statusNanos = stepNanos;
    asleep = true;
    transport.setAwake(false);
  }

  private void wake(long nowNanos) {
    if (asleep) {
      resumeTimers(nowNanos);
    }
    activityNanos = nowNanos;
    answered.clear();
    recovering.clear();

    if (!partners.isEmpty()) {
      sendToPartners(new SleepMessage.Wake());
      partners.clear();
    }
  }

  private void resumeTimers(long nowNanos) {
    reportLivePeers(nowNanos + roundTripNanos);
    overdue.clear();
    failoverPending = false;
    asleep = false;
    transport.setAwake(true);
    wakeUpPending = false;
    callerWaiting = false;
    peerReturned = false;
    postponements = 0;
  }

  private void reportLivePeers(long atNanos) {
    statusChanged = true;
    core.onPeerAlive(self, atNanos);
    for (NodeId partner : partners) {
      if (isAlive(partner)) {
        core.onPeerAlive(partner, atNanos);
        throttle.onContact(partner, atNanos);
      }
    }
  }

  private void sendToPartners(SleepMessage message) {
    for (NodeId partner : partners) {
      transport.send(partner, List.of(message));
    }
  }

  private boolean isAlive(NodeId peer) {
    return partners.contains(peer) && !overdue.contains(peer) && !recovering.contains(peer);
  }

  private boolean isRecovering() {
    return dispatcher.role().role() == Role.RECOVERING;
  }

  private boolean isLeader() {
    return dispatcher.role().role() == Role.LEADER;
  }

  /** Returns the time at which {@link #beginTurn} ends the sleep. */
  long wakeUpNanos() {
    return !asleep ? NEVER : wakeUpPending ? reservedNanos : sleepUntilNanos;
  }

  /** Returns true if the status must be published now, because no turn may follow soon. */
  boolean takeStatusChanged() {
    boolean changed = statusChanged && asleep;
    statusChanged = false;
    return changed;
  }

  @Override
  public long deadlineNanos() {
    if (!asleep) {
      return throttle.delay(
          core.deadlineNanos(), dispatcher.role(), peer -> core.roundTripNanos(peer) > 0);
    }
    return wakeUpPending ? NEVER : core.idleDeadlineNanos();
  }

  @Override
  public void restore(DurableState state, Now now, Effects out) {
    activityNanos = now.monotonicNanos();
    transport.setAwake(true);
    core.restore(state, now, out);
  }
}
