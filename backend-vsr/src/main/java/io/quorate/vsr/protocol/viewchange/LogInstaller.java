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
  private final LogReadIdGenerator readIds;
  private long loadId;
  private @Nullable Entry loadedEntry;

  LogInstaller(VsrLog log, LogReadIdGenerator readIds) {
    this.log = log;
    this.readIds = readIds;
  }

  /** Discards disk reads from an earlier view. */
  void reset() {
    loadId = 0;
    loadedEntry = null;
  }

  /** Installs the log selected for the view that {@code primary} leads. */
  Outcome install(LogSummary selected, NodeId primary, Effects out) {
    long lastCommonOp = log.storedSummary().lastCommonOp(selected);
    if (haltIfCommittedOpsLost(selected, lastCommonOp, primary, out)) {
      return Outcome.PENDING;
    }
    if (lastCommonOp < log.commit()) {
      return Outcome.NEEDS_SNAPSHOT;
    }
    if (!ensureLoaded(lastCommonOp, out)) {
      return Outcome.PENDING;
    }
    traceConflict(lastCommonOp, out);
    log.install(selected, lastCommonOp, loadedEntryAt(lastCommonOp));
    return Outcome.INSTALLED;
  }

  /**
   * Halts the replica and returns true if the selected log lacks ops that are committed locally.
   * Installing that log could destroy the only copy of those ops.
   */
  private boolean haltIfCommittedOpsLost(
      LogSummary selected, long lastCommonOp, NodeId primary, Effects out) {
    if (!log.losesCommittedOps(selected, lastCommonOp)) {
      return false;
    }
    long op = Math.max(lastCommonOp + 1, log.base().slot() + 1);
    String primaryEntry = selected.covers(op) ? "an entry of epoch " + selected.viewAt(op) : "none";
    out.standAside(DataLossErrorFormatter.at(op, log.viewAt(op), primary, primaryEntry));
    return true;
  }

  private void traceConflict(long lastCommonOp, Effects out) {
    if (lastCommonOp < log.last()) {
      out.trace(
          new Trace.Noted(
              "vsr §4.2 conflict",
              "ops "
                  + (lastCommonOp + 1)
                  + ".."
                  + log.last()
                  + " are overwritten by the log of view "
                  + log.view()));
    }
  }

  private @Nullable Entry loadedEntryAt(long op) {
    Entry loaded = loadedEntry;
    return loaded != null && loaded.slot() == op ? loaded : null;
  }

  private boolean ensureLoaded(long op, Effects out) {
    if (op == log.last() || log.isInMemory(op) || loadedEntryAt(op) != null) {
      return true;
    }
    if (loadId == 0) {
      loadId = readIds.next();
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
    loadedEntry = entries.isEmpty() ? null : entries.get(0);
    return true;
  }
}
