// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.node;

import io.quorate.api.GroupId;
import io.quorate.api.Lead;
import io.quorate.core.group.GroupIdentity;
import io.quorate.core.metrics.BackupHealth;
import io.quorate.core.runtime.ReplicaLogger;
import io.quorate.node.backup.BackupManifest;
import io.quorate.node.backup.BackupProgress;
import io.quorate.node.client.Waits;
import io.quorate.node.plugin.BackupStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A leader task that takes scheduled backups and deletes the oldest ones. The schedule is derived
 * from the contents of the backup store, so a new leader continues where the previous one stopped.
 * Only backups with this group's id are counted or deleted. Those of an ancestor are kept too,
 * because they may hold writes that a restore or forced recovery lost.
 */
final class ScheduledBackupTask implements Lead.Duty {
  private static final Logger LOG = ReplicaLogger.of(ScheduledBackupTask.class);
  private static final String SUFFIX = ".backup";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final Duration GROUP_ID_POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration RETRY_MIN = Duration.ofSeconds(1);
  private static final Duration RETRY_MAX = Duration.ofMinutes(5);

  /**
   * The age at which an incomplete backup counts as abandoned by a writer that crashed or lost
   * leadership.
   */
  private static final Duration ABANDONED_AFTER = Duration.ofDays(2);

  private final QuorateRuntime runtime;
  private final GroupConfig group;
  private final BackupSchedule schedule;
  private final BackupHealth health;
  private final Supplier<GroupIdentity> groupId;
  private int othersReported;

  ScheduledBackupTask(
      QuorateRuntime runtime,
      GroupConfig group,
      BackupSchedule schedule,
      BackupHealth health,
      Supplier<GroupIdentity> groupId) {
    this.groupId = groupId;
    this.runtime = runtime;
    this.group = group;
    this.schedule = schedule;
    this.health = health;
  }

  @Override
  public void begin(Lead lead) throws InterruptedIOException {

    try {
      while (!lead.isOver()) {
        Duration pause;
        try {
          pause = takeIfDue();
        } catch (InterruptedIOException e) {
          throw e;
        } catch (IOException | RuntimeException e) {
          LOG.warn("backup to {} failed: {}", schedule.to(), e.getMessage());
          LOG.debug("stack trace of the failed backup", e);
          health.failed(String.valueOf(e.getMessage()));
          pause = schedule.every().dividedBy(10);
          pause = pause.compareTo(RETRY_MAX) > 0 ? RETRY_MAX : pause;
          pause = pause.compareTo(RETRY_MIN) < 0 ? RETRY_MIN : pause;
        }
        Waits.pause(pause);
      }
    } finally {
      health.over();
    }
  }

  /** Takes a backup if one is due, and returns the time until the next backup. */
  private Duration takeIfDue() throws IOException {
    if (!groupId.get().isKnown()) {
      // Retry shortly. The group id is not known until the first leader has committed it.
      return GROUP_ID_POLL_INTERVAL;
    }
    try (BackupStore store = schedule.location().open(runtime.resources())) {
      Instant now = Instant.now();
      NavigableMap<Instant, String> complete = listComplete(store, now);
      Instant newest = complete.isEmpty() ? Instant.EPOCH : complete.lastKey();
      health.newest(newest.toEpochMilli());
      Duration left = Duration.between(now, newest.plus(schedule.every()));
      if (left.isPositive()) {
        return left;
      }
      String name = group.group() + "-" + TIME.format(now) + SUFFIX;
      try (QuorateClient client = QuorateClient.connect(group, ClientSettings.DEFAULT, runtime)) {
        var manifest = Backups.take(client, groupId.get(), store, name, BackupProgress.NONE);
        LOG.info(
            "wrote backup {} (last slot: {}, size: {} bytes)",
            store.describe(name),
            manifest.slot(),
            manifest.sizeBytes());
      }
      complete = listComplete(store, now);
      if (!complete.containsValue(name)) {
        throw new IOException(store.describe(name) + " was written, but cannot be read back");
      }
      health.newest(complete.lastKey().toEpochMilli());
      while (complete.size() > schedule.keep()) {
        store.delete(complete.pollFirstEntry().getValue());
      }
      return Duration.between(Instant.now(), complete.lastKey().plus(schedule.every()));
    }
  }

  /** Returns this group's complete scheduled backups, and deletes abandoned incomplete ones. */
  private NavigableMap<Instant, String> listComplete(BackupStore store, Instant now)
      throws IOException {
    NavigableMap<Instant, String> complete = new TreeMap<>();
    int others = 0;
    for (Map.Entry<String, Boolean> each : store.list().entrySet()) {
      Instant taken = parseTime(group.group(), each.getKey());
      if (taken != null && each.getValue()) {
        if (belongsToGroup(store, each.getKey())) {
          complete.put(taken, each.getKey());
        } else {
          others++;
        }
      } else if (taken != null && taken.plus(ABANDONED_AFTER).isBefore(now)) {
        store.delete(each.getKey());
      }
    }
    if (others > othersReported) {
      LOG.warn(
          "{} contains {} backup(s) named after group {} whose group id is not {}. They belong to"
              + " another group, or to the other side of a restore or forced recovery. Delete them"
              + " yourself when they are no longer needed",
          schedule.to(),
          others,
          group.group(),
          groupId.get());
    }
    othersReported = others;
    return complete;
  }

  private boolean belongsToGroup(BackupStore store, String name) throws IOException {
    try {
      byte[] manifest = store.manifest(name);
      return manifest != null
          && Backups.isSameHistory(groupId.get(), BackupManifest.decode(name, manifest).groupId());
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      LOG.debug("ignoring unreadable backup {}", name, e);
      // Ignore an unreadable backup. Its group is unknown, and it must not block new backups.
      return false;
    }
  }

  /**
   * Parses the time from a backup's name. Returns null if the name is not in this group's format.
   */
  static @Nullable Instant parseTime(GroupId group, String name) {
    String before = group + "-";
    if (!name.startsWith(before) || !name.endsWith(SUFFIX)) {
      return null;
    }
    try {
      return TIME.parse(
          name.substring(before.length(), name.length() - SUFFIX.length()), Instant::from);
    } catch (DateTimeParseException e) {
      return null;
    }
  }
}
