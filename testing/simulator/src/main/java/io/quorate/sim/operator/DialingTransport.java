// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.port.MessageCodec;
import io.quorate.core.port.Transport;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A transport that dials addresses, and so may find another replica than it expects. The steps of a
 * handshake have the same order as in the gRPC transport, and the replicas decide its outcome.
 */
final class DialingTransport implements Transport {
  private static final long REDIAL_NANOS_MAX = 400 * DataCenter.MILLI;

  private final World world;
  private final Machine machine;
  private final ConfigFile file;
  private final String agreement;
  private final MessageCodec codec;
  private final SimRandom random;
  private final long latencyNanos;
  private final SortedMap<NodeId, String> addresses;
  private final Map<NodeId, DialingTransport> connected = new TreeMap<>();
  private final Map<NodeId, String> lastRejections = new TreeMap<>();
  private @Nullable Listener listener;

  DialingTransport(
      World world,
      Machine machine,
      SortedMap<NodeId, String> addresses,
      String agreement,
      MessageCodec codec,
      SimRandom random) {
    this.world = world;
    this.machine = machine;
    this.addresses = addresses;
    this.agreement = agreement;
    this.codec = codec;
    this.random = random;
    file = machine.file();
    latencyNanos = random.logBetween(100_000, 5 * DataCenter.MILLI);
  }

  @Override
  public void start(Listener replica) {
    listener = replica;
    world.after(latencyNanos, this::maintainConnections);
  }

  /** Returns true if this replica looks for the peer's name at its address, and can reach it. */
  boolean dials(Machine peer) {
    return listener != null && peer.equals(machine.reach(addresses.get(peer.name())));
  }

  /** Returns true if this replica has ever been connected to a member of this name. */
  boolean hasMet(NodeId name) {
    return listener != null && listener.greeting(name).receiver() != null;
  }

  List<NodeId> advertisedMembers() {
    return List.copyOf(addresses.keySet());
  }

  private void maintainConnections() {
    if (listener == null) {
      return;
    }
    for (DialingTransport peer : List.copyOf(connected.values())) {
      if (!isConnectedTo(peer)) {
        disconnect(peer);
      }
    }
    addresses.keySet().stream()
        .filter(name -> !connected.containsKey(name) && !name.equals(machine.name()))
        .forEach(name -> world.after(random.between(0, 4 * latencyNanos), () -> dial(name)));
    world.after(random.between(REDIAL_NANOS_MAX / 4, REDIAL_NANOS_MAX), this::maintainConnections);
  }

  private void dial(NodeId expected) {
    NodeId self = machine.name();
    Machine target = machine.reach(addresses.get(expected));
    DialingTransport peer = target == null ? null : target.process().transport();
    Listener own = listener;
    Listener other = peer == null ? null : peer.listener;
    if (own == null || peer == null || other == null || connected.containsKey(expected)) {
      return;
    }
    boolean compatible = agreement.equals(peer.agreement);
    boolean duplicate = compatible && peer.connected.containsKey(self);
    if (peer.machine.name().equals(self)
        || (duplicate && !other.handshake(self).contradicts(own.greeting(expected)))) {
      return;
    }
    String refusedThere =
        other.admit(self, own.handshake(expected), false, compatible && !duplicate);
    String refusedHere =
        peer.machine.name().equals(expected)
            ? own.admit(expected, other.handshake(self), true, compatible)
            : "expected " + expected + " at this address";
    if (compatible && !duplicate && refusedThere == null) {
      peer.connected.put(self, this);
    }
    if (compatible && refusedHere == null) {
      connected.put(expected, peer);
    }
    if (isConnectedTo(peer)) {
      machine.onPeerConnected(peer.machine);
      peer.machine.onPeerConnected(machine);
      lastRejections.remove(expected);
      return;
    }
    disconnect(peer);
    peer.disconnect(this);
    String reason =
        refusedThere != null
            ? refusedThere
            : Objects.requireNonNullElse(refusedHere, "the backends differ");
    if (!reason.equals(lastRejections.put(expected, reason))) {
      world.tell(TraceKind.DROP, machine.toString(), peer.machine.toString(), reason, 0);
    }
  }

  private boolean isConnectedTo(DialingTransport peer) {
    return peer.equals(connected.get(peer.machine.name()))
        && equals(peer.connected.get(machine.name()))
        && machine.isPartitioned() == peer.machine.isPartitioned();
  }

  private void disconnect(DialingTransport peer) {
    NodeId name = peer.machine.name();
    Listener own = listener;
    if (connected.values().remove(peer) && own != null) {
      own.lost(name);
      own.flush();
      own.parted(name);
    }
  }

  @Override
  public void send(NodeId to, List<ProtocolMessage> messages) {
    DialingTransport peer = connected.get(to);
    if (peer != null) {
      world.coverage().hit(OperatorRun.MESSAGES, messages.size());
      List<MessageCodec.WireMessage> encoded = messages.stream().map(codec::encode).toList();
      world.after(latencyNanos, () -> peer.receive(this, encoded));
    }
  }

  private void receive(DialingTransport sender, List<MessageCodec.WireMessage> messages) {
    Listener own = listener;
    if (own == null || !isConnectedTo(sender)) {
      world.coverage().hit(OperatorRun.LOST, messages.size());
      return;
    }
    try {
      for (MessageCodec.WireMessage message : messages) {
        own.onMessage(sender.machine.name(), codec.decode(message));
      }
    } catch (MessageCodec.MalformedMessage e) {
      world.fail(machine + " cannot decode a message: " + e.getMessage());
    }
    own.flush();
  }

  @Override
  public void members(List<Member> members) {
    Map<NodeId, String> before = new TreeMap<>(addresses);
    addresses.clear();
    for (Member member : members) {
      String address =
          member.address().isEmpty()
              ? file.members().getOrDefault(member.node(), before.get(member.node()))
              : member.address();
      if (address != null) {
        addresses.put(member.node(), address);
      }
    }
    if (!addresses.equals(before)) {
      connected.forEach((name, peer) -> {
        if (members.stream().noneMatch(member -> member.node().equals(name))) {
          world.after(0, () -> disconnect(peer));
        }
      });
    }
  }

  @Override
  public void close() {
    listener = null;
    connected.clear();
  }
}
