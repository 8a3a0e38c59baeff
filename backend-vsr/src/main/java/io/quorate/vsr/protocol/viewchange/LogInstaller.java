// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Forgotten;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.LoadIds;
import io.quorate.vsr.message.LogShape;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the local log with the log of a view, starting where they diverge. Both the new primary
 * and the backups use it.
 */
final class LogInstaller {
  enum Outcome {
    INSTALLED,

    /** An entry must first be read from disk, or this replica is halting. */
    NOT_YET,

    /** The log of the view starts after the local commit-number, so a snapshot is needed first. */
    OUT_OF_REACH
  }

  private final VsrLog log;
  private final LoadIds loads;
  private long loadId;
  private @Nullable Entry readBack;

  LogInstaller(VsrLog log, LoadIds loads) {
    this.log = log;
    this.loads = loads;
  }

  /** Discards disk reads from an earlier view. */
  void reset() {
    loadId = 0;
    readBack = null;
  }

  /** Installs the log that {@code primary} has or will have. */
  Outcome install(LogShape chosen, NodeId primary, Effects out) {
    long agreed = log.here().agreement(chosen);
    if (haltsForgotten(chosen, agreed, primary, out)) {
      return Outcome.NOT_YET;
    }
    if (agreed < log.commit()) {
      return Outcome.OUT_OF_REACH;
    }
    if (!isAtHand(agreed, out)) {
      return Outcome.NOT_YET;
    }
    noteConflict(agreed, out);
    log.install(chosen, agreed, readBackAt(agreed));
    return Outcome.INSTALLED;
  }

  /** Halts if the selected log lacks committed ops, to preserve the local copy of them. */
  private boolean haltsForgotten(LogShape chosen, long agreed, NodeId primary, Effects out) {
    if (!log.isForgottenBy(chosen, agreed)) {
      return false;
    }
    long op = Math.max(agreed + 1, log.base().slot() + 1);
    String there = chosen.has(op) ? "an entry of epoch " + chosen.viewAt(op) : "none";
    out.standAside(Forgotten.at(op, log.viewAt(op), primary, there));
    return true;
  }

  private void noteConflict(long agreed, Effects out) {
    if (agreed < log.last()) {
      out.trace(
          new Trace.Noted(
              "vsr §4.2 conflict",
              "ops "
                  + (agreed + 1)
                  + ".."
                  + log.last()
                  + " are overwritten by the log of view "
                  + log.view()));
    }
  }

  private @Nullable Entry readBackAt(long op) {
    Entry loaded = readBack;
    return loaded != null && loaded.slot() == op ? loaded : null;
  }

  private boolean isAtHand(long op, Effects out) {
    if (op == log.last() || log.atHand(op) || readBackAt(op) != null) {
      return true;
    }
    if (loadId == 0) {
      loadId = loads.next();
      out.load(loadId, op, op, 1);
    }
    return false;
  }

  /** Receives an entry read from disk. Returns false for an unrelated load. */
  boolean onLoaded(long id, List<Entry> entries) {
    if (id != loadId) {
      return false;
    }
    loadId = 0;
    readBack = entries.isEmpty() ? null : entries.get(0);
    return true;
  }
}
