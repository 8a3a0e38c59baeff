// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.NodeId;
import io.quorate.core.group.LogSeal;
import io.quorate.core.runtime.switching.BackendSwitchStatus;
import io.quorate.core.runtime.switching.BackendSwitchStatus.Phase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Waits for the replicas to complete a backend switch after the old log has been sealed. */
final class BackendSwitchMonitor {
  /**
   * The phases whose duration depends on the size of the state. The timeout does not apply to them.
   */
  private static final Set<Phase> COPYING_PHASES =
      Set.of(Phase.SAVING, Phase.CREATING, Phase.DOWNLOADING);

  private final BackendSwitchRequestSender sender;
  private final BackendSwitchListener listener;
  private final LogSeal seal;
  private final Map<NodeId, String> lastReported = new HashMap<>();

  BackendSwitchMonitor(
      BackendSwitchRequestSender sender, BackendSwitchListener listener, LogSeal seal) {
    this.sender = sender;
    this.listener = listener;
    this.seal = seal;
  }

  /**
   * Waits until all reachable members have switched, or no progress is made within the timeout.
   *
   * @return a description of each member that has not completed the switch
   * @throws BackendSwitchException if the new backend is not serving clients by then
   */
  List<String> awaitCompletion() throws BackendSwitchException, InterruptedException {
    Set<List<Phase>> seen = new HashSet<>();
    long lastProgressNanos = System.nanoTime();
    while (true) {
      GroupBackendSwitchStatus group = sender.poll();
      List<String> pending = reportProgress(group);
      if (seen.add(group.statuses().map(BackendSwitchStatus::phase).toList()) || isCopying(group)) {
        lastProgressNanos = System.nanoTime();
      }
      if (group.isComplete(seal) || sender.hasTimedOut(lastProgressNanos)) {
        if (!group.isServing(seal)) {
          throw new BackendSwitchException(BackendSwitchException.Outcome.IN_PROGRESS, pending);
        }
        return pending;
      }
      BackendSwitchRequestSender.backOff();
    }
  }

  private static boolean isCopying(GroupBackendSwitchStatus group) {
    return group
        .statuses()
        .anyMatch(status -> COPYING_PHASES.contains(status.phase()) && status.problem().isEmpty());
  }

  /** Notifies the listener of changes, and describes the members that have not finished. */
  private List<String> reportProgress(GroupBackendSwitchStatus group) {
    List<String> pending = new ArrayList<>();
    for (NodeId node : group.members(seal)) {
      String progress = group.describeProgress(node, seal);
      if (!progress.equals(lastReported.put(node, progress))) {
        listener.onReplicaStatus(node, progress);
      }
      if (!group.hasCompleted(node, seal)) {
        pending.add(node + ": " + progress);
      }
    }
    return pending;
  }
}
