// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.protocol;

import io.quorate.api.NodeId;
import io.quorate.core.log.Entry;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.protocol.Effects;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.Trace;
import io.quorate.s3.S3Config;
import io.quorate.s3.layout.SnapshotLocation;
import io.quorate.s3.message.S3Message;
import io.quorate.s3.protocol.log.S3Log;
import io.quorate.s3.protocol.replication.LogFetcher;
import io.quorate.s3.protocol.replication.SnapshotDownloader;
import io.quorate.s3.protocol.store.StoreContext;

/**
 * Receives log entries on a follower or candidate. Normally the leader pushes entries. Missing
 * entries are read from the bucket. If they have already been truncated, a snapshot is downloaded
 * instead.
 */
final class LogReceiver implements LogFetcher.Listener, SnapshotDownloader.Listener {

  /** A listener that is notified when the end of the log is reached. */
  interface EndOfLogListener {
    /** See {@link LogFetcher.Listener#onEndOfLog}. */
    void onEndOfLog(boolean fenced, long sentNanos, Now now, Effects out);
  }

  private final StoreContext store;
  private final S3Config.Requests limits;
  private final S3Log log;
  private final SoftState state;
  private final LeaderFailureDetector detector;
  private final RoleTransitionHandler roles;
  private final EndOfLogListener endListener;
  private final LogFetcher fetcher;
  private final SnapshotDownloader download;
  private long slotAtHeartbeat = -1;
  private long pollNanos;
  private boolean pollScheduled;

  /** The slot of the last snapshot that was requested in place of a lost entry. */
  private long replacementSlot;

  LogReceiver(
      StoreContext store,
      S3Log log,
      SoftState state,
      LeaderFailureDetector detector,
      RoleTransitionHandler roles,
      EndOfLogListener endListener) {
    this.store = store;
    this.limits = store.context().config().requests();
    this.log = log;
    this.state = state;
    this.detector = detector;
    this.roles = roles;
    this.endListener = endListener;
    this.fetcher = new LogFetcher(store, log, this);
    this.download = new SnapshotDownloader(store, log, this);
    this.pollNanos = limits.tailPollMin().toNanos();
  }

  /** Starts catching up when this replica starts following a leader. */
  void begin(Now now, Effects out) {
    slotAtHeartbeat = -1;
    readToEnd(now, out);
  }

  /** Reads the log from the bucket to its end. */
  void readToEnd(Now now, Effects out) {
    fetcher.fetchToEnd(now, out);
  }

  void stop() {
    fetcher.stop();
  }

  /** Returns true if no read or download is in progress or scheduled. */
  boolean isIdle() {
    return !fetcher.isRunning() && !download.isActive() && !pollScheduled;
  }

  SnapshotDownloader download() {
    return download;
  }

  /**
   * Appends an entry received from the leader if it extends the local log's hash chain. This is
   * safe even if the message was delayed, because leaders send only committed entries.
   *
   * @return true if the entry was appended
   */
  boolean appendPushed(NodeId from, S3Message.Push push, Now now, Effects out) {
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
    detector.onLogGrowth(now);
    return true;
  }

  /**
   * Handles a heartbeat. If this replica lags behind the leader's commit slot, it fetches the
   * missing entries from the bucket.
   */
  void onHeartbeat(long committed, Now now, Effects out) {
    long lag = committed - log.committed().slot();
    boolean advanced = slotAtHeartbeat >= 0 && slotAtHeartbeat < log.committed().slot();
    slotAtHeartbeat = log.committed().slot();
    boolean shouldFetch = lag > 0 && (!advanced || lag > limits.getsInFlightMax());
    if (shouldFetch && state.phase() == ReplicaPhase.FOLLOWER && !download.isActive()) {
      fetcher.fetchUpTo(committed, now, out);
    }
  }

  /**
   * Resumes fetching from the bucket after the log has grown or applied entries have freed buffer
   * space.
   */
  void resumeFetching(Now now, Effects out) {
    fetcher.resumeFetching(now, out);
  }

  @Override
  public void onEntriesFetched(Now now, Effects out) {
    detector.onLogGrowth(now);
    pollNanos = limits.tailPollMin().toNanos();
  }

  @Override
  public void onEndOfLog(boolean fenced, long sentNanos, Now now, Effects out) {
    endListener.onEndOfLog(fenced, sentNanos, now, out);
  }

  /**
   * Schedules a poll of the bucket if the leader has stopped sending heartbeats, because new
   * entries can then be found only by reading the bucket.
   */
  void schedulePoll(Now now) {
    if (pollScheduled || !detector.hasMissedHeartbeats(now)) {
      return;
    }
    pollScheduled = true;
    store
        .timers()
        .scheduleAt(
            now.monotonicNanos() + pollNanos / 2 + store.context().jitterNanos(pollNanos / 2),
            (then, out) -> {
              pollScheduled = false;
              if (state.phase() == ReplicaPhase.FOLLOWER && detector.hasMissedHeartbeats(then)) {
                readToEnd(then, out);
              }
            });
    pollNanos = Math.min(2 * pollNanos, limits.tailPollMax().toNanos());
  }

  @Override
  public void onSnapshotNeeded(Now now, Effects out) {
    download.begin(now, out);
  }

  @Override
  public boolean trySkipLostEntry(long slot, String problem, Now now, Effects out) {
    SnapshotLocation snapshot = store.rootCache().requireRoot().snapshot();
    if (snapshot == null || snapshot.slot() < slot) {
      return false;
    }
    if (!download.isActive() && snapshot.slot() > replacementSlot) {
      replacementSlot = snapshot.slot();
      out.trace(Trace.warning(problem + ". Loading the snapshot that covers it"));
      download.begin(now, out);
    }
    return download.isActive();
  }

  @Override
  public void onDownloaded(SnapshotRef snapshot, Now now, Effects out) {
    if (state.phase().ownsEpoch()) {
      return;
    }
    if (snapshot.slot() > log.committed().slot()) {
      log.reset(snapshot);
      out.install(snapshot);
      roles.onSnapshotInstalled(snapshot);
    }
    readToEnd(now, out);
  }

  @Override
  public void onObsolete(Now now, Effects out) {
    if (!state.phase().ownsEpoch()) {
      readToEnd(now, out);
    }
  }
}
