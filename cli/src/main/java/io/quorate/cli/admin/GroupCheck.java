// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import io.quorate.api.NodeId;
import io.quorate.cli.support.Formats;
import io.quorate.core.metrics.RoleHistory;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates status reports to determine whether the replicas are fast enough for their settings.
 */
final class GroupCheck {
  private static final Duration UNSTEADY_FOR = Duration.ofMinutes(10);
  private static final int LEADERS_LOST_MAX = 2;
  private static final long CLOCK_MILLIS_MAX = 500;
  private static final long CONSENSUS_TIME_MILLIS_MAX = 1_000;

  /** The warm-up period. Heartbeats are often late just after a process starts. */
  private static final Duration WARM_AFTER = Duration.ofMinutes(1);

  /** An election timeout must cover the candidate's sync, a round trip and the voters' syncs. */
  private static final int SYNCS_IN_A_TIMEOUT = 3;

  /** Matches the status text of {@code core.quorum.AdaptiveTimeout}, in any release's wording. */
  private static final Pattern PATIENCE =
      Pattern.compile("\\D*(\\d+) to (\\d+) ms(\\D* up to (\\d+) ms late)?\\D*");

  enum Result {
    OK,
    UNKNOWN,
    BAD
  }

  /** The result of one check on one replica, with an explanation. */
  record Finding(NodeId node, String part, Result result, String why) {}

  /**
   * A timestamped status report.
   *
   * @param wallMillis the estimated local wall-clock time at which the report was created
   * @param withinMillis the maximum error of that estimate
   */
  record Sight(ReplicaReport report, long wallMillis, long withinMillis) {

    private @Nullable Long counter(String name) {
      return report.counters().get(name);
    }

    private @Nullable Long aheadMillis() {
      Long clock = counter("clock_ms");
      return clock == null ? null : clock - wallMillis;
    }
  }

  /** A replica's current election timeout range and its observed heartbeat delay. */
  private record Wait(long minMillis, long maxMillis, long lateMillis) {

    static @Nullable Wait of(ReplicaReport report) {
      String told = report.protocol().details().get("patience");
      Matcher words = PATIENCE.matcher(told == null ? "" : told);
      if (!words.matches()) {
        return null;
      }
      String late = words.group(4);
      return new Wait(
          Long.parseLong(words.group(1)),
          Long.parseLong(words.group(2)),
          late == null ? 0 : Long.parseLong(late));
    }
  }

  private final @Nullable Sight leader;
  private final @Nullable Duration timeout;
  private final List<Finding> findings = new ArrayList<>();

  private GroupCheck(@Nullable Sight leader, @Nullable Duration timeout) {
    this.leader = leader;
    this.timeout = timeout;
  }

  /**
   * Checks all replicas that responded.
   *
   * @param timeout the configured minimum election timeout, or null to use each replica's reported
   *     timeout, which grows when heartbeats are late
   */
  static List<Finding> of(
      SortedMap<NodeId, Sight> sights, @Nullable NodeId leader, @Nullable Duration timeout) {
    GroupCheck check = new GroupCheck(leader == null ? null : sights.get(leader), timeout);
    sights.forEach((node, sight) -> {
      check.health(node, sight.report());
      if (sight.report().backend().equals("s3")) {
        check.store(node, sight.report());
      } else {
        Wait wait = Wait.of(sight.report());
        check.disk(node, sight, wait);
        check.network(node, sight, wait);
      }
      check.clock(node, sight);
      check.leaders(node, sight);
    });
    return check.findings;
  }

  private void add(NodeId node, String part, boolean good, String why) {
    findings.add(new Finding(node, part, good ? Result.OK : Result.BAD, why));
  }

  private void unknown(NodeId node, String part, String why) {
    findings.add(new Finding(node, part, Result.UNKNOWN, why));
  }

  private void health(NodeId node, ReplicaReport report) {
    if (!report.healthy()) {
      add(node, "health", false, report.health());
    }
  }

  private void store(NodeId node, ReplicaReport report) {
    String trouble = report.protocol().details().get("trouble");
    add(
        node,
        "store",
        trouble == null,
        trouble == null ? "the object store responds normally" : trouble);
  }

  private void disk(NodeId node, Sight sight, @Nullable Wait wait) {
    Long micros = sight.counter("log_sync_p99_us");
    if (micros == null || wait == null) {
      unknown(
          node, "disk", "no fsync has been measured yet, or the replica runs an earlier release");
      return;
    }
    long timeoutMillis = timeout == null ? wait.minMillis() : timeout.toMillis();
    long enoughMicros = timeoutMillis * 1_000 / SYNCS_IN_A_TIMEOUT;
    boolean good = micros <= enoughMicros;
    add(
        node,
        "disk",
        good,
        "p99 fsync latency is %s ms (limit: %s ms)%s"
            .formatted(
                BigDecimal.valueOf(micros, 3).stripTrailingZeros().toPlainString(),
                enoughMicros / 1_000,
                good ? "" : ". Use a faster or dedicated disk, or increase " + timeoutKey(sight)));
  }

  private void network(NodeId node, Sight sight, @Nullable Wait wait) {
    Long uptimeMillis = sight.counter("uptime_ms");
    if (wait == null) {
      unknown(node, "network", "the replica does not report its election timeout");
      return;
    }
    for (ReplicaStatus.Peer peer : sight.report().protocol().peers()) {
      long silentMillis = peer.silentNanos() / 1_000_000;
      if (silentMillis > wait.maxMillis()) {
        Duration silent = Duration.ofMillis(silentMillis);
        add(
            node,
            "network",
            false,
            "has not heard from " + peer.node() + " for " + Formats.time(silent));
        return;
      }
    }
    if (wait.lateMillis() == 0) {
      add(node, "network", true, "heartbeats arrive on time");
    } else if (uptimeMillis == null || uptimeMillis < WARM_AFTER.toMillis()) {
      unknown(node, "network", "the replica has just started. Check again in a minute");
    } else {
      add(
          node,
          "network",
          false,
          "heartbeats arrived up to %s ms late, so the election timeout grew to %s ms."
                  .formatted(wait.lateMillis(), wait.minMillis())
              + " The network is slow or a machine is overloaded. Increase "
              + timeoutKey(sight)
              + " if this is expected");
    }
  }

  private static String timeoutKey(Sight sight) {
    String backend = sight.report().backend();
    return backend + (backend.equals("vsr") ? ".view-change-timeout" : ".election-timeout");
  }

  private void clock(NodeId node, Sight sight) {
    Long ahead = sight.aheadMillis();
    Long leaderAhead = leader == null ? null : leader.aheadMillis();
    if (leader == null || ahead == null || leaderAhead == null) {
      unknown(
          node,
          "clock",
          "there is no leader to compare with, or a replica runs an earlier release");
      return;
    }
    long apart = ahead - leaderAhead;
    long within = sight.withinMillis() + leader.withinMillis();
    if (Math.abs(apart) - within > CLOCK_MILLIS_MAX) {
      String far = Formats.time(Duration.ofMillis(Math.abs(apart)));
      String side = apart > 0 ? " ahead of" : " behind";
      add(
          node,
          "clock",
          false,
          far + side + " the leader's clock. Synchronize both with chrony or ntpd");
      return;
    }
    Long consensus = sight.counter("consensus_time_ahead_ms");
    if (consensus != null && Math.abs(consensus) > CONSENSUS_TIME_MILLIS_MAX) {
      String far = Formats.time(Duration.ofMillis(Math.abs(consensus)));
      String side = consensus > 0 ? " behind" : " ahead of";
      add(node, "clock", false, far + side + " consensus time");
      return;
    }
    boolean leads = node.equals(leader.report().protocol().self());
    add(
        node,
        "clock",
        true,
        leads
            ? "reference clock (leader)"
            : "within %s ms of the leader's clock".formatted(Math.abs(apart) + within));
  }

  private void leaders(NodeId node, Sight sight) {
    Long clock = sight.counter("clock_ms");
    long since = clock == null ? Long.MAX_VALUE : clock - UNSTEADY_FOR.toMillis();
    int lost = 0;
    String why = "";
    NodeId before = null;
    for (RoleHistory.Moment moment : sight.report().roles()) {
      NodeId now = moment.change().leader();
      if (before != null && !before.equals(now) && moment.wallMillis() >= since) {
        lost++;
        why = moment.change().reason();
      }
      before = now;
    }
    if (lost > LEADERS_LOST_MAX) {
      add(
          node,
          "leaders",
          false,
          "lost the leader %s times in %s; last reason: %s"
              .formatted(lost, Formats.time(UNSTEADY_FOR), why));
    }
  }
}
