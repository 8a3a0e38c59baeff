// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: A simulated disk that survives crashes, loses unsynced writes and injects storage faults.
 *
 * <p>Starting points: {@link io.quorate.sim.disk.SimDisk} for the faults, {@link
 * io.quorate.sim.disk.SimLogStore} and {@link io.quorate.sim.disk.SimSnapshotStore} for the storage
 * interfaces.
 */
@NullMarked
package io.quorate.sim.disk;

import org.jspecify.annotations.NullMarked;
