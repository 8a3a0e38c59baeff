// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.fault;

import io.quorate.api.NodeId;
import io.quorate.sim.net.SimNetwork.Frame;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;

/** A delayed frame, the frames queued behind it, and the events that release them. */
final class DelayedMessage {
  /** An event that a delayed message can wait for. */
  enum ReleaseCondition {
    RECEIVER_RECEIVES("the receiver gets another election message"),
    RECEIVER_SENDS("the receiver sends"),
    RECEIVER_CAMPAIGNS("the receiver campaigns"),
    RECEIVER_FOLLOWS("the receiver follows a leader"),
    SENDER_RECOVERS("the sender has restarted and follows a leader"),
    NEW_LEADER("a leader is elected");

    private final String text;

    ReleaseCondition(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  final NodeId from;
  final NodeId to;
  final ArrayDeque<Frame> frames = new ArrayDeque<>();

  /** The events that must still occur, in order, before the message is released. */
  final ArrayDeque<ReleaseCondition> awaited = new ArrayDeque<>();

  DelayedMessage(NodeId from, NodeId to, Frame frame, List<ReleaseCondition> events) {
    this.from = from;
    this.to = to;
    frames.add(frame);
    awaited.addAll(events);
  }

  /**
   * Returns true if the frame must wait behind this message, because it uses the same link and
   * comes from the same process.
   */
  boolean blocks(NodeId sender, NodeId receiver, Frame frame) {
    return from.equals(sender)
        && to.equals(receiver)
        && Objects.equals(frames.getFirst().sender(), frame.sender());
  }

  /** Returns true if the message is currently waiting for this event on this replica. */
  boolean awaits(ReleaseCondition event, String at) {
    NodeId subject = event == ReleaseCondition.SENDER_RECOVERS ? from : to;
    return awaited.peekFirst() == event
        && (event == ReleaseCondition.NEW_LEADER || subject.value().equals(at));
  }

  @Override
  public String toString() {
    return frames.getFirst().names().getFirst() + " from " + from + " to " + to;
  }
}
