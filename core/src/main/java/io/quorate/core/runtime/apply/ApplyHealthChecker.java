// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.Role;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.core.apply.Applier;
import io.quorate.core.log.Entry;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.verify.Divergence;
import io.quorate.core.verify.ReplayMismatch;
import io.quorate.core.verify.ReplayResultChecker;
import io.quorate.core.verify.ResultHashCheckpoint;
import io.quorate.core.verify.StateHash;
import io.quorate.core.verify.StateHasher;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs checks before and after each applied entry, so that a replica does not serve clients from a
 * stuck or diverged state machine. Confined to the apply loop, except for {@link
 * #suspensionReason}.
 */
public final class ApplyHealthChecker {
  private static final Logger LOG = ReplicaLogger.of(ApplyHealthChecker.class);

  private final Applier applier;
  private final ResultVerifier verifier;
  private final ApplyWatchdog watchdog;
  private final Supplier<RoleChange> role;
  private final ConsensusMetrics metrics;
  private final Supplier<SnapshotSource> state;
  private long failuresReported;
  private int versionReported;

  // The epoch in which this leader applies entries although its inherited state is not verified, or
  // 0, and the index of that state.
  private long unverifiedEpoch;
  private long unverifiedIndex;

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
    this.state = applier::captureForComparison;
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
    StateHasher hasher = verifier.hasher();
    hasher.captureIfDue(applier.appliedSlot(), state);
    return mayEnterEpoch(entry) && (applier.seal().isSealed() || hasher.tryAdvance());
  }

  private boolean mayEnterEpoch(Entry entry) {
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
    if (verifier.allowsLeading(applier.appliedIndex())) {
      return true;
    }
    // The followers may be ahead, so comparing states can require applying more entries. So does
    // stepping down, for a suspended S3 leader.
    if (!verifier.hasher().needs(entry.slot()) && verifier.suspensionReason() == null) {
      return false;
    }
    unverifiedEpoch = entry.epoch();
    unverifiedIndex = applier.appliedIndex();
    return true;
  }

  /**
   * Returns true if this new leader has applied its first entry, but must not act as leader yet.
   */
  boolean isUnverifiedLeader() {
    if (unverifiedEpoch != 0) {
      RoleChange current = role.get();
      if (current.role() != Role.LEADER
          || current.epoch() != unverifiedEpoch
          || verifier.allowsLeading(unverifiedIndex)) {
        unverifiedEpoch = 0;
      }
    }
    return unverifiedEpoch != 0;
  }

  /** Returns why calls that were already admitted must not be answered from the state, or null. */
  @Nullable String withholdReason() {
    String suspension = verifier.suspensionReason();
    if (suspension != null) {
      return "the replica is suspended: " + suspension;
    }
    return isUnverifiedLeader() ? "the new leader is comparing its state with its peers" : null;
  }

  /** Does the work that the verifier has requested from the apply loop. */
  void turn() {
    verifier.hasher().captureIfDue(applier.appliedSlot(), state);
    verifier.reporter.report(applier, metrics);
  }

  /** Compares the replayed results with those saved before the restart, if there are any. */
  public void onApplied(Entry entry) {
    if (verifier.isEnabled() && !verifier.hasMismatch()) {
      verifier.reporter.remember(entry);
    }
    ReplayResultChecker replay = verifier.replay();
    ResultHashCheckpoint saved = replay.expected();
    ResultHashCheckpoint logged = applier.loggedResults();
    if (saved != null) {
      // The previous run has already checked any results that are logged in this range.
      Divergence difference = replay.afterApply(entry);
      if (saved.state().slot() == entry.slot()) {
        applier.history().mark();
        if (replay.difference() != null) {
          verifier.hasher().scheduleAt(entry.slot());
        }
      }
      if (difference != null) {
        onReplayMismatch(difference, saved);
        replay.abandon();
      }
    } else if (logged != null) {
      ResultHashCheckpoint expected = logged.since(verifier.toleratedIndex());
      Divergence difference = expected.differenceFrom(applier.history(), verifier.version());
      if (difference != null) {
        // The leader hashed its state just before this entry, which usually leaves it unchanged.
        StateHash hash = expected.state();
        onReplayMismatch(
            difference,
            expected.withState(new StateHash(entry.slot(), hash.index(), hash.value())));
      }
    }
  }

  private void onReplayMismatch(Divergence difference, ResultHashCheckpoint expected) {
    StateHash hash = expected.state();
    boolean stateDecides =
        expected.since(hash.index()).differenceFrom(applier.history(), verifier.version()) == null
            && verifier.hasher().scheduleAt(hash.slot());
    verifier.setReplayMismatch(new ReplayMismatch(difference, expected, stateDecides));
  }

  public void onSnapshotInstalled() {
    verifier.setReplayMismatch(null);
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
