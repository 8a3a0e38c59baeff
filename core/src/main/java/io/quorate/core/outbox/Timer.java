// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.outbox;

import java.util.Comparator;

/**
 * A command scheduled for a later time.
 *
 * @param name the name chosen by the state machine
 * @param dueNanos the earliest consensus time at which it is applied
 */
public record Timer(String name, Origin origin, long dueNanos, byte[] command) {
  /** The order in which timers fire. */
  static final Comparator<Timer> ORDER =
      Comparator.comparingLong(Timer::dueNanos).thenComparing(Timer::origin);
}
