// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.metrics;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * The metrics of one replica since startup. Any thread may update the counters, and reads return
 * recent values. Operators depend on the metric names, so they must not change.
 */
public final class ConsensusMetrics {
  private final LongAdder commandsApplied = new LongAdder();
  private final LongAdder commandsFailed = new LongAdder();
  private final LongAdder resultMismatches = new LongAdder();
  private final LongAdder backgroundCommandsFailed = new LongAdder();
  private final LongAdder commandsRefused = new LongAdder();
  private final LongAdder retriesAnswered = new LongAdder();
  private final LongAdder batchesProposed = new LongAdder();
  private final LongAdder readsServed = new LongAdder();
  private final LongAdder readRounds = new LongAdder();
  private final LongAdder syncs = new LongAdder();
  private final LongAdder logBytesWritten = new LongAdder();
  private final LongAdder logScrubs = new LongAdder();
  private final LongAdder entriesRepaired = new LongAdder();
  private final LongAdder messagesSent = new LongAdder();
  private final LongAdder messagesDropped = new LongAdder();
  private final LongAdder snapshotsTaken = new LongAdder();
  private final LongAdder snapshotsInstalled = new LongAdder();
  private final LongAdder roleChanges = new LongAdder();
  private final Durations commandTimes = new Durations();
  private final Durations queueTimes = new Durations();
  private final Durations syncTimes = new Durations();
  private final RoleHistory roles = new RoleHistory();
  private final BackupHealth backups;

  /** Creates the metrics of a replica without automatic backups. */
  public ConsensusMetrics() {
    this(new BackupHealth());
  }

  /** Creates metrics that include an externally updated backup status. */
  public ConsensusMetrics(BackupHealth backups) {
    this.backups = backups;
  }

  /** Returns the status of automatic backups. */
  public BackupHealth backups() {
    return backups;
  }

  /** Counts the commands in applied entries, including duplicates and internal commands. */
  public LongAdder commandsApplied() {
    return commandsApplied;
  }

  /** Counts commands for which the state machine threw an exception or returned no valid result. */
  public LongAdder commandsFailed() {
    return commandsFailed;
  }

  /** Counts verifications in which results differed although the states were equal. */
  public LongAdder resultMismatches() {
    return resultMismatches;
  }

  /** Counts commands of timers and effect handlers that failed or were rejected. */
  public LongAdder backgroundCommandsFailed() {
    return backgroundCommandsFailed;
  }

  /** Counts commands that were rejected before being logged. */
  public LongAdder commandsRefused() {
    return commandsRefused;
  }

  /** Counts retries that were answered without being logged again. */
  public LongAdder retriesAnswered() {
    return retriesAnswered;
  }

  /** Counts batches that this replica proposed. */
  public LongAdder batchesProposed() {
    return batchesProposed;
  }

  /** Counts reads that returned a result. */
  public LongAdder readsServed() {
    return readsServed;
  }

  /** Counts batches of reads submitted to the protocol. */
  public LongAdder readRounds() {
    return readRounds;
  }

  /** Counts syncs of the log. */
  public LongAdder syncs() {
    return syncs;
  }

  /** Counts the bytes of log entries made durable. */
  public LongAdder logBytesWritten() {
    return logBytesWritten;
  }

  /** Counts completed scans of the log for damage. */
  public LongAdder logScrubs() {
    return logScrubs;
  }

  /** Counts repaired log entries. */
  public LongAdder entriesRepaired() {
    return entriesRepaired;
  }

  /** Counts protocol messages passed to the transport. */
  public LongAdder messagesSent() {
    return messagesSent;
  }

  /** Counts received messages that were dropped because the inbox or the disk was full. */
  public LongAdder messagesDropped() {
    return messagesDropped;
  }

  /** Counts snapshots taken by this replica. */
  public LongAdder snapshotsTaken() {
    return snapshotsTaken;
  }

  /** Counts snapshots received from another replica and installed. */
  public LongAdder snapshotsInstalled() {
    return snapshotsInstalled;
  }

  /** Counts changes of role, epoch or leader. */
  public LongAdder roleChanges() {
    return roleChanges;
  }

  /**
   * Returns the command latency from admission to response. Each command is recorded with the
   * latency of the first one in its batch.
   */
  public Durations commandTimes() {
    return commandTimes;
  }

  /**
   * Returns the latency from admission to proposal, also measured from the first command of each
   * batch.
   */
  public Durations queueTimes() {
    return queueTimes;
  }

  /** Returns the latency of writing and syncing a group of log writes. */
  public Durations syncTimes() {
    return syncTimes;
  }

  /** Returns the history of role changes. */
  public RoleHistory roles() {
    return roles;
  }

  /** Returns the current values of all counters by name. */
  public SortedMap<String, Long> snapshot() {
    SortedMap<String, Long> counts = new TreeMap<>();
    counts.put("commands_applied", commandsApplied.sum());
    counts.put("commands_failed", commandsFailed.sum());
    counts.put("result_mismatches", resultMismatches.sum());
    counts.put("background_commands_failed", backgroundCommandsFailed.sum());
    counts.put("commands_refused", commandsRefused.sum());
    counts.put("retries_answered", retriesAnswered.sum());
    counts.put("batches_proposed", batchesProposed.sum());
    counts.put("reads_served", readsServed.sum());
    counts.put("read_rounds", readRounds.sum());
    counts.put("log_syncs", syncs.sum());
    if (syncTimes.count() > 0) {
      counts.put("log_sync_p99_us", syncTimes.most(0.99).toNanos() / 1_000);
    }
    counts.put("log_bytes_written", logBytesWritten.sum());
    counts.put("log_scrubs", logScrubs.sum());
    counts.put("entries_repaired", entriesRepaired.sum());
    counts.put("messages_sent", messagesSent.sum());
    counts.put("messages_dropped", messagesDropped.sum());
    counts.put("snapshots_taken", snapshotsTaken.sum());
    counts.put("snapshots_installed", snapshotsInstalled.sum());
    counts.put("role_changes", roleChanges.sum());
    return counts;
  }
}
