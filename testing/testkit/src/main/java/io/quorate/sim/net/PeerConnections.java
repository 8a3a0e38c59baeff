// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.net;

import io.quorate.api.NodeId;
import io.quorate.core.group.Member;
import io.quorate.core.port.Transport;
import io.quorate.core.port.Transport.Listener;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.SimulatedCrash;
import io.quorate.sim.world.World;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The connections of one {@link SimTransport} to its peers. */
public final class PeerConnections {
  /**
   * The time after which a replica notices that a peer has stopped without closing its connection.
   */
  private static final long KEEP_ALIVE_NANOS = 2_000_000_000L;

  private final World world;
  private final SimNetwork network;
  private final NodeId self;
  private final long createdAtNanos;
  private PeerRoutes routes;
  private @Nullable Listener listener;
  private String agreement = "";
  private long closedAtNanos = -1;
  private final Map<NodeId, String> lastProblems = new TreeMap<>();

  /** The members that the replica has reported, or null if it has not reported any yet. */
  private @Nullable List<NodeId> members;

  /** The processes whose frames are delivered. */
  private final Set<PeerConnections> admitted = new HashSet<>();

  /** The process that connected last under each name. */
  private final Map<NodeId, PeerConnections> latest = new TreeMap<>();

  /** The connections that process heartbeats cover. */
  private final Map<NodeId, PeerConnections> monitored = new TreeMap<>();

  /** The trace message for a new exclusive connection between two machines. */
  public record Connected(NodeId dialer, NodeId acceptor) {}

  PeerConnections(World world, SimNetwork network, NodeId self) {
    this.world = world;
    this.network = network;
    this.self = self;
    createdAtNanos = world.now();
    routes = () -> self;
  }

  /** Sets how peers are found. By default, each machine has the name of its replica. */
  public void useRoutes(PeerRoutes other) {
    routes = other;
  }

  /** Returns the machine that receives the frames for a peer, or null if they are dropped. */
  public @Nullable NodeId destinationOf(NodeId peer) {
    if (!routes.isExclusive()) {
      return peer;
    }
    PeerConnections holder = latest.get(peer);
    return holder == null ? null : holder.machine();
  }

  /** Returns the name under which a machine is connected, or null if it is not. */
  public @Nullable NodeId peerOn(NodeId machine) {
    for (PeerConnections peer : latest.values()) {
      if (peer.machine().equals(machine)) {
        return peer.self;
      }
    }
    return routes.isExclusive() ? null : machine;
  }

  NodeId self() {
    return self;
  }

  NodeId machine() {
    return routes.machine();
  }

  void start(Listener replica) {
    listener = replica;
  }

  /** Returns true if a replica has started on this transport, even if it has stopped since. */
  public boolean wasStarted() {
    return listener != null;
  }

  Listener listener() {
    return Objects.requireNonNull(listener);
  }

  void close() {
    closedAtNanos = world.now();
  }

  boolean isClosed() {
    return closedAtNanos >= 0;
  }

  boolean isOpen() {
    return listener != null && !isClosed();
  }

  /** Sets the backend and generation that a peer must share in order to connect. */
  public void requireAgreement(String required) {
    agreement = required;
  }

  boolean agreesWith(PeerConnections other) {
    return agreement.equals(other.agreement);
  }

  /** Returns why the replica rejects a peer, or null. If it halts instead, it sends messages. */
  @Nullable String admit(NodeId peer, byte[] theirs, boolean dialed, boolean compatible) {
    try {
      Transport.Rejection rejection =
          listener().admit(peer, theirs, dialed && isMember(peer), compatible);
      return rejection == null ? null : rejection.reason();
    } catch (SimulatedCrash cut) {
      routes.onPowerCut(cut);
      return "the power failed";
    }
  }

  /** Returns true if the replica has asked for a connection to the peer. */
  public boolean isMember(NodeId peer) {
    return members == null || members.contains(peer);
  }

  /** Returns the process whose connection keeps others of its name from connecting, or null. */
  @Nullable PeerConnections holderOf(NodeId peer) {
    return routes.isExclusive() ? latest.get(peer) : null;
  }

  void onMembers(List<Member> changed) {
    List<NodeId> names = changed.stream().map(Member::node).toList();
    // A caller that is not listed yet keeps its connection until the members change.
    if (!routes.isExclusive() || !names.equals(members)) {
      admitted.removeIf(other -> !names.contains(other.self));
    }
    members = names;
    routes.onMembers(changed);
    if (routes.isExclusive()) {
      world.after(0, this::expire);
    }
  }

  /** Dials a peer unless it is connected, and reaches {@code other}. Returns true if connected. */
  public boolean connect(NodeId peer, PeerConnections other) {
    if (holderOf(peer) != null) {
      return true;
    }
    if (!agreesWith(other) && !routes.isExclusive() && other.latest.remove(self) != null) {
      other.breakConnection(self); // They were connected before a backend switch.
    }
    if (!isOpen() || !other.isOpen()) {
      return false;
    }
    if (peer.equals(other.self)) {
      if (admitted.contains(other) && other.admitted.contains(this)) {
        return true;
      }
      admitted.remove(other);
    }
    if (!dial(peer, other)) {
      return false;
    }
    admitted.add(other);
    other.admitted.add(this);
    return true;
  }

  /** Returns true if the frames of a sender are delivered, possibly after a handshake. */
  boolean accepts(PeerConnections sender) {
    if (!admitted.contains(sender)
        && !routes.isExclusive()
        && sender.listener != null
        && agreesWith(sender)) {
      // A process that had ended before this one started can have called it, but not replied to it.
      boolean dials =
          locates(sender)
              && (isMember(sender.self) || !sender.locates(this))
              && !(sender.isClosed() && sender.closedAtNanos < createdAtNanos);
      // Both ends dial until they are connected. A leader records a new member only in its own
      // call.
      boolean isDialed = !dials || (sender.isOpen() && sender.isMember(self));
      if ((dials && dial(sender.self, sender))
          || (isDialed && sender.locates(this) && sender.dial(self, this))) {
        admitted.add(sender);
      }
    }
    return admitted.contains(sender);
  }

  private boolean locates(PeerConnections other) {
    return other.machine().equals(routes.locate(other.self));
  }

  private boolean dial(NodeId expected, PeerConnections other) {
    SimHandshake.Result result = SimHandshake.run(this, expected, other);
    String problem = result.problem();
    if (problem == null) {
      latest.put(expected, other);
      other.latest.put(self, this);
      lastProblems.remove(expected);
      if (routes.isExclusive()) {
        world.trace(
            TraceKind.LIFE, machine().value(), new Connected(machine(), other.machine()), 0);
      }
      return true;
    }
    if (!problem.equals(lastProblems.put(expected, problem))) {
      world.coverage().hit("net.refused a replica");
      world.trace(TraceKind.DROP, machine().value(), other.machine().value(), problem, 0);
    }
    if (routes.isExclusive() && result.dialerEstablished()) {
      breakConnection(expected);
    }
    if (routes.isExclusive() && result.acceptorEstablished()) {
      other.breakConnection(self);
    }
    if (!routes.isExclusive()) {
      dropPredecessorOf(other);
      other.dropPredecessorOf(this);
    }
    return false;
  }

  /**
   * Ends the connection to a stopped process, which keeps a new directory from getting its name.
   */
  private void dropPredecessorOf(PeerConnections rejected) {
    PeerConnections earlier = latest.get(rejected.self);
    if (rejected.isOpen() && earlier != null && earlier.isClosed()) {
      admitted.remove(latest.remove(rejected.self));
      breakConnection(rejected.self);
    }
  }

  /** Reports the connections that have ended. */
  public void expire() {
    for (PeerConnections peer : List.copyOf(latest.values())) {
      if (hasEnded(peer)) {
        breakConnection(peer.self);
        latest.remove(peer.self);
      }
    }
  }

  private boolean hasEnded(PeerConnections peer) {
    if (!routes.isExclusive()) {
      return peer.isClosed() && world.now() - peer.closedAtNanos >= KEEP_ALIVE_NANOS;
    }
    return peer.isClosed()
        || !admitted.contains(peer)
        || !peer.admitted.contains(this)
        || network.isCut(machine().value(), peer.machine().value())
        || network.isCut(peer.machine().value(), machine().value());
  }

  /** Reports a broken connection to a peer, which may still be running. */
  public void breakConnection(NodeId peer) {
    monitored.remove(peer);
    if (routes.isExclusive()) {
      admitted.remove(latest.remove(peer));
    }
    if (isOpen()) {
      listener().lost(peer);
      listener().flush();
      listener().disconnected(peer);
    }
  }

  /** Lets process heartbeats cover the connection to a peer, which is opened if necessary. */
  public void monitor(NodeId peer, PeerConnections other) {
    if (!isOpen() || monitored.containsKey(peer) || other.isClosed() || !isMember(peer)) {
      return;
    }
    if (!routes.isExclusive()) {
      admitted.remove(other);
    }
    if (accepts(other)) {
      monitored.put(peer, other);
      if (!routes.isExclusive()) {
        other.admitted.add(this);
      }
    }
  }

  /** Returns the other end of the monitored connection to a peer, or null. */
  @Nullable PeerConnections monitored(NodeId peer) {
    return monitored.get(peer);
  }

  /** Returns true if the monitored connection to a peer ends at a replica that has stopped. */
  public boolean hasStopped(NodeId peer) {
    PeerConnections other = monitored.get(peer);
    return other != null && other.isClosed();
  }

  /** Passes a report about the process on a machine to the replica, if they are connected. */
  public void report(NodeId machine, BiConsumer<Listener, NodeId> report) {
    NodeId peer = peerOn(machine);
    if (peer != null && isOpen() && monitored.containsKey(peer)) {
      report.accept(listener(), peer);
    }
  }
}
