// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.viewchange;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.protocol.DataLossErrorFormatter;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Trace;
import io.quorate.core.quorum.LogReadIdGenerator;
import io.quorate.vsr.message.LogSummary;
import io.quorate.vsr.protocol.log.VsrLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Installs the log that was selected in a view change, replacing the local log from the first op at
 * which the two differ. Used by both the new primary and the backups.
 */
final class LogInstaller {
  enum Outcome {
    INSTALLED,

    /**
     * The log was not installed, because an entry must first be read from disk or because this
     * replica is halting.
     */
    PENDING,

    /** The log of the view starts after the local commit-number, so a snapshot is needed first. */
    NEEDS_SNAPSHOT
  }

  private final VsrLog log;
  private final LogReadIdGenerator loads;
  private long loadId;
  private @Nullable Entry readBack;

  LogInstaller(VsrLog log, LogReadIdGenerator loads) {
    this.log = log;
    this.loads = loads;
  }

  /** Discards disk reads from an earlier view. */
  void reset() {
    loadId = 0;
    readBack = null;
  }

  /** Installs the log selected for the view that {@code primary} leads. */
  Outcome install(LogSummary chosen, NodeId primary, Effects out) {
    long agreed = log.storedSummary().lastCommonOp(chosen);
    if (haltIfCommittedOpsLost(chosen, agreed, primary, out)) {
      return Outcome.PENDING;
    }
    if (agreed < log.commit()) {
      return Outcome.NEEDS_SNAPSHOT;
    }
    if (!ensureLoaded(agreed, out)) {
      return Outcome.PENDING;
    }
    noteConflict(agreed, out);
    log.install(chosen, agreed, readBackAt(agreed));
    return Outcome.INSTALLED;
  }

  /**
   * Halts the replica and returns true if the selected log lacks ops that are committed locally.
   * Installing that log could destroy the only copy of those ops.
   */
  private boolean haltIfCommittedOpsLost(
      LogSummary chosen, long agreed, NodeId primary, Effects out) {
    if (!log.losesCommittedOps(chosen, agreed)) {
      return false;
    }
    long op = Math.max(agreed + 1, log.base().slot() + 1);
    String there = chosen.has(op) ? "an entry of epoch " + chosen.viewAt(op) : "none";
    out.standAside(DataLossErrorFormatter.at(op, log.viewAt(op), primary, there));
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

  private boolean ensureLoaded(long op, Effects out) {
    if (op == log.last() || log.isInMemory(op) || readBackAt(op) != null) {
      return true;
    }
    if (loadId == 0) {
      loadId = loads.next();
      out.load(loadId, op, op, 1);
    }
    return false;
  }

  /**
   * Receives an entry read from disk. Returns false if the disk read was started by another
   * component.
   */
  boolean onLoaded(long id, List<Entry> entries) {
    if (id != loadId) {
      return false;
    }
    loadId = 0;
    readBack = entries.isEmpty() ? null : entries.get(0);
    return true;
  }
}
