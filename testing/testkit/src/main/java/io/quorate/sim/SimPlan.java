// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim;

import io.quorate.sim.cluster.ClusterOptions;
import io.quorate.sim.fault.Fault;
import io.quorate.sim.workload.WorkloadOptions;
import java.util.ArrayList;
import java.util.List;

/**
 * The complete input of a run. The same plan on the same code produces the same events.
 *
 * @param seed the seed of all random streams
 * @param base the source of the options: {@code swarm}, {@code none} or a list of fault families
 *     for random options, {@code calm} for fixed defaults, or {@code own} for options supplied by a
 *     test. The {@link #features} may follow, as in {@code swarm;sleep,bursts}
 * @param timeNanos the virtual duration of the fault phase, after which faults are healed
 * @param proofNanos the virtual time within which the group must then recover
 * @param faults the fault schedule
 * @param quorum the number of replicas needed to commit an entry, or 0 for a majority
 */
public record SimPlan(
    long seed,
    String base,
    long timeNanos,
    long proofNanos,
    ClusterOptions cluster,
    WorkloadOptions workload,
    List<Fault> faults,
    int quorum) {

  /** The {@code base} value of a plan that has no random faults or options. */
  static final String CALM = "calm";

  /**
   * Creates a plan with custom cluster and workload options. These options cannot be saved in a
   * scenario file.
   */
  public SimPlan(
      long seed,
      long timeNanos,
      long proofNanos,
      ClusterOptions cluster,
      WorkloadOptions workload,
      List<Fault> faults) {
    this(seed, "own", timeNanos, proofNanos, cluster, workload, faults, 0);
  }

  /** Returns the names of the run's {@linkplain Simulation#features features}. */
  public List<String> features() {
    return basePart(1).isEmpty() ? List.of() : List.of(basePart(1).split(","));
  }

  /** Returns the base without the features. */
  String source() {
    return basePart(0);
  }

  boolean has(SimFeature feature) {
    return features().contains(feature.word());
  }

  SimPlan with(SimFeature feature, boolean enabled) {
    List<String> words = new ArrayList<>();
    for (SimFeature each : SimFeature.values()) {
      if (each == feature ? enabled : has(each)) {
        words.add(each.word());
      }
    }
    return withFeatures(words);
  }

  private String basePart(int index) {
    String[] parts = base.split(";");
    return index < parts.length ? parts[index] : "";
  }

  private SimPlan withFeatures(List<String> features) {
    String other = features.isEmpty() ? source() : source() + ";" + String.join(",", features);
    return new SimPlan(seed, other, timeNanos, proofNanos, cluster, workload, faults, quorum);
  }

  SimPlan withFaults(List<Fault> newFaults) {
    return new SimPlan(seed, base, timeNanos, proofNanos, cluster, workload, newFaults, quorum);
  }

  SimPlan withQuorum(int other) {
    return new SimPlan(seed, base, timeNanos, proofNanos, cluster, workload, faults, other);
  }

  /** Returns a copy that ends at the given time and omits later faults. */
  SimPlan truncateAt(long nanos) {
    List<Fault> earlier = faults.stream().filter(fault -> fault.atNanos() < nanos).toList();
    return withTime(nanos).withFaults(earlier);
  }

  SimPlan withTime(long nanos) {
    return new SimPlan(seed, base, nanos, proofNanos, cluster, workload, faults, quorum);
  }

  SimPlan withWorkload(WorkloadOptions other) {
    return new SimPlan(seed, base, timeNanos, proofNanos, cluster, other, faults, quorum);
  }

  /** Returns a copy without background message loss, duplication or reordering. */
  SimPlan withCalmNetwork() {
    return withCluster(cluster.withPeerLink(cluster.peerLink().withoutFaults()));
  }

  /**
   * Returns true if the links between replicas have no background faults, such as random message
   * loss.
   */
  boolean hasCalmNetwork() {
    return cluster.peerLink().equals(cluster.peerLink().withoutFaults());
  }

  SimPlan withCluster(ClusterOptions other) {
    return new SimPlan(seed, base, timeNanos, proofNanos, other, workload, faults, quorum);
  }
}
