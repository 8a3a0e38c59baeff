// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.api.ReadConsistency;
import io.quorate.core.port.ReplyUtils;
import io.quorate.sim.cluster.SimNode;
import io.quorate.sim.world.World;
import java.util.function.Consumer;

/**
 * Checks that a linearizable read of the current history returns every write that was acknowledged
 * or read before it began.
 */
final class ReadChecker {
  private final World world;
  private final Inventory inventory;
  private final HistoryChecker writes;

  /** The longest state of the current history that a read has returned. */
  private String observed = "";

  ReadChecker(World world, Inventory inventory, HistoryChecker writes) {
    this.world = world;
    this.inventory = inventory;
    this.writes = writes;
  }

  /** Starts a read of a client. Returns the check for its result. */
  Consumer<byte[]> begin(String client) {
    return begin(client, /* mayBeOtherHistory= */ true);
  }

  private Consumer<byte[]> begin(String reader, boolean mayBeOtherHistory) {
    String acknowledged = writes.acknowledged();
    String read = observed;
    return result -> {
      String state = WriteList.stateIn(result);
      if (mayBeOtherHistory && !isCurrent(state)) {
        return; // The history checker limits how long another history may serve.
      }
      world.coverage().hit("operator.read checked");
      checkIncludes(reader, state, acknowledged);
      checkIncludes(reader, state, read);
      if (!isCurrent(observed) || state.startsWith(observed)) {
        observed = state;
      }
    };
  }

  /** Reads on an intact member, which may be a follower or a deposed leader. */
  void readOn(SimNode member) {
    var sink = ReplyUtils.sink(begin(member.toString(), member.isRolledBack()), _ -> {});
    member.send(
        gateway -> gateway.read(ReadConsistency.LINEARIZABLE, WriteList.encode(""), sink, 0));
  }

  private void checkIncludes(String reader, String state, String earlier) {
    if (isCurrent(earlier) && !state.startsWith(earlier)) {
      world.fail(
          "a linearizable read is stale: " + reader + " read " + state + " after " + earlier);
    }
  }

  private boolean isCurrent(String state) {
    return HistoryChecker.historyOf(state) == inventory.history;
  }
}
