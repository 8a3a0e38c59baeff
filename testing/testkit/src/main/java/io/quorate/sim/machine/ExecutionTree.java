// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import io.quorate.api.Receipt;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps an {@link ExecutionLog} for each history. A restore or a forced recovery continues from an
 * earlier state, while old machines may keep running. A replica that applies another command than
 * its log has next therefore starts a branch.
 */
final class ExecutionTree {
  /** A command, and the state to which it was applied. */
  private record Step(
      ExecutionLog log,
      long previousIndex,
      long index,
      long epoch,
      long timeNanos,
      ByteBuffer command) {}

  private final List<ExecutionLog> logs = new ArrayList<>();
  private final Map<Step, ExecutionLog> successors = new HashMap<>();
  private ExecutionLog latest;
  private boolean branching;

  ExecutionTree(ExecutionLog root) {
    logs.add(root);
    latest = root;
  }

  /** Allows more than one history. */
  void allowBranches() {
    branching = true;
  }

  boolean allowsBranches() {
    return branching;
  }

  /** Returns the log of each history, oldest first. */
  List<ExecutionLog> logs() {
    return logs;
  }

  /** Returns the log whose command was applied last. */
  ExecutionLog latest() {
    return latest;
  }

  /** Returns the log that a command belongs to, given the position of its replica. */
  ExecutionLog follow(ExecutionLog log, long previousIndex, AppliedCommand next) {
    if (branching) {
      var step =
          new Step(
              log,
              previousIndex,
              next.index(),
              next.epoch(),
              next.timeNanos(),
              ByteBuffer.wrap(next.command()));
      latest = successors.computeIfAbsent(step, _ -> extend(log, previousIndex));
    }
    return latest;
  }

  private ExecutionLog extend(ExecutionLog log, long index) {
    if (log.lastIndex() == index) {
      return log;
    }
    logs.add(log.copyUpTo(index));
    return logs.getLast();
  }

  /** Returns a log that agrees with a receipt, or any log if there is none. */
  ExecutionLog logOf(byte[] command, Receipt receipt) {
    for (ExecutionLog log : logs) {
      AppliedCommand applied = log.at(receipt.index());
      if (applied != null
          && Arrays.equals(applied.command(), command)
          && Arrays.equals(applied.outcome().result(), receipt.result())) {
        return log;
      }
    }
    return latest;
  }
}
