// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.net.SimNetwork.Frame;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Plays n2 and n3, so that a test controls every message that n1 receives, and sees its replies.
 */
final class ScriptedPeers {
  private static final NodeId SERVER = NodeId.of("n1");

  /** Enough for a write to disk, and less than any heartbeat interval or election timeout. */
  private static final Duration STEP = Duration.ofMillis(15);

  private static final int REPETITIONS = 300;

  private final DirectedRun run;
  private final SimNetwork network;
  private final MessageCodec codec;
  private final List<String> sent = new ArrayList<>();
  private boolean scripted = true;

  ScriptedPeers(DirectedRun run, SimNetwork network, MessageCodec codec) {
    this.run = run;
    this.network = network;
    this.codec = codec;
    network.intercept((from, to, frame) -> {
      if (from.equals(SERVER)) {
        frame.shown().forEach(message -> sent.add(to + " " + message));
      }
      return scripted;
    });
  }

  /** Lets the real n2 and n3 reply again. */
  void reconnect() {
    scripted = false;
  }

  /** Requests a vote for a candidate whose log is empty. */
  void requestVote(int from, long term) {
    deliver(from, 1, term, 0, 0);
  }

  void voteReply(int from, long term, boolean granted) {
    deliver(from, 2, term, granted ? 1 : 0);
  }

  void heartbeat(int from, long term) {
    deliver(from, 3, term, 0, 0, 0);
  }

  /** Sends a heartbeat that fails the consistency check of a short log. */
  void mismatch(int from, long term) {
    deliver(from, 3, term, 1_000, term, 0);
  }

  void rejectAppend(int from, long term) {
    deliver(from, 4, term, 0, 0);
  }

  /** Lets n1 start an election and win it, and returns the term. */
  long elect() {
    run.timeOut(1);
    long term = run.term(1);
    voteReply(2, term, true);
    expectState(Role.LEADER, term, Property.LIVENESS);
    return term;
  }

  /** Returns true if n1 has sent this since the last scripted message. "..." matches any text. */
  boolean hasSent(int to, String message) {
    String pattern = Pattern.quote("n" + to + " " + message).replace("...", "\\E.*\\Q");
    return sent.stream().anyMatch(each -> each.matches(pattern));
  }

  void expectSent(int to, String message, Property property) {
    if (!hasSent(to, message)) {
      List<String> last = sent.subList(Math.max(0, sent.size() - 4), sent.size());
      throw run.fail(property, "n1 did not send " + message + " to n" + to + ", but " + last);
    }
  }

  void expectState(Role role, long term, Property property) {
    if (run.role(1) != role || run.term(1) != term) {
      throw run.fail(
          property,
          "n1 is a %s in term %s, but should be a %s in term %s"
              .formatted(run.role(1), run.term(1), role, term));
    }
  }

  /** Repeats a message for several seconds, and returns true if n1 starts an election anyway. */
  boolean campaignsDuring(Runnable message) {
    message.run();
    run.allowElections(1);
    for (int i = 0; i < REPETITIONS; i++) {
      message.run();
      if (hasSent(2, "RequestVote[...]") || run.role(1) == Role.CANDIDATE) {
        return true;
      }
    }
    return false;
  }

  void expectElectionDuring(Runnable refused) {
    if (!campaignsDuring(refused)) {
      throw run.fail(
          Property.ELECTION_TIMER, "the requests that n1 refused kept it from timing out");
    }
  }

  /** Delivers a message, given as its type and fields in the wire format of the exercise. */
  private void deliver(int from, long... numbers) {
    byte[] head = new byte[numbers.length * Long.BYTES];
    ByteBuffer.wrap(head).asLongBuffer().put(numbers);
    WireMessage wire = new WireMessage(head, List.of());
    ProtocolMessage message;
    try {
      message = codec.decode(wire);
    } catch (MalformedMessage e) {
      throw new IllegalStateException("Message.java was changed. Restore it from a new exercise");
    }
    sent.clear();
    Frame frame = new Frame(List.of(wire), List.of(message.name()), List.of(message));
    network.deliver(NodeId.of("n" + from), SERVER, frame);
    run.pause(STEP);
  }
}
