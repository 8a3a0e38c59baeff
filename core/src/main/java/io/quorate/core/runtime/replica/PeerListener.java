// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.NodeId;
import io.quorate.core.identity.Membership;
import io.quorate.core.log.ByteReader;
import io.quorate.core.log.ByteWriter;
import io.quorate.core.port.Clock;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.apply.ResultVerifier;
import io.quorate.core.runtime.shared.ReplicaEventQueue;
import io.quorate.core.runtime.shared.StateMachineVersionManager;
import io.quorate.core.sleep.PeerSignal;
import io.quorate.core.time.ClockReading;
import io.quorate.core.time.ConsensusClock;
import io.quorate.core.verify.VerificationMessage;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Handles the handshakes and messages of peers, on the transport's threads. */
final class PeerListener implements Transport.Listener {
  private final NodeId self;
  private final Membership members;
  private final StateMachineVersionManager versions;
  private final ResultVerifier verifier;
  private final ReplicaEventQueue queue;
  private final ConsensusClock time;
  private final Clock clock;
  private final Consumer<PeerSignal> sleep;
  private final Runnable onHandshake;
  private final Runnable onPeerChange;
  private final Map<NodeId, Boolean> connected = new ConcurrentHashMap<>();
  private volatile boolean sawIncompatiblePeer;

  PeerListener(
      Seat seat,
      Membership members,
      StateMachineVersionManager versions,
      ResultVerifier verifier,
      ReplicaEventQueue queue,
      ConsensusClock time,
      Clock clock,
      Consumer<PeerSignal> sleep,
      Runnable onHandshake,
      Runnable onPeerChange) {
    this.self = seat.self();

    this.members = members;
    this.versions = versions;
    this.verifier = verifier;
    this.queue = queue;
    this.time = time;
    this.clock = clock;
    this.sleep = sleep;
    this.onHandshake = onHandshake;
    this.onPeerChange = onPeerChange;
  }

  /** Returns true if the peer has completed a handshake and has not disconnected since. */
  boolean isConnected(NodeId peer) {
    return connected.containsKey(peer);
  }

  boolean hasSeenIncompatiblePeer() {
    return sawIncompatiblePeer;
  }

  boolean isAnyConnected() {
    return !connected.isEmpty();
  }

  @Override
  public void onMessage(NodeId from, ProtocolMessage message) {
    versions.peers().markConnected(from);
    members.setConnected(from, true);
    if (message instanceof VerificationMessage verification) {
      verifier.receive(from, verification);
    } else if (message instanceof ClockReading reading) {
      time.onReading(from, reading, clock.monotonicNanos());
    } else {
      queue.receive(new Event.Received(from, message));
    }
  }

  @Override
  public void flush() {
    queue.wakeHere();
  }

  /** With the clock reading, a candidate knows the clock of every replica that votes for it. */
  @Override
  public byte[] handshake(NodeId to) {
    ClockReading own = time.readingForPeer(clock.now(), false);
    var out = new ByteWriter().putLong(own.wallNanos()).putLong(own.consensusNanos());
    out.putInt(versions.version()).putFlag(verifier.isEnabled());
    return out.putBytes(members.handshake(to)).toBytes();
  }

  @Override
  public Transport.@Nullable Rejection admit(
      NodeId from, byte[] handshake, boolean dialed, boolean compatible) {
    long receivedNanos = clock.monotonicNanos(); // Admission may wait for the disk.
    Hello theirs;
    try {
      theirs = Hello.decode(handshake);
    } catch (IllegalArgumentException e) {
      return new Transport.Rejection(from + " sent an invalid handshake: " + e.getMessage(), false);
    }
    Transport.Rejection rejection = members.admit(from, theirs.membership, dialed, compatible);
    onHandshake.run();
    if (!compatible && rejection == null) {
      sawIncompatiblePeer = true;
      onPeerChange.run();
    }
    // Ignore connections from this replica to itself. They occur if an S3 replica restarts while
    // the store still names it as the leader.
    if (compatible && rejection == null && !from.equals(self)) {
      time.onReading(from, theirs.reading, receivedNanos);
      connected.put(from, true);
      sleep.accept(new PeerSignal.Connected(from));
      versions.peers().onConnected(from, theirs.version);
      verifier.onConnected(from, theirs.verifiesResults);
      if (versions.canUpgrade()) {
        queue.wake();
      }
    }
    return rejection;
  }

  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  private record Hello(
      ClockReading reading, int version, boolean verifiesResults, byte[] membership) {
    static Hello decode(byte[] bytes) {
      var in = ByteReader.of(bytes, "the handshake");
      return new Hello(
          new ClockReading(in.getLong(), in.getLong(), false),
          in.getInt(),
          in.getFlag(),
          in.getBytes());
    }
  }

  @Override
  public void lost(NodeId from) {
    if (!from.equals(self)) {
      versions.peers().onDisconnected(from);
    }
    verifier.onDisconnected(from);
    queue.receive(new Event.Disconnected(from));
    connected.remove(from);
    members.setConnected(from, false);
    onPeerChange.run();
  }

  @Override
  public void disconnected(NodeId from) {
    members.onDisconnect(from);
  }

  @Override
  public void overdue(NodeId from, long silentNanos) {
    sleep.accept(new PeerSignal.Overdue(from, silentNanos));
  }

  @Override
  public void resumed(NodeId from) {
    sleep.accept(new PeerSignal.Resumed(from));
  }
}
