// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Role;
import io.quorate.api.Session;
import io.quorate.core.metrics.RoleHistory;
import io.quorate.core.protocol.RoleChange;
import io.quorate.node.QuorateNode;
import io.quorate.sim.contract.Await;
import io.quorate.sim.local.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the metrics of a running replica through a Prometheus registry. */
final class ReplicaMetricsTest {

  @TempDir private Path directory;
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  private QuorateNode start(String backend) {
    return start(backend, "");
  }

  private QuorateNode start(String backend, String settings) {
    return new LocalCluster(directory, backend, 1).configure(settings).start("n1");
  }

  private static void work(QuorateNode node) {
    try (Session session = node.log().openSession().join()) {
      for (int i = 0; i < 5; i++) {
        session.submit(new byte[10]).join();
      }
    }
    node.log().read(new byte[0], ReadConsistency.LINEARIZABLE).join();
    node.takeSnapshot().join();
  }

  /** Waits until the cached metrics include all applied commands. */
  private void waitForFreshValues(QuorateNode node) throws InterruptedException {
    long applied = node.status().counters().get("commands_applied");
    while (registry.get("quorate.commands.applied").functionCounter().count() < applied) {
      Thread.onSpinWait();
    }
  }

  @Test
  void exportsReplicaMetrics() throws Exception {
    try (QuorateNode node = start("vsr");
        ReplicaMetrics metrics = new ReplicaMetrics(node)) {
      metrics.bindTo(registry);
      work(node);
      waitForFreshValues(node);

      assertThat(registry.get("quorate.role").tag("role", "leader").gauge().value()).isEqualTo(1);
      assertThat(registry.get("quorate.role").tag("role", "follower").gauge().value()).isZero();
      assertThat(registry.get("quorate.epoch").gauge().value()).isPositive();
      assertThat(registry.get("quorate.log.written").functionCounter().count()).isPositive();
      assertThat(registry.get("quorate.snapshot.age").gauge().value()).isBetween(0.0, 3600.0);
      assertThat(registry.get("quorate.reads").functionCounter().count()).isEqualTo(1);
      assertThat(registry.get("quorate.commands.failed").functionCounter().count()).isZero();
      assertThat(registry.get("quorate.state.machine.version").gauge().value()).isEqualTo(1);
      assertThat(registry.get("quorate.active.version").gauge().value()).isEqualTo(1);
      assertThat(registry.get("quorate.verified.index").gauge().value()).isNotNegative();
      for (String name :
          List.of("quorate.command.time", "quorate.queue.time", "quorate.log.sync.time")) {
        FunctionTimer timer = registry.get(name).tag("node", "n1").functionTimer();
        FunctionCounter all = registry.get(name + ".within").tag("le", "+Inf").functionCounter();
        assertThat(timer.count()).as(name).isGreaterThanOrEqualTo(5).isEqualTo(all.count());
        assertThat(timer.totalTime(TimeUnit.NANOSECONDS)).as(name).isPositive();
      }
    }
  }

  @Test
  void reportsBackupFailuresAndAge() throws Exception {
    Path notADirectory = Files.createFile(directory.resolve("backups"));
    String config =
        "backup { to = \"%s\", every = 10 s }".formatted(notADirectory.resolve("orders"));
    try (QuorateNode node = start("vsr", config);
        ReplicaMetrics metrics = new ReplicaMetrics(node)) {
      metrics.bindTo(registry);
      Gauge failures = registry.get("quorate.backup.failures").gauge();
      Gauge age = registry.get("quorate.backup.age").gauge();
      Await.until("a backup fails", () -> failures.value() > 0);
      assertThat(age.value()).isNaN();

      Files.delete(notADirectory);

      Await.until("a backup succeeds", () -> age.value() >= 0 && failures.value() == 0);
    }
  }

  @Test
  void reportsObjectStoreCost() throws Exception {
    try (QuorateNode node = start("s3");
        ReplicaMetrics metrics = new ReplicaMetrics(node, counts -> counts.size() * 0.5)) {
      metrics.bindTo(registry);
      work(node);
      waitForFreshValues(node);

      assertThat(registry.get("quorate.object.requests").tag("request", "create").functionCounter())
          .satisfies(creates -> assertThat(creates.count()).isGreaterThanOrEqualTo(5));
      assertThat(registry.get("quorate.object.cost").functionCounter().count()).isPositive();
    }
  }

  @Test
  void keepsCountersAfterReplicaStops() throws Exception {
    ReplicaMetrics metrics;
    try (QuorateNode node = start("vsr")) {
      metrics = new ReplicaMetrics(node);
      metrics.bindTo(registry);
      work(node);
      waitForFreshValues(node);
    }
    assertThat(registry.get("quorate.commands.applied").functionCounter().count()).isPositive();

    metrics.close();

    assertThat(registry.getMeters()).isEmpty();
  }

  /**
   * Checks that {@code docs/operating/metrics.md} lists exactly the registered meters and
   * descriptions.
   */
  @Test
  void documentationListsAllMeters() throws Exception {
    try (QuorateNode node = start("s3");
        ReplicaMetrics metrics = new ReplicaMetrics(node, counts -> 0)) {
      metrics.bindTo(registry);
      work(node);
      RoleHistory roles = node.metrics().roles();
      roles.changed(new RoleChange(Role.FOLLOWER, 9, null, "heard no leader"), 0);
      waitForFreshValues(node);
      double elections = registry.get("quorate.elections").functionCounter().count();
      assertThat(elections).isPositive();
      assertThat(registry.scrape()).contains("reason=\"heard no leader\"");

      SortedSet<String> rows = new TreeSet<>();
      registry.getMeters().forEach(meter -> rows.add(row(registry, meter)));
      rows.removeIf(row -> row.contains("_time_within_total")); // One sentence covers the buckets.
      Path page = Path.of(System.getProperty("quorate.root")).resolve("docs/operating/metrics.md");
      assertThat(Files.readAllLines(page).stream().filter(line -> line.startsWith("| `quorate_")))
          .containsExactlyInAnyOrderElementsOf(rows);
    }
  }

  private static String row(MeterRegistry registry, Meter meter) {
    Meter.Id id = meter.getId();
    String prometheus =
        registry.config().namingConvention().name(id.getName(), id.getType(), id.getBaseUnit());
    String total = id.getType() == Meter.Type.COUNTER ? "_total" : "";
    return "| `%s` | %s |".formatted(prometheus + total, id.getDescription());
  }
}
