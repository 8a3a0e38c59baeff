// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.api.NodeId;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Trace;
import io.quorate.vsr.message.Incarnation;
import io.quorate.vsr.message.LogShape;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.protocol.group.Group;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How the primary of a new view gets its log (VRR §4.2 step 3): it gathers the logs of a quorum,
 * chooses one of them, and completes its own from others. Of one view at a time.
 */
final class LogGathering {
  private final VsrLog log;
  private final Group group;
  private final SoftState state;
  private final LogInstaller installer;
  private final TreeMap<NodeId, DoViewChange> logs = new TreeMap<>();
  private boolean gaveUp;
  private boolean chosen;
  private long commit;

  LogGathering(VsrLog log, Group group, SoftState state, LogInstaller installer) {
    this.log = log;
    this.group = group;
    this.state = state;
    this.installer = installer;
  }

  /** Another view was entered. */
  void reset() {
    logs.clear();
    gaveUp = false;
    chosen = false;
    commit = 0;
  }

  /** The view has begun: who else has its log no longer matters. */
  void end() {
    logs.clear();
  }

  /** This replica will not lead the view, or not any longer. */
  void giveUp() {
    gaveUp = true;
  }

  /** Whether this replica has given up to lead the view. */
  boolean gaveUp() {
    return gaveUp;
  }

  /** What this replica says of its own log. */
  DoViewChange ownLog() {
    return new DoViewChange(
        log.view(),
        log.lastNormalView(),
        log.commit(),
        log.shape(),
        log.last(),
        log.faultyOps(),
        log.incarnations().all());
  }

  /** Takes the log of another replica; false if none is wanted. */
  boolean add(NodeId from, DoViewChange change, Effects out) {
    boolean gathering =
        group.leads(log.view())
            && group.votes(from)
            && !log.muted()
            && (chosen || log.lastNormalView() < log.view());
    if (!gathering) {
      out.trace(new Trace.Ignored(from, change.name(), "it gathers no logs of this view"));
      return false;
    }
    logs.put(from, change);
    addOwn();
    return true;
  }

  /** Its own log counts like any other: once everything that is said of it is durable. */
  boolean addOwn() {
    boolean due =
        state.status() == Status.VIEW_CHANGE
            && group.leads(log.view())
            && log.lastNormalView() < log.view()
            && log.settled()
            && !logs.containsKey(group.self());
    if (due) {
      logs.put(group.self(), ownLog());
    }
    return due;
  }

  /** What members said of their logs before they lost their disks holds no longer (VRR §4.3). */
  private void dropOutdated(Effects out) {
    TreeMap<NodeId, List<Incarnation>> told = new TreeMap<>();
    logs.forEach((node, change) -> told.put(node, change.incarnations()));
    for (NodeId node : Incarnation.outdated(told)) {
      logs.remove(node);
      out.trace(new Trace.Ignored(node, "DoViewChange", "it has lost its disk since"));
    }
  }

  /**
   * Chooses the log of the view once a quorum has given theirs.
   *
   * @return false if this replica has to give up, because nobody can complete its log
   */
  boolean choose(Effects out) {
    dropOutdated(out);
    if (chosen
        || gaveUp
        || logs.size() < group.quorums().viewChange()
        || !logs.containsKey(group.self())) {
      return true;
    }
    return switch (LogChoice.choose(new ArrayList<>(logs.values()), group.quorums())) {
      case LogChoice.Undecided undecided -> {
        out.trace(
            new Trace.Noted(
                "vsr §4.2 wait",
                "nobody can give op "
                    + undecided.op()
                    + " of view "
                    + log.view()
                    + ", and too few deny it"));
        yield true;
      }
      case LogChoice.Chosen choice -> take(choice, out);
    };
  }

  /** Rule: Complete the log before the view begins. */
  private boolean take(LogChoice.Chosen choice, Effects out) {
    switch (installer.install(choice.log(), group.self(), out)) {
      case INSTALLED -> {
        chosen = true;
        commit = choice.commit();
      }
      case NOT_YET -> {}
      case OUT_OF_REACH -> {
        // Nobody keeps the ops that it lacks; a snapshot is for a backup to receive.
        out.trace(
            new Trace.Noted(
                "vsr §4.2 forfeit",
                "the log of view " + log.view() + " begins behind op " + choice.log().base()));
        gaveUp = true;
        return false;
      }
    }
    return true;
  }

  /** Whether the log of the view was chosen here and is being completed. */
  boolean completing() {
    return chosen && state.status() == Status.VIEW_CHANGE;
  }

  /** Whether this replica has, durably, the whole log of the view that it is to lead. */
  boolean mayLead() {
    return completing()
        && !gaveUp
        && log.target() == null
        && log.settled()
        && !log.membersUnread() // Rule: Know the members before the view begins.
        && log.faulty().firstFrom(commit + 1) == Long.MAX_VALUE;
  }

  /** Last op known to be committed by those who gave their logs. */
  long commit() {
    return commit;
  }

  /** Who can give an op of the log being completed; another one than {@code before}, if any. */
  @Nullable NodeId holderOf(long op, @Nullable NodeId before) {
    LogShape aim = log.target();
    if (aim == null || !aim.has(op)) {
      return null;
    }
    NodeId first = null;
    boolean passed = false;
    for (Map.Entry<NodeId, DoViewChange> known : logs.entrySet()) {
      NodeId node = known.getKey();
      if (!node.equals(group.self()) && known.getValue().holds(op, aim.viewAt(op))) {
        if (passed) {
          return node;
        }
        first = first == null ? node : first;
      }
      passed |= node.equals(before);
    }
    return first;
  }
}
