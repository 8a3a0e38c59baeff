// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.NodeId;
import io.quorate.core.apply.CapturedSnapshot;
import io.quorate.core.apply.SnapshotFailedException;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.port.Actor;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.LogStore.NoSpace;
import io.quorate.core.port.ReplyUtils;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.core.runtime.shared.ActorWaker;
import io.quorate.core.runtime.shared.SharedState;
import io.quorate.core.runtime.storage.SnapshotLeases;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Writes one captured snapshot at a time, while the apply loop continues. */
public final class SnapshotWriter implements Actor {
  private static final Logger LOG = ReplicaLogger.of(SnapshotWriter.class);

  /**
   * The maximum time to wait for result verification before writing a snapshot. Verification can be
   * slow while a long log is being replayed.
   */
  private static final long VERIFY_TIMEOUT_NANOS = 5_000_000_000L;

  private record Request(
      CapturedSnapshot capture, String nonce, long deadlineNanos, ReplySink sink, long tag) {}

  private final AtomicReference<@Nullable Request> request = new AtomicReference<>();
  private final SnapshotStore store;
  private final NodeId self;
  private final SnapshotLeases leases;
  private final SharedState shared;
  private final Consumer<SnapshotRef> onSaved;
  private volatile long newestBytes;
  private final ResultVerifier verifier;
  public final ActorWaker waker = new ActorWaker();

  public SnapshotWriter(
      SharedState shared,
      SnapshotLeases leases,
      ResultVerifier verifier,
      Consumer<SnapshotRef> onSaved) {
    this.shared = shared;
    this.store = shared.storage.snapshots();
    this.self = shared.seat.self();
    this.leases = leases;
    this.verifier = verifier;
    this.onSaved = onSaved;
  }

  /**
   * Returns true if a snapshot is being written, or the state is hashed for a shutdown.
   * Thread-safe.
   */
  public boolean isBusy() {
    return request.get() != null || verifier.hasher().isOptionalOpen();
  }

  /**
   * Queues a captured snapshot to be written and closed. The apply loop must call this only when no
   * other snapshot is being written.
   */
  void offer(CapturedSnapshot capture, Now now, ReplySink sink, long tag) {
    long deadlineNanos = now.monotonicNanos() + VERIFY_TIMEOUT_NANOS;
    request.set(new Request(capture, Long.toHexString(now.wallNanos()), deadlineNanos, sink, tag));
    wake();
  }

  public void wake() {
    if (isBusy()) {
      waker.wake();
    }
  }

  @Override
  public Workload workload() {
    return Workload.SLOW;
  }

  @Override
  public long turn(Now now) {
    Request work = request.get();
    if (shared.halt.isHalted()) {
      rejectAll();
      return Long.MAX_VALUE;
    }
    verifier.hasher().hashNext(shared.halt::isHalted);
    if (work == null) {
      return Long.MAX_VALUE;
    }
    if (!verifier.allows(work.capture.lastIndex()) && now.monotonicNanos() < work.deadlineNanos) {
      return work.deadlineNanos;
    }
    if (verifier.isComparing() && work.capture.lastIndex() > verifier.verifiedIndex()) {
      return now.monotonicNanos() + VERIFY_TIMEOUT_NANOS;
    }
    // Clear the request before replying, because the caller may immediately request another
    // snapshot.
    SnapshotRef saved;
    try {
      saved = save(work, now);
      recordNewest(saved);
      shared.disk.onSnapshotFinished(true, "");
      onSaved.accept(saved);
      request.set(null);
    } catch (NoSpace | SnapshotFailedException e) {
      if (request.get() == null) {
        return Long.MAX_VALUE; // The replica was closed while the call hung, and has replied.
      }
      recordFailure(e);
      request.set(null);
      ReplyUtils.reject(
          work.sink, work.tag, Refusal.of(RefusalCode.OVERLOADED, String.valueOf(e.getMessage())));
      return Long.MAX_VALUE;
    } catch (RuntimeException e) {
      request.set(null);
      ReplyUtils.reject(
          work.sink, work.tag, Refusal.of(RefusalCode.HALTED, String.valueOf(e.getMessage())));
      throw e;
    }
    ReplyUtils.done(work.sink, work.tag, saved.lastIndex(), saved.epoch(), new byte[0]);
    return Long.MAX_VALUE;
  }

  /** Records the snapshot that was last written, installed or restored. */
  public void recordNewest(SnapshotRef snapshot) {
    newestBytes = snapshot.sizeBytes();
    verifier.onSnapshot(snapshot);
  }

  long newestBytes() {
    return newestBytes;
  }

  private SnapshotRef save(Request work, Now now) {
    try (CapturedSnapshot capture = work.capture) {
      requireNotDiverged(verifier, capture.lastIndex());
      SnapshotRef draft = capture.draft("");
      boolean lowSpace = !shared.disk.hasSpace();
      for (SnapshotRef unverified : store.unverified()) {
        // Verify an existing snapshot before reusing it, or before deleting all the others to free
        // space.
        if (lowSpace || unverified.slot() == draft.slot()) {
          verify(unverified);
        }
      }
      SnapshotRef saved = findExisting(draft.slot());
      if (saved == null) {
        if (lowSpace) {
          // Delete older snapshots first, to free space for the new one.
          store.prune(1, pinned(now));
        }
        saved =
            store.save(
                capture.draft(
                    SnapshotRef.idOf(draft.slot(), draft.epoch(), self + "-" + work.nonce)),
                capture);
        store.prune(shared.disk.hasSpace() ? shared.limits.snapshotsKept() : 1, pinned(now));
        shared.metrics.snapshotsTaken().increment();
      }
      return saved;
    }
  }

  static void requireNotDiverged(ResultVerifier verifier, long lastIndex) {
    String warning = verifier.divergenceWarning();
    if (warning != null && lastIndex > verifier.verifiedIndex()) {
      throw new SnapshotFailedException("this replica's state may have diverged: " + warning);
    }
  }

  private List<SnapshotRef> pinned(Now now) {
    List<SnapshotRef> pinned = new ArrayList<>(leases.pinned(now));
    for (SnapshotRef snapshot : store.list()) {
      if (RescueSnapshotWriter.isRescue(snapshot, self)) {
        pinned.add(snapshot);
      }
    }
    return pinned;
  }

  /**
   * Reads a whole snapshot to verify its checksums. If it is damaged, the store removes it from its
   * list.
   */
  private void verify(SnapshotRef snapshot) {
    try {
      store.copy(snapshot, OutputStream.nullOutputStream());
    } catch (IOException e) {
      LOG.warn("cannot verify {}: {}", snapshot, e.getMessage());
    }
  }

  /** Reports that the state could not be captured. Called by the apply loop. */
  void reject(SnapshotFailedException failure, ReplySink sink, long tag) {
    recordFailure(failure);
    ReplyUtils.reject(
        sink, tag, Refusal.of(RefusalCode.OVERLOADED, String.valueOf(failure.getMessage())));
  }

  /**
   * Records a failed snapshot. No data is lost: the log is not compacted, and the apply loop
   * retries.
   */
  private void recordFailure(RuntimeException failure) {
    String reason = String.valueOf(failure.getMessage());
    if (!shared.disk.lacksSnapshot()) {
      LOG.warn(
          "failed to take a snapshot: {}",
          reason,
          failure instanceof NoSpace ? null : failure.getCause());
    }
    boolean postponed =
        failure instanceof SnapshotFailedException notSaved && notSaved.isPostponed();
    shared.disk.onSnapshotFinished(false, postponed ? "" : reason);
  }

  /** Rejects the pending request after the replica has halted. */
  public void rejectAll() {
    verifier.hasher().cancelAll();
    Request left = request.get();
    if (left != null) {
      left.capture.close();
      request.set(null);
      ReplyUtils.reject(left.sink, left.tag, shared.halt.refusal());
    }
  }

  /**
   * Returns the newest snapshot if it was taken at the given slot, or null otherwise. Reusing the
   * snapshot avoids creating a duplicate, in which case pruning could delete either copy.
   */
  private @Nullable SnapshotRef findExisting(long slot) {
    List<SnapshotRef> complete = store.list();
    SnapshotRef newest = complete.isEmpty() ? null : complete.get(complete.size() - 1);
    return newest != null && newest.slot() == slot ? newest : null;
  }
}
