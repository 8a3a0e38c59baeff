// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Test fixtures that run real replicas and processes on this machine.
 *
 * <p>Starting points: {@link io.quorate.sim.local.LocalCluster} and {@link
 * io.quorate.sim.local.TestProcess}.
 */
@NullMarked
package io.quorate.sim.local;

import org.jspecify.annotations.NullMarked;
