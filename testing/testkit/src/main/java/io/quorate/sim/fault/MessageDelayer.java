// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.RoleChange;
import io.quorate.sim.fault.DelayedMessage.ReleaseCondition;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.net.SimNetwork.Frame;
import io.quorate.sim.oracle.RoleChangeEvent;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Delays messages until specific protocol events occur. A random delay would rarely deliver a
 * message in the short interval between two steps of a replica, whereas waiting for the first step
 * always does.
 *
 * <p>A delayed message blocks its connection, as in the real transport. Later frames of the same
 * sender process wait behind the held one, and all are lost if the receiver restarts. A restarted
 * sender opens a new connection, whose frames can overtake those on the old one.
 */
final class MessageDelayer implements World.Listener {
  private final World world;
  private final SimNetwork network;
  private final Consumer<DelayedMessage> onProgress;
  private final List<DelayedMessage> holds = new ArrayList<>();

  /**
   * Creates an instance with no delayed messages.
   *
   * @param onProgress called between simulator events when a delayed message starts waiting for its
   *     next event, and when it is released
   */
  MessageDelayer(World world, SimNetwork network, Consumer<DelayedMessage> onProgress) {
    this.world = world;
    this.network = network;
    this.onProgress = onProgress;
  }

  /**
   * Starts holding a message. The timeout is needed because the release events may depend on that
   * message being delivered.
   */
  void add(DelayedMessage hold, long timeoutNanos) {
    holds.add(hold);
    world.after(timeoutNanos, () -> release(hold));
    List<String> events = hold.awaited.stream().map(ReleaseCondition::toString).toList();
    trace("holds " + hold + " until " + String.join(", then ", events));
    world.after(0, () -> proceed(hold));
  }

  /** Queues a frame if its connection is stalled, and returns true in that case. */
  boolean enqueueIfBlocked(NodeId from, NodeId to, Frame frame) {
    for (DelayedMessage hold : holds) {
      if (hold.blocks(from, to, frame)) {
        hold.frames.add(frame);
        return true;
      }
    }
    return false;
  }

  /** Called when the current simulator event delivers an election message. */
  void onElectionMessage(NodeId to) {
    onCondition(ReleaseCondition.RECEIVER_RECEIVES, to.value());
  }

  void releaseAll() {
    List.copyOf(holds).forEach(this::release);
  }

  private void proceed(DelayedMessage hold) {
    if (hold.awaited.isEmpty()) {
      release(hold);
    } else if (holds.contains(hold)) {
      onProgress.accept(hold);
    }
  }

  private void release(DelayedMessage hold) {
    if (holds.remove(hold)) {
      trace("releases " + hold);
      hold.frames.forEach(frame -> network.deliver(hold.from, hold.to, frame));
      end(hold);
    }
  }

  private void end(DelayedMessage hold) {
    hold.awaited.clear();
    world.after(0, () -> onProgress.accept(hold));
  }

  @Override
  public void onTrace(TraceKind kind, String at, Object what) {
    if (holds.isEmpty()) {
      return;
    }
    if (kind == TraceKind.SEND) {
      onCondition(ReleaseCondition.RECEIVER_SENDS, at);
    } else if (kind == TraceKind.LIFE && what.toString().startsWith("starts")) {
      List<DelayedMessage> lost =
          holds.stream().filter(hold -> hold.to.value().equals(at)).toList();
      holds.removeAll(lost);
      lost.forEach(this::end);
    } else if (what instanceof RoleChangeEvent event) {
      onRole(at, event.change());
    }
  }

  private void onRole(String at, RoleChange change) {
    if (change.role() == Role.LEADER) {
      onCondition(ReleaseCondition.NEW_LEADER, at);
    } else if (change.role() == Role.CANDIDATE) {
      onCondition(ReleaseCondition.RECEIVER_CAMPAIGNS, at);
    } else if (change.role() == Role.FOLLOWER && change.leader() != null) {
      onCondition(ReleaseCondition.RECEIVER_FOLLOWS, at);
      onCondition(ReleaseCondition.SENDER_RECOVERS, at);
    }
  }

  private void onCondition(ReleaseCondition event, String at) {
    for (DelayedMessage hold : holds) {
      if (hold.awaits(event, at)) {
        hold.awaited.removeFirst();
        world.coverage().hit("storm.held until " + event);
        // Continue in a new simulator event, because a replica may still be handling the current
        // one.
        world.after(0, () -> proceed(hold));
      }
    }
  }

  private void trace(String text) {
    world.traceFault("election storm " + text);
  }
}
