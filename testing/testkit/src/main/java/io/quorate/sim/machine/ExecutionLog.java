// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.NodeId;
import io.quorate.sim.workload.PublishedEventTracker;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Records each command's first observed outcome and the responses that clients received. */
final class ExecutionLog {
  private static final int QUERIES_MAX = 10_000;

  private final World world;
  private final ValueFormatters formatters;
  private final TreeMap<Long, AppliedCommand> commands = new TreeMap<>();
  private final TreeMap<Long, Integer> states = new TreeMap<>();
  private final List<RecordedQuery> queries = new ArrayList<>();
  private final Map<Long, List<RecordedQuery>> queriesByIndex = new HashMap<>();
  private final Set<String> skippedChecks = new LinkedHashSet<>();
  private final PublishedEventTracker events = new PublishedEventTracker();
  private @Nullable String rejection;
  private long knownIndex;
  private long failedIndex = Long.MAX_VALUE;

  ExecutionLog(World world, ValueFormatters formatters) {
    this.world = world;
    this.formatters = formatters;
  }

  /** Returns a log of the commands up to an index, without queries and events. */
  ExecutionLog copyUpTo(long index) {
    var copy = new ExecutionLog(world, formatters);
    copy.commands.putAll(commands.headMap(index, true));
    copy.states.putAll(states.headMap(index, true));
    return copy;
  }

  /** Returns the index of the last command, or 0 if there is none. */
  long lastIndex() {
    return commands.isEmpty() ? 0 : commands.lastKey();
  }

  /**
   * Records an applied command, and fails the run if the outcome differs between replicas.
   *
   * @param state the hash of the resulting state, or null if unknown
   */
  void onApplied(NodeId node, AppliedCommand applied, @Nullable Integer state) {
    AppliedCommand first = commands.putIfAbsent(applied.index(), applied);
    Integer known = state == null ? null : states.putIfAbsent(applied.index(), state);
    String difference = null;
    if (first != null) {
      difference = first.outcome().findDifference(applied.outcome());
    }
    if (difference == null && known != null && !known.equals(state)) {
      difference = "state";
    }
    if (difference != null) {
      fail(
          applied,
          "replicas diverged: "
              + node
              + " produced a different "
              + difference
              + " than the first replica for ");
    }
  }

  /** Fails the run with the given message, followed by a description of the command. */
  void fail(AppliedCommand applied, String what) {
    failedIndex = Math.min(failedIndex, applied.index());
    world.fail(what + format(applied));
  }

  /** Returns the last commands, up to and including the failing one if there is one. */
  List<AppliedCommand> lastCommands(int limit) {
    List<AppliedCommand> all = new ArrayList<>(commands.headMap(failedIndex, true).values());
    return all.subList(Math.max(0, all.size() - limit), all.size());
  }

  /** Returns the hash of the state after a command, or null if unknown. */
  @Nullable Integer stateAt(long index) {
    return states.get(index);
  }

  /** Returns the command applied at an index, or null if there is none. */
  @Nullable AppliedCommand at(long index) {
    return commands.get(index);
  }

  /** Returns all commands in log order. */
  Collection<AppliedCommand> commands() {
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

  /** Records that the leader rejected a command without appending it to the log. */
  void onRejected(byte[] command, String reason) {
    if (rejection == null) {
      rejection = formatters.command().apply(command) + ": " + reason;
    }
  }

  /** Returns the first rejected command and the reason, or null if there was none. */
  @Nullable String rejection() {
    return rejection;
  }

  /** Records a check that did not run, with the reason. */
  void onSkipped(String check) {
    skippedChecks.add(check);
  }

  Set<String> skippedChecks() {
    return skippedChecks;
  }

  PublishedEventTracker events() {
    return events;
  }

  ValueFormatters formatters() {
    return formatters;
  }

  /** Returns the highest index that any client has observed. */
  long knownIndex() {
    return knownIndex;
  }

  /** Records that a client has observed this index. */
  void onIndexObserved(long index) {
    knownIndex = Math.max(knownIndex, index);
  }

  /** Records the response to a query. */
  void onQueryCompleted(RecordedQuery query) {
    if (queries.size() < QUERIES_MAX) {
      queries.add(query);
      queriesByIndex.computeIfAbsent(query.index(), _ -> new ArrayList<>()).add(query);
    }
  }

  /** Returns the completed queries in response order. */
  List<RecordedQuery> queries() {
    return queries;
  }

  /** Returns the queries that saw the state after a command. */
  List<RecordedQuery> queriesAfter(AppliedCommand applied) {
    return queriesByIndex.getOrDefault(applied.index(), List.of());
  }

  /** Formats a command for a report. */
  String format(AppliedCommand applied) {
    return applied.format(formatters);
  }
}
