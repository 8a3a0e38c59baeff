// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.QueryContext;
import io.quorate.api.statemachine.QueryView;
import io.quorate.core.port.LogStore.StorageFault;
import org.jspecify.annotations.Nullable;

/**
 * Answers most queries from views. The workload checks these reads like all others, because a view
 * must not weaken any read mode. Slow views make reads wait for a worker while the leader changes.
 */
final class QueryViewExtension extends SimulationExtension {
  QueryViewExtension(SimRun run) {
    super(run, "views");
    workload.profile().setViews(this::viewOf);
  }

  private @Nullable QueryView viewOf(NodeId node, byte[] answer) {
    return random.chance(0.8) ? new View(node, answer) : null;
  }

  private final class View implements QueryView {
    private final NodeId node;
    private final byte[] answer;
    private boolean closed;

    View(NodeId node, byte[] answer) {
      this.node = node;
      this.answer = answer;
    }

    @Override
    public byte[] answer(QueryContext context) {
      requireOpen();
      world.coverage().hit("view.answered");
      if (!stopped) {
        cluster.node(node).clock().spend(random.logBetween(10_000, 100 * MILLI));
      }
      if (random.chance(0.05)) {
        // The replica must repeat the query without a view.
        throw new StorageFault("a restore has closed the storage of the view");
      }
      return answer;
    }

    @Override
    public void close() {
      requireOpen();
      closed = true;
    }

    private void requireOpen() {
      if (closed) {
        world.fail(node + " used a query view that it had closed");
      }
    }
  }
}
