// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.net;

import io.quorate.api.NodeId;
import io.quorate.core.sleep.CongestionDetector;
import io.quorate.core.sleep.ProcessFailureDetector;
import io.quorate.core.sleep.WakeUpPacer;
import io.quorate.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The failure detectors and the wake-up schedule that the groups of one machine share. */
public final class SimProcess {
  /** The number of further groups that a congested process runs. They are not simulated. */
  private static final int BUSY_GROUPS = 128;

  private static final long BUSY_HEARTBEAT_NANOS = 300_000_000;

  private final World world;
  private final WakeUpPacer pacer = new WakeUpPacer();
  private final CongestionDetector congestion = new CongestionDetector();
  private final List<CongestionDetector.Registration> busyGroups = new ArrayList<>();
  private final Map<NodeId, ProcessFailureDetector> detectors = new TreeMap<>();

  /** Creates the state of a process that has just started. */
  public SimProcess(World world) {
    this.world = world;
  }

  /** Returns the detector for the process on another machine. */
  public ProcessFailureDetector detector(NodeId peer) {
    return detectors.computeIfAbsent(peer, _ -> new ProcessFailureDetector(world.now()));
  }

  /** Reserves a paced wake-up, and returns the time until it is due. */
  public long reserveWakeUpNanos() {
    return pacer.reserve(world.now());
  }

  /** Starts or stops many further groups, behind which the process reads its heartbeats late. */
  public void setCongested(boolean congested) {
    busyGroups.forEach(CongestionDetector.Registration::close);
    busyGroups.clear();
    while (congested && busyGroups.size() < BUSY_GROUPS) {
      busyGroups.add(congestion.register());
      busyGroups.getLast().setAwake(true);
    }
  }

  /**
   * Reads a peer's heartbeat unless this process is too busy. Returns true if the peer was overdue.
   */
  public boolean onHeartbeat(NodeId peer, @Nullable SimProcess sender) {
    long silentNanos = detector(peer).silentNanos(world.now());
    if (!busyGroups.isEmpty() && silentNanos < BUSY_HEARTBEAT_NANOS) {
      return false;
    }
    congestion.onPeerDelay(
        sender == null ? 0 : sender.congestion.ownDelayNanos(world.now()), world.now());
    congestion.onHeartbeat(silentNanos, busyGroups.size(), world.now());
    return detector(peer).onHeartbeat(world.now());
  }

  /** Returns true if a peer has become overdue. */
  public boolean checkOverdue(NodeId peer) {
    return detector(peer)
        .check(world.now(), congestion.processTimeoutNanos(busyGroups.size(), world.now()));
  }

  boolean isOverloaded() {
    return congestion.hadGap(world.now());
  }

  long congestionNanos() {
    return congestion.delayNanos(world.now());
  }
}
