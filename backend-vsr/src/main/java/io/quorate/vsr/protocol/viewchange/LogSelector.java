// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.core.check.Check;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.protocol.group.Quorums;
import java.util.ArrayList;
import java.util.List;

/**
 * Selects the log of a new view from a quorum of DoViewChange messages (VRR §4.2 step 3). Rule:
 * Compare logs by last normal view before length. Rule: Truncate only ops that a quorum has nacked.
 */
public final class LogSelector {
  private LogSelector() {}

  /** The result of selecting a log from the DoViewChange messages received so far. */
  public sealed interface Result {}

  /**
   * The selected log.
   *
   * @param log the log of the view; some sender holds each op that may have been committed
   * @param commit the highest commit-number among the senders
   */
  public record Selected(LogSummary log, long commit) implements Result {}

  /**
   * Indicates that no log can be selected yet. None of the replicas that sent DoViewChange has an
   * intact copy of {@code op}, but too few have reported it as absent to prove that it was never
   * committed. The view change waits rather than risk losing the op.
   */
  public record Undecided(long op) implements Result {}

  /**
   * Selects the log of the new view.
   *
   * @param changes messages for the same view from at least a view-change quorum, one per replica
   */
  public static Result choose(List<DoViewChange> changes, Quorums quorums) {
    Check.that(
        changes.size() >= quorums.viewChange(),
        "received %s DoViewChange messages, but the quorum is %s",
        changes.size(),
        quorums.viewChange());
    List<DoViewChange> candidates = withLatestNormalView(changes);
    LogSummary log = longestLog(candidates);
    long commit = 0;
    for (DoViewChange change : changes) {
      commit = Math.max(commit, change.commit());
    }
    // Each committed op was acknowledged by a replication quorum, which intersects every
    // view-change quorum. The selected log must therefore contain all committed ops.
    Check.that(
        log.op() >= commit,
        "the selected log ends at op %s, but op %s is committed",
        log.op(),
        commit);
    for (long op = firstUncertainOp(changes, log, commit); op <= log.op(); op++) {
      long view = log.viewAt(op);
      int nacks = 0;
      boolean held = false;
      for (DoViewChange change : changes) {
        held |= change.hasIntactOp(op, view);
        nacks += change.nacks(op, view) ? 1 : 0;
      }
      if (held) {
        continue;
      }
      if (nacks < quorums.nack()) {
        return new Undecided(op);
      }
      // Enough replicas lack this op to prove that it was never committed. Ops commit in order, so
      // all later ops can be truncated too.
      return new Selected(log.truncateAfter(op - 1), commit);
    }
    return new Selected(log, commit);
  }

  /**
   * Returns the messages with the highest last normal view. A log from an earlier view may lack
   * committed ops even if it is longer.
   */
  private static List<DoViewChange> withLatestNormalView(List<DoViewChange> changes) {
    long latest = 0;
    for (DoViewChange change : changes) {
      latest = Math.max(latest, change.lastNormalView());
    }
    List<DoViewChange> candidates = new ArrayList<>();
    for (DoViewChange change : changes) {
      if (change.lastNormalView() == latest) {
        candidates.add(change);
      }
    }
    return candidates;
  }

  private static LogSummary longestLog(List<DoViewChange> candidates) {
    LogSummary longest = candidates.get(0).log();
    for (DoViewChange change : candidates) {
      LogSummary log = change.log();
      if (log.op() > longest.op() || (log.op() == longest.op() && log.base() < longest.base())) {
        longest = log;
      }
    }
    for (DoViewChange change : candidates) {
      long end = change.log().op();
      Check.that(
          end < longest.base() || longest.viewAt(end) == change.log().lastView(),
          "two logs with the same last normal view differ at op %s: %s",
          end,
          candidates);
    }
    return longest;
  }

  /**
   * Returns the first op that may have to be truncated from the selected log. Every earlier op is
   * either known to be committed or stored intact on at least one replica.
   */
  private static long firstUncertainOp(List<DoViewChange> changes, LogSummary log, long commit) {
    long lastCertainOp = Math.max(commit, log.base());
    for (DoViewChange change : changes) {
      if (change.faulty().isEmpty()) {
        lastCertainOp =
            Math.max(lastCertainOp, Math.min(change.log().lastCommonOp(log), change.bodies()));
      }
    }
    return lastCertainOp + 1;
  }
}
