// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.Role;
import io.quorate.core.group.Member;
import io.quorate.core.log.CommandKind;
import io.quorate.core.protocol.StopReason;
import io.quorate.sim.world.World;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Writes to every leader, and checks the invariants. The first write of each history is a marker
 * such as {@code [2]}, so the data shows which history a replica serves and what its ancestors are.
 * A group that was created by mistake has no marker.
 */
final class HistoryChecker {
  private static final long WRITE_EVERY_NANOS = 400 * DataCenter.MILLI;

  /** How long another history may acknowledge writes while it can reach a member. */
  static final long GRACE_NANOS = DataCenter.SECOND;

  private static final int ACCIDENTAL = 0;

  private final DataCenter site;
  private final World world;
  private final Inventory inventory;
  private final Map<Machine, Long> rivalSinceNanos = new LinkedHashMap<>();

  /** The longest state that the current history has acknowledged. */
  private String acknowledged = "";

  HistoryChecker(DataCenter site, Inventory inventory) {
    this.site = site;
    this.inventory = inventory;
    world = site.world();
    world.after(WRITE_EVERY_NANOS, this::tick);
  }

  String acknowledged() {
    return acknowledged;
  }

  /** Returns true if the marker of the current history has been acknowledged. */
  boolean hasHistoryBegun() {
    return historyOf(acknowledged) == inventory.history;
  }

  /** Returns true if the replica is running with data of the current history. */
  boolean isCurrent(Machine machine) {
    return machine.isUp()
        && machine.stopReason() == null
        && historyOf(machine.process().writes()) == inventory.history;
  }

  private void tick() {
    for (Machine member : inventory.intact()) {
      // A refused start may succeed once a peer answers. If it never does, the run makes no
      // progress.
      if (member.stopReason() != null && !hasMissedSwitch(member)) {
        world.fail("the intact member " + member + " has stopped: " + member.stopReason());
      }
    }
    rivalSinceNanos.keySet().removeIf(rival -> !rival.hasRole(Role.LEADER));
    write();
    world.after(WRITE_EVERY_NANOS, this::tick);
  }

  /** Sends one write to each replica that considers itself a leader. */
  void write() {
    for (Machine leader : site.machines(machine -> machine.hasRole(Role.LEADER))) {
      world.coverage().hit(OperatorRun.WRITES);
      boolean first =
          !hasHistoryBegun() && (inventory.intact().contains(leader) || usesCurrentBucket(leader));
      String write =
          first ? marker(inventory.history) : world.coverage().count(OperatorRun.WRITES) + ",";
      byte[] command = write.getBytes(StandardCharsets.UTF_8);
      var sink =
          new ResultSink(
              state -> onAcknowledged(leader, new String(state, StandardCharsets.UTF_8)));
      leader.gateway().submit(CommandKind.PLAIN, 0, 0, 0, command, 0, command.length, sink, 0);
      leader.gateway().flush();
    }
  }

  /** Returns true if the replica has stopped only until it reaches a peer. */
  static boolean hasMissedSwitch(Machine member) {
    return StopReason.SWITCH_MISSED
        .label()
        .equals(member.gateway().report().protocol().details().get(StopReason.DETAIL));
  }

  private boolean usesCurrentBucket(Machine machine) {
    return site.usesObjectStore(inventory.backend)
        && machine.status().backend().equals(inventory.backend);
  }

  private void onAcknowledged(Machine leader, String state) {
    world.coverage().hit(OperatorRun.ACKNOWLEDGED);
    int history = historyOf(state);
    if (history != inventory.history) {
      checkRival(leader, history);
    } else if (!hasHistoryBegun() || state.startsWith(acknowledged)) {
      acknowledged = state;
    } else if (!acknowledged.startsWith(state)) {
      world.fail(
          "acknowledged writes are lost: "
              + leader
              + " has "
              + state
              + " instead of "
              + acknowledged);
    }
  }

  private void checkRival(Machine leader, int history) {
    world
        .coverage()
        .hit(
            history == ACCIDENTAL ? "operator.second group serves" : "operator.old history serves");
    // Only a bucket ties a file to a history. Otherwise an empty disk joins whichever group
    // answers.
    if (history != ACCIDENTAL
        && site.usesObjectStore(leader.file().backend())
        && history < leader.file().history()) {
      world.fail(
          leader
              + " serves history "
              + history
              + ", but is configured for history "
              + leader.file().history());
    }
    Optional<Machine> witness =
        inventory.intact().stream()
            .filter(member -> isCurrent(member) && mustYield(leader, history, member))
            .findFirst();
    if (witness.isEmpty()) {
      rivalSinceNanos.remove(leader);
    } else if (world.now() - rivalSinceNanos.merge(leader, world.now(), Math::min) > GRACE_NANOS) {
      world.fail(
          leader
              + " keeps serving "
              + (history == ACCIDENTAL ? "a second group" : "a superseded history")
              + " although it can reach "
              + witness.get());
    }
  }

  /** Returns true if the leader of another history has enough contact with a member to stop. */
  private boolean mustYield(Machine leader, int history, Machine member) {
    if (history == ACCIDENTAL) {

      DialingTransport rival = leader.process().transport();
      if (rival != null && rival.hasMet(member.name())) {
        return false; // It has its own member of that name, so the two groups are equally credible.
      }
      Member replaced = member.status().members().member(leader.name());

      boolean credibleCaller =
          replaced != null
              && member.hasRole(Role.LEADER)
              && (!site.usesObjectStore(member.status().backend())
                  || (leader.file().members().size() == 1 && !replaced.address().isEmpty()));
      return dials(leader, member) || (credibleCaller && dials(member, leader));
    }
    // A caller proves nothing, because it could be a test system that was restored from a backup.
    return acknowledged.contains(marker(history)) && dials(leader, member);
  }

  private static boolean dials(Machine from, Machine to) {
    DialingTransport transport = from.process().transport();
    return transport != null && transport.dials(to);
  }

  private static String marker(int history) {
    return "[" + history + "]";
  }

  private static int historyOf(String state) {
    int start = state.lastIndexOf('[');
    return start < 0
        ? ACCIDENTAL
        : Integer.parseInt(state.substring(start + 1, state.lastIndexOf(']')));
  }
}
