// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.replica;

import io.quorate.api.NodeId;
import io.quorate.core.greeting.Greeting;
import io.quorate.core.greeting.Handshake;
import io.quorate.core.group.StateMachineInfo;
import io.quorate.core.group.peers.Membership;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.apply.ResultVerifier;
import io.quorate.core.runtime.loop.StateMachineVersionManager;
import io.quorate.core.runtime.shared.ReplicaEventQueue;
import io.quorate.core.sleep.PeerSignal;
import io.quorate.core.time.ClockReading;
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
  private final ClockExchange clocks;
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
      ClockExchange clocks,
      Consumer<PeerSignal> sleep,
      Runnable onHandshake,
      Runnable onPeerChange) {
    this.self = seat.self();
    members.setAddress(seat.address());
    this.members = members;
    this.versions = versions;
    this.verifier = verifier;
    this.queue = queue;
    this.clocks = clocks;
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
      clocks.receive(from, reading);
    } else {
      queue.receive(new Event.Received(from, message));
    }
  }

  @Override
  public void flush() {
    queue.wakeHere();
  }

  @Override
  public Handshake handshake(NodeId to) {
    Handshake own = members.handshake(to);
    var stateMachine = new StateMachineInfo(versions.version(), verifier.isEnabled());
    return new Handshake(own.greeting().with(stateMachine), clocks.prependReading(own.extension()));
  }

  @Override
  public @Nullable String admit(
      NodeId from, Handshake handshake, boolean dialed, boolean compatible) {
    Greeting theirs = handshake.greeting();
    long receivedNanos = clocks.clock().monotonicNanos(); // Admission may wait for the disk.
    String rejectionReason =
        members.admit(from, ClockExchange.withoutReading(handshake), dialed, compatible);
    onHandshake.run();
    if (!compatible && rejectionReason == null) {
      sawIncompatiblePeer = true;
      onPeerChange.run();
    }
    // Ignore connections from this replica to itself. They occur if an S3 replica restarts while
    // the store still names it as the leader.
    if (compatible && rejectionReason == null && !from.equals(self)) {
      clocks.receive(from, handshake, receivedNanos);
      connected.put(from, true);
      sleep.accept(new PeerSignal.Connected(from));
      versions.peers().onConnected(from, theirs.stateMachine().version());
      verifier.onConnected(from, theirs.stateMachine().verifiesResults());
      if (versions.canUpgrade()) {
        queue.wake();
      }
    }
    return rejectionReason;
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
  public void parted(NodeId from) {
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
