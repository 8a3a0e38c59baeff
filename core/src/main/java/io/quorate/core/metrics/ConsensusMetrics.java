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
  private final SortedMap<String, LongAdder> counters = new TreeMap<>();
  private final LongAdder commandsApplied = counter("commands_applied");
  private final LongAdder commandsFailed = counter("commands_failed");
  private final LongAdder resultMismatches = counter("result_mismatches");
  private final LongAdder backgroundCommandsFailed = counter("background_commands_failed");
  private final LongAdder commandsRefused = counter("commands_refused");
  private final LongAdder retriesAnswered = counter("retries_answered");
  private final LongAdder batchesProposed = counter("batches_proposed");
  private final LongAdder readsServed = counter("reads_served");
  private final LongAdder readRounds = counter("read_rounds");
  private final LongAdder syncs = counter("log_syncs");
  private final LongAdder logBytesWritten = counter("log_bytes_written");
  private final LongAdder logScrubs = counter("log_scrubs");
  private final LongAdder entriesRepaired = counter("entries_repaired");
  private final LongAdder messagesSent = counter("messages_sent");
  private final LongAdder messagesDropped = counter("messages_dropped");
  private final LongAdder snapshotsTaken = counter("snapshots_taken");
  private final LongAdder snapshotsInstalled = counter("snapshots_installed");
  private final LongAdder roleChanges = counter("role_changes");
  private final Durations commandTimes = new Durations();
  private final Durations queueTimes = new Durations();
  private final Durations queryTimes = new Durations();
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

  /** Returns the time that queries run in the state machine, without the time that they wait. */
  public Durations queryTimes() {
    return queryTimes;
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
    counters.forEach((name, counter) -> counts.put(name, counter.sum()));
    if (syncTimes.count() > 0) {
      counts.put("log_sync_p99_us", syncTimes.most(0.99).toNanos() / 1_000);
    }
    return counts;
  }

  private LongAdder counter(String name) {
    return counters.computeIfAbsent(name, _ -> new LongAdder());
  }
}
