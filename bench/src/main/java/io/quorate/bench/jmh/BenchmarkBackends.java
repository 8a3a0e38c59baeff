// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.GroupId;
import io.quorate.api.NodeId;
import io.quorate.bench.guice.BackendPlugins;
import io.quorate.bench.guice.TransportPlugins;
import io.quorate.core.port.Backend;
import io.quorate.core.protocol.Seat;
import io.quorate.node.config.ConfigurationException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The group and the backend settings that all benchmarks use. */
final class BenchmarkBackends {
  static final GroupId GROUP = GroupId.of("bench");
  static final List<NodeId> MEMBERS = List.of(NodeId.of("n1"), NodeId.of("n2"), NodeId.of("n3"));

  /**
   * The object store settings of the S3 backend. They are placeholders, because a benchmark only
   * uses a store that it started itself.
   */
  private static final Map<String, String> STORE =
      Map.of(
          "quorate.s3.store", "bucket",
          "quorate.s3.bucket", "bench",
          "quorate.s3.region", "us-east-1",
          "quorate.s3.endpoint", "http://127.0.0.1:1",
          "quorate.s3.credentials", "none");

  private BenchmarkBackends() {}

  /** Creates a backend with the settings that {@link SharedBenchmark} uses. */
  static Backend named(String name) {
    return create(name, settings(name));
  }

  /**
   * Creates a backend with the batching delay disabled, so that only the processing cost is
   * measured.
   */
  static Backend withoutLinger(String name) {
    Map<String, String> settings = settings(name);
    settings.putIfAbsent("quorate.s3.linger", "0 ms");
    return create(name, settings);
  }

  private static Backend create(String name, Map<String, String> settings) {
    settings.putAll(STORE);
    return BackendPlugins.create(name, settings);
  }

  /** Returns a new, modifiable map of the settings that differ from the defaults. */
  static Map<String, String> settings(String name) {
    Map<String, String> settings = new TreeMap<>();
    // Disable the PUT rate limit so that it is not the bottleneck. The default of 20 PUTs per
    // second exists only to control cost.
    settings.put("quorate.s3.max-puts-per-second", "0");
    settings.putAll(overrides(name));
    return settings;
  }

  /** Returns the settings of a backend that runs on a transport. */
  static Map<String, String> settings(String backend, String transport) {
    Map<String, String> settings = settings(backend);
    settings.putAll(overrides(transport));
    settings.put(TransportPlugins.KEY, transport);
    return settings;
  }

  /**
   * Returns the user's settings for a plugin: the system properties {@code quorate.<name>.*}.
   *
   * @throws ConfigurationException if one of them selects another object store
   */
  static SortedMap<String, String> overrides(String name) {
    SortedMap<String, String> overrides = new TreeMap<>();
    for (String key : System.getProperties().stringPropertyNames()) {
      if (key.startsWith("quorate." + name + ".")) {
        if (STORE.containsKey(key)) {
          throw new ConfigurationException(
              key
                  + " cannot be set, because benchmarks use their own object store. To measure"
                  + " another store, use 'quorate compare'.");
        }
        overrides.put(key, System.getProperty(key, ""));
      }
    }
    return overrides;
  }

  /** Returns the identity of one member. */
  static Seat seat(NodeId self) {
    return new Seat(GROUP, self, MEMBERS, "", new SplittableRandom(MEMBERS.indexOf(self)));
  }
}
