// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.paxos.world;

import io.quorate.api.NodeId;
import io.quorate.core.check.InvariantViolation;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Event;
import io.quorate.core.protocol.ProtocolMessage;
import io.quorate.paxos.message.PaxosMessage;
import io.quorate.sim.oracle.ProtocolInvariant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a proposer commits fetched entries only if their sender has committed them. An entry
 * that the sender has only accepted may never be decided. Such an entry usually equals the decided
 * value, so comparing the replicas' logs would rarely reveal that it was committed too early.
 *
 * <p>There is one exception. If the fetched entries fill a gap in the proposer's log, the proposer
 * may commit up to the slot that another acceptor reported as committed.
 */
final class FetchInvariant implements ProtocolInvariant {
  private record Fetch(NodeId proposer, NodeId acceptor) {}

  private final Map<NodeId, Long> commits = new HashMap<>();
  private final Set<Long> promisedCommits = new HashSet<>();

  /** The fetch whose response is being handled in the current step, or null if there is none. */
  private @Nullable Fetch fetch;

  private long firstInStep;
  private long committedInStep;

  @Override
  public void onEvent(NodeId node, Event event) {
    checkLastStep();
    fetch = null;
    firstInStep = 0;
    committedInStep = 0;
    if (event instanceof Event.Received received) {
      if (received.message() instanceof PaxosMessage.Promise promise) {
        promisedCommits.add(promise.commit());
        // Record the sender's commit slot from its promise. The sender may have reached that slot
        // by installing a snapshot, which onCommitted does not report.
        commits.merge(received.from(), promise.commit(), Math::max);
      } else if (received.message() instanceof PaxosMessage.FetchResponse) {
        fetch = new Fetch(node, received.from());
      }
    }
  }

  @Override
  public void onCommitted(NodeId node, Entry entry) {
    long before = commits.getOrDefault(node, 0L);
    commits.put(node, Math.max(before, entry.slot()));
    if (fetch != null && fetch.proposer().equals(node)) {
      firstInStep = firstInStep == 0 ? entry.slot() : firstInStep;
      // Ignore slots that were committed before, because a replica reports them again after a
      // restart.
      if (entry.slot() > before) {
        committedInStep = entry.slot();
      }
    }
  }

  private void checkLastStep() {
    Fetch last = fetch;
    if (last == null || committedInStep == 0) {
      return;
    }
    long known = commits.getOrDefault(last.acceptor(), 0L);
    boolean continuesInOwnLog = firstInStep <= known && promisedCommits.contains(committedInStep);
    if (committedInStep > known && !continuesInOwnLog) {
      throw new InvariantViolation(
          "values were committed without being chosen: "
              + last.proposer()
              + " committed slot "
              + committedInStep
              + " using entries from "
              + last.acceptor()
              + ", which has committed only up to slot "
              + known);
    }
  }

  @Override
  public void onLeave(NodeId from, NodeId to, ProtocolMessage message) {}
}
