// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.Role;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.FatalApplyException;
import io.quorate.core.log.Entry;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.verify.Divergence;
import io.quorate.core.verify.DivergenceErrorMessages;
import io.quorate.core.verify.ResultHashCheckpoint;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs checks before and after each applied entry, so that a replica does not serve clients from a
 * stuck or diverged state machine. Confined to the apply loop, except for {@link
 * #suspensionReason}.
 */
public final class ApplyHealthChecker {
  private static final Logger LOG = LoggerFactory.getLogger(ApplyHealthChecker.class);

  private final Applier applier;
  private final ResultVerifier verifier;
  private final ApplyWatchdog watchdog;
  private final Supplier<RoleChange> role;
  private final ConsensusMetrics metrics;
  private long failuresReported;
  private int versionReported;

  public ApplyHealthChecker(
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
    // The count may be non-zero, because the applier is reused after a backend switch.
    this.failuresReported = applier.failureCount();
    this.versionReported = applier.version();
  }

  public ResultVerifier verifier() {
    return verifier;
  }

  public ApplyWatchdog watchdog() {
    return watchdog;
  }

  /**
   * Returns why this replica is suspended from serving clients, or null if it is not. Thread-safe.
   */
  public @Nullable String suspensionReason() {
    String stall = watchdog.stallReason();
    return stall == null ? verifier.suspensionReason() : stall;
  }

  /**
   * Returns true if the entry may be applied now. A new leader serves no requests until it has
   * applied its first entry, so that entry is delayed until the state is verified.
   */
  boolean canApply(Entry entry) {
    if (entry.slot() <= applier.appliedSlot()) {
      return true;
    }
    watchdog.beforeApply(entry);
    if (verifier.replay().isPending()) {
      verifier.replay().beforeApply(entry);
    }
    if (entry.epoch() == applier.appliedEpoch()) {
      return true;
    }
    RoleChange current = role.get();
    if (current.role() != Role.LEADER || current.epoch() != entry.epoch()) {
      return true;
    }
    // This leader appended the entry after the restart, so any results saved for later slots belong
    // to entries that no longer exist. Abandon the replay check, which would otherwise block the
    // leader forever.
    verifier.replay().abandon();
    return verifier.allowsLeading(applier.appliedIndex());
  }

  /**
   * Compares the replayed results with those saved before the restart, if there are any.
   *
   * @throws FatalApplyException if they differ
   */
  public void onApplied(Entry entry) {
    Divergence difference = verifier.replay().afterApply(entry);
    ResultHashCheckpoint logged = applier.loggedResults();
    if (difference == null && logged != null) {
      difference = logged.differenceFrom(applier.history(), verifier.version());
    }
    if (difference != null) {
      throw new FatalApplyException(
          StopReason.DIVERGED, DivergenceErrorMessages.ofReplay(difference), null);
    }
  }

  public void onSnapshotInstalled() {
    verifier.replay().afterSnapshot();
  }

  /** Reports the apply loop's progress at the end of each iteration. */
  void reportProgress() {
    if (applier.version() != versionReported) {
      LOG.info("state machine version {} is active (was {})", applier.version(), versionReported);
      versionReported = applier.version();
    }
    long failures = applier.failureCount() - failuresReported;
    failuresReported += failures;
    metrics.commandsFailed().add(failures);
    verifier.onApplied(applier.appliedSlot(), applier.appliedIndex(), failures > 0);
  }
}
