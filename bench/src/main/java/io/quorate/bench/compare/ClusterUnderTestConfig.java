// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.node.QuorateConfig;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration shared by the replicas and clients of one group. It holds only plain values, so
 * it can be passed to another process as JSON.
 *
 * @param contender name of the contender
 * @param group name of the group, unique to each run
 * @param directory parent of the replicas' data directories
 * @param ports loopback ports that the replicas listen on, in member order
 * @param extraPorts for each replica, the additional ports that the contender requested
 * @param dialPorts for each replica, the port through which it reaches each member: a proxy's port
 *     or one of {@code ports}; its own entry is its own port
 * @param keys number of counters
 * @param clients number of clients
 * @param store the object store, or null if the contender uses none
 * @param mode layout, durability and read consistency
 * @param settings overrides of the defaults, by full key; keys that belong to other contenders are
 *     ignored
 * @param customMachine the user's state machine, or null for the built-in one
 */
public record ClusterUnderTestConfig(
    String contender,
    String group,
    String directory,
    List<Integer> ports,
    List<List<Integer>> extraPorts,
    List<List<Integer>> dialPorts,
    int keys,
    int clients,
    @Nullable Store store,
    BenchmarkRunConfig mode,
    SortedMap<String, String> settings,
    @Nullable CustomWorkloadSpec customMachine) {

  /**
   * The duration of the S3 leader lease. The lease expires before a new leader could take over, so
   * it does not delay failover.
   */
  private static final String S3_LEASE = "2 s";

  /**
   * The location of a group's log in an object store.
   *
   * @param urls the S3 endpoint for each replica; they differ only if proxies are used
   * @param bucket the bucket that holds the log
   * @param prefix the group's key prefix
   * @param embedded whether this is the embedded endpoint, which needs no credentials
   */
  public record Store(List<String> urls, String bucket, String prefix, boolean embedded) {}

  /** Returns the number of separate clients: {@code --connections}, or else the given default. */
  public int connectionsOr(int preferred) {
    return mode.connections() == 0 ? Math.min(preferred, clients) : mode.connections();
  }

  /** Returns true if a command must be synced before it is acknowledged. */
  public boolean synced() {
    return mode.durability() == BenchmarkRunConfig.Durability.FSYNC;
  }

  /** Describes the durability of a majority-based protocol for the report. */
  public String durability() {
    return synced() ? "fsync on a majority" : "page cache of a majority";
  }

  /** Returns {@code 127.0.0.1:PORT} for each replica, in member order. */
  public List<String> addresses() {
    return ports.stream().map(port -> "127.0.0.1:" + port).toList();
  }

  /** Returns true if replicas connect to each other through {@link ReplicaProxyManager}. */
  boolean isProxied() {
    return !dialPorts.get(0).equals(ports);
  }

  /** Creates a state machine for one replica. */
  public BenchmarkStateMachine machine() {
    return new BenchmarkStateMachine(keys, clients, mode.applyNanos());
  }

  /**
   * Returns the configuration of a replica of Quorate, which reaches the members at these ports.
   */
  public QuorateConfig replicaConfig(int node, List<Integer> memberPorts) {
    Map<String, String> all = new TreeMap<>();
    BiConsumer<String, Object> set = (key, value) -> all.put("quorate." + key, value.toString());
    String backend = ContenderRegistry.systemOf(contender);
    set.accept("group", group);
    set.accept("backend", backend);
    set.accept("data-dir", directory);
    for (int i = 0; i < memberPorts.size(); i++) {
      set.accept("members.n" + (i + 1), "127.0.0.1:" + memberPorts.get(i));
    }
    if (store != null) {
      set.accept("s3.bucket", store.bucket);
      set.accept("s3.prefix", store.prefix);
      set.accept("s3.endpoint", store.urls.get(node - 1));
      set.accept("s3.credentials", store.embedded ? "none" : "chain");
      // The startup check takes several seconds per replica, and the embedded server passes it.
      set.accept("s3.probe", !store.embedded);
    } else if (!synced()) {
      set.accept("disk.durability", "os");
    }
    if (mode.consistency() instanceof ReadConsistency.Lease) {
      set.accept(
          store == null ? backend + ".lease-reads" : "s3.lease", store == null ? true : S3_LEASE);
    }
    all.putAll(settings);
    return QuorateConfig.parse("", NodeId.of("n" + node), all);
  }
}
