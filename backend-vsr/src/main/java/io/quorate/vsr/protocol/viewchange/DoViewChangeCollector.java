// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Trace;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.RecoveryCount;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.protocol.group.GroupConfiguration;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The new primary's side of a view change (VRR §4.2 step 3), for one view at a time. It collects
 * DoViewChange messages from a quorum, selects a log, and tracks which replicas can supply the
 * missing ops.
 */
final class DoViewChangeCollector {
  private final VsrLog log;
  private final GroupConfiguration group;
  private final SoftState state;
  private final LogInstaller installer;
  private final TreeMap<NodeId, DoViewChange> logs = new TreeMap<>();
  private boolean abandoned;
  private boolean chosen;
  private long commit;

  DoViewChangeCollector(
      VsrLog log, GroupConfiguration group, SoftState state, LogInstaller installer) {
    this.log = log;
    this.group = group;
    this.state = state;
    this.installer = installer;
  }

  /** Discards all state from the previous view. */
  void reset() {
    logs.clear();
    abandoned = false;
    chosen = false;
    commit = 0;
  }

  /** Frees the collected DoViewChange messages once the view has started. */
  void clearMessages() {
    logs.clear();
  }

  /** Abandons this replica's attempt to become the primary of this view. */
  void abandon() {
    abandoned = true;
  }

  boolean isAbandoned() {
    return abandoned;
  }

  /** Builds this replica's DoViewChange message. */
  DoViewChange buildDoViewChange() {
    return new DoViewChange(
        log.view(),
        log.lastNormalView(),
        log.commit(),
        log.summary(),
        log.last(),
        log.faultyOps(),
        log.recoveryCounts().all());
  }

  /** Records another replica's log. Returns false if the message is ignored. */
  boolean add(NodeId from, DoViewChange change, Effects out) {
    boolean collecting =
        group.isPrimaryOf(log.view())
            && group.isVoter(from)
            && !log.isRecovering()
            && (chosen || log.lastNormalView() < log.view());
    if (!collecting) {
      out.trace(
          new Trace.Ignored(
              from,
              change.name(),
              "this replica is not collecting DoViewChange messages for this view"));
      return false;
    }
    if (log.recoveryCounts()
        .inherit(group.self(), change.recoveryCounts(), group.configuration().firstEpoch())) {
      logs.remove(group.self());
    }
    logs.put(from, change);
    addLocalLog();
    return true;
  }

  /**
   * Adds this replica's own log to the collected DoViewChange messages once that log is durable.
   * Returns true if this call added it.
   */
  boolean addLocalLog() {
    boolean due =
        state.status() == ViewStatus.VIEW_CHANGE
            && group.isPrimaryOf(log.view())
            && log.lastNormalView() < log.view()
            && log.isFullyDurable()
            && !logs.containsKey(group.self());
    if (due) {
      logs.put(group.self(), buildDoViewChange());
    }
    return due;
  }

  /** Discards logs that members reported before they lost their disks (VRR §4.3). */
  private void dropOutdated(Effects out) {
    TreeMap<NodeId, List<RecoveryCount>> reported = new TreeMap<>();
    logs.forEach((node, change) -> reported.put(node, change.recoveryCounts()));
    for (NodeId node : RecoveryCount.findOutdatedSenders(reported)) {
      logs.remove(node);
      out.trace(
          new Trace.Ignored(
              node, "DoViewChange", "the sender lost its disk after it sent this message"));
    }
  }

  /**
   * Selects the log of the new view once a quorum of replicas has sent DoViewChange.
   *
   * @return false if this replica must give up the view because it lacks ops that have been
   *     compacted
   */
  boolean choose(Effects out) {
    dropOutdated(out);
    if (chosen
        || abandoned
        || logs.size() < group.quorums().viewChange()
        || !logs.containsKey(group.self())) {
      return true;
    }
    return switch (LogSelector.choose(new ArrayList<>(logs.values()), group.quorums())) {
      case LogSelector.Undecided undecided -> {
        out.trace(
            new Trace.Noted(
                "vsr §4.2 wait",
                "waiting for more replicas: found no intact copy of op "
                    + undecided.op()
                    + " for view "
                    + log.view()
                    + ", and not enough negative acknowledgements to discard the op"));
        yield true;
      }
      case LogSelector.Selected choice -> installSelected(choice, out);
    };
  }

  /** Installs the selected log. Rule: Fetch missing ops before starting a view. */
  private boolean installSelected(LogSelector.Selected choice, Effects out) {
    switch (installer.install(choice.log(), group.self(), out)) {
      case INSTALLED -> {
        chosen = true;
        commit = choice.commit();
      }
      case PENDING -> {}
      case NEEDS_SNAPSHOT -> {
        // Let another replica become primary. The missing ops have been compacted, and only a
        // backup can receive a snapshot.
        out.trace(
            new Trace.Noted(
                "vsr §4.2 forfeit",
                "cannot become the primary of view "
                    + log.view()
                    + ": this replica needs ops that were compacted; the selected log starts after"
                    + " op "
                    + choice.log().base()));
        abandoned = true;
        return false;
      }
    }
    return true;
  }

  /**
   * Returns true if this replica, as the new primary, has selected the log for its view but is
   * still fetching or persisting it.
   */
  boolean isCompletingLog() {
    return chosen && state.status() == ViewStatus.VIEW_CHANGE;
  }

  /** Returns true if the entire selected log is durable locally, so the view can start. */
  boolean canStartView() {
    return isCompletingLog()
        && !abandoned
        && log.target() == null
        && log.isFullyDurable()
        && !log.membersUnread() // Rule: Repair damaged configuration ops before starting a view.
        && log.faulty().firstFrom(commit + 1) == Long.MAX_VALUE;
  }

  /** Returns the highest commit-number in the DoViewChange messages. */
  long commit() {
    return commit;
  }

  /**
   * Returns a peer from which the op can be fetched, or null if there is none. Peers are chosen in
   * round-robin order, starting after {@code previousPeer}.
   */
  @Nullable NodeId findPeerWithOp(long op, @Nullable NodeId previousPeer) {
    LogSummary targetLog = log.target();
    if (targetLog == null || !targetLog.covers(op)) {
      return null;
    }
    NodeId first = null;
    boolean passed = false;
    for (Map.Entry<NodeId, DoViewChange> known : logs.entrySet()) {
      NodeId node = known.getKey();
      if (!node.equals(group.self()) && known.getValue().hasIntactOp(op, targetLog.viewAt(op))) {
        if (passed) {
          return node;
        }
        first = first == null ? node : first;
      }
      passed |= node.equals(previousPeer);
    }
    return first;
  }
}
