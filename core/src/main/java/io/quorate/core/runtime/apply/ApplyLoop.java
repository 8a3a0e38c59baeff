// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.runtime.apply;

import io.quorate.api.error.ConsensusException.Outcome;
import io.quorate.core.apply.Applier;
import io.quorate.core.apply.CannotApply;
import io.quorate.core.apply.Capture;
import io.quorate.core.apply.StateNotSaved;
import io.quorate.core.batch.Admission;
import io.quorate.core.batch.Batch;
import io.quorate.core.batch.Batcher;
import io.quorate.core.check.Check;
import io.quorate.core.events.EventQuestions;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.Actor;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Clock;
import io.quorate.core.port.Gateway.ReplySink;
import io.quorate.core.port.LogStore;
import io.quorate.core.port.LogStore.DamagedEntries;
import io.quorate.core.port.LogStore.StorageFault;
import io.quorate.core.port.SnapshotStore;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Refusal;
import io.quorate.core.protocol.RefusalCode;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.runtime.Observer;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.shared.ApplyProgress;
import io.quorate.core.runtime.shared.ApplyQueue;
import io.quorate.core.runtime.shared.ApplyQueue.Task;
import io.quorate.core.runtime.shared.CorruptionReporter;
import io.quorate.core.runtime.shared.DiskMonitor;
import io.quorate.core.runtime.shared.HaltSwitch;
import io.quorate.core.runtime.shared.IdentityTracker;
import io.quorate.core.runtime.shared.LoopQueue;
import io.quorate.core.runtime.shared.MembershipTracker;
import io.quorate.core.runtime.shared.ReadCall;
import io.quorate.core.snapshot.SnapshotLoan;
import io.quorate.core.time.GroupTime;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies committed entries in order and answers their callers; serves reads in between; cuts
 * snapshots. The only caller of the user's state machine. However slow that is, the replica's loop
 * goes on.
 */
public final class ApplyLoop implements Actor {
  private static final Logger LOG = LoggerFactory.getLogger(ApplyLoop.class);
  private static final int ENTRIES_A_TURN_MAX = 64;
  private static final int SINKS_MAX = 64;

  private final ApplyQueue queue;
  private final ApplyProgress progress;
  private final Applier applier;
  private final LogStore log;
  private final SnapshotStore snapshots;
  private final SnapshotSchedule pace;
  private final Admission admission;
  private final Batcher batcher;
  private final HaltSwitch halt;
  private final ConsensusMetrics metrics;
  private final Clock clock;
  private final Observer observer;
  private final SnapshotWriter taker;
  private final DiskMonitor disk;

  private final StateReads reads;
  private final EventQuestions watchers;
  private final List<ReplySink> touched = new ArrayList<>();
  private final BatchReplies replies = new BatchReplies();
  private Task.@Nullable Range range;
  private int rangeDone;

  // While an entry of the range is damaged, later ones wait behind it; nothing is ever skipped.
  private final ArrayDeque<Task> held = new ArrayDeque<>();
  private boolean stalled;
  private long repairsWhenStalled;

  /** Whether the next entry waits, in this turn, for the verification of the state. */
  private boolean unverified;

  private final Retries retries;
  private final LoopQueue loop;
  private final CorruptionReporter desk;
  private final TimerProposer timers;
  private final Runnable onEffects;
  private final MembershipTracker group;
  private final IdentityTracker identity;
  private final ApplyGuard guard;

  /** Null if nobody wants to know. */
  private final @Nullable ApplyTraces traces;

  public ApplyLoop(
      ApplyQueue queue,
      ApplyProgress progress,
      LoopQueue loop,
      CorruptionReporter desk,
      Supplier<RoleChange> role,
      Applier applier,
      LogStore log,
      SnapshotStore snapshots,
      RuntimeLimits limits,
      Backend.Needs needs,
      Admission admission,
      Batcher batcher,
      HaltSwitch halt,
      ConsensusMetrics metrics,
      Observer observer,
      SnapshotWriter taker,
      DiskMonitor disk,
      Clock clock,
      GroupTime time,
      Runnable onEffects,
      MembershipTracker group,
      IdentityTracker identity,
      ApplyGuard guard,
      @Nullable ApplyTraces traces) {
    this.queue = queue;
    this.progress = progress;
    this.loop = loop;
    this.desk = desk;
    this.applier = applier;
    this.log = log;
    this.snapshots = snapshots;
    this.pace = new SnapshotSchedule(limits.snapshotEveryLogBytes(), needs);
    this.admission = admission;
    this.batcher = batcher;
    this.halt = halt;
    this.metrics = metrics;
    this.clock = clock;
    this.observer = observer;
    this.taker = taker;
    this.disk = disk;
    this.reads =
        new StateReads(
            applier,
            limits.readsWaitingMax(),
            clock,
            new QueryTime(applier, time, clock),
            metrics,
            this::askAgain,
            this::touch);
    this.watchers =
        new EventQuestions(
            applier.events(),
            applier::appliedIndex,
            () -> role.get().leader() != null,
            this::touch);
    this.timers = new TimerProposer(applier, batcher, admission, time, role, loop, queue);
    this.onEffects = onEffects;
    this.group = group;
    this.identity = identity;
    this.guard = guard;
    this.traces = traces;
    this.retries = new Retries(applier, batcher, admission, metrics, role, loop::wake, this::touch);
  }

  @Override
  public long turn(Now now) {
    if (halt.halted()) {
      refuseEverything();
      return Long.MAX_VALUE;
    }
    guard.watchdog().attach();
    boolean more;
    try {
      more = work(now);
    } catch (CannotApply e) {
      stop(e);
      return Long.MAX_VALUE;
    }
    reads.turn(now);
    long lookAgain = Math.min(retries.turn(now), watchers.turn(now));
    flushSinks();
    if (applier.appliedSlot() != progress.appliedSlot()) {
      long effectsBefore = progress.effectChanges();
      progress.tell(applier, pace.dueEverywhereBytes());
      guard.progressed();
      loop.onApplied();
      if (progress.effectChanges() != effectsBefore) {
        onEffects.run();
      }
    }
    lookAgain = Math.min(lookAgain, timers.turn(now));
    boolean cramped = !disk.isEnough();
    boolean failed = disk.lacksSnapshot();
    if (!taker.busy() && (pace.dueHere() || pace.dueForRoom(cramped, failed, now))) {
      takeSnapshot(now, null, 0);
    }
    if (more) {
      return now.monotonicNanos();
    }
    return Math.min(
        Math.min(lookAgain, reads.deadlineNanos()), pace.dueForRoomNanos(cramped, failed, now));
  }

  private void stop(CannotApply reason) {
    if (reason.getCause() != null) {
      LOG.error("the state machine threw", reason.getCause());
    }
    halt.halt(String.valueOf(reason.getMessage()));
    loop.wake();
    refuseEverything();
  }

  /** Returns whether work is left. */
  private boolean work(Now now) {
    unverified = false;
    if (stalled && queue.repairs() != repairsWhenStalled) {
      stalled = false;
    }
    for (int entries = 0; entries < ENTRIES_A_TURN_MAX; ) {
      boolean blocked = stalled || unverified;
      if (range != null && !blocked) {
        entries += applyRange(range, now);
        continue;
      }
      Task task = blocked || held.isEmpty() ? queue.poll() : held.poll();
      if (task == null) {
        return false;
      }
      if (blocked && (task instanceof Task.Apply || task instanceof Task.Range)) {
        held.add(task); // as bounded as the queue it comes from
        continue;
      }
      switch (task) {
        case Task.Apply apply when !guard.admits(apply.entry()) -> {
          unverified = true;
          held.addFirst(task);
        }
        case Task.Apply apply -> {
          apply(apply.entry(), apply.batch(), now);
          queue.applied(apply.entry().sizeBytes());
          entries++;
        }
        case Task.Range next -> {
          range = next;
          rangeDone = 0;
        }
        case Task.Install install -> install(install.snapshot());
        case Task.Reads asked -> reads.add(asked.calls(), asked.terms());
        case Task.Watch watch -> watchers.add(watch.question());
        case Task.Repeat repeat -> retries.add(repeat.retry(), now);
        case Task.TakeSnapshot take -> takeSnapshot(now, take.sink(), take.tag());
      }
    }
    return true;
  }

  private void apply(Entry entry, @Nullable Batch batch, Now now) {
    if (entry.slot() <= applier.appliedSlot()) {
      // A snapshot that was installed meanwhile includes it. Callers wait only if the entry waited
      // behind a damaged one.
      if (batch != null) {
        refuseCovered(batch);
      }
      return;
    }
    Applier.Witness witness = traces == null ? null : traces.of(entry, batch);
    if (batch == null) {
      applier.apply(entry, null, witness);
    } else {
      replies.batch = batch;
      replies.answered = 0;
      applier.apply(entry, replies, witness);
      replies.batch = null;
      long answeredNanos = clock.now().monotonicNanos();
      metrics.commandTimes().add(answeredNanos - batch.openedNanos(), batch.count());
      admission.release(batch.sizeBytes());
    }
    guard.applied(entry);
    metrics.commandsApplied().add(entry.count());
    observer.onApplied(entry, applier.outbox());
    group.applied(entry);
    identity.applied(applier.identity());
    if (pace.applied(entry, applier)) {
      checkpoint(now);
    }
  }

  /** Here, and on all replicas; whoever still writes the last snapshot leaves this one out. */
  private void checkpoint(Now now) {
    pace.restart();
    if (!taker.busy()) {
      capture(now, null, 0);
    }
  }

  private int applyRange(Task.Range work, Now now) {
    skipCovered(work);
    if (rangeDone == work.batches().length) {
      endRange();
      return 0;
    }
    long from = work.fromSlot() + rangeDone;
    long through = work.fromSlot() + work.batches().length - 1;
    long repairsBefore = queue.repairs(); // of which the read knows
    List<Entry> entries;
    try {
      entries = log.read(from, through, ApplyQueue.READ_BACK_BYTES_MAX);
    } catch (DamagedEntries damage) {
      entries = damage.before();
      if (entries.isEmpty()) {
        stalled = true;
        repairsWhenStalled = repairsBefore;
        desk.report(damage);
        return 0;
      }
    }
    if (entries.isEmpty()) {
      // Compaction follows snapshots of what was applied, so a snapshot takes the place of these
      // entries. Its install may still wait behind them; if it did not, the next apply would
      // object.
      for (int i = rangeDone; i < work.batches().length; i++) {
        Check.that(work.batches()[i] == null, "callers wait for slot %s, not on disk", from);
      }
      rangeDone = work.batches().length;
    }
    for (Entry entry : entries) {
      if (!guard.admits(entry)) {
        unverified = true;
        return 0; // counting the entries that were read would ask for another turn at once
      }
      apply(entry, work.batches()[rangeDone++], now);
    }
    if (rangeDone == work.batches().length) {
      endRange();
    }
    return entries.size();
  }

  private void endRange() {
    range = null;
    queue.applied(ApplyQueue.READ_BACK_BYTES_MAX);
  }

  /** A snapshot that was installed meanwhile stands for the first entries, damaged or not. */
  private void skipCovered(Task.Range work) {
    while (rangeDone < work.batches().length
        && work.fromSlot() + rangeDone <= applier.appliedSlot()) {
      Batch batch = work.batches()[rangeDone++];
      if (batch != null) {
        refuseCovered(batch);
      }
    }
  }

  /** Its commands are applied, but what they answered stands in no snapshot. */
  private void refuseCovered(Batch batch) {
    batch.refuseAll(
        Refusal.of(
            RefusalCode.INDETERMINATE, "a snapshot took the place of the entry of this command"));
    admission.release(batch.sizeBytes());
  }

  private void install(SnapshotRef snapshot) {
    if (snapshot.slot() <= applier.appliedSlot()) {
      return;
    }
    try (InputStream in = snapshots.open(snapshot)) {
      applier.restore(snapshot, in);
    } catch (IOException e) {
      throw new StorageFault("cannot install " + snapshot + ": " + e.getMessage(), e);
    }
    guard.installed();
    group.installed(snapshot);
    identity.applied(applier.identity());
    pace.restart();
    stalled = false; // the snapshot may stand for the damaged entry
  }

  private void takeSnapshot(Now now, @Nullable ReplySink sink, long tag) {
    if (taker.busy()) {
      if (sink != null) {
        sink.refused(tag, Refusal.of(RefusalCode.OVERLOADED, SnapshotLoan.UNDER_WAY));
        sink.flush();
      }
      return;
    }
    if (applier.appliedSlot() == 0) {
      if (sink != null) {
        sink.refused(tag, Refusal.of(RefusalCode.NOT_READY, "nothing was applied here yet"));
        sink.flush();
      }
      return;
    }
    pace.restart();
    capture(now, sink, tag);
  }

  private void capture(Now now, @Nullable ReplySink sink, long tag) {
    Capture capture;
    try {
      capture = applier.capture();
    } catch (StateNotSaved e) {
      taker.refuse(e, sink, tag);
      return;
    }
    taker.offer(capture, now, sink, tag);
  }

  /** A read whose proof became too old on the way here. */
  private boolean askAgain(ReadCall call) {
    boolean taken = loop.offerRead(call);
    loop.wake();
    return taken;
  }

  private void touch(ReplySink sink) {
    int last = touched.size() - 1;
    if (last >= 0 && touched.get(last).equals(sink)) {
      return;
    }
    for (int i = 0; i < last; i++) {
      if (touched.get(i).equals(sink)) {
        return;
      }
    }
    if (touched.size() == SINKS_MAX) {
      flushSinks();
    }
    touched.add(sink);
  }

  private void flushSinks() {
    for (int i = 0; i < touched.size(); i++) {
      touched.get(i).flush();
    }
    touched.clear();
  }

  /** The replica halted: nothing will be applied here any more. */
  public void refuseEverything() {
    Refusal lost = Refusal.of(RefusalCode.INDETERMINATE, halt.sentence());
    Refusal halted = Refusal.of(RefusalCode.HALTED, halt.sentence());
    retries.refuseAll(halted);
    if (replies.batch != null) { // the state machine failed in the middle of this batch
      replies.batch.refuseFrom(replies.answered, lost);
      replies.batch = null;
    }
    if (range != null) {
      refuseBatches(range, rangeDone, lost);
      range = null;
    }
    for (Task task = nextRefused(); task != null; task = nextRefused()) {
      switch (task) {
        case Task.Apply apply -> {
          if (apply.batch() != null) {
            apply.batch().refuseAll(lost);
          }
        }
        case Task.Range next -> refuseBatches(next, 0, lost);
        case Task.Install install -> {}
        case Task.Watch watch -> watchers.refuse(watch.question(), halted);
        case Task.Repeat repeat -> retries.refuse(repeat.retry(), halted);
        case Task.Reads asked -> {
          for (ReadCall call : asked.calls()) {
            reads.refuse(call, halted);
          }
        }
        case Task.TakeSnapshot take -> {
          take.sink().refused(take.tag(), halted);
          touch(take.sink());
        }
      }
    }
    reads.refuseAll(halted);
    watchers.refuseAll(halted);
    flushSinks();
  }

  private @Nullable Task nextRefused() {
    return held.isEmpty() ? queue.poll() : held.poll();
  }

  private static void refuseBatches(Task.Range range, int from, Refusal why) {
    for (int i = from; i < range.batches().length; i++) {
      Batch batch = range.batches()[i];
      if (batch != null) {
        batch.refuseAll(why);
      }
    }
  }

  /** Hands each result to the sink that the batch names. */
  private final class BatchReplies implements Applier.Replies {
    private @Nullable Batch batch;
    private int answered;

    @Override
    public void done(int ordinal, long index, long epoch, byte[] result) {
      answered = ordinal + 1;
      Batch current = batch;
      ReplySink sink = current == null ? null : current.sink(ordinal);
      if (current != null && sink != null) {
        sink.done(current.tag(ordinal), index, epoch, result);
        touch(sink);
      }
    }

    @Override
    public void refused(int ordinal, Refusal why) {
      answered = ordinal + 1;
      if (why.code().outcome() == Outcome.NOT_APPLIED) {
        batcher.forgetAdmitted(); // it was admitted, but another sending may take effect
      }
      Batch current = batch;
      ReplySink sink = current == null ? null : current.sink(ordinal);
      if (current != null && sink != null) {
        sink.refused(current.tag(ordinal), why);
        touch(sink);
      }
    }
  }
}
