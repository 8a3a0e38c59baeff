// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.GatewayDirectory;
import io.quorate.core.client.LogClient;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.objectstore.BucketInvariant;
import io.quorate.sim.objectstore.SimBucket;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.oracle.ProtocolInvariant;
import io.quorate.sim.outside.Receiver;
import io.quorate.sim.world.SimRandom;
import io.quorate.sim.world.SimulatedCrash;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A group of replicas in a world: the machines, the network between them, and the oracle. */
public final class SimCluster {
  private static final GroupId GROUP = GroupId.of("sim");

  private final World world;
  private final ClusterOptions options;
  private final Backend backend;
  private final List<ProtocolInvariant> protocolInvariants;
  private final Function<NodeId, StateMachine> stateMachines;
  private final SimNetwork network;
  private final @Nullable SimBucket bucket;
  private final Oracle oracle;
  private final Deployments deployments;
  private final UnevenSettings settings = new UnevenSettings();
  private final List<NodeId> members = new ArrayList<>();
  private final TreeMap<NodeId, SimNode> nodes = new TreeMap<>();
  private final TreeSet<NodeId> expendable = new TreeSet<>();
  private Consumer<NodeId> heldUp = node -> {};
  private @Nullable Receiver receiver;
  private boolean changes;
  private long clockStepNanos;
  private final TreeMap<NodeId, SimDisk> disks = new TreeMap<>();

  /**
   * A group none of whose replicas runs yet.
   *
   * @param stateMachines makes the state machine of each incarnation of a replica
   */
  public SimCluster(
      World world,
      ClusterOptions options,
      SimBackend backend,
      Function<NodeId, StateMachine> stateMachines) {
    this.world = world;
    this.options = options;
    this.backend = backend.create().apply(world.random("backend"));
    this.protocolInvariants = backend.invariants().get();
    this.stateMachines = stateMachines;
    for (int i = 1; i <= options.nodes(); i++) {
      members.add(NodeId.of("n" + i));
      disks.put(NodeId.of("n" + i), new SimDisk());
    }
    network =
        new SimNetwork(
            world,
            (from, to) ->
                isMember(from) && isMember(to) ? options.peerLink() : options.clientLink());
    bucket = backend.traits().sharedStore() ? newBucket() : null;
    oracle = new Oracle(world, backend.traits(), disks);
    deployments = new Deployments(world, this::nodes);
    oracle.tellBy(protocolInvariants);
    disks.forEach((id, disk) -> nodes.put(id, new SimNode(this, id, disk, newClock(id.value()))));
  }

  private SimBucket newBucket() {
    SimBucket made = new SimBucket(world, options.store());
    for (ProtocolInvariant rule : protocolInvariants) {
      if (rule instanceof BucketInvariant watcher) {
        made.watch(watcher);
      }
    }
    return made;
  }

  private boolean isMember(String place) {
    return place.startsWith("n");
  }

  private SimClock newClock(String owner) {
    SimRandom random = world.random("clock/" + owner);
    long ppm = random.between(-options.clockPpmMax(), options.clockPpmMax());
    long offset = random.between(-options.clockOffsetMaxNanos(), options.clockOffsetMaxNanos());
    return new SimClock(world, random.between(1, 1L << 40), offset + clockStepNanos, ppm);
  }

  /** Sets the wall clocks of all machines forward, including those that join later. */
  public void stepClocks(long nanos) {
    clockStepNanos += nanos;
    nodes.values().forEach(node -> node.clock().step(nanos));
  }

  /** Starts all replicas, one after the other within a few milliseconds. */
  public void start() {
    SimRandom random = world.random("start");
    for (SimNode node : nodes.values()) {
      world.after(random.below(5_000_000), node::start);
    }
  }

  /** The world that it is in. */
  public World world() {
    return world;
  }

  /** What it was made of. */
  public ClusterOptions options() {
    return options;
  }

  /** Returns the settings that differ between replicas. */
  public UnevenSettings settings() {
    return settings;
  }

  /** Returns the versions of the state machine that are installed. */
  public Deployments deployments() {
    return deployments;
  }

  /** The links. */
  public SimNetwork network() {
    return network;
  }

  /** The object store that they share; null for protocols that have none. */
  public @Nullable SimBucket bucket() {
    return bucket;
  }

  /** Says who does what effects ask for; replicas that start from now on have handlers for them. */
  public void useReceiver(Receiver outside) {
    receiver = outside;
  }

  /** Who does what effects ask for; null in worlds without effects. */
  @Nullable Receiver receiver() {
    return receiver;
  }

  /** Who knows the one true log. */
  public Oracle oracle() {
    return oracle;
  }

  /** A name that no machine has had. */
  public NodeId nextName() {
    return NodeId.of("n" + (nodes.size() + 1));
  }

  /** Starts a new machine that waits to be taken into the group, unless there is one already. */
  public void join(NodeId id) {
    if (!nodes.containsKey(id)) {
      SimDisk disk = new SimDisk();
      disks.put(id, disk);
      SimNode node = new SimNode(this, id, disk, newClock(id.value()));
      nodes.put(id, node);
      node.start();
    }
  }

  /** Whether it founded the group; others are to join. */
  boolean isFounder(NodeId id) {
    return members.contains(id);
  }

  /** A machine that is there for one that was switched off; the same if it was not. */
  public String inPlaceOf(String name) {
    SimNode node = name.startsWith("n") ? nodes.get(NodeId.of(name)) : null;
    if (node == null || !node.isGone()) {
      return name;
    }
    List<SimNode> left = nodes.values().stream().filter(each -> !each.isGone()).toList();
    return left.get(Math.max(0, members.indexOf(node.id())) % left.size()).id().value();
  }

  /** Replicas whose disks were damaged for good, as far as they are still members. */
  public List<NodeId> expended() {
    return expendable.stream().filter(id -> !node(id).isGone()).toList();
  }

  /** Where clients may find the group; whoever was removed is no longer asked. */
  List<NodeId> present() {
    return nodes.size() == members.size()
        ? members
        : nodes.values().stream().filter(node -> !node.isGone()).map(SimNode::id).toList();
  }

  /** Names of all machines that there are or were. */
  public List<NodeId> machines() {
    return nodes.size() == members.size() ? members : List.copyOf(nodes.keySet());
  }

  /** Names of the members that founded the group. */
  public List<NodeId> members() {
    return members;
  }

  /** All machines in the order of their names. */
  public List<SimNode> nodes() {
    return new ArrayList<>(nodes.values());
  }

  /** The machine with this name. */
  public SimNode node(NodeId id) {
    SimNode node = nodes.get(id);
    if (node == null) {
      throw new IllegalArgumentException("no node " + id + " among " + members);
    }
    return node;
  }

  /** The leader of the highest epoch among the live; null if none of them leads. */
  public @Nullable SimNode leader() {
    SimNode found = null;
    long epoch = -1;
    for (SimNode node : nodes.values()) {
      ReplicaStatus status = node.status();
      if (status != null && node.isLeader() && status.epoch() > epoch) {
        found = node;
        epoch = status.epoch();
      }
    }
    return found;
  }

  /**
   * Marks a machine whose disk may be damaged for good; so many that a quorum of whole copies
   * remains.
   *
   * @return false if that would be one too many
   */
  public boolean expend(NodeId id) {
    if (expendable.contains(id)) {
      return true;
    }
    if (expendable.size() >= mayFail()) {
      return false;
    }
    for (SimNode node : nodes()) {
      for (long slot : node.disk().damaged()) {
        if (!mayDamage(id, slot)) {
          return false;
        }
      }
    }
    expendable.add(id);
    return true;
  }

  /**
   * Whether some copy of what may be committed at {@code slot} is left if that of {@code id} is
   * damaged: the entry is then damaged, or may be lost, on no more than a minority of disks.
   */
  public boolean mayDamage(NodeId id, long slot) {
    TreeSet<NodeId> without = new TreeSet<>(expendable);
    without.add(id);
    for (SimNode node : nodes()) {
      if (node.disk().isDamaged(slot)) {
        without.add(node.id());
      }
    }
    return without.size() <= mayFail();
  }

  /** Of a group that changes never more than of three. */
  private int mayFail() {
    int ofFounders = (members.size() - 1) / 2;
    return changes ? Math.min(1, ofFounders) : ofFounders;
  }

  /** Members will come and go. */
  public void expectChanges() {
    changes = true;
  }

  boolean expectsChanges() {
    return changes;
  }

  boolean isExpendable(NodeId id) {
    return expendable.contains(id);
  }

  /** A client of the group: the library that ships, over simulated connections. */
  public LogClient client(String name, ClientOptions clientOptions) {
    return client(name, clientOptions, List.of());
  }

  /**
   * Returns a client that, like a real one, does not know the machines that wait to be added.
   * Dozens of them can pile up, and a watch would wait at each in turn.
   */
  public LogClient clientOfMembers(String name, ClientOptions clientOptions) {
    return client(name, clientOptions, new SimConnections(this, name, this::admitted));
  }

  private List<NodeId> admitted() {
    List<NodeId> admitted = present().stream().filter(id -> !node(id).waitsToJoin()).toList();
    return admitted.isEmpty() ? present() : admitted;
  }

  /** A client that outlives groups: each call goes to the group that is current at that time. */
  public static LogClient clientOf(
      Supplier<SimCluster> current, String name, ClientOptions clientOptions) {
    return current.get().client(name, clientOptions, new CurrentGroup(current, name));
  }

  /** The same for a client that knows some of the replicas only; none: all. */
  public LogClient client(String name, ClientOptions clientOptions, List<NodeId> known) {
    return client(name, clientOptions, new SimConnections(this, name, known));
  }

  private LogClient client(String name, ClientOptions clientOptions, GatewayDirectory directory) {
    SimClock clock = newClock(name);
    VirtualHost host = new VirtualHost(world, clock, new ClientMachine(name));
    return LogClient.start(
        directory,
        clock,
        host,
        clientOptions.withCallbacks(ClientOptions.DIRECT), // there is only the event queue
        world.random("client/" + name));
  }

  /** Says who is to be told when the answers to a replica begin to be held up. */
  public void onHoldUp(Consumer<NodeId> told) {
    heldUp = told;
  }

  /** Tells that the answers to a replica are held up from now on. */
  public void holdUp(NodeId node) {
    heldUp.accept(node);
  }

  /** Ends all faults: the network is whole, everybody runs, disks work. */
  public void heal() {
    network.heal();
    SimBucket shared = bucket;
    if (shared != null) {
      shared.heal();
    }
    if (receiver != null) {
      receiver.heal();
    }
    for (SimNode node : nodes.values()) {
      node.disk().heal();
      node.resume();
      if (!node.isUp() && !node.isGone()) {
        node.start();
      }
    }
  }

  /** Time since which some replica owes an answer to a client; none: {@link Long#MAX_VALUE}. */
  public long oldestOpenCallNanos() {
    return nodes.values().stream().mapToLong(SimNode::oldestOpenCallNanos).min().orElse(0);
  }

  /** Returns the name of the group. */
  public GroupId group() {
    return GROUP;
  }

  /** Name of its protocol. */
  public String protocol() {
    return backend.name();
  }

  /** Returns the protocol as all replicas run it. */
  public Backend backend() {
    return backend;
  }

  List<ProtocolInvariant> protocolInvariants() {
    return protocolInvariants;
  }

  StateMachine newStateMachine(NodeId node) {
    return stateMachines.apply(node);
  }

  /** A crash armed by {@link SimNode#crashWithin} has happened: somebody must start it again. */
  void onCrashed(SimNode node) {
    world.after(
        50_000_000 + world.random("restart/" + world.now()).exponential(1_000_000_000),
        node::start);
  }

  private final class ClientMachine implements VirtualHost.Machine {
    private final String name;
    private final SimRandom random;

    ClientMachine(String name) {
      this.name = name;
      this.random = world.random("machine/" + name);
    }

    @Override
    public long delayNanos(String actor) {
      return 1_000 + random.exponential(options.turnMeanNanos());
    }

    @Override
    public long heldUntilNanos(String actor) {
      return 0;
    }

    @Override
    public boolean frozen(String actor) {
      return false;
    }

    @Override
    public void onPowerCut(SimulatedCrash crash) {
      throw crash;
    }

    @Override
    public void onFailure(String actor, Throwable failure) {
      world.fail("client " + name + " failed: " + failure);
    }
  }
}
