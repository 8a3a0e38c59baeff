// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Tests the API guarantees on nodes with real sockets, disks and threads, using the same suite as
 * the simulator.
 *
 * <p>Starting point: {@link io.quorate.it.contract.AbstractReplicatedLogTest}.
 */
package io.quorate.it.contract;
