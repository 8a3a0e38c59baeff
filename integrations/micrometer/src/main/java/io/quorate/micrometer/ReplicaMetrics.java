// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.micrometer;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.quorate.api.Role;
import io.quorate.core.log.SnapshotRef;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.metrics.Durations;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.QuorateNode;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Exposes the metrics of an in-process replica to Micrometer. The replica always maintains its
 * counters, and the registry reads them on demand.
 *
 * <pre>{@code
 * new ReplicaMetrics(node).bindTo(registry);
 * }</pre>
 *
 * <p>All meters have the tags {@code group}, {@code node} and {@code backend}. See {@code
 * docs/operating/metrics.md} for names, units and meanings. After a backend switch, the meters are
 * registered again with the new tag.
 *
 * <p>After the replica is closed, gauges report NaN and counters keep their last values. Close this
 * binder before binding another replica with the same name to the registry.
 */
public final class ReplicaMetrics implements MeterBinder, AutoCloseable {
  private static final String SECONDS = "seconds";
  private static final String BYTES = "bytes";
  private static final List<String> REQUESTS =
      List.of("create", "replace", "put", "list", "get", "delete");

  /** A registered meter, kept so that it can be removed on close. */
  private record RegisteredMeter(MeterRegistry registry, Meter meter) {}

  private final StatusCache statusCache;
  private final QuorateNode node;
  private final Runnable backendListener = this::replaceMeters;
  private final List<MeterRegistry> registries = new ArrayList<>(); // Guarded by this.
  private final @Nullable ToDoubleFunction<SortedMap<String, Long>> price;
  private final List<RegisteredMeter> bound = new CopyOnWriteArrayList<>();

  /** Creates a binder for a replica, which need not be running yet. */
  public ReplicaMetrics(QuorateNode node) {
    this(node, null);
  }

  /**
   * Creates a binder that also reports the cost of object store requests.
   *
   * @param price computes the cost in dollars from the {@code object_*} entries of {@link
   *     ReplicaReport#counters}; null to omit the cost
   */
  public ReplicaMetrics(
      QuorateNode node, @Nullable ToDoubleFunction<SortedMap<String, Long>> price) {
    this.statusCache = new StatusCache(node);
    this.price = price;
    this.node = node;
  }

  @Override
  public synchronized void bindTo(MeterRegistry registry) {
    node.addBackendListener(backendListener);
    registries.add(registry);
    register(registry);
  }

  private synchronized void replaceMeters() {
    removeMeters();
    registries.forEach(this::register);
  }

  private void register(MeterRegistry registry) {
    MeterRegistrar to = new MeterRegistrar(registry);
    to.leadership();
    to.log();
    to.commands();
    to.stateMachine();
    to.effects();
    to.messages();
    to.certificate();
    to.backups();
    if (node.backend().equals("s3")) {
      to.objects();
    }
  }

  /** Removes this binder's meters from all registries. */
  @Override
  public synchronized void close() {
    node.removeBackendListener(backendListener);
    registries.clear();
    removeMeters();
  }

  private void removeMeters() {
    bound.forEach(each -> each.registry().remove(each.meter()));
    bound.clear();
  }

  /** Registers the meters with one registry, grouped by topic. */
  private final class MeterRegistrar {
    private final MeterRegistry registry;
    private final Tags tags;
    private final Set<String> reasons = ConcurrentHashMap.newKeySet();

    MeterRegistrar(MeterRegistry registry) {
      this.registry = registry;
      this.tags =
          Tags.of(
              "group", node.config().group().value(),
              "node", node.config().node().value(),
              "backend", node.backend());
    }

    void leadership() {
      for (Role role : Role.values()) {
        gauge(
            "quorate.role",
            Tags.of("role", role.name().toLowerCase(Locale.ROOT)),
            null,
            "1 for the replica's current role, 0 for the other roles",
            report -> report.protocol().role() == role ? 1 : 0);
      }
      gauge(
          "quorate.epoch",
          null,
          "Current term, view, ballot or epoch",
          report -> report.protocol().epoch());
      gauge(
          "quorate.healthy",
          null,
          "1 if the replica is healthy, 0 otherwise",
          report -> report.healthy() ? 1 : 0);
      gauge(
          "quorate.leader.known",
          null,
          "1 if the replica knows the current leader, 0 otherwise",
          report -> report.protocol().leader() == null ? 0 : 1);
      count(
          "quorate.role.changes", null, "Number of role, epoch or leader changes", "role_changes");
      count(
          "quorate.elections",
          Tags.empty(),
          null,
          "Number of times the replica lost the leader or stepped down as leader",
          sample -> elections(sample.metrics().roles().elections()));
    }

    /**
     * Returns the election count, and registers a meter for each election reason not seen before.
     * There are at most a few dozen reasons.
     */
    private long elections(SortedMap<String, Long> byReason) {
      for (String reason : byReason.keySet()) {
        if (reasons.add(reason)) {
          count(
              "quorate.elections.by.reason",
              Tags.of("reason", reason),
              null,
              "Number of leader losses, by reason",
              sample -> sample.metrics().roles().elections().getOrDefault(reason, 0L));
        }
      }
      return sum(byReason);
    }

    void log() {
      gauge(
          "quorate.log.committed",
          "entries",
          "Last log entry known to be committed",
          report -> report.protocol().commitSlot());
      gauge(
          "quorate.log.applied",
          "entries",
          "Last log entry that the state machine has applied",
          ReplicaReport::appliedSlot);
      gauge(
          "quorate.log.lag",
          "entries",
          "Number of committed entries that have not been applied yet",
          report -> Math.max(0, report.protocol().commitSlot() - report.appliedSlot()));
      gauge("quorate.log.size", BYTES, "Size of the log on disk", ReplicaReport::logBytes);
      count("quorate.log.written", BYTES, "Bytes durably written to the log", "log_bytes_written");
      histogram(
          "quorate.log.sync.time", "Latency of durable log writes", ConsensusMetrics::syncTimes);
      count(
          "quorate.log.repaired",
          "entries",
          "Number of corrupt log entries repaired",
          "entries_repaired");
      gauge(
          "quorate.snapshot.age",
          SECONDS,
          "Age of the state in the latest snapshot",
          report -> age(report.snapshot()));
      gauge(
          "quorate.snapshot.size",
          BYTES,
          "Size of the latest snapshot",
          report -> report.snapshot() == null ? Double.NaN : report.snapshot().sizeBytes());
      count("quorate.snapshots.taken", null, "Number of snapshots taken", "snapshots_taken");
      count(
          "quorate.snapshots.installed",
          null,
          "Number of snapshots received and installed",
          "snapshots_installed");
    }

    void commands() {
      histogram(
          "quorate.command.time",
          "Command latency on the leader, from admission to response",
          ConsensusMetrics::commandTimes);
      histogram(
          "quorate.queue.time",
          "Time that commands are queued on the leader before they are proposed",
          ConsensusMetrics::queueTimes);
      count("quorate.commands.applied", null, "Number of commands applied", "commands_applied");
      count(
          "quorate.commands.refused",
          null,
          "Number of commands rejected before they reached the log",
          "commands_refused");
      gauge(
          "quorate.admission.wait",
          SECONDS,
          "Expected waiting time of a new command",
          report -> counter(report, "admission_wait_ms") / 1000.0);
      count(
          "quorate.admission.refusals",
          null,
          "Number of attempts refused because of the waiting time",
          "admission_refusals");
      histogram(
          "quorate.query.time",
          "Time that queries run in the state machine",
          ConsensusMetrics::queryTimes);
      count("quorate.reads", null, "Number of reads served", "reads_served");
      gauge("quorate.sessions", null, "Number of open client sessions", ReplicaReport::sessions);
    }

    void stateMachine() {
      count(
          "quorate.commands.failed",
          null,
          "Number of commands that failed in the state machine",
          "commands_failed");
      count(
          "quorate.result.mismatches",
          null,
          "Number of times that results differed although the states were equal",
          "result_mismatches");
      gauge(
          "quorate.state.differs",
          null,
          "1 if this replica's state differs from the leader's although their results agree",
          report -> counter(report, ReplicaReport.STATE_DIFFERS));
      count(
          "quorate.background.commands.failed",
          null,
          "Number of failed commands of timers and effect handlers",
          "background_commands_failed");
      gauge(
          "quorate.state.machine.version",
          null,
          "Highest version that the state machine supports",
          report -> counter(report, ReplicaReport.VERSION));
      gauge(
          "quorate.active.version",
          null,
          "State machine version that is active at the last applied index",
          report -> counter(report, ReplicaReport.ACTIVE_VERSION));
      gauge(
          "quorate.verified.index",
          null,
          "Highest command index up to which a majority of replicas produced the same results",
          report -> counter(report, ReplicaReport.VERIFIED_INDEX));
    }

    void effects() {
      gauge(
          "quorate.effects.waiting",
          null,
          "Number of pending effects",
          report -> counter(report, "effects_waiting"));
      gauge(
          "quorate.effects.oldest",
          SECONDS,
          "Age of the oldest pending effect",
          report -> counter(report, "effects_oldest_ms") / 1000.0);
      gauge(
          "quorate.effects.dead",
          null,
          "Number of dead-letter effects that need operator action",
          report -> counter(report, "effects_dead"));
      gauge(
          "quorate.timers",
          null,
          "Number of scheduled timers",
          report -> counter(report, "timers"));
    }

    void messages() {
      count(
          "quorate.messages.sent",
          null,
          "Number of messages sent to other replicas",
          "messages_sent");
      count(
          "quorate.messages.dropped",
          null,
          "Number of received messages dropped because the inbox or the disk was full",
          "messages_dropped");
    }

    void certificate() {
      gauge(
          "quorate.certificate.remaining",
          SECONDS,
          "Time until the TLS certificate expires; negative once it has expired",
          report -> counterOrNaN(report, "certificate_remaining_ms") / 1000);
      gauge(
          "quorate.certificate.lifetime",
          SECONDS,
          "Length of the TLS certificate's validity period",
          report -> counterOrNaN(report, "certificate_lifetime_ms") / 1000);
    }

    void backups() {
      gauge(
          "quorate.backup.age",
          SECONDS,
          "Age of the newest scheduled backup",
          report -> counterOrNaN(report, "backup_age_ms") / 1000);
      gauge(
          "quorate.backup.failures",
          null,
          "Number of failed backup attempts since the last successful scheduled backup",
          report -> counterOrNaN(report, "backups_failed"));
    }

    void objects() {
      for (String request : REQUESTS) {
        count(
            "quorate.object.requests",
            Tags.of("request", request),
            null,
            "Number of object store requests",
            sample -> requests(sample.report(), request));
      }
      count("quorate.object.sent", BYTES, "Bytes uploaded to the object store", "object_bytes_up");
      count(
          "quorate.object.received",
          BYTES,
          "Bytes downloaded from the object store",
          "object_bytes_down");
      ToDoubleFunction<SortedMap<String, Long>> known = price;
      if (known != null) {
        count(
            "quorate.object.cost",
            Tags.empty(),
            "dollars",
            "Estimated cost of object store requests",
            sample -> known.applyAsDouble(sample.report().counters()));
      }
    }

    /** Registers a timer and a cumulative counter for each histogram bucket. */
    private void histogram(
        String name, String description, Function<ConsensusMetrics, Durations> durations) {
      track(
          FunctionTimer.builder(
                  name,
                  statusCache,
                  from -> (long) read(from, sample -> durations.apply(sample.metrics()).count()),
                  from -> read(from, sample -> durations.apply(sample.metrics()).totalNanos()),
                  TimeUnit.NANOSECONDS)
              .tags(tags)
              .description(description)
              .register(registry));
      for (int i = 0; i <= Durations.BOUNDS.size(); i++) {
        int bound = i;
        count(
            name + ".within",
            Tags.of("le", bound(i)),
            null,
            "Cumulative number of observations at or below the bucket's upper bound (the le"
                + " tag, in seconds)",
            sample -> durations.apply(sample.metrics()).countWithin(bound));
      }
    }

    private void gauge(
        String name,
        @Nullable String unit,
        String description,
        ToDoubleFunction<ReplicaReport> value) {
      gauge(name, Tags.empty(), unit, description, value);
    }

    private void gauge(
        String name,
        Tags more,
        @Nullable String unit,
        String description,
        ToDoubleFunction<ReplicaReport> value) {
      track(
          Gauge.builder(
                  name,
                  statusCache,
                  from -> {
                    StatusCache.StatusSample sample = from.sample();
                    return sample == null || !sample.running()
                        ? Double.NaN
                        : value.applyAsDouble(sample.report());
                  })
              .tags(tags.and(more))
              .baseUnit(unit)
              .description(description)
              // Keep the status cache from being garbage collected. Micrometer's counters hold only
              // a weak reference to it.
              .strongReference(true)
              .register(registry));
    }

    private void count(String name, @Nullable String unit, String description, String counter) {
      count(name, Tags.empty(), unit, description, sample -> counter(sample.report(), counter));
    }

    private void count(
        String name,
        Tags more,
        @Nullable String unit,
        String description,
        ToDoubleFunction<StatusCache.StatusSample> value) {
      track(
          FunctionCounter.builder(name, statusCache, from -> read(from, value))
              .tags(tags.and(more))
              .baseUnit(unit)
              .description(description)
              .register(registry));
    }

    private void track(Meter meter) {
      bound.add(new RegisteredMeter(registry, meter));
    }
  }

  private static double read(
      StatusCache statusCache, ToDoubleFunction<StatusCache.StatusSample> value) {
    StatusCache.StatusSample sample = statusCache.sample();
    return sample == null ? 0 : value.applyAsDouble(sample);
  }

  private static String bound(int at) {
    return at == Durations.BOUNDS.size()
        ? "+Inf"
        : BigDecimal.valueOf(Durations.BOUNDS.get(at).toNanos(), 9)
            .stripTrailingZeros()
            .toPlainString();
  }

  private static long counter(ReplicaReport report, String name) {
    return report.counters().getOrDefault(name, 0L);
  }

  private static double counterOrNaN(ReplicaReport report, String name) {
    Long value = report.counters().get(name);
    return value == null ? Double.NaN : value.doubleValue();
  }

  private static long requests(ReplicaReport report, String request) {
    String prefix = "object_" + request + "_";
    // Sum all counters with the prefix. The upper bound uses '`', which follows '_' in ASCII.
    return sum(report.counters().subMap(prefix, "object_" + request + "`"));
  }

  private static long sum(SortedMap<String, Long> counts) {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  private static double age(@Nullable SnapshotRef snapshot) {
    if (snapshot == null) {
      return Double.NaN;
    }
    long wallNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    return Math.max(0, wallNanos - snapshot.timeFloorNanos()) / 1e9;
  }
}
