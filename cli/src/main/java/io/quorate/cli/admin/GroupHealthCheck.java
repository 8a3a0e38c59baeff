// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.api.NodeId;
import io.quorate.cli.support.FormatUtils;
import io.quorate.core.metrics.RoleHistory;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.quorum.AdaptiveTimeout;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates status reports to determine whether the replicas are fast enough for their settings.
 */
final class GroupHealthCheck {
  private static final Duration LEADER_LOSS_WINDOW = Duration.ofMinutes(10);
  private static final int LEADERS_LOST_MAX = 2;
  private static final long CLOCK_MILLIS_MAX = 500;
  private static final long CONSENSUS_AHEAD_MILLIS_MAX = 1_000;

  /** A smaller lag occurs with correct clocks, and ends by itself. */
  private static final long CONSENSUS_BEHIND_MILLIS_MAX = 5_000;

  /**
   * The time after startup during which late heartbeats are not reported as a problem, because they
   * are common while a process warms up.
   */
  private static final Duration WARMUP_TIME = Duration.ofMinutes(1);

  /**
   * The minimum ratio of the election timeout to the sync latency. The timeout must cover the
   * candidate's sync, a round trip and the voters' syncs.
   */
  private static final int SYNCS_PER_TIMEOUT = 3;

  enum CheckResult {
    OK,
    UNKNOWN,
    BAD
  }

  /** The result of one check on one replica, with an explanation. */
  record Finding(NodeId node, String part, CheckResult result, String explanation) {}

  /**
   * A timestamped status report.
   *
   * @param wallMillis the estimated local wall-clock time at which the report was created
   * @param uncertaintyMillis the maximum error of that estimate
   */
  record StatusSample(ReplicaReport report, long wallMillis, long uncertaintyMillis) {

    private @Nullable Long counter(String name) {
      return report.counters().get(name);
    }

    private @Nullable Long aheadMillis() {
      Long clock = counter("clock_ms");
      return clock == null ? null : clock - wallMillis;
    }
  }

  /** A replica's current election timeout range and its observed heartbeat delay. */
  private record ElectionTimeout(long minMillis, long maxMillis, long lateMillis) {

    static @Nullable ElectionTimeout evaluate(ReplicaReport report) {
      SortedMap<String, String> details = report.protocol().details();
      String min = details.get(AdaptiveTimeout.MIN_DETAIL);
      String max = details.get(AdaptiveTimeout.MAX_DETAIL);
      String delay = details.get(AdaptiveTimeout.DELAY_DETAIL);
      return min == null || max == null || delay == null
          ? null
          : new ElectionTimeout(Long.parseLong(min), Long.parseLong(max), Long.parseLong(delay));
    }
  }

  private final @Nullable StatusSample leader;
  private final @Nullable Duration timeout;
  private final List<Finding> findings = new ArrayList<>();

  private GroupHealthCheck(@Nullable StatusSample leader, @Nullable Duration timeout) {
    this.leader = leader;
    this.timeout = timeout;
  }

  /**
   * Checks all replicas that responded.
   *
   * @param timeout the configured minimum election timeout, or null to use each replica's reported
   *     timeout, which grows when heartbeats are late
   */
  static List<Finding> evaluate(
      SortedMap<NodeId, StatusSample> samples,
      @Nullable NodeId leader,
      @Nullable Duration timeout) {
    GroupHealthCheck check =
        new GroupHealthCheck(leader == null ? null : samples.get(leader), timeout);
    samples.forEach((node, sample) -> {
      check.checkHealth(node, sample.report());
      if (sample.report().backend().equals("s3")) {
        check.checkStore(node, sample.report());
      } else {
        ElectionTimeout electionTimeout = ElectionTimeout.evaluate(sample.report());
        check.checkDisk(node, sample, electionTimeout);
        check.checkNetwork(node, sample, electionTimeout);
      }
      check.checkClock(node, sample);
      check.checkLeaderStability(node, sample);
    });
    return check.findings;
  }

  private void addFinding(NodeId node, String part, boolean passed, String explanation) {
    findings.add(new Finding(node, part, passed ? CheckResult.OK : CheckResult.BAD, explanation));
  }

  private void addUnknown(NodeId node, String part, String explanation) {
    findings.add(new Finding(node, part, CheckResult.UNKNOWN, explanation));
  }

  private void checkHealth(NodeId node, ReplicaReport report) {
    if (!report.healthy()
        || report.counters().getOrDefault(ReplicaReport.NETWORK_FAULTS, 0L) > 0
        || report.counters().getOrDefault(ReplicaReport.STATE_DIFFERS, 0L) > 0) {
      addFinding(node, "health", false, report.health());
    }
  }

  private void checkStore(NodeId node, ReplicaReport report) {
    String storeError = report.protocol().details().get("trouble");
    addFinding(
        node,
        "store",
        storeError == null,
        storeError == null ? "the object store responds normally" : storeError);
  }

  private void checkDisk(
      NodeId node, StatusSample sample, @Nullable ElectionTimeout electionTimeout) {
    Long micros = sample.counter("log_sync_p99_us");
    if (micros == null || electionTimeout == null) {
      addUnknown(node, "disk", "no fsync has been measured yet");
      return;
    }
    long timeoutMillis = timeout == null ? electionTimeout.minMillis() : timeout.toMillis();
    long limitMicros = timeoutMillis * 1_000 / SYNCS_PER_TIMEOUT;
    boolean passed = micros <= limitMicros;
    addFinding(
        node,
        "disk",
        passed,
        "p99 fsync latency is %s ms (limit: %s ms)%s"
            .formatted(
                BigDecimal.valueOf(micros, 3).stripTrailingZeros().toPlainString(),
                limitMicros / 1_000,
                passed
                    ? ""
                    : ". Use a faster or dedicated disk, or increase " + timeoutKey(sample)));
  }

  private void checkNetwork(
      NodeId node, StatusSample sample, @Nullable ElectionTimeout electionTimeout) {
    Long uptimeMillis = sample.counter("uptime_ms");
    if (electionTimeout == null) {
      addUnknown(node, "network", "the replica does not report its election timeout");
      return;
    }
    for (ReplicaStatus.Peer peer : sample.report().protocol().peers()) {
      long silentMillis = peer.silentNanos() / 1_000_000;
      if (silentMillis > electionTimeout.maxMillis()) {
        String since =
            peer.silentNanos() == Long.MAX_VALUE
                ? "since the election"
                : "for " + FormatUtils.formatDuration(Duration.ofMillis(silentMillis));
        addFinding(node, "network", false, "no message received from " + peer.node() + " " + since);
        return;
      }
    }
    if (electionTimeout.lateMillis() == 0) {
      addFinding(node, "network", true, "heartbeats arrive on time");
    } else if (uptimeMillis == null || uptimeMillis < WARMUP_TIME.toMillis()) {
      addUnknown(node, "network", "the replica has just started. Check again in a minute");
    } else {
      addFinding(
          node,
          "network",
          false,
          "heartbeats arrived up to %s ms late, so the election timeout grew to %s ms."
                  .formatted(electionTimeout.lateMillis(), electionTimeout.minMillis())
              + " The network is slow or a machine is overloaded. Increase "
              + timeoutKey(sample)
              + " if this is expected");
    }
  }

  private static String timeoutKey(StatusSample sample) {
    String backend = sample.report().backend();
    return backend + (backend.equals("vsr") ? ".view-change-timeout" : ".election-timeout");
  }

  private void checkClock(NodeId node, StatusSample sample) {
    Long ahead = sample.aheadMillis();
    Long leaderAhead = leader == null ? null : leader.aheadMillis();
    if (leader == null || ahead == null || leaderAhead == null) {
      addUnknown(
          node,
          "clock",
          "cannot compare clocks, because there is no leader or a replica runs an earlier"
              + " release");
      return;
    }
    long skewMillis = ahead - leaderAhead;
    long within = sample.uncertaintyMillis() + leader.uncertaintyMillis();
    if (Math.abs(skewMillis) - within > CLOCK_MILLIS_MAX) {
      String amount = FormatUtils.formatDuration(Duration.ofMillis(Math.abs(skewMillis)));
      String side = skewMillis > 0 ? " ahead of" : " behind";
      addFinding(
          node,
          "clock",
          false,
          amount + side + " the leader's clock. Synchronize both clocks with chrony or ntpd");
      return;
    }
    Long consensus = sample.counter("consensus_time_ahead_ms");
    if (consensus != null
        && (consensus > CONSENSUS_AHEAD_MILLIS_MAX || -consensus > CONSENSUS_BEHIND_MILLIS_MAX)) {
      String amount = FormatUtils.formatDuration(Duration.ofMillis(Math.abs(consensus)));
      String side = consensus > 0 ? " behind" : " ahead of";
      addFinding(node, "clock", false, amount + side + " consensus time");
      return;
    }
    boolean leads = node.equals(leader.report().protocol().self());
    addFinding(
        node,
        "clock",
        true,
        leads
            ? "reference clock (leader)"
            : "within %s ms of the leader's clock".formatted(Math.abs(skewMillis) + within));
  }

  private void checkLeaderStability(NodeId node, StatusSample sample) {
    Long clock = sample.counter("clock_ms");
    long since = clock == null ? Long.MAX_VALUE : clock - LEADER_LOSS_WINDOW.toMillis();
    int lost = 0;
    String explanation = "";
    NodeId before = null;
    for (RoleHistory.Moment moment : sample.report().roles()) {
      NodeId now = moment.change().leader();
      if (before != null && !before.equals(now) && moment.wallMillis() >= since) {
        lost++;
        explanation = moment.change().reason();
      }
      before = now;
    }
    if (lost > LEADERS_LOST_MAX) {
      addFinding(
          node,
          "leaders",
          false,
          "lost contact with the leader %s times in %s; last reason: %s"
              .formatted(lost, FormatUtils.formatDuration(LEADER_LOSS_WINDOW), explanation));
    }
  }
}
