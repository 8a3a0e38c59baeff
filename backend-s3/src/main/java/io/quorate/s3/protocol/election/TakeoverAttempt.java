// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.election;

import io.quorate.core.check.Check;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.store.FatalErrorVerifier;
import io.quorate.s3.protocol.store.LogAudit;
import io.quorate.s3.protocol.store.ReplicaContext;
import io.quorate.s3.protocol.store.RootManifestCache;
import io.quorate.s3.protocol.store.RootManifestUpdate;
import io.quorate.s3.protocol.store.RootReader;
import io.quorate.s3.protocol.store.StoreContext;
import io.quorate.s3.protocol.store.TimerQueue;
import org.jspecify.annotations.Nullable;

/**
 * An attempt to become the leader. It first fences the current epoch, so that no more entries can
 * be committed in it. It then updates the root manifest with a compare-and-set, using the ETag that
 * it read before scanning the log. Any concurrent change to the manifest, in particular a log
 * truncation, therefore makes the attempt fail.
 *
 * <p>Rule: Fence the log before becoming leader. Rule: Take over only if the root is unchanged
 * since before the log scan.
 */
public final class TakeoverAttempt implements EpochFencer.Listener, RootManifestUpdate.Listener {

  /** Callbacks to the replica that is trying to become leader. */
  public interface Listener {
    /** Called when a peer has reported a later commit, so that the log must be read again. */
    void onLogIncomplete(Now now, Effects out);

    /**
     * Called when the end of the old epoch is known and the root manifest is about to be replaced.
     */
    void onReplacingRoot(Now now, Effects out);

    /**
     * Called when this replica has won the new epoch.
     *
     * @param leaseMillis the duration of the previous leader's lease, which must expire before the
     *     first write
     */
    void onWon(long leaseMillis, Now now, Effects out);

    /**
     * Called when the takeover has failed because the root manifest changed. Either the leader is
     * still alive or another candidate won.
     */
    void onLost(String reason, Now now, Effects out);
  }

  private final StoreContext store;
  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final RootReader reader;
  private final S3Log log;
  private final Listener listener;
  private final RootManifest baseRoot;
  private final String etag;
  private final FatalErrorVerifier errorVerifier = new FatalErrorVerifier();
  private EpochFencer fencer;
  private boolean ended;
  private boolean auditing;

  /** The step that waits for the audit, if the log was read first. */
  private TimerQueue.@Nullable Action afterAudit;

  private @Nullable RootManifestUpdate rootUpdate;

  /**
   * Creates a takeover attempt based on the latest known root manifest. The log must be read after
   * that manifest, so that the final compare-and-set detects any concurrent truncation.
   */
  public TakeoverAttempt(StoreContext store, S3Log log, Listener listener) {
    this.store = store;
    this.context = store.context();
    this.rootCache = store.rootCache();
    this.reader = store.reader();
    this.log = log;
    this.listener = listener;
    this.baseRoot = rootCache.requireRoot();
    this.etag = String.valueOf(rootCache.etag());
    this.fencer = new EpochFencer(store, baseRoot, log, this);
  }

  /** Starts to audit the log while it is being read. Nothing is fenced until the audit passes. */
  public void audit(Now now, Effects out) {
    auditing = true;
    new LogAudit(store, () -> !ended, this::onAudited).start(now, out);
  }

  private void onAudited(Now now, Effects out) {
    auditing = false;
    if (afterAudit != null) {
      afterAudit.run(now, out);
    }
  }

  /**
   * Returns true if this attempt is still active and is based on the latest known root manifest.
   */
  public boolean isValid() {
    return !ended && rootCache.isCurrent(baseRoot);
  }

  /** Abandons the takeover attempt. Requests already sent may still be executed, which is safe. */
  public void abandon() {
    ended = true;
    fencer.stop();
    RootManifestUpdate started = rootUpdate;
    if (started != null) {
      started.abandon();
    }
  }

  /**
   * Continues the takeover once the log has been read to its end and all entries are committed
   * locally.
   *
   * @param fenced whether a fence marker was read in the next slot
   */
  public void onEndOfLog(boolean fenced, Now now, Effects out) {
    if (rootUpdate != null) {
      // The log is read again when a snapshot download ends. A second root update would compete
      // with the first, whose outcome alone decides this attempt.
      return;
    }
    if (!isValid()) {
      lose(now, out);
      return;
    }
    if (auditing) {
      long slot = log.committed().slot();
      afterAudit =
          (then, effects) -> onEndOfLog(fenced && log.committed().slot() == slot, then, effects);
      return;
    }
    if (log.committed().slot() < rootCache.knownCommitSlot()) {
      listener.onLogIncomplete(now, out);
      return;
    }
    Check.that(
        log.committed().slot() + 1 >= baseRoot.openSegment().start(),
        "the log was read only up to slot %s, but epoch %s starts at slot %s",
        log.committed().slot(),
        baseRoot.epoch(),
        baseRoot.openSegment().start());
    if (fenced) {
      onFencedEnd(now, out);
    } else {
      fencer.fenceNextSlots(now, out);
    }
  }

  /** Fails the takeover attempt if another writer has changed the root manifest. */
  public void onNewRoot(Now now, Effects out) {
    if (!ended && !rootCache.isCurrent(baseRoot) && !wroteCurrentRoot()) {
      lose(now, out);
    }
  }

  private boolean wroteCurrentRoot() {
    RootManifestUpdate started = rootUpdate;
    return started != null && started.writes(rootCache.requireRoot());
  }

  @Override
  public void onFencedEnd(Now now, Effects out) {
    if (ended) {
      return;
    }
    fencer.stop();
    RootManifest next =
        baseRoot.withNewLeader(
            context.randomId(),
            context.leaderId(),
            log.committed().slot() + 1,
            log.committed().hash(),
            context.config().reads().lease().toMillis(),
            log.committed().timeFloorNanos());
    out.trace(
        new Trace.Noted(
            "s3 rule: Fence the log before becoming leader",
            "epoch " + baseRoot.epoch() + " ends at slot " + (log.committed().slot() + 1)));
    listener.onReplacingRoot(now, out);
    RootManifestUpdate started = new RootManifestUpdate(store, baseRoot, etag, next, this);
    rootUpdate = started;
    started.send(now, out);
  }

  @Override
  public void onReplaced(Now now, Effects out) {
    ended = true;
    listener.onWon(baseRoot.leaseMillis(), now, out);
  }

  @Override
  public void onSuperseded(Now now, Effects out) {
    lose(now, out);
  }

  @Override
  public void onMismatch(String error, Now now, Effects out) {
    // Reread the root manifest. If it has changed, the slot may have been truncated and the
    // takeover simply fails. If it is unchanged, either the object or the response is corrupt.
    // Rule: Confirm a fault before halting.
    String key = context.keys().slot(baseRoot.epoch(), log.committed().slot() + 1);
    boolean confirmed = errorVerifier.isConfirmed(key, now.monotonicNanos());
    reader.read(
        (sentNanos, then, effects) -> {
          if (ended) {
            return;
          }
          if (!rootCache.isCurrent(baseRoot)) {
            lose(then, effects);
          } else if (confirmed) {
            effects.stop(
                StopReason.BUCKET_DAMAGED,
                error
                    + ", but the root manifest lists that object as part of the log"
                    + FatalErrorVerifier.RECOVERY_HINT);
          } else {
            long backoffNanos = store.requests().backoffNanos(errorVerifier.observationCount());
            store.timers().scheduleAt(then.monotonicNanos() + backoffNanos, this::retryFencing);
          }
        },
        now,
        out);
  }

  /** Replaces the fencer, which stops at a mismatch, so that the slot is read again. */
  private void retryFencing(Now now, Effects out) {
    if (!ended && rootUpdate == null) {
      fencer = new EpochFencer(store, baseRoot, log, this);
      fencer.fenceNextSlots(now, out);
    }
  }

  private void lose(Now now, Effects out) {
    if (!ended) {
      abandon();
      listener.onLost("the root changed to version " + rootCache.requireRoot().version(), now, out);
    }
  }
}
