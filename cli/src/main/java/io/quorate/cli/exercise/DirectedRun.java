// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.exercise;

import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.net.SimNetwork;
import io.quorate.sim.net.SimNetwork.Frame;
import io.quorate.sim.scenario.Scenario;
import io.quorate.sim.trace.TraceKind;
import io.quorate.sim.trace.TraceLine;
import io.quorate.sim.world.Violation;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a scripted test. Election timers fire only when the script allows it, and steps wait
 * for conditions. The same situation therefore arises with any seed, timeouts and retry strategy.
 */
final class DirectedRun {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration SETTLE_TIME = Duration.ofMillis(500);
  private static final int ELECTIONS_PER_ATTEMPT = 3;

  private final GradedBackend backend;
  private final Scenario scenario;
  private final World world;
  private final SimNetwork network;
  private final List<SimNode> connected;
  private long value;
  private @Nullable Property violated;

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
      world.fail(Violation.Kind.NO_PROGRESS, String.valueOf(e.getMessage()).split("\n")[0]);
    }
    String message = world.failure();
    if (message == null) {
      return Optional.empty();
    }
    List<TraceLine> trace = world.trace().lines();
    return Optional.of(
        new Failure(violated != null ? violated : Property.violatedIn(trace), message, trace));
  }

  /** Runs an election twice. Only a difference between the runs is a failure. */
  static Optional<Failure> checkDeterminism(GradedBackend backend, long seed) {
    long first = hashOfElection(backend, seed);
    return first == hashOfElection(backend, seed)
        ? Optional.empty()
        : Optional.of(
            new Failure(Property.DETERMINISM, "the same seed gave different runs", List.of()));
  }

  private static long hashOfElection(GradedBackend backend, long seed) {
    DirectedRun run = new DirectedRun(backend, 3, seed);
    run.execute(DirectedRun::awaitLeader);
    return run.world.trace().hash();
  }

  long term(int server) {
    return status(scenario.node(server)).epoch();
  }

  Role role(int server) {
    return status(scenario.node(server)).role();
  }

  long lastIndex(int server) {
    return status(scenario.node(server)).lastSlot();
  }

  boolean leads(int server) {
    return scenario.node(server).isLeader();
  }

  boolean recognizes(int server, int leader) {
    return scenario.node(leader).id().equals(status(scenario.node(server)).leader());
  }

  void inject(String fault) {
    scenario.happens(fault);
  }

  void settle() {
    pause(SETTLE_TIME);
  }

  void pause(Duration time) {
    scenario.run(time);
  }

  void allowElections(int server) {
    backend.allowElections(scenario.node(server).id()::equals);
  }

  /** Hands the roles of n2 and n3 to the script. */
  ScriptedPeers scriptPeers() {
    narrate("from now on, the test sends the messages of n2 and n3");
    return new ScriptedPeers(this, network, backend.codec());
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
    tryToElect(server);
    if (!leads(server)) {
      campaign(server, () -> leads(server), "was the only candidate, but was not elected");
    }
  }

  /** Lets a server start enough elections to win, if the connected servers accept its log. */
  void tryToElect(int server) {
    attempt(server);
    // Under the rule of §6, a server that knows a leader votes only after its own timeout.
    List<SimNode> loyal =
        connected.stream()
            .filter(node -> status(node).role() == Role.FOLLOWER && status(node).leader() != null)
            .toList();
    if (!leads(server) && !loyal.isEmpty()) {
      int[] servers = connected.stream().mapToInt(this::number).toArray();
      connectOnly();
      loyal.forEach(node -> timeOut(number(node)));
      connectOnly(servers);
      attempt(server);
    }
  }

  private void attempt(int server) {
    long lastTerm =
        connected.stream().mapToLong(node -> status(node).epoch()).max().orElseThrow()
            + ELECTIONS_PER_ATTEMPT;
    campaign(
        server,
        () -> leads(server) || term(server) >= lastTerm,
        "did not win or start another election");
  }

  private int number(SimNode node) {
    return scenario.cluster().nodes().indexOf(node) + 1;
  }

  private void campaign(int server, BooleanSupplier done, String problem) {
    allowElections(server);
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
    return number(agreedLeader().orElseThrow());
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
        throw fail(
            Property.PERSISTENCE, node.id() + " forgot its term " + terms[i] + " in a restart");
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

  void withholdEntriesAfterTerm(long term) {
    narrate("requests that would replicate an entry of a term after " + term + " are lost");
    network.intercept(RequestFilters.withholdAfterTerm(scenario.cluster(), term));
  }

  void stripNextEntries(int server) {
    narrate("the next request that matches n" + server + "'s log arrives without its entries");
    network.intercept(RequestFilters.stripOnce(scenario.cluster(), scenario.node(server)));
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

  void never(BooleanSupplier condition, Property property, String problem) {
    if (world.runUntil(condition, world.now() + Duration.ofSeconds(5).toNanos())) {
      throw fail(property, problem);
    }
  }

  AssertionError fail(Property property, String problem) {
    if (world.failure() == null) {
      violated = property;
      world.fail(problem);
    }
    return new AssertionError(problem);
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
    world.trace(TraceKind.FAULT, "world", step, 0);
  }

  private static ReplicaStatus status(SimNode node) {
    return Objects.requireNonNull(node.status());
  }
}
