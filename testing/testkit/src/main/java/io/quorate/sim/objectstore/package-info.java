// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: A simulated object store with conditional writes. Sending, execution and response are
 * separate events, and each may fail to happen.
 *
 * <p>Starting points: {@link io.quorate.sim.objectstore.SimBucket} for contents and invariants, and
 * {@link io.quorate.sim.objectstore.SimObjectStore} for requests in flight.
 */
@NullMarked
package io.quorate.sim.objectstore;

import org.jspecify.annotations.NullMarked;
