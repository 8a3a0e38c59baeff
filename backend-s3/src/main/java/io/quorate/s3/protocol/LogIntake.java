// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.S3Config;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.store.Store;
import io.quorate.s3.protocol.tail.Puller;
import io.quorate.s3.protocol.tail.SnapshotDownload;

/**
 * Receives the log on a replica that owns no epoch. Normally the leader pushes entries. Missing
 * entries are read from the bucket, or replaced by a snapshot if they have been truncated.
 */
final class LogIntake implements Puller.Follower, SnapshotDownload.Receiver {

  /** A listener that is notified when the end of the log is reached. */
  interface EndReader {
    /** See {@link Puller.Follower#onEnd}. */
    void onEnd(boolean sealed, long sentNanos, Now now, Effects out);
  }

  private final Store store;
  private final S3Config.Requests limits;
  private final S3Log log;
  private final SoftState state;
  private final LeaderContact contact;
  private final RoleSwitch roles;
  private final EndReader endReader;
  private final Puller puller;
  private final SnapshotDownload download;
  private long slotAtBeat = -1;
  private long pollNanos;
  private boolean pollDue;

  LogIntake(
      Store store,
      S3Log log,
      SoftState state,
      LeaderContact contact,
      RoleSwitch roles,
      EndReader endReader) {
    this.store = store;
    this.limits = store.site().config().requests();
    this.log = log;
    this.state = state;
    this.contact = contact;
    this.roles = roles;
    this.endReader = endReader;
    this.puller = new Puller(store, log, this);
    this.download = new SnapshotDownload(store, log, this);
    this.pollNanos = limits.tailPollMin().toNanos();
  }

  /** Starts catching up when this replica starts following a leader. */
  void begin(Now now, Effects out) {
    slotAtBeat = -1;
    readToEnd(now, out);
  }

  /** Reads the log from the bucket to its end. */
  void readToEnd(Now now, Effects out) {
    puller.pullToEnd(now, out);
  }

  void stop() {
    puller.stop();
  }

  /** Returns true if no read or download is in progress or scheduled. */
  boolean isIdle() {
    return !puller.running() && !download.active() && !pollDue;
  }

  SnapshotDownload download() {
    return download;
  }

  /**
   * Appends a pushed entry if it links to the local log. A pushed entry is always committed,
   * however late it arrives.
   *
   * @return true if the entry was appended
   */
  boolean take(NodeId from, S3Message.Push push, Now now, Effects out) {
    Entry entry = push.entry();
    if (!log.committed().linksTo(entry)) {
      out.trace(
          new Trace.Ignored(
              from,
              push.name(),
              "slot " + entry.slot() + " does not follow slot " + log.committed().slot()));
      return false;
    }
    log.appendCommitted(entry, out);
    contact.grown(now);
    return true;
  }

  /** Pulls entries up to the leader's commit slot if pushes are not keeping up. */
  void onHeartbeat(long committed, Now now, Effects out) {
    long behind = committed - log.committed().slot();
    boolean fed = slotAtBeat >= 0 && slotAtBeat < log.committed().slot();
    slotAtBeat = log.committed().slot();
    boolean pulls = behind > 0 && (!fed || behind > limits.getsInFlightMax());
    if (pulls && state.phase() == Phase.FOLLOWER && !download.active()) {
      puller.pullTo(committed, now, out);
    }
  }

  /** Resumes pulling after the log has grown or applied entries have freed buffer space. */
  void onLogMoved(Now now, Effects out) {
    puller.onLogMoved(now, out);
  }

  @Override
  public void onPulled(Now now, Effects out) {
    contact.grown(now);
    pollNanos = limits.tailPollMin().toNanos();
  }

  @Override
  public void onEnd(boolean sealed, long sentNanos, Now now, Effects out) {
    endReader.onEnd(sealed, sentNanos, now, out);
  }

  /** Schedules a poll of the bucket, the only source of entries while the leader is silent. */
  void pollLater(Now now) {
    if (pollDue || !contact.isSilent(now)) {
      return;
    }
    pollDue = true;
    store
        .agenda()
        .at(
            now.monotonicNanos() + pollNanos / 2 + store.site().jitterNanos(pollNanos / 2),
            (then, out) -> {
              pollDue = false;
              if (state.phase() == Phase.FOLLOWER && contact.isSilent(then)) {
                readToEnd(then, out);
              }
            });
    pollNanos = Math.min(2 * pollNanos, limits.tailPollMax().toNanos());
  }

  @Override
  public void onBehind(Now now, Effects out) {
    download.begin(now, out);
  }

  @Override
  public void onDownloaded(SnapshotRef snapshot, Now now, Effects out) {
    if (state.phase().ownsEpoch()) {
      return;
    }
    if (snapshot.slot() > log.committed().slot()) {
      log.reset(snapshot);
      out.install(snapshot);
      roles.onInstall(snapshot);
    }
    readToEnd(now, out);
  }

  @Override
  public void onOvertaken(Now now, Effects out) {
    if (!state.phase().ownsEpoch()) {
      readToEnd(now, out);
    }
  }
}
