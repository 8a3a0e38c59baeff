// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.samples.kv.KvClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A client of a group that is already running. Closing it deletes the keys that the run wrote. */
final class ExternalClusterClient implements ClusterUnderTest {
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(10);

  private final GroupConfig config;
  private final QuorateClient client;
  private final List<QuorateLoadClient> connections = new ArrayList<>();
  private final LoadClient target;
  private final KvWorkloadDriver driver;

  /** The latest status of each replica that was reachable at the start. */
  private final SortedMap<NodeId, ReplicaReport> reports = new TreeMap<>();

  ExternalClusterClient(GroupConfig config, CompareOptions options) {
    this.config = config;
    client = QuorateClient.connect(config, options.mode().clientSettings());
    target =
        new ConnectionPool(
            Math.max(1, options.mode().connections()), () -> connect(options.mode()));
    driver = new KvWorkloadDriver(options);
  }

  private LoadClient connect(BenchmarkRunConfig mode) {
    QuorateClient next =
        connections.isEmpty() ? client : QuorateClient.connect(config, mode.clientSettings());
    connections.add(new QuorateLoadClient(next, mode.consistency(), Receipt::result));
    return connections.getLast();
  }

  @Override
  public LoadClient target() {
    return target;
  }

  @Override
  public WorkloadDriver driver(CompareOptions options) {
    return driver;
  }

  @Override
  public ContenderDescription describe() {
    return new ContenderDescription("determined by the group's configuration", "");
  }

  @Override
  public String awaitLeader() {
    client.requireGroup();
    client.findMembers(STATUS_TIMEOUT);
    List<String> errors = refresh(client.members().keySet());
    if (reports.isEmpty()) {
      throw new RunFailedException(
          "cannot query group %s (%s). Check that it is running and that you have access to it"
              .formatted(config.group(), String.join("; ", errors)));
    }
    requireConfiguredBackend();
    requireKeyValueStore();
    return reports.values().stream()
        .flatMap(report -> report.leader().stream())
        .findFirst()
        .map(NodeId::toString)
        .orElse("unknown");
  }

  /** Rejects a file that predates a backend switch, because its backend labels the results. */
  private void requireConfiguredBackend() {
    List<String> active = reports.values().stream().map(ReplicaReport::backend).toList();
    if (!active.contains(config.backend())) {
      throw new RunFailedException(
          "group %s uses %s, but the configuration file specifies %s. Update 'quorate.backend'"
              .formatted(config.group(), active.getFirst(), config.backend()));
    }
  }

  /**
   * Checks that the group runs the key-value store. Uses only reads, because another state machine
   * could misinterpret the commands.
   */
  private void requireKeyValueStore() {
    try (KvClient store = KvClient.reading(client.log())) {
      store.get(driver.prefix(), ReadConsistency.LINEARIZABLE).join();
      store.scan(driver.prefix(), "", 1, ReadConsistency.LINEARIZABLE).join();
    } catch (CompletionException e) {
      throw new RunFailedException(
          ("a key-value read from group %s failed: %s. Check that the group is available and runs"
                  + " the default key-value store of 'quorate serve'")
              .formatted(config.group(), reason(e)),
          e);
    }
  }

  /** Updates the status of the given replicas, and returns an error for each unreachable one. */
  private List<String> refresh(Set<NodeId> nodes) {
    Map<NodeId, CompletableFuture<ReplicaReport>> pending = new TreeMap<>();
    nodes.stream()
        .filter(node -> client.members().containsKey(node))
        .forEach(node -> pending.put(node, client.report(node, STATUS_TIMEOUT)));
    List<String> errors = new ArrayList<>();
    pending.forEach((node, report) -> {
      try {
        reports.put(node, report.join());
      } catch (CompletionException e) {
        errors.add(node + ": " + reason(e));
      }
    });
    return errors;
  }

  private static String reason(CompletionException failure) {
    return String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure).getMessage());
  }

  @Override
  public String injectFault(CompareOptions.Fault fault) {
    throw new UnsupportedOperationException("cannot inject faults into an external group");
  }

  @Override
  public SortedMap<String, Long> counters() {
    refresh(reports.keySet());
    SortedMap<String, Long> sums = new TreeMap<>();
    for (ReplicaReport report : reports.values()) {
      report.counters().forEach((name, count) -> sums.merge(name, count, Long::sum));
    }
    return sums;
  }

  @Override
  public long epoch() {
    refresh(reports.keySet());
    return reports.values().stream().mapToLong(ReplicaReport::epoch).max().orElse(0);
  }

  @Override
  public boolean statesAgree() {
    throw new UnsupportedOperationException("cannot read the replica states of an external group");
  }

  @Override
  public boolean isInProcess() {
    return false;
  }

  @Override
  public void close() {
    try (target) {
      List<String> keys = driver.usedKeys();
      if (!keys.isEmpty()) {
        try (KvClient store = KvClient.open(client.log()).join()) {
          keys.stream().map(store::delete).toList().forEach(CompletableFuture::join);
        }
      }
    } catch (CompletionException e) {
      throw new RunFailedException(
          "cannot delete the keys under %s: %s. Delete them manually"
              .formatted(driver.prefix(), reason(e)),
          e);
    }
  }
}
