// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.core.client.ExpectedHistory;
import io.quorate.core.client.ReplicaConnector;
import io.quorate.core.group.GroupPast;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.objectstore.SimBucket;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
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

  /** The addresses that the client was given, or none if it gets no help. */
  private List<String> configured = List.of();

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
   * Random faults can move or replace so many members that the manual leaves a client to the
   * operator. Only then does the leader answer its next request for an identity, and on S3 confirm
   * the given addresses, as if the operator had corrected them.
   */
  SimConnector helpingIfStranded(Collection<String> addresses) {
    configured = List.copyOf(addresses);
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
    boolean helps = isStranded(expected);
    SimNode node = helps ? cluster().leader() : found;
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
                          helps && cluster().bucket() != null
                              ? new GroupPast(replica.past().ancestorsKnown(), configured)
                              : replica.past())))) {
            reply.accept(null);
          }
        });
  }

  /** Returns true if the client has no address that it may use and that leads it to the leader. */
  private boolean isStranded(ExpectedHistory expected) {
    SimNode leader = configured.isEmpty() ? null : cluster().leader();
    if (leader == null || leader.isPaused()) {
      return false;
    }
    boolean knowsGroup = expected.current().id().isKnown();
    for (SimNode node : cluster().nodes()) {
      if ((knowsGroup
              ? learned.contains(hostOf(node.location().address()))
              : canIdentifyGroup(node))
          && (node.equals(leader) || canReferTo(leader, node))) {
        return false;
      }
    }
    cluster().world().coverage().hit("client.stranded");
    return true;
  }

  /**
   * A client without a group id asks only at its configured addresses, and needs a majority of them
   * confirmed. An S3 replica remembers no former addresses beyond those in its file.
   */
  private boolean canIdentifyGroup(SimNode member) {
    Set<String> confirmed = new TreeSet<>(member.process().addresses().listed().values());
    cluster().nodes().forEach(node -> confirmed.add(node.location().address()));
    confirmed.retainAll(configured);
    return configured.contains(member.location().address())
        && (cluster().bucket() == null || 2 * confirmed.size() > configured.size());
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
