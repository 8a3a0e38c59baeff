// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.cluster;

import io.quorate.api.NodeId;
import io.quorate.core.port.Backend;
import io.quorate.sim.world.SimRandom;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * A {@link SimBackend#create} function for a protocol whose traits or invariants depend on the
 * configuration of a run, such as its quorum or lease duration.
 *
 * <p>Random runs and scenario files use these invariants and quorums, but Java scenarios do not.
 *
 * @param randomConfig generates a random configuration
 * @param defaults the configuration of runs that do not randomise it
 * @param flexibleQuorums whether the protocol can commit with a quorum other than a majority
 * @param factory builds the protocol for one run
 * @param <C> the protocol's configuration
 */
public record ConfigurableBackendFactory<C>(
    Function<SimRandom, C> randomConfig, C defaults, boolean flexibleQuorums, Factory<C> factory)
    implements Function<SimRandom, Backend> {

  /** Builds the protocol for one run. */
  public interface Factory<C> {
    /**
     * Creates a backend with the traits and invariants that apply to the given configuration.
     *
     * @param quorum number of replicas that commit an entry; 0 means a majority
     * @param clocks reads the monotonic clock of a replica, in nanoseconds
     */
    SimBackend create(C config, int quorum, ToLongFunction<NodeId> clocks);
  }

  /** Returns true if the backend supports a configurable commit quorum size. */
  public static boolean hasFlexibleQuorums(SimBackend backend) {
    return backend.create() instanceof ConfigurableBackendFactory<?> own && own.flexibleQuorums();
  }

  /** Builds the protocol with a random configuration. */
  public SimBackend withRandomConfig(SimRandom random, int quorum, ToLongFunction<NodeId> clocks) {
    return factory.create(randomConfig.apply(random), quorum, clocks);
  }

  /** Builds the protocol with its default configuration. */
  public SimBackend withDefaults(int quorum, ToLongFunction<NodeId> clocks) {
    return factory.create(defaults, quorum, clocks);
  }

  /**
   * Creates a randomly configured backend with majority quorums. Its invariants are not used, so no
   * clocks are needed.
   */
  @Override
  public Backend apply(SimRandom random) {
    return withRandomConfig(random, 0, node -> 0).create().apply(random);
  }
}
