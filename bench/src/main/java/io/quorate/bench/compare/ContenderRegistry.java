// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import io.quorate.bench.guice.BackendPlugins;
import io.quorate.bench.guice.TransportPlugins;
import io.quorate.node.GroupConfig;
import io.quorate.node.config.ConfigurationException;
import io.quorate.node.plugin.StartException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Looks up contenders by name: Quorate's backends and third-party libraries (peers). */
public final class ContenderRegistry {
  /** Names of the backends on the class path. */
  public static final List<String> BACKENDS = BackendPlugins.names();

  /** The name of the bare gRPC server, which is a reference and is never ranked. */
  public static final String ECHO = "echo";

  static final String ETCD = "etcd";

  /** Names of the contenders that are not backends. */
  public static final List<String> PEERS = List.of("ratis", "jraft", "aeron", ETCD, ECHO);

  /**
   * The contenders by name. Each is created only once, because the threads and pools of a
   * third-party library live as long as the process.
   */
  private static final Map<String, Contender> LOADED = new ConcurrentHashMap<>();

  private static final String OTHER_BUILD = "@other";
  private static final int START_ATTEMPTS = 3;

  private ContenderRegistry() {}

  /**
   * Gives each contender a unique name, such as {@code raft}, {@code raft@2} or {@code raft@other}.
   */
  public static List<String> names(List<String> backends, List<String> peers, boolean otherBuild) {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < backends.size(); i++) {
      int number = Collections.frequency(backends.subList(0, i + 1), backends.get(i));
      names.add(backends.get(i) + (number == 1 ? "" : "@" + number));
    }
    if (otherBuild) {
      backends.stream().distinct().forEach(backend -> names.add(backend + OTHER_BUILD));
    }
    peers.stream().distinct().forEach(names::add);
    return names;
  }

  /** Returns the backend or peer that a contender runs. */
  static String systemOf(String name) {
    return name.replaceFirst("@.*", "");
  }

  /** Returns true if the contender keeps its log in a bucket, which {@code quorate.s3} names. */
  static boolean usesBucket(String contender) {
    String name = systemOf(contender);
    if (name.equals("s3") || !BACKENDS.contains(name)) {
      return name.equals("s3");
    }
    try {
      return BackendPlugins.create(name, Map.of("quorate.s3.bucket", "any")).needs().objects();
    } catch (ConfigurationException e) {
      return false; // It requires settings of its own, so it does not rely on ours.
    }
  }

  /**
   * Validates the backend settings and checks access to the bucket before any replica is started.
   *
   * @throws ConfigurationException if any are invalid; it lists all problems
   */
  public static void check(CompareOptions options) {
    if (options.runningGroup() == null) {
      TransportPlugins.requireMeasured(
          List.of(
              options
                  .qualifiedSettings()
                  .getOrDefault(TransportPlugins.KEY, TransportPlugins.DEFAULT)),
          "Remove it, and pass '--set transport=NAME'.");
    }
    for (String name : options.backends()) {
      if (BACKENDS.contains(name) && options.runningGroup() == null) {
        QuorateContender.check(name, options);
      } else if (name.equals(ETCD) || name.endsWith(OTHER_BUILD)) {
        named(name, options.mode()).checkInstalled();
      }
    }
    if (options.store().url() != null
        && options.backends().stream().anyMatch(ContenderRegistry::usesBucket)) {
      new ExternalBucket(options).checkAccess();
    }
  }

  /**
   * Returns the contender with the given name.
   *
   * @throws RunFailedException if the jars of a third-party library are missing; the message names
   *     the expected directory
   */
  static Contender named(String name, BenchmarkRunConfig mode) {
    if (name.endsWith(OTHER_BUILD)) {
      return new OtherBuild(mode.otherBuild());
    }
    return LOADED.computeIfAbsent(
        systemOf(name),
        each -> PEERS.contains(each) ? PeerLoader.load(each) : new QuorateContender());
  }

  /** Starts a new group, or connects to the existing group if one was specified. */
  static ClusterUnderTest start(String name, CompareOptions options) {
    GroupConfig running = options.runningGroup();
    if (running != null) {
      return new ExternalClusterClient(running, options);
    }
    for (int attempt = 1; ; attempt++) {
      try {
        return LocalReplicaCluster.start(name, options);
      } catch (StartException e) {
        // Retry the start, because another process may have bound one of the ports after it was
        // selected.
        if (attempt == START_ATTEMPTS) {
          throw e;
        }
      }
    }
  }
}
