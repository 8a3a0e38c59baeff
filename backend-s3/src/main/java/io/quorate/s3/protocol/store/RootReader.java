// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol.store;

import io.quorate.core.group.LogSeal;
import io.quorate.core.identity.Tombstone;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ObjectRequest;
import io.quorate.core.protocol.ObjectResult;
import io.quorate.core.protocol.StopReason;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.layout.CorruptObjectException;
import io.quorate.s3.layout.NewerFormatException;
import io.quorate.s3.layout.ObjectKeys;
import io.quorate.s3.layout.RootManifest;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.layout.SnapshotManifest;
import io.quorate.s3.protocol.log.HardState;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads the root manifest and coalesces concurrent requests for it. Only one read is in progress at
 * a time. Callers that arrive during a read wait for the next one, so that each caller gets a
 * result that was requested after its call.
 *
 * <p>Reads are retried until they succeed. While the bucket is unreachable all callers wait, which
 * is the only safe option.
 */
public final class RootReader {
  private static final long NEVER = Long.MIN_VALUE / 2;
  private static final String REJOIN_HINT =
      ". This replica will rejoin when it reaches a current member. If it stays"
          + " disconnected, check quorate.members";

  /** A callback for a read of the root manifest. */
  public interface ReadCallback {
    /**
     * Called when the read has completed. The {@link RootManifestCache} holds the root, if one
     * exists.
     *
     * @param sentNanos when the read was sent; the root was current at some instant after that
     */
    void onRoot(long sentNanos, Now now, Effects out);
  }

  /** A listener for changes to the root manifest. */
  public interface RootListener {
    /** Called when a newer root manifest has been read, before any waiting caller is notified. */
    void onNewRoot(Now now, Effects out);
  }

  private final ReplicaContext context;
  private final RootManifestCache rootCache;
  private final StoreRequestTracker requests;
  private final TimerQueue timers;
  private final RootListener listener;
  private List<ReadCallback> queued = new ArrayList<>();
  private List<ReadCallback> waiting = new ArrayList<>();
  private final FatalErrorVerifier errorVerifier = new FatalErrorVerifier();
  private boolean inFlight;
  private long latestAttemptId;
  private long firstAttemptId;
  private int failures;
  private int timeouts;
  private long failingSinceNanos = Long.MAX_VALUE;
  private long lastSuccessNanos = NEVER;

  /** Creates an idle reader. */
  public RootReader(
      ReplicaContext context,
      RootManifestCache rootCache,
      StoreRequestTracker requests,
      TimerQueue timers,
      RootListener listener) {
    this.context = context;
    this.rootCache = rootCache;
    this.requests = requests;
    this.timers = timers;
    this.listener = listener;
  }

  /**
   * Returns the time at which reads started failing, or {@link Long#MAX_VALUE} if they are
   * succeeding.
   */
  public long failingSinceNanos() {
    return failingSinceNanos;
  }

  /** Returns the send time of the last successful read. */
  public long lastSuccessNanos() {
    return lastSuccessNanos;
  }

  /**
   * Reads the root manifest and then invokes the callback. The result always comes from a request
   * that was sent after this call.
   */
  public void read(ReadCallback callback, Now now, Effects out) {
    queued.add(callback);
    if (!inFlight) {
      begin(now, out);
    }
  }

  /** Repeats the read in progress, without waiting for its timeout or backoff. */
  public void retryNow(Now now, Effects out) {
    if (inFlight) {
      send(now, out);
    }
  }

  private void begin(Now now, Effects out) {
    List<ReadCallback> empty = waiting;
    waiting = queued;
    queued = empty;
    inFlight = true;
    firstAttemptId = latestAttemptId + 1;
    send(now, out);
  }

  private void send(Now now, Effects out) {
    latestAttemptId++;
    long attemptId = latestAttemptId;
    HardState seenAtSend = rootCache.latestSeen();
    requests.sendOnce(
        new ObjectRequest.Get(context.keys().root(), rootCache.etag()),
        timeouts + 1,
        (result, sentNanos, then, effects) -> {
          // Several hedged attempts of this read may be in flight. Accept a conclusive response
          // from any of them, but handle a failure only if it belongs to the latest attempt.
          boolean last = attemptId == latestAttemptId;
          if (inFlight
              && attemptId >= firstAttemptId
              && (last || StoreRequestTracker.isDefinite(result))) {
            onResponse(result, seenAtSend, sentNanos, then, effects);
          }
        },
        now,
        out);
    retryAt(
        now.monotonicNanos() + requests.hedgeDelayNanos(timeouts + 1),
        attemptId,
        () -> {
          timeouts++;
          failingSinceNanos = Math.min(failingSinceNanos, now.monotonicNanos());
        });
  }

  /**
   * Schedules a retry. It is skipped if the read has completed or another attempt has been sent by
   * then.
   */
  private void retryAt(long atNanos, long attemptId, Runnable beforeRetry) {
    timers.scheduleAt(
        atNanos,
        (now, out) -> {
          if (inFlight && attemptId == latestAttemptId) {
            beforeRetry.run();
            send(now, out);
          }
        });
  }

  private void onResponse(
      ObjectResult result, HardState seenAtSend, long sentNanos, Now now, Effects out) {
    boolean succeeded =
        switch (result) {
          case ObjectResult.Unchanged unchanged -> true;
          case ObjectResult.Found found -> onFound(found, seenAtSend, sentNanos, now, out);
          case ObjectResult.Absent absent -> onAbsent(seenAtSend, sentNanos, out);
          default -> {
            errorVerifier.reset();
            yield false;
          }
        };
    if (!succeeded) {
      failures++;
      timeouts += requests.isTimeout(result, sentNanos, now) ? 1 : 0;
      failingSinceNanos = Math.min(failingSinceNanos, sentNanos);
      latestAttemptId++;
      long attemptId = latestAttemptId;
      retryAt(now.monotonicNanos() + requests.backoffNanos(failures), attemptId, () -> {});
      return;
    }
    errorVerifier.reset();
    failures = 0;
    timeouts = 0;
    failingSinceNanos = Long.MAX_VALUE;
    lastSuccessNanos = sentNanos;
    List<ReadCallback> served = List.copyOf(waiting);
    waiting.clear();
    inFlight = false;
    for (ReadCallback callback : served) {
      callback.onRoot(sentNanos, now, out);
    }
    if (!inFlight && !queued.isEmpty()) {
      begin(now, out);
    }
  }

  /**
   * Decodes and validates a root manifest returned by the store. Returns false if the read must be
   * retried.
   */
  private boolean onFound(
      ObjectResult.Found found, HardState seenAtSend, long sentNanos, Now now, Effects out) {
    RootManifest root;
    try {
      root = RootManifest.decode(context.keys().root(), context.group(), found.bytes());
    } catch (NewerFormatException e) {
      // The advice for a damaged root would make the operator roll back a healthy log.
      out.stop(StopReason.BUCKET_MISMATCH, String.valueOf(e.getMessage()));
      return false;
    } catch (CorruptObjectException e) {
      haltIfConfirmed(
          e.getMessage()
              + ". The group cannot run without its root manifest. Check quorate.s3.prefix"
              + FatalErrorVerifier.RECOVERY_HINT,
          sentNanos,
          out);
      return false;
    }
    if (rootCache.tryRecordVacancy(root, found.etag(), seenAtSend)) {
      return rootCache.root() == null;
    }
    return switch (rootCache.accept(root, found.etag(), seenAtSend)) {
      case RootManifestCache.ValidationResult.Unchanged same -> true;
      case RootManifestCache.ValidationResult.Newer newer -> {
        listener.onNewRoot(now, out);
        yield true;
      }
      case RootManifestCache.ValidationResult.Stale late -> {
        out.trace(
            new Trace.Noted(
                "s3 root", "ignoring a stale response to an earlier read of the root manifest"));
        yield false;
      }
      case RootManifestCache.ValidationResult.Retired retired -> {
        if (root.isDestroyed()) {
          stopAsDestroyed(out);
        } else {
          out.stop(StopReason.SWITCH_MISSED, root.describeRetirement(context.keys()) + REJOIN_HINT);
        }
        yield false;
      }
      case RootManifestCache.ValidationResult.OtherLog other -> {
        onOtherLog(root, other.expected(), now, out);
        yield false;
      }
      case RootManifestCache.ValidationResult.Invalid fault -> {
        out.stop(StopReason.BUCKET_MISMATCH, fault.message());
        yield false;
      }
    };
  }

  /**
   * Stops the replica because the root manifest belongs to a different log. To determine whether a
   * backend switch replaced the expected log, this method first looks for that log's archived
   * tombstone. If the lookup fails transiently, it is repeated after the next read of the root
   * manifest.
   */
  private void onOtherLog(RootManifest found, UUID expected, Now now, Effects out) {
    ObjectKeys keys = context.keys();
    requests.sendOnce(
        new ObjectRequest.Get(keys.retired(expected), null),
        failures + 1,
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Found archived && isDestroyed(archived.bytes())) {
            stopAsDestroyed(effects);
          } else if (result instanceof ObjectResult.Found) {
            effects.stop(
                StopReason.SWITCH_MISSED,
                "a backend switch has replaced the log at " + keys.prefix() + REJOIN_HINT);
          } else if (!result.isTransient()) {
            checkPredecessor(found, expected, then, effects);
          }
        },
        now,
        out);
  }

  private boolean isDestroyed(byte[] tombstone) {
    try {
      return RootManifest.decode(context.keys().root(), context.group(), tombstone).isDestroyed();
    } catch (CorruptObjectException e) {
      return false;
    }
  }

  private void stopAsDestroyed(Effects out) {
    out.stop(
        StopReason.DESTROYED,
        "the group at " + context.keys().prefix() + " was destroyed. " + Tombstone.ADVICE);
  }

  /** Checks whether a switch has moved the expected log here from another bucket or prefix. */
  private void checkPredecessor(RootManifest found, UUID expected, Now now, Effects out) {
    SnapshotLocation snapshot = found.snapshot();
    if (snapshot == null) {
      haltForOtherGroup(found, expected, out);
      return;
    }
    requests.sendOnce(
        new ObjectRequest.Get(context.keys().manifest(snapshot), null),
        failures + 1,
        (result, sentNanos, then, effects) -> {
          if (result instanceof ObjectResult.Found manifest
              && expected.equals(predecessorOf(found, snapshot, manifest.bytes()))) {
            effects.stop(
                StopReason.SWITCH_MISSED,
                "a backend switch has moved the log to " + context.keys().prefix() + REJOIN_HINT);
          } else if (!result.isTransient()) {
            haltForOtherGroup(found, expected, effects);
          }
        },
        now,
        out);
  }

  private @Nullable UUID predecessorOf(RootManifest root, SnapshotLocation at, byte[] manifest) {
    try {
      String key = context.keys().manifest(at);
      LogSeal seal =
          LogSeal.of(SnapshotManifest.decode(key, root.group(), at, manifest).snapshot());
      return seal == null ? null : seal.predecessorLog();
    } catch (CorruptObjectException e) {
      return null;
    }
  }

  private void haltForOtherGroup(RootManifest found, UUID expected, Effects out) {
    out.stop(
        StopReason.BUCKET_MISMATCH,
        context.keys().root()
            + " belongs to another group with the same name (id "
            + found.group()
            + ", expected "
            + expected
            + "). Correct quorate.s3.prefix or the bucket, or move this replica's data "
            + "directory aside to join the group in the bucket");
  }

  private boolean onAbsent(HardState seenAtSend, long sentNanos, Effects out) {
    if (seenAtSend.version() > 0 || rootCache.startedFromSnapshot()) {
      String evidence =
          seenAtSend.version() > 0
              ? "seen version " + seenAtSend.version()
              : "a snapshot of the group";
      haltIfConfirmed(
          context.keys().root()
              + " is missing, but this replica has "
              + evidence
              + ". Check the bucket and quorate.s3.prefix"
              + FatalErrorVerifier.RECOVERY_HINT,
          sentNanos,
          out);
      return false;
    }
    rootCache.clearVacancy();
    return rootCache.root() == null;
  }

  private void haltIfConfirmed(String reason, long sentNanos, Effects out) {
    if (errorVerifier.isConfirmed(reason, sentNanos)) {
      out.stop(StopReason.BUCKET_DAMAGED, reason);
    } else {
      requests.recordError(
          "rereading the root manifest to check whether the error persists: " + reason, out);
    }
  }
}
