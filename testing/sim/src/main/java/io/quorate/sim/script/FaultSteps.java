// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.script;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.protocol.AdminCommand;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.fault.FaultKind;
import io.quorate.sim.fault.FaultValidator;
import io.quorate.sim.net.Link;
import io.quorate.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The steps that inject or end a fault. Most are fault lines of the simulator. The others are those
 * that a random run must not use, because the group may not survive them, or that end one fault.
 */
record FaultSteps(Scenario s, Expressions expressions) {

  private static final String NOW = "at 0s ";

  void run(String verb, Arguments arguments) {
    switch (verb) {
      case "power-off" -> arguments.nodes().forEach(s::crash);
      case "reboot" -> {
        List<SimNode> nodes = arguments.nodes();
        nodes.forEach(s::crash);
        nodes.forEach(s::restart);
      }
      case "slow-apply" -> s.slowApply(arguments.node(), arguments.duration());
      case "transfer" -> {
        SimNode leader = arguments.node();
        var target = arguments.flag("none") ? null : arguments.node().id();
        leader.order(new AdminCommand.TransferLeadership(target));
      }
      case "replace-disk" -> arguments.nodes().forEach(SimNode::loseDisk);
      case "empty-disk" -> arguments.nodes().forEach(SimNode::wipe);
      case "lose-log" -> arguments.nodes().forEach(FaultSteps::loseLog);
      case "heal-disk" -> arguments.node().disk().heal();
      case "exhaust-descriptors" ->
          arguments.nodes().forEach(node -> node.disk().exhaustDescriptors());
      case "corrupt" -> {
        List<SimNode> nodes = arguments.nodes();
        while (!arguments.isEmpty()) {
          int slot = arguments.number();
          assertThat(nodes).allMatch(node -> node.disk().rotEntry(slot, 900));
        }
      }
      case "overwrite" ->
          assertThat(arguments.node().disk().misdirect(arguments.number(), arguments.number()))
              .isTrue();
      case "undo-truncation" -> assertThat(arguments.node().disk().undoLastTruncation()).isTrue();
      case "heal-network" -> s.cluster().network().heal();
      case "repair" -> links(arguments).forEach(Link::repair);
      case "unclog" -> links(arguments).forEach(Link::unclog);
      case "block", "unblock" -> {
        List<Link> links = links(arguments);
        for (String kind : arguments.rest()) {
          Consumer<Link> change =
              verb.equals("block") ? link -> link.dropKind(kind) : link -> link.passKind(kind);
          links.forEach(change);
        }
      }
      case "slow-link" -> {
        List<Link> links = links(arguments);
        long nanos = arguments.duration().toNanos();
        links.forEach(link -> link.slow(nanos));
      }
      case "store-resume" -> s.bucket().faults().outageEnds();
      case "hold-requests" -> {
        SimNode sender = arguments.node();
        s.bucket().hold(request -> request.node().equals(sender.id()), Integer.MAX_VALUE);
      }
      default -> inject(Fault.parse(NOW + verb + " " + resolve(arguments.rest())));
    }
  }

  /**
   * Loses a disk except for its members file. The handshake would hold back a new directory until
   * it is recorded, which hides the rules of the protocol.
   */
  private static void loseLog(SimNode node) {
    byte[] members = requireNonNull(node.disk().members().read());
    node.loseDisk();
    node.disk().members().replace(members);
  }

  /** Returns the links from each replica of one argument to each replica of the next. */
  private List<Link> links(Arguments arguments) {
    List<SimNode> senders = arguments.nodes();
    List<SimNode> receivers = arguments.nodes();
    List<Link> links = new ArrayList<>();
    senders.forEach(from -> receivers.forEach(to -> links.add(s.link(from, to))));
    return links;
  }

  private String resolve(List<String> words) {
    return words.stream()
        .map(word -> expressions.isComputed(word) ? expressions.evaluate(List.of(word)) : word)
        .map(Expressions::text)
        .collect(Collectors.joining(" "));
  }

  /** Injects a fault once for each target, or for each pair of targets. */
  private void inject(Fault fault) {
    // The simulator ignores an unknown target or a missing amount, so a typo would disable a test.
    String warning = FaultValidator.warning(fault);
    if (warning != null) {
      throw new IllegalArgumentException(warning);
    }
    for (String place : targets(fault.kind(), fault.place())) {
      for (String other : targets(fault.kind(), fault.other())) {
        var single = new Fault(fault.kind(), 0, place, other, fault.amount(), fault.forNanos());
        s.happens(single.toString().substring(NOW.length()));
      }
    }
  }

  private static List<String> targets(FaultKind kind, String list) {
    if (kind.isOfReplicas() && !list.matches("-|[nc]\\d+(\\+[nc]\\d+)*")) {
      throw new IllegalArgumentException(list + " is not a replica or a client");
    }
    return kind == FaultKind.PARTITION ? List.of(list) : List.of(list.split("\\+"));
  }
}
