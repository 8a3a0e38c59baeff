// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.core.protocol;

/**
 * The clock readings for one iteration of an event loop. The clocks are read once, after all inputs
 * of that iteration have been collected.
 *
 * @param monotonicNanos the time for timeouts and leases; it never decreases, and is not comparable
 *     between processes
 * @param wallNanos nanoseconds since 1970, used only for consensus time and never for safety. The
 *     value passed to a core advances steadily even if the system clock jumps.
 */
public record Now(long monotonicNanos, long wallNanos) {}
