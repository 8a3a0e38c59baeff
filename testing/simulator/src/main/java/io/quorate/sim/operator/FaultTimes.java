// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.operator;

import io.quorate.sim.fault.Fault;
import java.util.List;

/**
 * The times at which injected faults may hold up the operator or the group.
 *
 * @param endNanos the time at which all faults end
 */
record FaultTimes(List<Fault> faults, long endNanos) {
  static final FaultTimes NONE = new FaultTimes(List.of(), 0);

  /** Returns true if a fault may have kept two machines apart at some time in an interval. */
  boolean blocksHandshakes(long fromNanos, long toNanos) {
    return fromNanos <= endNanos
        && faults.stream()
            .filter(fault ->
                List.of("crash", "pause", "partition", "flap", "election")
                    .contains(fault.kind().family()))
            .anyMatch(fault ->
                fault.atNanos() <= toNanos
                    && (fault.endNanos() >= fromNanos
                        || fault.forNanos() == 0
                        || fault.when() != null));
  }
}
