// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.Role;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.log.Entry;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.verify.Divergence;
import io.quorate.core.verify.DivergenceMessages;
import io.quorate.core.verify.ResultRecord;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checks around each applied entry: they keep a replica from serving with a state machine that
 * is stuck or has diverged. Confined to the apply loop, except for {@link #suspension}.
 */
public final class ApplyGuard {
  private static final Logger LOG = LoggerFactory.getLogger(ApplyGuard.class);

  private final Applier applier;
  private final ResultVerifier verifier;
  private final ApplyWatchdog watchdog;
  private final Supplier<RoleChange> role;
  private final ConsensusMetrics metrics;
  private long failuresReported;
  private int versionReported;

  public ApplyGuard(
      Applier applier,
      ResultVerifier verifier,
      ApplyWatchdog watchdog,
      Supplier<RoleChange> role,
      ConsensusMetrics metrics) {
    this.applier = applier;
    this.verifier = verifier;
    this.watchdog = watchdog;
    this.role = role;
    this.metrics = metrics;
    this.versionReported = applier.version();
  }

  public ResultVerifier verifier() {
    return verifier;
  }

  public ApplyWatchdog watchdog() {
    return watchdog;
  }

  /** Returns why this replica must not serve clients for now, or null if it may. Thread-safe. */
  public @Nullable String suspension() {
    String stall = watchdog.stallReason();
    return stall == null ? verifier.suspension() : stall;
  }

  /**
   * Returns false if the entry must wait. A new leader answers nothing before it has applied its
   * own first entry, so holding that entry back keeps it from serving an unverified state.
   */
  boolean admits(Entry entry) {
    if (entry.slot() <= applier.appliedSlot()) {
      return true;
    }
    watchdog.applying(entry);
    if (verifier.replay().isPending()) {
      verifier.replay().before(entry);
    }
    if (entry.epoch() == applier.appliedEpoch()) {
      return true;
    }
    RoleChange current = role.get();
    if (current.role() != Role.LEADER || current.epoch() != entry.epoch()) {
      return true;
    }
    // This process wrote the entry, so a record of the previous run that is still ahead belongs to
    // a log that was replaced. Waiting for its end would block the leader forever.
    verifier.replay().abandon();
    return verifier.allowsLeading(applier.appliedIndex());
  }

  /**
   * Compares the results so far with those of the first run, if they are known.
   *
   * @throws FatalApplyException if they differ
   */
  public void applied(Entry entry) {
    Divergence difference = verifier.replay().after(entry);
    ResultRecord logged = applier.loggedResults();
    if (difference == null && logged != null) {
      difference = logged.differenceFrom(applier.history(), verifier.version());
    }
    if (difference != null) {
      throw new FatalApplyException(DivergenceMessages.ofReplay(difference), null);
    }
  }

  public void installed() {
    verifier.replay().afterSnapshot();
  }

  /** Reports the progress of a turn. */
  void progressed() {
    if (applier.version() != versionReported) {
      LOG.info("state machine version {} is active (was {})", applier.version(), versionReported);
      versionReported = applier.version();
    }
    long failures = applier.failed() - failuresReported;
    failuresReported += failures;
    metrics.commandsFailed().add(failures);
    verifier.applied(applier.appliedSlot(), applier.appliedIndex(), failures > 0);
  }
}
