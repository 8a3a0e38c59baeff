// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: Production replicas on simulated machines, driven by the event queue.
 *
 * <p>Starting points: {@link io.quorate.sim.cluster.SimCluster}, and {@link
 * io.quorate.sim.cluster.SimNode} for the life cycle of a replica.
 */
@NullMarked
package io.quorate.sim.cluster;

import org.jspecify.annotations.NullMarked;
