// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

/**
 * A command at which a state machine is not what a replica needs.
 *
 * @param cause the likely reason
 * @param what was seen
 * @hidden
 */
public record Finding(Cause cause, String what) {}
