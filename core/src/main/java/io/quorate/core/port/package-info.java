// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: The runtime's interfaces to the network, disk, clock and threads.
 *
 * <p>Each interface has a contract test suite in {@code sim.contract} that every adapter must pass.
 */
@NullMarked
package io.quorate.core.port;

import org.jspecify.annotations.NullMarked;
