// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.cluster.SimBackend;
import io.quorate.sim.cluster.SimPlugin;
import java.util.List;
import java.util.Locale;
import java.util.ServiceLoader;

/**
 * Raft, VSR and S3, for tests that run a service on each of them. {@link #names} also includes
 * Paxos and other installed backends.
 */
// Do not add constants: tests that iterate over them would fail until they add a dependency.
public enum Backends {
  /** The Raft backend. */
  RAFT,
  /** The Viewstamped Replication backend. */
  VSR,
  /** The backend that stores the log in an S3 bucket. */
  S3;

  /**
   * Returns this backend's adapter for the simulator.
   *
   * @throws IllegalStateException if its artifact is not on the class path
   */
  public SimBackend simulated() {
    return simulated(name().toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the simulator adapter for any backend on the class path, including those not in this
   * enum.
   *
   * @throws IllegalStateException if there is no backend with this name
   */
  public static SimBackend simulated(String name) {
    return plugin(name).backend();
  }

  /**
   * Returns the sorted names of all backends on the class path, for {@link Simulation#of(String)}.
   */
  public static List<String> names() {
    return ServiceLoader.load(SimPlugin.class, Backends.class.getClassLoader()).stream()
        .map(plugin -> plugin.get().backend().name())
        .sorted()
        .toList();
  }

  static SimPlugin plugin(String name) {
    for (SimPlugin plugin : ServiceLoader.load(SimPlugin.class, Backends.class.getClassLoader())) {
      if (plugin.backend().name().equals(name)) {
        return plugin;
      }
    }
    throw new IllegalStateException(
        "the backend "
            + name
            + " is not on the class path; add io.quorate:quorate-backend-"
            + name
            + " to the test dependencies");
  }
}
