// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.log.CorruptEntry;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.net.SimNetwork.Frame;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The steps of a scripted test. Election timers fire only when the script allows it, and steps wait
 * for conditions. The same situation therefore arises with any seed, timeouts and retry strategy.
 */
final class DirectedRun {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration SETTLE_TIME = Duration.ofMillis(500);

  private final GradedBackend backend;
  private final Scenario scenario;
  private final World world;
  private final SimNetwork network;
  private final List<SimNode> connected;
  private final Map<NodeId, Long> delivered = new HashMap<>();
  private long value;

  DirectedRun(GradedBackend backend, int nodes, long seed) {
    this.backend = backend;
    scenario = Scenario.of(backend.simulated()).nodes(nodes).seed(seed).capture().startCold();
    world = scenario.world();
    network = scenario.cluster().network();
    connected = new ArrayList<>(scenario.cluster().nodes());
    backend.allowElections(node -> false);
  }

  Optional<Failure> execute(Consumer<DirectedRun> script) {
    try {
      await(() -> connected.stream().allMatch(SimNode::isUp), "the servers did not start");
      script.accept(this);
    } catch (AssertionError e) {
      world.fail(String.valueOf(e.getMessage()).split("\n")[0]);
    }
    return Optional.ofNullable(world.failure())
        .map(message -> new Failure(message, world.trace().lines()));
  }

  long term(int server) {
    return status(scenario.node(server)).epoch();
  }

  boolean leads(int server) {
    return scenario.node(server).isLeader();
  }

  void inject(String fault) {
    scenario.happens(fault);
  }

  void settle() {
    scenario.run(SETTLE_TIME);
  }

  /** Cuts every link except those between the given servers. */
  void connectOnly(int... servers) {
    connected.clear();
    Arrays.stream(servers).mapToObj(scenario::node).forEach(connected::add);
    rewire();
  }

  void isolate(int server) {
    connected.remove(scenario.node(server));
    rewire();
  }

  private void rewire() {
    narrate("the network connects " + connected.stream().map(SimNode::id).toList());
    network.heal();
    for (SimNode from : scenario.cluster().nodes()) {
      for (SimNode to : scenario.cluster().nodes()) {
        if (!connected.contains(from) || !connected.contains(to)) {
          network.link(from.id().value(), to.id().value()).cut();
        }
      }
    }
  }

  /** Lets a server start one election. */
  void timeOut(int server) {
    long term = term(server);
    campaign(server, () -> term(server) > term, "did not start an election");
  }

  /** Lets a server start elections until it wins, which its log must permit. */
  void elect(int server) {
    campaign(server, () -> leads(server), "was the only candidate, but was not elected");
  }

  private void campaign(int server, BooleanSupplier done, String problem) {
    backend.allowElections(scenario.node(server).id()::equals);
    await(done, "n" + server + " " + problem);
    backend.allowElections(node -> false);
    settle();
  }

  /** Lets all timers run until the connected servers agree on a leader, and returns it. */
  int awaitLeader() {
    backend.allowElections(node -> true);
    await(() -> connected.stream().anyMatch(SimNode::isLeader), "no leader was elected");
    await(
        () -> agreedLeader().isPresent(),
        "the servers did not agree on the term, on one LEADER with FOLLOWERs, and on its name");
    return scenario.cluster().nodes().indexOf(agreedLeader().orElseThrow()) + 1;
  }

  private Optional<SimNode> agreedLeader() {
    return connected.stream()
        .filter(SimNode::isLeader)
        .filter(leader ->
            connected.stream().allMatch(node -> node.equals(leader) || follows(node, leader)))
        .findFirst();
  }

  private static boolean follows(SimNode node, SimNode leader) {
    ReplicaStatus status = status(node);
    return status.role() == Role.FOLLOWER
        && leader.id().equals(status.leader())
        && status.epoch() == status(leader).epoch();
  }

  /** Adds entries to a leader's log, unless it has stepped down for lack of a majority. */
  void propose(int leader, int entries) {
    SimNode node = scenario.node(leader);
    narrate(
        "a client sends " + (entries == 1 ? "a write" : entries + " writes") + " to n" + leader);
    for (int i = 0; i < entries; i++) {
      long last = node.disk().lastSlot();
      inject("write-to n" + leader + " by " + ++value);
      runUntil(() -> node.disk().lastSlot() > last || !node.isLeader());
    }
    settle();
  }

  /** Adds an entry, and waits until all connected servers have committed it. */
  void commit(int leader) {
    propose(leader, 1);
    long last = scenario.node(leader).disk().lastSlot();
    for (SimNode node : connected) {
      await(() -> node.commitSlot() >= last, node.id() + " did not commit index " + last);
    }
  }

  /** Gives a server time to get a log that is at least as long as that of another. */
  void awaitNewEntries(int server, int other) {
    runUntil(
        () -> scenario.node(server).disk().lastSlot() >= scenario.node(other).disk().lastSlot());
    settle();
  }

  void restart(int... servers) {
    long[] terms = Arrays.stream(servers).mapToLong(this::term).toArray();
    Arrays.stream(servers).mapToObj(scenario::node).forEach(scenario::crash);
    scenario.run(SETTLE_TIME); // Messages in flight must not remind a server of its term.
    for (int i = 0; i < servers.length; i++) {
      SimNode node = scenario.node(servers[i]);
      scenario.restart(node);
      await(() -> status(node).role() != Role.RECOVERING, node.id() + " did not start");
      if (status(node).epoch() < terms[i]) {
        throw new AssertionError(node.id() + " forgot its term " + terms[i] + " in a restart");
      }
    }
  }

  /** Records the messages on a link, and returns the step that delivers them late. */
  Runnable record(int sender, int receiver, boolean withhold) {
    NodeId source = scenario.node(sender).id();
    NodeId target = scenario.node(receiver).id();
    List<Frame> frames = new ArrayList<>();
    if (withhold) {
      narrate("messages from " + source + " to " + target + " are delayed");
    }
    network.intercept((from, to, frame) ->
        from.equals(source) && to.equals(target) && frames.add(frame) && withhold);
    return () -> {
      network.intercept(null);
      narrate("old messages from " + source + " reach " + target);
      for (Frame frame : frames) {
        network.deliver(source, target, frame);
        scenario.run(Duration.ofMillis(1));
      }
      settle();
    };
  }

  /**
   * Drops the requests that would give a server an entry of a later term. Those that leave a gap in
   * its log arrive, because the leader needs their rejection to find the right index.
   */
  void withholdEntriesAfterTerm(long term) {
    narrate("requests that would replicate an entry of a term after " + term + " are lost");
    network.intercept((from, to, frame) -> {
      SimNode receiver = scenario.cluster().node(to);
      for (int i = 0; i < frame.messages().size(); i++) {
        List<Entry> entries =
            frame.messages().get(i).attachments().stream().map(DirectedRun::decode).toList();
        if (entries.isEmpty()
            || entries.getLast().epoch() <= term
            || entries.getFirst().slot() > reach(receiver) + 1) {
          network.deliver(
              from,
              to,
              new Frame(
                  frame.messages().subList(i, i + 1),
                  frame.names().subList(i, i + 1),
                  frame.shown().subList(i, i + 1),
                  frame.sender()));
          if (!entries.isEmpty() && entries.getFirst().slot() <= reach(receiver) + 1) {
            delivered.merge(to, entries.getLast().slot(), Math::max);
          }
        }
      }
      return true;
    });
  }

  /** Returns a server's last index once it has handled the requests that were delivered to it. */
  private long reach(SimNode node) {
    return Math.max(node.disk().lastSlot(), delivered.getOrDefault(node.id(), 0L));
  }

  private static Entry decode(byte[] attachment) {
    try {
      return Entry.decode(attachment);
    } catch (CorruptEntry e) {
      throw new AssertionError("an attachment of a message is not a log entry", e);
    }
  }

  /** Ends all faults, and checks that the group serves a client and reaches one state. */
  void converge() {
    network.intercept(null);
    connectOnly(IntStream.rangeClosed(1, scenario.cluster().nodes().size()).toArray());
    awaitLeader();
    await(scenario.client(1).put(1, ++value)::succeeded, "a client's write did not complete");
    await(scenario.client(1).get(1)::succeeded, "a client's read did not complete");
    scenario.check();
  }

  void never(BooleanSupplier condition, String problem) {
    if (world.runUntil(condition, world.now() + Duration.ofSeconds(5).toNanos())) {
      throw new AssertionError(problem);
    }
  }

  private void await(BooleanSupplier condition, String problem) {
    if (!runUntil(condition)) {
      throw new AssertionError(problem + " within " + TIMEOUT.toSeconds() + " s");
    }
  }

  private boolean runUntil(BooleanSupplier condition) {
    return world.runUntil(condition, world.now() + TIMEOUT.toNanos());
  }

  private void narrate(String step) {
    world.tell(TraceKind.FAULT, "world", null, step, 0);
  }

  private static ReplicaStatus status(SimNode node) {
    return Objects.requireNonNull(node.status());
  }
}
