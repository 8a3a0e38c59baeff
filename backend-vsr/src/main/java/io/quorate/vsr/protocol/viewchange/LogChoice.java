// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.core.check.Check;
import io.quorate.vsr.message.LogShape;
import io.quorate.vsr.message.VsrMessage.DoViewChange;
import io.quorate.vsr.protocol.group.Quorums;
import java.util.ArrayList;
import java.util.List;

/**
 * Selects the log of a new view from a quorum of DoViewChange messages (VRR §4.2 step 3). Rule:
 * Choose the log by view before length. Rule: Cut off only what enough deny.
 */
public final class LogChoice {
  private LogChoice() {}

  /** The result of the selection, given the messages received so far. */
  public sealed interface Verdict {}

  /**
   * The selected log.
   *
   * @param log the log of the view; some sender holds each op that may have been committed
   * @param commit the highest commit-number among the senders
   */
  public record Chosen(LogShape log, long commit) implements Verdict {}

  /**
   * No sender has an intact copy of this op, and too few nack it to prove that it was never
   * committed. The view change waits rather than risk losing it.
   */
  public record Undecided(long op) implements Verdict {}

  /**
   * Selects the log of the new view.
   *
   * @param changes messages for the same view from at least a view-change quorum, one per replica
   */
  public static Verdict choose(List<DoViewChange> changes, Quorums quorums) {
    Check.that(
        changes.size() >= quorums.viewChange(),
        "received %s DoViewChange messages, but the quorum is %s",
        changes.size(),
        quorums.viewChange());
    List<DoViewChange> canon = ofLatestNormalView(changes);
    LogShape log = longest(canon);
    long commit = 0;
    for (DoViewChange change : changes) {
      commit = Math.max(commit, change.commit());
    }
    // A replication quorum acknowledged each committed op. It intersects every view-change quorum,
    // so the op is in the log of every later view.
    Check.that(
        log.op() >= commit,
        "the selected log ends at op %s, but op %s is committed",
        log.op(),
        commit);
    for (long op = firstInDoubt(changes, log, commit); op <= log.op(); op++) {
      long view = log.viewAt(op);
      int denials = 0;
      boolean held = false;
      for (DoViewChange change : changes) {
        held |= change.holds(op, view);
        denials += change.denies(op, view) ? 1 : 0;
      }
      if (held) {
        continue;
      }
      if (denials < quorums.nack()) {
        return new Undecided(op);
      }
      // The nacks prove that this op was never committed, and so no later op was either.
      return new Chosen(log.cutAfter(op - 1), commit);
    }
    return new Chosen(log, commit);
  }

  /**
   * Keeps the logs with the highest last normal view. An older one may lack committed ops even if
   * it is longer.
   */
  private static List<DoViewChange> ofLatestNormalView(List<DoViewChange> changes) {
    long latest = 0;
    for (DoViewChange change : changes) {
      latest = Math.max(latest, change.lastNormalView());
    }
    List<DoViewChange> canon = new ArrayList<>();
    for (DoViewChange change : changes) {
      if (change.lastNormalView() == latest) {
        canon.add(change);
      }
    }
    return canon;
  }

  private static LogShape longest(List<DoViewChange> canon) {
    LogShape longest = canon.get(0).log();
    for (DoViewChange change : canon) {
      LogShape log = change.log();
      if (log.op() > longest.op() || (log.op() == longest.op() && log.base() < longest.base())) {
        longest = log;
      }
    }
    for (DoViewChange change : canon) {
      long end = change.log().op();
      Check.that(
          end < longest.base() || longest.viewAt(end) == change.log().lastView(),
          "two logs of one view differ at op %s: %s",
          end,
          canon);
    }
    return longest;
  }

  /** Returns the first op that is neither known to be committed nor in a sender's intact prefix. */
  private static long firstInDoubt(List<DoViewChange> changes, LogShape log, long commit) {
    long sure = Math.max(commit, log.base());
    for (DoViewChange change : changes) {
      if (change.faulty().isEmpty()) {
        sure = Math.max(sure, Math.min(change.log().agreement(log), change.bodies()));
      }
    }
    return sure + 1;
  }
}
