// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.net;

import io.quorate.api.NodeId;
import io.quorate.core.port.HandshakeSequence;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One end of a handshake between two simulated transports. No virtual time passes. */
final class SimHandshake implements HandshakeSequence.Acceptor<String> {
  private final PeerConnections own;
  private final PeerConnections other;
  private byte @Nullable [] reply;
  private @Nullable String problem;
  private boolean established;

  /**
   * The result of a handshake.
   *
   * @param problem why there is no connection, or null if both ends have established it
   */
  record Result(boolean dialerEstablished, boolean acceptorEstablished, @Nullable String problem) {}

  private SimHandshake(PeerConnections own, PeerConnections other) {
    this.own = own;
    this.other = other;
  }

  /** Runs the handshake of a dialer that looks for {@code expected} and reaches the acceptor. */
  static Result run(PeerConnections dialer, NodeId expected, PeerConnections acceptor) {
    String mismatch = dialer.agreesWith(acceptor) ? null : "the backends differ";
    var inbound = new SimHandshake(acceptor, dialer);
    var outbound = new SimHandshake(dialer, acceptor);
    boolean found = acceptor.self().equals(expected);
    if (found || !acceptor.self().equals(dialer.self())) {
      new HandshakeSequence(acceptor.self(), dialer.self())
          .onCall(inbound, dialer.listener().handshake(expected), mismatch);
    }
    if (!found) {
      outbound.reject("expected " + expected + " at this address");
    } else if (inbound.reply != null) {
      new HandshakeSequence(dialer.self(), expected).onReply(outbound, inbound.reply, mismatch);
    }
    return new Result(
        outbound.established,
        inbound.established,
        inbound.problem == null ? outbound.problem : inbound.problem);
  }

  @Override
  public void admit(
      byte[] theirs, boolean dialed, @Nullable String mismatch, Consumer<@Nullable String> then) {
    // A frame can outlive its sender, and then only the receiver checks.
    String refused =
        own.isClosed() ? null : own.admit(other.self(), theirs, dialed, mismatch == null);
    then.accept(refused == null ? mismatch : refused);
  }

  @Override
  public byte[] handshake() {
    return own.listener().handshake(other.self());
  }

  @Override
  public boolean isConnected() {
    return own.holderOf(other.self()) != null;
  }

  @Override
  public boolean isNameTaken() {
    return isConnected() && !other.equals(own.holderOf(other.self()));
  }

  @Override
  public String reason(String text) {
    return text;
  }

  @Override
  public void reply(byte[] ours) {
    reply = ours;
  }

  @Override
  public void reject(String reason) {
    problem = reason;
  }

  @Override
  public void close(String reason) {
    problem = reason;
  }

  @Override
  public void establish() {
    established = true;
  }
}
