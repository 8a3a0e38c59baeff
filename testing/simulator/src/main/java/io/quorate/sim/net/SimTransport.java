// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.net;

import io.quorate.api.NodeId;
import io.quorate.core.balance.LeaderBalanceMessage;
import io.quorate.core.greeting.Handshake;
import io.quorate.core.group.Member;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.MessageCodec.MalformedMessage;
import io.quorate.core.port.MessageCodec.WireMessage;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.core.sleep.SleepMessage;
import io.quorate.core.verify.VerificationMessage;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.CrashSwitch;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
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

  /**
   * The time after which a replica notices that a peer has stopped without closing its connection.
   */
  private static final long KEEP_ALIVE_NANOS = 2_000_000_000L;

  private final World world;
  private final SimNetwork network;
  private final NodeId self;
  private final MessageCodec codec;
  private final CrashSwitch crash;
  private final Watcher watcher;
  private @Nullable Listener listener;
  private final Set<SimTransport> connected = new HashSet<>();
  private @Nullable Set<NodeId> knownPeers;

  /** The members that this replica dials, or null if it has not reported any yet. */
  private @Nullable List<NodeId> dialed;

  private boolean closed;
  private long closedAtNanos;

  /**
   * The transport that each peer used in its last handshake. An entry is removed when the
   * connection is reported as broken.
   */
  private final Map<NodeId, SimTransport> lastHandshakes = new TreeMap<>();

  private String agreement = "";

  /** The connections that process heartbeats cover. */
  private final Map<NodeId, SimTransport> monitored = new TreeMap<>();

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
  }

  /**
   * Sets the peers whose addresses this replica knows until its next membership update. By default,
   * it knows all peers.
   */
  public void knowsOnly(List<NodeId> members) {
    knownPeers = Set.copyOf(members);
  }

  /**
   * Sets the string that identifies this replica's backend and generation. Connections from peers
   * with a different string are rejected.
   */
  public void requireAgreement(String required) {
    agreement = required;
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
    this.listener = listener;
  }

  @Override
  public void send(NodeId to, List<ProtocolMessage> messages) {
    if (closed || messages.isEmpty()) {
      return;
    }
    // Send verification messages without tracing them. They are never batched, so it is enough to
    // check the first message.
    if (messages.getFirst() instanceof VerificationMessage message) {
      network.sendUntraced(
          self,
          to,
          new SimNetwork.Frame(
              List.of(codec.encode(message)), List.of(message.name()), List.of(message), this));
      return;
    }
    crash.call("send to " + to);
    boolean congested = network.isCongested(self, to);
    List<ProtocolMessage> ahead =
        congested ? messages.stream().filter(ProtocolMessage::mayOvertake).toList() : List.of();
    send(to, ahead, true);
    send(
        to, congested ? messages.stream().filter(m -> !m.mayOvertake()).toList() : messages, false);
  }

  private void send(NodeId to, List<ProtocolMessage> messages, boolean ahead) {
    if (messages.isEmpty()) {
      return;
    }
    List<WireMessage> wire = new ArrayList<>(messages.size());
    List<String> names = new ArrayList<>(messages.size());
    List<Object> shown = new ArrayList<>(messages.size());
    for (ProtocolMessage message : messages) {
      // Skip the runtime's messages, because invariants expect only the messages of their
      // own protocol.
      if (!(message instanceof LeaderBalanceMessage || message instanceof SleepMessage)) {
        watcher.onLeave(to, message);
      }
      wire.add(codec.encode(message));
      names.add(message.name());
      shown.add(message);
    }
    network.send(self, to, new SimNetwork.Frame(wire, names, shown, this), ahead);
  }

  @Override
  public void members(List<Member> members) {
    connected.removeIf(other -> members.stream().noneMatch(m -> m.node().equals(other.self)));
    dialed = members.stream().map(Member::node).toList();
    if (knownPeers != null) {
      knowsOnly(dialed);
    }
  }

  /** Hands an arriving frame to the replica. */
  public void deliver(NodeId from, SimNetwork.Frame frame) {
    Listener to = listener;
    if (closed
        || to == null
        || !isConnected(frame.sender())
        || !handshakeWith(from, frame.sender(), to)) {
      return;
    }
    for (int i = 0; i < frame.messages().size(); i++) {
      ProtocolMessage message;
      try {
        message = codec.decode(frame.messages().get(i));
      } catch (MalformedMessage e) {
        world.fail(
            "the codec failed to decode a "
                + frame.names().get(i)
                + " message that it had encoded: "
                + e.getMessage());
        return;
      }
      if (!(message instanceof VerificationMessage)) {
        world.tell(TraceKind.DELIVER, self.value(), from.value(), message, i);
      }
      to.onMessage(from, message);
    }
    to.flush();
  }

  /**
   * Performs the handshake without waiting for a first message.
   *
   * @return true if the replicas are now connected
   */
  public boolean connect(NodeId peer, @Nullable SimTransport other) {
    Listener own = listener;
    if (other != null && !agreement.equals(other.agreement)) {
      // The replicas run different backends. If they were connected before the switch, notify the
      // peer that the connection is closed.
      if (other.lastHandshakes.remove(self) != null) {
        other.breakConnection(self);
      }
      if (own != null && other.listener != null && !closed && !other.closed) {
        String unused = exchange(own, other, other.listener, false);
      }
      return false;
    }
    if (other != null && !other.connected.contains(this)) {
      connected.remove(other); // The peer has disconnected.
    }
    if (other == null || own == null || !handshakeWith(peer, other, own)) {
      return false;
    }
    other.connected.add(this);
    return true;
  }

  /**
   * Performs the handshake before the first message from a sender is delivered. If the sender has
   * already shut down, only the receiver validates the handshake. Returns false if the connection
   * is refused.
   */
  private boolean handshakeWith(NodeId from, @Nullable SimTransport sender, Listener own) {
    if (sender == null || connected.contains(sender)) {
      return true;
    }
    Listener other = sender.listener;
    if (other == null || !agreement.equals(sender.agreement)) {
      return false;
    }
    lastHandshakes.put(from, sender);
    sender.lastHandshakes.put(self, this);
    String refused = exchange(own, sender, other, true);
    if (refused != null) {
      world.coverage().hit("net.refused a replica");
      world.tell(TraceKind.DROP, self.value(), from.value(), refused, 0);
      return false;
    }
    connected.add(sender);
    return true;
  }

  private @Nullable String exchange(
      Listener own, SimTransport peer, Listener other, boolean compatible) {
    Handshake peerHandshake = other.handshake(self);
    Handshake ownHandshake = own.handshake(peer.self);
    String refused = own.admit(peer.self, peerHandshake, dials(peer.self), compatible);
    String refusedThere =
        peer.closed ? null : other.admit(self, ownHandshake, peer.dials(self), compatible);
    return refused == null ? refusedThere : refused;
  }

  private boolean dials(NodeId peer) {
    return dialed == null || dialed.contains(peer);
  }

  /** Reports the connections to stopped peers as broken once their keep-alive has expired. */
  public void expireConnections() {
    for (SimTransport peer : List.copyOf(lastHandshakes.values())) {
      if (peer.closed && world.now() - peer.closedAtNanos >= KEEP_ALIVE_NANOS) {
        lastHandshakes.remove(peer.self);
        breakConnection(peer.self);
      }
    }
  }

  /** Reports a broken connection to a peer, which may still be running. */
  public void breakConnection(NodeId peer) {
    monitored.remove(peer);
    Listener own = listener;
    if (!closed && own != null) {
      own.lost(peer);
      own.flush();
      own.parted(peer);
    }
  }

  @Override
  public void close() {
    closed = true;
    closedAtNanos = world.now();
  }

  /** Makes this transport use the heartbeats of a process. Without one, its group never sleeps. */
  public void runIn(SimProcess host) {
    process = host;
  }

  /** Returns true if the monitored connection to a peer ends at a replica that has stopped. */
  public boolean hasStopped(NodeId peer) {
    SimTransport other = monitored.get(peer);
    return other != null && other.closed;
  }

  /** Opens a monitored connection, unless there is one. */
  public void monitor(NodeId peer, SimTransport other) {
    if (!monitored.containsKey(peer) && !other.closed && dials(peer)) {
      connected.remove(other);
      if (connect(peer, other)) {
        monitored.put(peer, other);
      }
    }
  }

  /** Passes a report about a peer's process to the replica, if the two are connected. */
  public void report(NodeId peer, Consumer<Listener> report) {
    if (!closed && listener != null && monitored.containsKey(peer)) {
      report.accept(listener);
    }
  }

  @Override
  public boolean isMonitored(NodeId peer) {
    return process != null
        && (peer.equals(self)
            || (monitored.containsKey(peer) && !process.detector(peer).isOverdue()));
  }

  @Override
  public long reserveWakeUpNanos() {
    return process == null ? 0 : process.reserveWakeUpNanos();
  }

  @Override
  public boolean isOverloaded() {
    return congestionNanos() > 0;
  }

  @Override
  public long congestionNanos() {
    return process == null ? 0 : process.congestionNanos();
  }
}
