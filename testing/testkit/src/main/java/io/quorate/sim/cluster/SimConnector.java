// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.client.ReplicaConnector;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.objectstore.SimBucket;
import java.sql.Connection;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The network of one client that connects by address. */
final class SimConnector implements ReplicaConnector {
  /** An address that leads to the running members in turn. */
  static final String LOAD_BALANCER = "balancer:1";

  private final Supplier<SimCluster> cluster;
  private final String endpoint;
  private final Consumer<Runnable> process;

  /** The hosts of all addresses that the client was given or sent. */
  private final Set<String> learned = new TreeSet<>();

  /** The hosts that the client was given, or null if it gets no help. */
  private @Nullable Set<String> configured;

  private int balanced;

  /**
   * Creates the connector of the given end of network links.
   *
   * @param process runs a callback in the client's process
   */
  SimConnector(Supplier<SimCluster> cluster, String endpoint, Consumer<Runnable> process) {
    this.cluster = cluster;
    this.endpoint = endpoint;
    this.process = process;
  }

  /**
   * Random faults can replace all members before a client hears of a new one, and no client could
   * find its group then. In that case only, the leader answers its next request for an identity, as
   * if an operator had pointed the host name at it.
   */
  SimConnector helpingIfStranded(Collection<String> addresses) {
    configured = addresses.stream().map(SimConnector::hostOf).collect(Collectors.toSet());
    return this;
  }

  SimCluster cluster() {
    return cluster.get();
  }

  @Override
  public Connection connect(String address, ExpectedHistory expected) {
    onLearned(address);
    return new AddressConnection(this, address, expected);
  }

  @Nullable SimNode resolve(String address) {
    if (!address.equals(LOAD_BALANCER)) {
      return cluster().addresses().nodeAt(address);
    }
    List<SimNode> running =
        cluster().isOperated()
            ? cluster().operator().members().stream().filter(SimNode::isUp).toList()
            : cluster().joinedNodes().stream().map(cluster()::node).filter(SimNode::isUp).toList();
    return running.isEmpty()
        ? cluster().nodes().getFirst()
        : running.get(balanced++ % running.size());
  }

  SimGateway open(SimNode node, ExpectedHistory expected) {
    return new SimConnections(cluster(), endpoint, List.of()).open(node, expected);
  }

  void deliver(Runnable callback) {
    process.accept(callback);
  }

  void onLearned(String address) {
    learned.add(hostOf(address));
  }

  private static String hostOf(String address) {
    return address.substring(0, Math.max(0, address.indexOf(':')));
  }

  /** Asks a machine for its identity. The request times out if there is no machine. */
  void identify(
      @Nullable SimNode found,
      ExpectedHistory expected,
      long timeoutNanos,
      Consumer<@Nullable Identity> callback) {
    CompletableFuture<@Nullable Identity> response = new CompletableFuture<>();
    var _ =
        response.thenAccept(identity -> {
          if (identity != null) {
            identity.members().values().forEach(this::onLearned);
            identity.announced().values().forEach(this::onLearned);
          }
          deliver(() -> callback.accept(identity));
        });
    cluster().world().after(timeoutNanos, () -> response.complete(null));
    SimNode node = isStranded(expected) ? cluster().leader() : found;
    if (node == null) {
      return;
    }
    SimNetwork network = cluster().network();
    String machine = node.machine().value();
    Consumer<@Nullable Identity> reply =
        identity -> network.carry(machine, endpoint, 128, () -> response.complete(identity));
    network.carry(
        endpoint,
        machine,
        32,
        () -> {
          if (!node.ask(
              replica ->
                  reply.accept(
                      new Identity(
                          node.id(),
                          replica.history(),
                          node.location().known(),
                          replica.announcedAddresses(),
                          replica.past())))) {
            reply.accept(null);
          }
        });
  }

  /** Returns true if the client has no address that it may use and that leads it to the leader. */
  private boolean isStranded(ExpectedHistory expected) {
    SimNode leader = cluster().leader();
    if (configured == null || leader == null || leader.isPaused()) {
      return false;
    }
    // A client must not use reported addresses before it knows its group.
    List<SimNode> known = nodesAt(expected.current().id().isKnown() ? learned : configured);
    // S3 replicas do not remember former addresses, so the client's error asks for the current
    // ones.
    boolean isOutdated =
        expected.doubt() != null
            && cluster().bucket() != null
            && 2 * known.size() <= configured.size();
    if (!isOutdated
        && known.stream().anyMatch(node -> node.equals(leader) || canReferTo(leader, node))) {
      return false;
    }
    cluster().world().coverage().hit("client.stranded");
    return true;
  }

  private List<SimNode> nodesAt(Set<String> hosts) {
    return cluster().nodes().stream()
        .filter(node -> hosts.contains(hostOf(node.location().address())))
        .toList();
  }

  /** Decides from the injected faults, because a bug could make a replica misjudge its health. */
  private boolean canReferTo(SimNode leader, SimNode member) {
    SimBucket bucket = cluster().bucket();
    boolean lostData =
        cluster().expended().contains(member.id()) && (member.isAside() || !member.isLive());
    return leader.canReach(member)
        && !lostData
        && !cluster().oracle().isRemoved(member.id())
        && !cluster().network().link(endpoint, member.machine().value()).isCut()
        && !member.disk().isFull()
        && member.disk().stalledUntilNanos() <= cluster().world().now()
        && (bucket == null || bucket.faults().isReachableFrom(member.machine()));
  }
}
