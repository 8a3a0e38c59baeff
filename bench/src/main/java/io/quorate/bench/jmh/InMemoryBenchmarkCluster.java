// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.NodeId;
import io.quorate.api.ReplicatedLog;
import io.quorate.core.apply.ApplyOptions;
import io.quorate.core.apply.RocksDigest;
import io.quorate.core.balance.LeaderPreference;
import io.quorate.core.client.ClientOptions;
import io.quorate.core.client.GatewayDirectory;
import io.quorate.core.client.LogClient;
import io.quorate.core.identity.Membership;
import io.quorate.core.metrics.ConsensusMetrics;
import io.quorate.core.port.Backend;
import io.quorate.core.port.Clock;
import io.quorate.core.port.EffectHost;
import io.quorate.core.port.Gateway;
import io.quorate.core.port.ObjectStore;
import io.quorate.core.port.ReplicaReport;
import io.quorate.core.protocol.Seat;
import io.quorate.core.runtime.ProcessResources;
import io.quorate.core.runtime.ReplicaObserver;
import io.quorate.core.runtime.RuntimeLimits;
import io.quorate.core.runtime.SystemClock;
import io.quorate.core.runtime.ThreadHost;
import io.quorate.core.runtime.replica.Replica;
import io.quorate.core.runtime.shared.ReplicaComponents;
import io.quorate.core.runtime.shared.ReplicaStorage;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.verify.PeerMessageCodec;
import io.quorate.samples.counter.Counter;
import io.quorate.sim.disk.SimDisk;
import io.quorate.sim.memory.MemoryObjectStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;

/**
 * A group of three replicas and a client that uses the production threading model with an in-memory
 * network, disks and object store. To limit memory usage, a snapshot is taken after every 16 MiB of
 * log.
 */
final class InMemoryBenchmarkCluster implements BenchmarkCluster {
  private final Map<NodeId, Replica> replicas = new LinkedHashMap<>();
  private final List<ConsensusMetrics> metrics = new ArrayList<>();
  private final LogClient client;

  /**
   * Starts the replicas. The client's first call completes after a leader is elected.
   *
   * @param callbacks runs the callbacks of the client's futures
   */
  InMemoryBenchmarkCluster(Backend backend, Executor callbacks) {
    Clock clock = new SystemClock();
    ThreadHost host = new ThreadHost(ProcessResources.SHARED, clock);
    LocalNetwork network = new LocalNetwork(new PeerMessageCodec(backend.codec()));
    MemoryObjectStore.Bucket bucket = new MemoryObjectStore.Bucket();
    for (NodeId self : BenchmarkBackends.MEMBERS) {
      ConsensusMetrics counts = new ConsensusMetrics();
      metrics.add(counts);
      Seat seat = BenchmarkBackends.seat(self);
      replicas.put(
          self,
          Replica.start(
              new ReplicaComponents(
                  seat,
                  backend,
                  new Counter(),
                  new ReplicaStorage(
                      new SimDisk().openLog(),
                      new SimDisk().openSnapshots(),
                      backend.needs().objects() ? bucket.open() : ObjectStore.NONE,
                      Membership.unknown(self, seat.random().nextLong()),
                      null),
                  network.transportFor(self),
                  clock,
                  host,
                  limits(backend.needs()),
                  SessionLimits.DEFAULT,
                  counts,
                  new ReplicaObserver() {},
                  EffectHost.NONE,
                  null,
                  ApplyOptions.DEFAULT,
                  LeaderPreference.NONE,
                  /* snapshotIntervalFactorMax= */ 1,
                  RocksDigest.AUTO,
                  /* accessControl= */ false)));
    }
    client =
        LogClient.start(
            new LocalGateways(),
            clock,
            host,
            ClientOptions.DEFAULT.withCallbacks(callbacks),
            new SplittableRandom(5));
  }

  private static RuntimeLimits limits(Backend.Needs needs) {
    RuntimeLimits defaults = RuntimeLimits.DEFAULT;
    return new RuntimeLimits(
        defaults.commandBytesMax(),
        defaults.inFlightBytesMax(),
        needs.batchBytesMax() > 0 ? needs.batchBytesMax() : defaults.batchBytesMax(),
        needs.batchCommandsMax() > 0 ? needs.batchCommandsMax() : defaults.batchCommandsMax(),
        defaults.readsWaitingMax(),
        defaults.readTimeout(),
        defaults.inboxMessagesMax(),
        defaults.applyBacklogBytesMax(),
        16L << 20,
        1,
        defaults.tailBytesMax(),
        defaults.sessionsMax(),
        defaults.sessionExpireAfter(),
        defaults.scrubEvery());
  }

  @Override
  public ReplicatedLog client() {
    return client;
  }

  /** Returns the named counter, summed over all replicas since startup. */
  long counterTotal(String name) {
    long sum = 0;
    for (ConsensusMetrics each : metrics) {
      sum += each.snapshot().getOrDefault(name, 0L);
    }
    return sum;
  }

  /** Describes each replica's status, for error messages. */
  String describe() {
    StringBuilder text = new StringBuilder();
    replicas.forEach((node, replica) -> {
      ReplicaReport report = replica.gateway().report();
      text.append("\n  ").append(node).append(": ").append(report.health());
      text.append(", applied ").append(report.appliedSlot());
      text.append(", ").append(report.protocol());
    });
    return text.toString();
  }

  /** Stops the group. Throws {@link IllegalStateException} if a replica had halted unexpectedly. */
  @Override
  public void close() {
    List<String> halted = new ArrayList<>();
    replicas.forEach((node, replica) -> {
      String reason = replica.haltReason();
      if (reason != null) {
        halted.add(node + ": " + reason);
      }
    });
    client.close();
    replicas.values().forEach(Replica::close);
    if (!halted.isEmpty()) {
      throw new IllegalStateException("replicas halted during the benchmark: " + halted);
    }
  }

  private final class LocalGateways implements GatewayDirectory {
    @Override
    public List<NodeId> nodes() {
      return BenchmarkBackends.MEMBERS;
    }

    @Override
    public Gateway gateway(NodeId node) {
      Replica replica = replicas.get(node);
      if (replica == null) {
        throw new IllegalArgumentException(node + " is not a member");
      }
      return replica.gateway();
    }

    @Override
    public void close() {}
  }
}
