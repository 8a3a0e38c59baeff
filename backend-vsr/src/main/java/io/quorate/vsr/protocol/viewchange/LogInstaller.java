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
 * Puts the log of a view in place of this replica's own, from the op on where they part; at a
 * backup and at the new primary alike.
 */
final class LogInstaller {
  /** What came of it. */
  enum Outcome {
    INSTALLED,

    /** An entry has to be read back first, or this replica halts. */
    NOT_YET,

    /** The log of the view begins behind what is committed here: a snapshot has to come first. */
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

  /** Nothing that was read back for an earlier view matters. */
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

  /** The others have forgotten what is committed: what is left of it here must stay. */
  private boolean haltsForgotten(LogShape chosen, long agreed, NodeId primary, Effects out) {
    if (!log.isForgottenBy(chosen, agreed)) {
      return false;
    }
    long op = Math.max(agreed + 1, log.base().slot() + 1);
    String there = chosen.has(op) ? "one of epoch " + chosen.viewAt(op) : "none";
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
                  + " give way to the log of view "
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

  /** Takes an entry that was read back; false if the load was not for this. */
  boolean onLoaded(long id, List<Entry> entries) {
    if (id != loadId) {
      return false;
    }
    loadId = 0;
    readBack = entries.isEmpty() ? null : entries.get(0);
    return true;
  }
}
