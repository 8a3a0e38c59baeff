// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.cli.serve;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.api.NodeId;
import io.quorate.api.Role;
import io.quorate.api.error.Closed;
import io.quorate.bench.compare.PriceList;
import io.quorate.cli.support.FormatUtils;
import io.quorate.cli.support.Json;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.ReplicaStatus;
import io.quorate.core.protocol.StopReason;
import io.quorate.grpc.server.HttpListener;
import io.quorate.grpc.server.HttpListener.Response;
import io.quorate.micrometer.ReplicaMetrics;
import io.quorate.node.QuorateNode;
import io.quorate.node.config.Endpoint;
import io.quorate.node.plugin.StartException;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Serves a replica's metrics, health and readiness endpoints over HTTP. */
final class MonitoringServer implements AutoCloseable {
  private static final String JSON = "application/json";
  private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

  /** The monitored replica, available once it has started. */
  private record MonitoredNode(QuorateNode node, BooleanSupplier stopping) {}

  private final HttpListener server = new HttpListener(this::route);
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final PriceList prices = PriceList.builtIn("standard");
  private volatile @Nullable MonitoredNode monitored;
  private volatile @Nullable HostServer host;

  private MonitoringServer() {}

  /**
   * Starts the HTTP server. Until a replica is attached, it reports that the replica is starting.
   *
   * @throws StartException if the address cannot be bound
   */
  static MonitoringServer open(Endpoint endpoint) {
    MonitoringServer pages = new MonitoringServer();
    try {
      pages.server.start(endpoint.host(), endpoint.port());
    } catch (IOException | IllegalArgumentException e) {
      throw new StartException(
          "cannot serve HTTP on "
              + endpoint
              + ": "
              + e.getMessage()
              + "; set 'quorate.http' to a free port on this machine, or remove the setting",
          e);
    }
    return pages;
  }

  /**
   * Attaches the replica to monitor.
   *
   * @param stopping returns true once the replica is shutting down
   */
  void attach(QuorateNode node, BooleanSupplier stopping) {
    var _ = addMetrics(node);
    addProcessMetrics();
    monitored = new MonitoredNode(node, stopping);
  }

  /** Attaches a server of several groups. */
  void attach(HostServer groups) {
    addProcessMetrics();
    Gauge.builder("quorate.groups.failed", () -> groups.health().failed())
        .description("Number of groups that have halted, are excluded or cannot start")
        .register(registry);
    host = groups;
  }

  /** Exports a replica's metrics until the result is closed. */
  ReplicaMetrics addMetrics(QuorateNode node) {
    ReplicaMetrics metrics = new ReplicaMetrics(node, prices::costInDollars);
    metrics.bindTo(registry);
    return metrics;
  }

  private void addProcessMetrics() {
    new JvmMemoryMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
  }

  private Response route(String path) {
    return switch (path) {
      case "/metrics" -> new Response(200, PROMETHEUS, registry.scrape());
      case "/health" -> healthResponse(false);
      case "/ready" -> healthResponse(true);
      default ->
          new Response(404, HttpListener.TEXT, "not found; use /metrics, /health or /ready\n");
    };
  }

  /**
   * Builds the response to a health or readiness check.
   *
   * @param readiness true for a readiness check, which passes only if the replica can serve
   *     clients. A health check also passes if the group has no leader, because that is not a fault
   *     of this replica.
   */
  private Response healthResponse(boolean readiness) {
    HostServer groups = host;
    if (groups != null) {
      HostHealth health = groups.health();
      boolean ok = readiness ? health.ready() : health.alive();
      ObjectNode json =
          Json.object()
              .put("ok", ok)
              .put("failed_groups", health.failed())
              .put("why", health.why());
      return new Response(ok ? 200 : 503, JSON, json + "\n");
    }
    MonitoredNode present = monitored;
    if (present == null) {
      return healthResponse(!readiness, "is starting", null);
    }
    try {
      ReplicaReport report = present.node.status();
      boolean stopping = present.stopping.getAsBoolean();
      if (readiness && !stopping && !present.node.isReady()) {
        return healthResponse(
            false, report.canServe() ? "is catching up" : report.health(), report);
      }
      boolean ok = readiness ? report.canServe() && !stopping : isHealthy(report);
      return healthResponse(ok, stopping ? "is ending" : report.health(), report);
    } catch (Closed e) {
      return healthResponse(false, "has ended", null);
    }
  }

  private static boolean isHealthy(ReplicaReport report) {
    ReplicaStatus status = report.protocol();
    boolean stopped = status.role() == Role.HALTED || report.stopReason().isPresent();
    return report.healthy()
        || report.isCatchingUp()
        || (status.leader() == null && !stopped && !report.hasLocalNetworkFault());
  }

  private static Response healthResponse(
      boolean ok, String reason, @Nullable ReplicaReport report) {
    ObjectNode json = Json.object().put("ok", ok).put("why", reason);
    if (report != null) {
      ReplicaStatus status = report.protocol();
      NodeId leader = status.leader();
      json.put("node", status.self().value())
          .put("role", FormatUtils.formatRole(status.role()))
          .put("epoch", status.epoch())
          .put("leader", leader == null ? null : leader.value());
      report.stopReason().ifPresent(stop -> json.put(StopReason.DETAIL, stop.label()));
    }
    return new Response(ok ? 200 : 503, JSON, json + "\n");
  }

  @Override
  public void close() {
    server.close();
    registry.close();
  }
}
