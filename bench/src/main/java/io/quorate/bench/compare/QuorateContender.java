// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import io.quorate.api.ReadConsistency;
import io.quorate.api.Receipt;
import io.quorate.api.Role;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.bench.UserMachines;
import io.quorate.core.port.ReplicaReport;
import io.quorate.node.GroupConfig;
import io.quorate.node.QuorateClient;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateNode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A Quorate backend, configured and accessed through the public API. */
final class QuorateContender implements Contender {

  /** The keys of the settings whose values differ from run to run. */
  private static final List<String> PER_RUN_KEYS =
      List.of(
          "quorate.group",
          "quorate.members",
          "quorate.data-dir",
          "quorate.s3.endpoint",
          "quorate.s3.prefix");

  /**
   * Validates the configuration that the replicas would use.
   *
   * @throws io.quorate.node.config.ConfigurationException if it is invalid
   */
  static void check(String backend, CompareOptions options) {
    List<Integer> ports = IntStream.rangeClosed(1, options.replicas()).boxed().toList();
    List<String> urls = Collections.nCopies(options.replicas(), "http://127.0.0.1:1");
    ClusterUnderTestConfig setup =
        new ClusterUnderTestConfig(
            backend,
            "compare",
            "unused",
            ports,
            List.of(),
            Collections.nCopies(options.replicas(), ports),
            options.keys(),
            options.clients(),
            ContenderRegistry.usesBucket(backend)
                ? new ClusterUnderTestConfig.Store(urls, options.store().bucket(), "prefix", true)
                : null,
            options.mode(),
            options.qualifiedSettings(),
            options.customMachine());
    var _ = setup.replicaConfig(1, ports);
  }

  @Override
  public ContenderDescription describe(ClusterUnderTestConfig setup) {
    String settings =
        setup.settings().entrySet().stream()
            .map(Object::toString)
            .collect(Collectors.joining(", "));
    return new ContenderDescription(describeDurability(setup), settings, effectiveSettings(setup));
  }

  private static String describeDurability(ClusterUnderTestConfig setup) {
    ClusterUnderTestConfig.Store store = setup.store();
    if (store == null) {
      return setup.durability();
    }
    return store.embedded() ? "fsync (embedded S3 server)" : "provided by the object store";
  }

  private SortedMap<String, String> effectiveSettings(ClusterUnderTestConfig setup) {
    SortedMap<String, String> all = new TreeMap<>();
    String text = setup.replicaConfig(1, setup.ports()).effective();
    for (Map.Entry<String, ConfigValue> each : ConfigFactory.parseString(text).entrySet()) {
      if (PER_RUN_KEYS.stream().noneMatch(each.getKey()::startsWith)) {
        all.put(each.getKey(), String.valueOf(each.getValue().unwrapped()));
      }
    }
    return all;
  }

  @Override
  public Replica start(ClusterUnderTestConfig setup, int node) {
    StallableDisk disk = new StallableDisk();
    CustomWorkloadSpec custom = setup.customMachine();
    QuorateConfig config = setup.replicaConfig(node, setup.dialPorts().get(node - 1));
    UserMachines.Instance user = custom == null ? null : custom.newMachine(config);
    StateMachine machine = user == null ? setup.machine() : user.machine();
    try {
      // The wrappers implement interfaces that differ between builds.
      return new LocalReplica(
          setup.mode().otherBuild().isEmpty()
              ? QuorateNode.start(
                  config,
                  machine,
                  disk::wrap,
                  network -> setup.isProxied() ? ProxiedNetwork.wrap(network) : network)
              : QuorateNode.start(config, machine),
          disk,
          user);
    } catch (RuntimeException e) {
      if (user != null) {
        user.close();
      }
      throw e;
    }
  }

  @Override
  public LoadClient connect(ClusterUnderTestConfig setup) {
    GroupConfig group = setup.replicaConfig(1, setup.ports()).groupConfig();
    return new ConnectionPool(
        setup.connectionsOr(1),
        () ->
            new QuorateLoadClient(
                QuorateClient.connect(group, setup.mode().clientSettings()),
                setup.mode().consistency(),
                setup.customMachine() == null ? Receipt::result : QuorateContender::encodeIndex));
  }

  /**
   * Encodes the log index of a write, which {@link CustomWorkloadDriver} uses as the write's
   * result.
   */
  private static byte[] encodeIndex(Receipt receipt) {
    return BenchmarkStateMachine.encode(receipt.index());
  }

  private record LocalReplica(
      QuorateNode node, StallableDisk disk, UserMachines.@Nullable Instance user)
      implements Replica {
    /** Fails early if a user's state machine hangs or is not deterministic. */
    @Override
    public void check() {
      String reason = user != null ? node.status().suspension().orElse(null) : null;
      if (reason != null) {
        throw new RunFailedException("a replica is suspended: " + reason);
      }
    }

    @Override
    public Status status() {
      ReplicaReport report = node.status();
      return new Status(
          report.protocol().role() == Role.LEADER,
          report.protocol().epoch(),
          report.appliedIndex(),
          report.counters());
    }

    @Override
    public byte[] clientStats() {
      return node.log()
          .read(BenchmarkStateMachine.clientStats(), ReadConsistency.local(0))
          .orTimeout(30, TimeUnit.SECONDS)
          .join();
    }

    @Override
    public CompletableFuture<Void> abort() {
      node.abort();
      // Another thread closes the machine, so that a slow or hung close() cannot delay the run.
      return user == null
          ? CompletableFuture.completedFuture(null)
          : CompletableFuture.runAsync(user::close, Thread.ofPlatform().daemon()::start);
    }

    @Override
    public void setDiskStalled(boolean stalled) {
      disk.setStalled(stalled);
    }
  }
}
