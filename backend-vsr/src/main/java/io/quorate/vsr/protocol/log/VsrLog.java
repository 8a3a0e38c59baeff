// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.vsr.protocol.log;

import io.quorate.core.check.Check;
import io.quorate.core.entries.EntryLog;
import io.quorate.core.group.Configuration;
import io.quorate.core.group.GroupView;
import io.quorate.core.log.ChainHash;
import io.quorate.core.log.DurableState;
import io.quorate.core.log.Entry;
import io.quorate.core.log.FaultySlot;
import io.quorate.core.log.LogBase;
import io.quorate.core.log.LogHead;
import io.quorate.core.log.Memory;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Outgoing;
import io.quorate.core.quorum.ReplicaLog;
import io.quorate.vsr.message.LogShape;
import io.quorate.vsr.protocol.group.Group;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * View, last normal view and log of one replica. Changes are gathered and become one write at
 * {@link #flush}, which also holds the messages back that promise something about them. Rule:
 * Promise only what is durable.
 *
 * <p>The log of the last normal view is what is here up to {@link #last}, and behind it, by name
 * only, what {@link #target} says. The entries that are here are always the beginning of that log:
 * what conflicts with it goes in the same write that installs it, and nothing else ever goes. Rule:
 * Keep the old log until the new one is installed. The exception is a {@link #muted} replica, whose
 * entries may be those of an earlier view until it has installed its primary's log.
 *
 * <p>Invariants: last normal view ≤ view; last ≤ op; view, last normal view and commit never
 * decrease; nothing at or below {@link #everCommitted} is ever truncated.
 */
public final class VsrLog implements ReplicaLog {
  private final EntryLog entries;
  private final Incarnations incarnations = new Incarnations();

  private long view;
  private long lastNormalView;
  private boolean muted;
  private @Nullable LogShape target;
  private @Nullable GroupView told;
  private boolean superblockChanged;

  /**
   * An empty log.
   *
   * @param founders members until the log or another replica says otherwise
   * @param windowBytesMax how much of its end to hold in memory
   */
  public VsrLog(Configuration founders, long windowBytesMax) {
    this.entries = new EntryLog(founders, windowBytesMax);
  }

  /** Takes up what the disk holds, and mends what a crash between two writes left behind. */
  public void restore(DurableState state) {
    byte[] hard = state.hardState();
    Superblock found = hard == null ? Superblock.NONE : Superblock.decode(hard);
    view = found.view();
    lastNormalView = found.lastNormalView();
    muted = found.muted();
    incarnations.restore(found);
    told = found.members();
    entries.restore(state);
    if (state.memory() == Memory.PROMISES_LOST) {
      incarnations.forget();
      mute(true);
    } else if ((!state.headCertain() || state.committed() > last()) && !muted) {
      mute(true);
    }
    // The loss may have undone a truncation. Then neither the commit marker nor the target belongs
    // to the entries that are here. Rule: Trust no description of a log that lost its tail.
    if (muted) {
      entries.ignoreCommitMarker();
    } else {
      restoreTarget(found.target());
    }
  }

  private void restoreTarget(@Nullable LogShape aim) {
    if (aim != null && aim.op() > last() && aim.base() <= last()) {
      // A snapshot of a later view may have been stored before that view's log was installed. What
      // it contradicts was never committed, and never acknowledged here, where it never was.
      boolean fits = aim.viewAt(last()) == viewAt(last());
      Check.that(
          fits || isSnapshot(last()),
          "the log of view %s does not begin with what is here, up to %s",
          lastNormalView,
          last());
      target = fits ? aim.from(last()) : null;
    }
  }

  /** Current view. */
  public long view() {
    return view;
  }

  /** Latest view whose log this replica has installed (v' in VRR §4.2). */
  public long lastNormalView() {
    return lastNormalView;
  }

  /** Enters a later view; its log is not known yet. */
  public void enterView(long later) {
    Check.that(later > view, "view %s is not after %s", later, view);
    view = later;
    superblockChanged = true;
  }

  /** Whether the replica must keep out of every quorum. */
  public boolean muted() {
    return muted;
  }

  /** Sets whether the replica must keep out of every quorum. */
  public void mute(boolean nowMuted) {
    muted = nowMuted;
    superblockChanged = true;
  }

  /** Whether view and last normal view, as they are now, are durable. */
  public boolean superblockDurable() {
    return !superblockChanged && !incarnations.changed() && entries.hardStateDurable();
  }

  /**
   * The members, as of the last change that is known to be committed: to this log, or to another
   * replica that has told so.
   */
  public GroupView members() {
    GroupView here = configurations().at(Math.min(everCommitted(), last()));
    GroupView elsewhere = told;
    return Group.inTermOf(
        view, elsewhere != null && elsewhere.slot() > here.slot() ? elsewhere : here);
  }

  /** Another replica knows a later change of the members, which is committed. */
  public void learnMembers(GroupView later) {
    told = later;
    superblockChanged = true;
  }

  /**
   * Other voters, whose configuration is the last entry of this log and not known to be committed;
   * null if there is no such. Nothing may follow it in the views of the present voters.
   */
  public @Nullable Configuration nextVoters() {
    Configuration latest = configurations().current();
    return configurations().slot() > commit()
            && latest.firstEpoch() > members().configuration().firstEpoch()
        ? latest
        : null;
  }

  /** Which members are known to have lost their disks. */
  public Incarnations incarnations() {
    return incarnations;
  }

  @Override
  public EntryLog entries() {
    return entries;
  }

  @Override
  public long epoch() {
    return view;
  }

  /** What the log of the last normal view holds behind {@link #last}; null if nothing. */
  public @Nullable LogShape target() {
    return target;
  }

  /** Last op of the log of the last normal view, whether it is here or not (op-number in VRR). */
  public long op() {
    LogShape aim = target;
    return aim == null ? last() : aim.op();
  }

  /** Last op that may be acknowledged once this step's changes are durable. */
  public long acknowledgeable() {
    return Math.min(last(), entries.soundThrough());
  }

  /** Damaged ops, ascending. */
  public List<Long> faultyOps() {
    return faulty().all().stream().map(FaultySlot::slot).toList();
  }

  /** Last op that is known to be committed, in this run or an earlier one. */
  public long everCommitted() {
    return entries.everCommitted();
  }

  /**
   * Whether another log lacks ops that are known to be committed and are here.
   *
   * @param agreed last op up to which both are the same
   */
  public boolean isForgottenBy(LogShape other, long agreed) {
    long known = Math.min(everCommitted(), last());
    return agreed < known && known >= other.base();
  }

  /** Chain hash of the last op that is here. */
  public ChainHash lastHash() {
    return entries.lastHash();
  }

  /** View of origin of an op that {@link #has} confirms. */
  public long viewAt(long op) {
    return entries.epochAt(op);
  }

  /** The entries that are here, described. */
  public LogShape here() {
    return describe(last(), lastHash(), List.of());
  }

  /** The log of the last normal view, described. */
  public LogShape shape() {
    LogShape aim = target;
    return aim == null ? here() : describe(aim.op(), aim.hash(), aim.runs());
  }

  private LogShape describe(long op, @Nullable ChainHash hash, List<LogShape.Run> behind) {
    ArrayList<LogShape.Run> runs = new ArrayList<>();
    for (long at = last(); at > base().slot(); ) {
      long first = entries.firstSlotOfRun(at);
      runs.add(0, new LogShape.Run(first, entries.epochAt(at)));
      at = first - 1;
    }
    for (LogShape.Run run : behind) {
      if (runs.isEmpty() || runs.get(runs.size() - 1).view() != run.view()) {
        runs.add(run);
      }
    }
    return new LogShape(base().slot(), base().epoch(), runs, op, hash);
  }

  /** Appends the entry behind the last one; it must be the one that the target names, if any. */
  public void append(Entry entry) {
    LogShape aim = target;
    Check.that(entry.epoch() <= view, "entry of view %s in view %s", entry.epoch(), view);
    entries.append(entry);
    target = aim == null ? null : aim.behind(entry);
  }

  /**
   * Whether {@link #install} could cut after this op now: the entry there, or what stands in its
   * place, is at hand.
   */
  public boolean atHand(long op) {
    return op == last() || window().get(op) != null || isSnapshot(op) || op == 0;
  }

  private boolean isSnapshot(long op) {
    SnapshotRef newest = snapshot();
    return newest != null && newest.slot() == op;
  }

  /**
   * Makes the log of the current view this replica's (VRR §4.2 steps 3 and 5): drops entries that
   * conflict with it, and remembers what is missing; in one write with the last normal view.
   *
   * @param log of the view
   * @param agreed up to where the entries here are those of that log
   * @param at the entry at {@code agreed}, in case it was not at hand and has been read back
   */
  public void install(LogShape log, long agreed, @Nullable Entry at) {
    Check.that(!isForgottenBy(log, agreed), "op %s and later ones were committed", agreed + 1);
    Check.that(
        agreed >= commit() && agreed <= last() && log.has(agreed),
        "agreed up to %s, commit is %s, last is %s",
        agreed,
        commit(),
        last());
    if (agreed < last()) {
      cutAfter(agreed, at);
    }
    target = log.op() > agreed ? log.from(agreed) : null;
    lastNormalView = view;
    superblockChanged = true;
  }

  private void cutAfter(long op, @Nullable Entry at) {
    Entry end = at == null ? window().get(op) : at;
    SnapshotRef newest = snapshot();
    if (end != null) {
      Check.that(end.slot() == op, "entry %s where %s was asked for", end.slot(), op);
      entries.endAt(LogHead.of(end));
    } else if (isSnapshot(op) && newest != null) {
      entries.endAt(LogHead.behind(newest.base(), newest));
    } else {
      Check.that(op == 0, "the entry at %s is not at hand", op);
      entries.endAt(LogHead.behind(LogBase.EMPTY, null));
    }
  }

  /** Last op that the newest snapshot here covers. */
  public long checkpoint() {
    SnapshotRef newest = snapshot();
    return newest == null ? 0 : newest.slot();
  }

  /**
   * Lets the log begin behind a complete snapshot from elsewhere; keeps entries after it if the log
   * has the snapshot's last entry, else forgets all.
   *
   * @param log of the current view, which becomes this replica's in the same write; null if nothing
   *     is known of it behind the snapshot
   */
  public void beginBehind(SnapshotRef received, @Nullable LogShape log) {
    long slot = received.slot();
    Check.that(slot > commit(), "snapshot at %s is not news, commit is %s", slot, commit());
    Check.that(
        log == null || !log.has(slot) || log.viewAt(slot) == received.epoch(),
        "snapshot at %s of view %s is not of the log of the view",
        slot,
        received.epoch());
    offer(received);
    if (!entries.beginBehind(received)) {
      target = null;
    }
    if (log == null || !log.has(slot)) {
      install(new LogShape(slot, received.epoch(), List.of(), slot, received.hash()), slot, null);
      return;
    }
    LogShape rest = log.from(slot);
    install(rest, Math.max(slot, rest.agreement(here().from(slot))), null);
  }

  /** Whether this log has the snapshot's last entry, so that what is behind it continues it. */
  public boolean continues(SnapshotRef received) {
    return entries.matches(received.slot(), received.epoch());
  }

  /**
   * Sends a message at once, unless the view in which it speaks is still on its way to the disk.
   */
  public void send(Outgoing message, Effects out) {
    if (superblockDurable()) {
      out.send(message);
    } else {
      release(message);
    }
  }

  /** Whether this step has changed anything durable so far. */
  public boolean changed() {
    return superblockChanged || incarnations.changed() || entries.changed();
  }

  private Superblock superblock() {
    return new Superblock(
        view,
        lastNormalView,
        muted,
        target,
        incarnations.diskLost(),
        incarnations.all(),
        told == null && members().configuration().firstEpoch() == 0 ? null : members());
  }

  @Override
  public void flush(Now now, Effects out) {
    byte[] hard = superblockChanged || incarnations.changed() ? superblock().encode() : null;
    entries.flush(hard, now, out);
    superblockChanged = false;
    incarnations.written();
  }

  /** Whether everything is durable as it is now. */
  public boolean settled() {
    return !changed() && entries.idle();
  }
}
