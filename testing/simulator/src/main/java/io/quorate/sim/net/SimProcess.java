// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.net;

import io.quorate.api.NodeId;
import io.quorate.core.sleep.ProcessFailureDetector;
import io.quorate.core.sleep.WakeUpPacer;
import io.quorate.sim.world.World;
import java.util.Map;
import java.util.TreeMap;

/** The failure detectors and the wake-up schedule that the groups of one machine share. */
public final class SimProcess {
  private static final long CONGESTION_NANOS = 2_000_000_000;

  private final World world;
  private final WakeUpPacer pacer = new WakeUpPacer();
  private boolean congested;
  private final Map<NodeId, ProcessFailureDetector> detectors = new TreeMap<>();

  /** Creates the state of a process that has just started. */
  public SimProcess(World world) {
    this.world = world;
  }

  /** Returns the detector for the process on another machine. */
  public ProcessFailureDetector detector(NodeId peer) {
    return detectors.computeIfAbsent(peer, unused -> new ProcessFailureDetector(world.now()));
  }

  /** Reserves a paced wake-up, and returns the time until it is due. */
  public long reserveWakeUpNanos() {
    return pacer.reserve(world.now());
  }

  /** Sets whether the transports of this process report congestion. */
  public void setCongested(boolean congested) {
    this.congested = congested;
  }

  long congestionNanos() {
    return congested ? CONGESTION_NANOS : 0;
  }
}
