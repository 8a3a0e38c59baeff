// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.s3.guice;

import static io.quorate.node.plugin.BackendSettings.bytes;
import static io.quorate.node.plugin.BackendSettings.clockDrift;
import static io.quorate.node.plugin.BackendSettings.duration;

import com.google.inject.Module;
import io.quorate.node.config.ConfigSection;
import io.quorate.node.plugin.BackendPlugin;
import io.quorate.s3.S3Config;
import io.quorate.s3.S3Config.Append;
import io.quorate.s3.S3Config.Members;
import io.quorate.s3.S3Config.ReadBarrier;
import io.quorate.s3.S3Config.Reads;
import io.quorate.s3.S3Config.Requests;
import io.quorate.s3.S3Config.Snapshots;
import io.quorate.s3.S3Config.Timing;
import io.quorate.s3.storage.StoreLocation;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The plugin that reads the configuration section {@code quorate.s3}.
 *
 * @hidden
 */
public final class S3Plugin implements BackendPlugin {
  private static final Duration DURATION_MIN = Duration.ofMillis(1);
  private static final Duration DURATION_MAX = Duration.ofHours(1);

  /** The default failure timeout if the heartbeat interval is too long for the usual default. */
  private static final Duration LONG_FAILURE_TIMEOUT = Duration.ofSeconds(3);

  private static final long GIBIBYTE = 1L << 30;

  /** The parsed configuration section. */
  record Settings(S3Config config, StoreLocation location) {}

  @Override
  public String name() {
    return "s3";
  }

  @Override
  public Module configure(ConfigSection section) {
    Settings settings = read(section);
    return new S3Bindings(settings.config, settings.location);
  }

  @Override
  public boolean findsMembers() {
    return true;
  }

  static Settings read(ConfigSection section) {
    // Read every key before validating, so that all invalid values are reported together.
    StoreLocation location = StoreLocation.read(section);
    String prefix = section.clusterWide().text("prefix", "");
    Supplier<Timing> timing = parseTiming(section);
    Supplier<Append> append = parseAppend(section, location);
    Supplier<Reads> reads = parseReads(section);
    Supplier<Requests> requests = parseRequests(section);
    Supplier<Snapshots> snapshots = parseSnapshots(section);
    Supplier<Members> members = parseMembers(section);
    return new Settings(
        new S3Config(
            prefix,
            timing.get(),
            append.get(),
            reads.get(),
            requests.get(),
            snapshots.get(),
            members.get()),
        location);
  }

  private static Supplier<Timing> parseTiming(ConfigSection section) {
    Timing defaults = Timing.defaults();
    Duration heartbeat = duration(section, "heartbeat-interval", defaults.heartbeatInterval());
    boolean fits = heartbeat.multipliedBy(3).compareTo(defaults.failureTimeout()) <= 0;
    Duration failure =
        duration(
            section, "failure-timeout", fits ? defaults.failureTimeout() : LONG_FAILURE_TIMEOUT);
    Duration stagger = duration(section, "takeover-stagger", defaults.rankStagger());
    Duration logIdleTimeout =
        nonNegativeDuration(section, "log-idle-timeout", defaults.tailQuiet());
    Duration stepDown = duration(section, "step-down-after", defaults.stepDownAfter());
    Duration poll = duration(section, "root-poll-interval", defaults.rootPollInterval());
    return () -> new Timing(heartbeat, failure, stagger, logIdleTimeout, stepDown, poll);
  }

  /**
   * Reads the append settings. Writes to a directory cost nothing, so they are not rate-limited by
   * default.
   */
  private static Supplier<Append> parseAppend(ConfigSection section, StoreLocation location) {
    Append defaults = Append.defaults();
    int perSecondByDefault =
        location instanceof StoreLocation.Directory ? 0 : defaults.putsPerSecondMax();
    int window = section.number("puts-in-flight", defaults.putsInFlightMax(), 1, 16);
    long bytesInFlight =
        bytes(section, "put-bytes-in-flight-max", defaults.putBytesInFlightMax(), 4 * GIBIBYTE);
    int batchBytes =
        (int) bytes(section, "batch-size-max", defaults.batchBytesMax(), GIBIBYTE / 16);
    int batchCommands =
        section.number("batch-commands-max", defaults.batchCommandsMax(), 1, 1_000_000);
    Duration linger = nonNegativeDuration(section, "linger", defaults.linger());
    Duration lingerMax = nonNegativeDuration(section, "linger-max", defaults.lingerMax());
    int perSecond = section.number("max-puts-per-second", perSecondByDefault, 0, 100_000);
    int burst = section.number("put-burst", defaults.putBurst(), 1, 100_000);
    return () ->
        new Append(
            window, bytesInFlight, batchBytes, batchCommands, linger, lingerMax, perSecond, burst);
  }

  /**
   * Parses the read settings. They must be the same on all replicas, because the old and the new
   * leader must assume the same maximum clock drift when they compute the expiry of a lease.
   */
  private static Supplier<Reads> parseReads(ConfigSection section) {
    Reads defaults = Reads.defaults();
    ConfigSection clusterWide = section.clusterWide();
    Duration lease = nonNegativeDuration(clusterWide, "lease", defaults.lease());
    double drift = clockDrift(clusterWide, defaults.clockDriftMax());
    ReadBarrier barrier = clusterWide.choice("read-barrier", defaults.barrier());
    return () -> new Reads(lease, drift, barrier);
  }

  private static Supplier<Requests> parseRequests(ConfigSection section) {
    Requests defaults = Requests.defaults();
    Duration timeout = duration(section, "attempt-timeout", defaults.attemptTimeoutMin());
    Duration timeoutMax = duration(section, "attempt-timeout-max", defaults.attemptTimeoutMax());
    Duration backoff = duration(section, "backoff-min", defaults.backoffMin());
    Duration backoffMax = duration(section, "backoff-max", defaults.backoffMax());
    boolean hedge = section.flag("hedge", defaults.hedge());
    int gets = section.number("gets-in-flight", defaults.getsInFlightMax(), 1, 64);
    long getBytes =
        bytes(section, "get-bytes-in-flight-max", defaults.getBytesInFlightMax(), 4 * GIBIBYTE);
    Duration poll = duration(section, "tail-poll-min", defaults.tailPollMin());
    Duration pollMax = duration(section, "tail-poll-max", defaults.tailPollMax());
    return () ->
        new Requests(
            timeout, timeoutMax, backoff, backoffMax, hedge, gets, getBytes, poll, pollMax);
  }

  private static Supplier<Snapshots> parseSnapshots(ConfigSection section) {
    Snapshots defaults = Snapshots.defaults();
    int everySlots =
        section.number("snapshot-every-slots", (int) defaults.everySlots(), 1, Integer.MAX_VALUE);
    int partBytes = (int) bytes(section, "snapshot-part", defaults.partBytes(), GIBIBYTE / 4);
    int retain = section.number("retain-slots", (int) defaults.retainSlots(), 0, Integer.MAX_VALUE);
    Duration sweep =
        section.duration(
            "sweep-interval", defaults.sweepInterval(), DURATION_MIN, Duration.ofDays(30));
    return () -> new Snapshots(everySlots, partBytes, retain, sweep);
  }

  private static Supplier<Members> parseMembers(ConfigSection section) {
    Members defaults = Members.defaults();
    Duration interval = duration(section, "members-interval", defaults.interval());
    Duration memberTimeout =
        section.duration(
            "member-timeout", defaults.forgetAfter(), DURATION_MIN, Duration.ofDays(30));
    return () -> new Members(interval, memberTimeout);
  }

  private static Duration nonNegativeDuration(
      ConfigSection section, String key, Duration defaults) {
    return section.duration(key, defaults, Duration.ZERO, DURATION_MAX);
  }
}
