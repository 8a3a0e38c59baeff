// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.net;

import io.quorate.api.NodeId;
import io.quorate.core.balance.LeaderBalanceMessage;
import io.quorate.core.group.Member;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.protocol.ServingReport;
import io.quorate.core.quorum.IndirectPing;
import io.quorate.core.sleep.SleepMessage;
import io.quorate.core.time.ClockReading;
import io.quorate.core.verify.VerificationMessage;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The transport of one running replica. Every message is encoded and decoded by the production
 * codec.
 */
public final class SimTransport implements Transport {
  /** Observes outgoing messages. */
  public interface Watcher {
    /** Called when a message is sent. It may still be lost. */
    void onLeave(NodeId to, ProtocolMessage message);
  }

  private final World world;
  private final SimNetwork network;
  private final NodeId self;
  private final MessageCodec codec;
  private final CrashSwitch crash;
  private final Watcher watcher;
  private final PeerConnections connections;
  private @Nullable Set<NodeId> knownPeers;
  private @Nullable SimProcess process;

  /** Creates the transport for a newly started replica. */
  public SimTransport(
      World world,
      SimNetwork network,
      NodeId self,
      MessageCodec codec,
      CrashSwitch crash,
      Watcher watcher) {
    this.world = world;
    this.network = network;
    this.self = self;
    this.codec = codec;
    this.crash = crash;
    this.watcher = watcher;
    connections = new PeerConnections(world, network, self);
  }

  /** Returns the connections to the peers. */
  public PeerConnections connections() {
    return connections;
  }

  /**
   * Sets the peers whose addresses this replica knows until its next membership update. By default,
   * it knows all peers.
   */
  public void knowsOnly(List<NodeId> members) {
    knownPeers = Set.copyOf(members);
  }

  /** Returns true if at least one of the two replicas knows the other's address. */
  private boolean isConnected(@Nullable SimTransport sender) {
    return sender == null
        || knownPeers == null
        || sender.knownPeers == null
        || knownPeers.contains(sender.self)
        || sender.knownPeers.contains(self);
  }

  @Override
  public void start(Listener listener) {
    connections.start(listener);
  }

  @Override
  public void send(NodeId to, List<ProtocolMessage> messages) {
    NodeId machine = connections.destinationOf(to);
    if (connections.isClosed() || messages.isEmpty() || machine == null) {
      return;
    }
    // Send verification messages without tracing them. They are never batched, so it is enough to
    // check the first message.
    if (messages.getFirst() instanceof VerificationMessage message) {
      network.sendUntraced(
          connections.machine(),
          machine,
          new SimNetwork.Frame(
              List.of(codec.encode(message)),
              List.of(message.name()),
              List.of(message),
              null,
              this));
      return;
    }
    crash.call("send to " + to);
    boolean congested = network.isCongested(connections.machine(), machine);
    List<ProtocolMessage> ahead =
        congested ? messages.stream().filter(ProtocolMessage::mayOvertake).toList() : List.of();
    send(to, machine, ahead, true);
    send(
        to,
        machine,
        congested ? messages.stream().filter(m -> !m.mayOvertake()).toList() : messages,
        false);
  }

  private void send(NodeId to, NodeId machine, List<ProtocolMessage> messages, boolean ahead) {
    if (messages.isEmpty()) {
      return;
    }
    List<WireMessage> wire = new ArrayList<>(messages.size());
    List<String> names = new ArrayList<>(messages.size());
    List<Object> shown = new ArrayList<>(messages.size());
    WireMessage clock = null;
    for (ProtocolMessage message : messages) {
      if (message instanceof ClockReading) {
        clock = codec.encode(message);
        continue;
      }
      // Skip shared messages, because invariants expect only the messages of their
      // own protocol.
      if (!(message instanceof LeaderBalanceMessage
          || message instanceof ServingReport
          || message instanceof SleepMessage
          || message instanceof IndirectPing)) {
        watcher.onLeave(to, message);
      }
      wire.add(codec.encode(message));
      names.add(message.name());
      shown.add(message);
    }
    network.send(
        connections.machine(),
        machine,
        new SimNetwork.Frame(wire, names, shown, clock, this),
        ahead);
  }

  @Override
  public void members(List<Member> members) {
    connections.onMembers(members);
    if (knownPeers != null) {
      knowsOnly(members.stream().map(Member::node).toList());
    }
  }

  /** Hands an arriving frame to the replica. */
  public void deliver(NodeId from, SimNetwork.Frame frame) {
    SimTransport sender = frame.sender();
    if (!connections.isOpen()
        || !isConnected(sender)
        || (sender != null && !connections.accepts(sender.connections))) {
      return;
    }
    Listener to = connections.listener();
    NodeId name = sender == null ? from : sender.self;
    if (frame.clock() != null) {
      to.onMessage(name, decode(frame.clock(), "ClockReading"));
    }
    for (int i = 0; i < frame.messages().size(); i++) {
      ProtocolMessage message = decode(frame.messages().get(i), frame.names().get(i));
      if (!(message instanceof VerificationMessage)) {
        world.trace(TraceKind.DELIVER, connections.machine().value(), from.value(), message, i);
      }
      to.onMessage(name, message);
    }
    to.flush();
  }

  private ProtocolMessage decode(WireMessage wire, String name) {
    try {
      return codec.decode(wire);
    } catch (MalformedMessage e) {
      throw new IllegalStateException(
          "the codec failed to decode a "
              + name
              + " message that it had encoded: "
              + e.getMessage(),
          e);
    }
  }

  @Override
  public void close() {
    connections.close();
  }

  /** Makes this transport use the heartbeats of a process. Without one, its group never sleeps. */
  public void runIn(SimProcess host) {
    process = host;
  }

  @Override
  public boolean isMonitored(NodeId peer) {
    PeerConnections other = connections.monitored(peer);
    return process != null
        && (peer.equals(self) || (other != null && !process.detector(other.machine()).isOverdue()));
  }

  @Override
  public long reserveWakeUpNanos() {
    return process == null ? 0 : process.reserveWakeUpNanos();
  }

  @Override
  public boolean isOverloaded() {
    return process != null && process.isOverloaded();
  }

  @Override
  public long congestionNanos() {
    return process == null ? 0 : process.congestionNanos();
  }
}
