// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.cli.admin.GroupHealthCheck.CheckResult;
import io.quorate.cli.admin.GroupHealthCheck.Finding;
import io.quorate.cli.admin.GroupHealthCheck.StatusSample;
import io.quorate.core.metrics.RoleHistory;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.Now;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.RoleChange;
import io.quorate.core.quorum.AdaptiveTimeout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GroupHealthCheckTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final NodeId N2 = NodeId.of("n2");
  private static final long MILLI = 1_000_000;
  private static final long WALL_MILLIS = 1_900_000_000_000L;

  private final SortedMap<String, Long> counters =
      new TreeMap<>(
          Map.of(
              "log_sync_p99_us",
              2_500L,
              "uptime_ms",
              3_600_000L,
              "clock_ms",
              WALL_MILLIS,
              "consensus_time_ahead_ms",
              0L));
  private final SortedMap<String, String> details =
      new TreeMap<>(
          Map.of(
              AdaptiveTimeout.MIN_DETAIL,
              "150",
              AdaptiveTimeout.MAX_DETAIL,
              "300",
              AdaptiveTimeout.DELAY_DETAIL,
              "0"));
  private final List<RoleHistory.Moment> roles = new ArrayList<>();

  private ReplicaReport report(NodeId self, String backend) {
    ReplicaStatus status =
        new ReplicaStatus(
            self, Role.LEADER, "", 3, N1, "elected", 1, 9, 9, 9, List.of(), new TreeMap<>(details));
    return new ReplicaReport(
        GroupId.of("orders"),
        backend,
        status,
        9,
        9,
        0,
        null,
        0,
        true,
        "ok",
        new TreeMap<>(counters),
        List.copyOf(roles));
  }

  private StatusSample sample(NodeId self, String backend) {
    return new StatusSample(report(self, backend), WALL_MILLIS, 1);
  }

  /** Returns the findings for the leader, n1. */
  private List<Finding> findings(String backend) {
    return GroupHealthCheck.evaluate(new TreeMap<>(Map.of(N1, sample(N1, backend))), N1, null);
  }

  private static void assertOnlyBad(List<Finding> findings, String part, String expectedText) {
    assertThat(findings)
        .filteredOn(each -> each.result() == CheckResult.BAD)
        .singleElement()
        .satisfies(each -> {
          assertThat(each.part()).isEqualTo(part);
          assertThat(each.explanation()).contains(expectedText);
        });
  }

  @Test
  void onlyALargeLagOfConsensusTimeFails() {
    counters.put("consensus_time_ahead_ms", -4_000L);
    assertThat(findings("raft")).allMatch(each -> each.result() == CheckResult.OK);
    counters.put("consensus_time_ahead_ms", -6_000L);
    assertOnlyBad(findings("raft"), "clock", "ahead of consensus time");
  }

  @Test
  void healthyGroupPasses() {
    assertThat(findings("raft"))
        .allMatch(each -> each.result() == CheckResult.OK)
        .extracting(Finding::part)
        .containsExactly("disk", "network", "clock");
    assertThat(findings("s3")).extracting(Finding::part).containsExactly("store", "clock");
  }

  @Test
  void requiresThreeSyncsPerTimeout() {
    counters.put("log_sync_p99_us", 50_000L);
    assertThat(findings("raft")).allMatch(each -> each.result() == CheckResult.OK);
    counters.put("log_sync_p99_us", 100_000L);
    assertOnlyBad(findings("raft"), "disk", "p99 fsync latency is 100 ms (limit: 50 ms)");

    SortedMap<NodeId, StatusSample> samples = new TreeMap<>(Map.of(N1, sample(N1, "raft")));
    assertThat(GroupHealthCheck.evaluate(samples, N1, Duration.ofSeconds(1)))
        .allMatch(each -> each.result() == CheckResult.OK);
  }

  @Test
  void detectsLateHeartbeats() {
    AdaptiveTimeout timeout =
        new AdaptiveTimeout(150 * MILLI, 300 * MILLI, 3_000 * MILLI, 50 * MILLI);
    Now now = new Now(5_000 * MILLI, 0);
    timeout.addDetails(details, now);
    assertThat(findings("raft")).allMatch(each -> each.result() == CheckResult.OK);

    timeout.recordHeartbeat(160 * MILLI, now);
    timeout.addDetails(details, now);
    assertOnlyBad(findings("vsr"), "network", "110 ms late, so the election timeout grew to");
    assertThat(findings("vsr").get(1).explanation()).contains("380 ms", "vsr.view-change-timeout");

    counters.put("uptime_ms", 5_000L);
    assertThat(findings("vsr").get(1).result()).isEqualTo(CheckResult.UNKNOWN);
  }

  @Test
  void clocksAreComparedWithTheLeaders() {
    StatusSample leader = sample(N1, "raft");
    counters.put("clock_ms", WALL_MILLIS + 3_000);
    StatusSample other = sample(N2, "raft");

    assertOnlyBad(
        GroupHealthCheck.evaluate(new TreeMap<>(Map.of(N1, leader, N2, other)), N1, null),
        "clock",
        "3 s ahead of the leader's");
  }

  @Test
  void detectsRepeatedLeaderLoss() {
    for (int epoch = 1; epoch <= 4; epoch++) {
      RoleChange known = new RoleChange(Role.FOLLOWER, epoch, N2, "heard the leader");
      roles.add(new RoleHistory.Moment(WALL_MILLIS - 1_000, known));
      RoleChange lost = new RoleChange(Role.CANDIDATE, epoch, null, "heard no leader");
      roles.add(new RoleHistory.Moment(WALL_MILLIS - 1_000, lost));
    }
    assertOnlyBad(
        findings("raft"),
        "leaders",
        "lost contact with the leader 4 times in 10 min; last reason: heard");

    counters.put("clock_ms", WALL_MILLIS + 3_600_000); // Advance the clock by an hour.
    assertThat(findings("raft")).extracting(Finding::part).doesNotContain("leaders");
  }

  @Test
  void earlierReleaseGivesUnknownResults() {
    counters.clear();
    assertThat(findings("raft"))
        .filteredOn(each -> !each.part().equals("network"))
        .allMatch(each -> each.result() == CheckResult.UNKNOWN);
  }
}
