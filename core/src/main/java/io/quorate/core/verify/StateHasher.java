// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.verify;

import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.core.log.Bytes;
import io.quorate.core.log.Checksums;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the state at chosen slots. The verifier schedules a slot, the apply loop captures the
 * state there, and the snapshot thread hashes it. Thread-safe.
 */
public final class StateHasher {

  /** The number of slots to remember, which also limits the captures that are open at one time. */
  private static final int JOBS_MAX = 32;

  private static final class Job {
    volatile boolean captured;
    long index;
    @Nullable SnapshotSource source;
    volatile long value = StateHash.PENDING;
  }

  private final TreeMap<Long, Job> jobs = new TreeMap<>();
  private final ResultHashHistory history;
  private final Consumer<Throwable> onFailure;
  private volatile @Nullable Runnable onChange;
  private volatile StateHash latest;

  /** The lowest slot at which the apply loop can still capture the state. */
  private long reachedSlot;

  private final List<StateComparator> pausedBy = new ArrayList<>();

  /** The job of {@link #scheduleOptional}, unless a comparison needs it too. */
  private volatile @Nullable Job optional;

  private volatile BooleanSupplier snapshotOpen = () -> false;

  /**
   * Creates a hasher, which fails all requests until {@link #start} is called.
   *
   * @param saved the latest hash from before the restart
   * @param onFailure receives the exceptions of the user's code
   */
  public StateHasher(ResultHashHistory history, StateHash saved, Consumer<Throwable> onFailure) {
    this.onFailure = onFailure;
    this.history = history;
    this.latest = saved;
    this.reachedSlot = history.last().slot();
  }

  /** Sets the callback that wakes the three threads, and the test for an open snapshot. */
  public void start(Runnable wake, BooleanSupplier snapshotOpen) {
    this.snapshotOpen = snapshotOpen;
    onChange = wake;
  }

  /** Returns the most recently computed hash. */
  public StateHash latest() {
    return latest;
  }

  /** Schedules a hash at or after a slot, unless there already is one. Returns its slot. */
  public synchronized long scheduleFrom(long minSlot) {
    Long existing = jobs.ceilingKey(minSlot);
    long slot = existing == null ? Math.max(minSlot, reachedSlot) : existing;
    scheduleAt(slot);
    return slot;
  }

  /**
   * Like {@link #scheduleFrom}, but skips the hash if a snapshot is open. A state machine may
   * support only one view at a time.
   */
  public synchronized long scheduleOptional(long minSlot) {
    boolean needed = needs(minSlot);
    long slot = scheduleFrom(minSlot);
    optional = needed ? null : jobs.get(slot);
    return slot;
  }

  /** Returns true if an optional hash would be skipped now. */
  public boolean isSnapshotOpen() {
    return snapshotOpen.getAsBoolean();
  }

  /** Returns true if a hash was scheduled at this slot, and was neither skipped nor cancelled. */
  public synchronized boolean isScheduled(long slot) {
    return jobs.containsKey(slot);
  }

  /** Returns true while the view for an optional hash is open. */
  public boolean isOptionalOpen() {
    Job job = optional;
    return job != null && job.captured && job.value == StateHash.PENDING;
  }

  /** Schedules a hash at exactly this slot. Returns false if it is too late for that. */
  public synchronized boolean scheduleAt(long slot) {
    if (jobs.containsKey(slot)) {
      optional = null;
      return true;
    }
    if (slot < reachedSlot || onChange == null) {
      return false;
    }
    if (jobs.size() == JOBS_MAX) {
      cancel(jobs.firstKey());
    }
    jobs.put(slot, new Job());
    wake();
    return true;
  }

  /** Returns the hash at a slot, {@link StateHash#PENDING} or {@link StateHash#FAILED}. */
  public synchronized long valueAt(long slot) {
    Job job = jobs.get(slot);
    return job == null ? StateHash.FAILED : job.value;
  }

  synchronized boolean isHashing(long slot) {
    return slot <= reachedSlot && valueAt(slot) == StateHash.PENDING;
  }

  /** Returns true while a state is being captured or hashed, but not while it is only queued. */
  public synchronized boolean isRunning() {
    return jobs.values().stream()
        .anyMatch(job -> job.captured && job.value == StateHash.PENDING && job.source == null);
  }

  /** Returns true if a hash is scheduled at or after this slot. */
  public synchronized boolean needs(long slot) {
    return jobs.ceilingKey(slot) != null;
  }

  /** Forgets a slot, and stops hashing it. */
  public synchronized void cancel(long slot) {
    Job job = jobs.remove(slot);
    if (job != null) {
      job.value = StateHash.FAILED;
      try {
        if (job.source != null) {
          job.source.close();
        }
      } catch (RuntimeException e) {
        onFailure.accept(e);
      }
    }
  }

  /** Releases all captures after the replica has stopped. */
  public synchronized void cancelAll() {
    List.copyOf(jobs.keySet()).forEach(this::cancel);
  }

  /** Pauses the apply loop, and returns the slot after which it stops. */
  synchronized long pause(StateComparator caller) {
    if (!pausedBy.contains(caller)) {
      pausedBy.add(caller);
    }
    return reachedSlot;
  }

  synchronized void resume(StateComparator caller) {
    if (pausedBy.remove(caller)) {
      wake();
    }
  }

  /** Returns true if the apply loop may apply the next slot. Otherwise it is woken later. */
  public synchronized boolean tryAdvance() {
    if (!pausedBy.isEmpty() || dueJob() != null) {
      return false;
    }
    reachedSlot++;
    return true;
  }

  private @Nullable Job dueJob() {
    Job job = jobs.isEmpty() ? null : jobs.get(reachedSlot);
    return job == null || job.captured ? null : job;
  }

  /** Captures the state if a hash is scheduled here. The apply loop calls this between entries. */
  public void captureIfDue(long appliedSlot, Supplier<SnapshotSource> state) {
    Job job;
    synchronized (this) {
      if (appliedSlot > reachedSlot) {
        // An installed snapshot skipped these slots.
        jobs.entrySet().removeIf(each -> each.getKey() < appliedSlot && !each.getValue().captured);
      }
      reachedSlot = appliedSlot;
      job = dueJob();
      if (job == null) {
        return;
      }
      if (job == optional && isSnapshotOpen()) {
        cancel(appliedSlot);
        wake();
        return;
      }
      job.captured = true;
      job.index = history.mark();
    }
    try {
      SnapshotSource source = state.get();
      boolean cancelled;
      synchronized (this) {
        job.source = source;
        cancelled = job.value == StateHash.FAILED;
      }
      if (cancelled) {
        source.close();
      }
    } catch (Throwable e) {
      job.value = StateHash.FAILED;
      onFailure.accept(e);
    }
    wake();
  }

  /** Hashes the oldest captured state, if there is one. Called by the snapshot thread. */
  public void hashNext(BooleanSupplier stopped) {
    Map.Entry<Long, Job> next;
    Job job;
    SnapshotSource source;
    long slot;
    synchronized (this) {
      next =
          jobs.entrySet().stream()
              .filter(each -> each.getValue().source != null)
              .findFirst()
              .orElse(null);
      if (next == null) {
        return;
      }
      slot = next.getKey();
      job = next.getValue();
      source = Objects.requireNonNull(job.source);
      job.source = null;
    }
    BooleanSupplier cancelled = () -> job.value == StateHash.FAILED || stopped.getAsBoolean();
    long value;
    try (source) {
      value = hash(source, cancelled);
      latest = new StateHash(slot, job.index, value);
    } catch (Throwable e) {
      if (!cancelled.getAsBoolean()) {
        onFailure.accept(e);
      }
      value = StateHash.FAILED;
    }
    job.value = value;
    wake();
  }

  private static long hash(SnapshotSource source, BooleanSupplier cancelled) throws IOException {
    MessageDigest sha256 = Checksums.sha256();
    source.writeTo(
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            if (cancelled.getAsBoolean()) {
              throw new IOException("the state comparison was cancelled");
            }
            sha256.update(bytes, offset, length);
          }
        });
    return Bytes.getLong(sha256.digest(), 0);
  }

  private void wake() {
    Runnable wake = onChange;
    if (wake != null) {
      wake.run();
    }
  }
}
