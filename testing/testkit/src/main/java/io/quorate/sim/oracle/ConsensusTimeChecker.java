// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.oracle;

import io.quorate.api.NodeId;
import io.quorate.core.group.Configuration;
import io.quorate.core.log.Entry;
import io.quorate.sim.clock.SimClock;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares the timestamp of each new entry with the true time. A minority of wrong clocks must not
 * move it ahead, and a group without wrong clocks must not fall behind either.
 */
public final class ConsensusTimeChecker {
  private static final long MILLI = 1_000_000;
  private static final long HEALTHY_ERROR_NANOS = 50 * MILLI;

  /** With a smaller margin, drifting clocks may disagree, and consensus time then omits outages. */
  private static final long AGREEING_MARGIN_NANOS = 300 * MILLI;

  /** Drifting clocks, and corrections after delayed readings, stay below 1% of the time. */
  private static final long DRIFT_DIVISOR = 100;

  private final World world;
  private final List<SimClock> clocks = new ArrayList<>();
  private final long offsetMaxNanos;
  private int fewestVoters;
  private long toleranceMinNanos = Long.MAX_VALUE;
  private long toleranceMaxNanos;

  /**
   * Creates a checker.
   *
   * @param voters the number of voters with which the group starts
   * @param offsetMaxNanos how far the clocks that were never stepped are from the true time
   */
  public ConsensusTimeChecker(World world, int voters, long offsetMaxNanos) {
    this.offsetMaxNanos = offsetMaxNanos;
    this.world = world;
    this.fewestVoters = voters;
  }

  /** Adds the clock of a machine. */
  public void watch(SimClock clock) {
    clocks.add(clock);
  }

  /** Records how far a backend of this run allows each clock to be off. */
  public void allow(Duration tolerance) {
    toleranceMinNanos = Math.min(toleranceMinNanos, tolerance.toNanos());
    toleranceMaxNanos = Math.max(toleranceMaxNanos, tolerance.toNanos());
  }

  void onConfiguration(Configuration active, Traits traits) {
    if (traits.sharedStore()) {
      // Any two replicas outvote the store if they reach no others.
      fewestVoters = Math.min(fewestVoters, 3);
    } else if (!active.voters().isEmpty()) {
      fewestVoters = Math.min(fewestVoters, active.nextVoters().size());
    }
  }

  /**
   * Checks an entry that a leader has just created.
   *
   * @param pausedNanos the time since the leader read its clock
   */
  void onPropose(NodeId leader, Entry entry, long pausedNanos) {
    long wrong = clocks.stream().filter(SimClock::wasStepped).count();
    if (wrong > fewestVoters / 2) {
      return;
    }
    long aheadNanos = entry.timeNanos() - SimClock.EPOCH_WALL_NANOS - world.now();
    long limitNanos = HEALTHY_ERROR_NANOS + offsetMaxNanos + world.now() / DRIFT_DIVISOR;
    if (wrong > 0) {
      limitNanos += 2 * toleranceMaxNanos; // Such a clock still agrees with a correct one.
      world.coverage().hit("clock.checked with a wrong clock");
    }
    boolean allAgree = wrong == 0 && toleranceMinNanos - offsetMaxNanos > AGREEING_MARGIN_NANOS;
    long readAheadNanos = clocks.stream().mapToLong(SimClock::readAheadNanos).max().orElse(0);
    if (aheadNanos > limitNanos + readAheadNanos
        || (allAgree && -aheadNanos > limitNanos + pausedNanos)) {
      world.fail(
          "consensus time is %s ms %s the true time in %s of %s (wrong clocks: %s)"
              .formatted(
                  Math.abs(aheadNanos) / MILLI,
                  aheadNanos > 0 ? "ahead of" : "behind",
                  entry,
                  leader,
                  wrong));
    }
  }
}
