// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.NodeId;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The commands of a run as the first replica applied them, and what clients were told. */
final class MachineLog {
  private static final int QUESTIONS_MAX = 10_000;

  private final World world;
  private final Words words;
  private final TreeMap<Long, Applied> commands = new TreeMap<>();
  private final TreeMap<Long, Integer> states = new TreeMap<>();
  private final List<Question> questions = new ArrayList<>();
  private @Nullable String rejection;
  private long knownIndex;
  private long failedIndex = Long.MAX_VALUE;

  MachineLog(World world, Words words) {
    this.world = world;
    this.words = words;
  }

  /**
   * A replica applied a command: it must come to what it came to on the others.
   *
   * @param state hash over the state behind it; null if it is not known
   */
  void onApplied(NodeId node, Applied applied, @Nullable Integer state) {
    Applied first = commands.putIfAbsent(applied.index(), applied);
    Integer known = state == null ? null : states.putIfAbsent(applied.index(), state);
    String difference = null;
    if (first != null) {
      difference = first.outcome().difference(applied.outcome());
    }
    if (difference == null && known != null && !known.equals(state)) {
      difference = "state";
    }
    if (difference != null) {
      fail(
          applied,
          "replicas came apart: "
              + node
              + " came to another "
              + difference
              + " than the first one by ");
    }
  }

  /** Ends the run as failed by a command, which the text ends with. */
  void fail(Applied applied, String what) {
    failedIndex = Math.min(failedIndex, applied.index());
    world.fail(what + text(applied));
  }

  /** The last commands before the run failed, or ended, that one included. */
  List<Applied> last(int most) {
    List<Applied> all = new ArrayList<>(commands.headMap(failedIndex, true).values());
    return all.subList(Math.max(0, all.size() - most), all.size());
  }

  /** Hash over the state behind a command, if it is known. */
  @Nullable Integer stateAt(long index) {
    return states.get(index);
  }

  /** The command at an index; null if none was applied there. */
  @Nullable Applied at(long index) {
    return commands.get(index);
  }

  /** All commands in their order. */
  Collection<Applied> commands() {
    return commands.values();
  }

  /** Returns true if any command other than the activation of a version was applied. */
  boolean hasCommands() {
    return commands.values().stream().anyMatch(applied -> !applied.isUpgrade());
  }

  /** Returns the version that is active at the end of the log. */
  int activeVersion() {
    return commands.isEmpty() ? 1 : commands.lastEntry().getValue().version();
  }

  /** Records that the leader refused to log a command. */
  void onRejected(byte[] command, String reason) {
    if (rejection == null) {
      rejection = words.command().apply(command) + ": " + reason;
    }
  }

  /** Returns the first rejected command and the reason; null if there was none. */
  @Nullable String rejection() {
    return rejection;
  }

  Words words() {
    return words;
  }

  /** Last command that any client knew to be applied. */
  long knownIndex() {
    return knownIndex;
  }

  /** A client was told that this command was applied. */
  void onKnown(long index) {
    knownIndex = Math.max(knownIndex, index);
  }

  /** A client was given an answer. */
  void onAnswered(Question question) {
    onKnown(question.index());
    if (questions.size() < QUESTIONS_MAX) {
      questions.add(question);
    }
  }

  /** Queries that were answered, in the order of the answers. */
  List<Question> questions() {
    return questions;
  }

  /** A command as people read it. */
  String text(Applied applied) {
    String what =
        applied.isUpgrade()
            ? "the upgrade from version " + applied.fromVersion() + " to " + applied.version()
            : words.command().apply(applied.command());
    return "command " + applied.index() + ", " + what;
  }
}
