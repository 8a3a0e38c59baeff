// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: The interface between a consensus protocol and the runtime. A protocol turns inputs into
 * outputs and performs no I/O.
 *
 * <p>Starting points: {@link io.quorate.core.protocol.ReplicaCore}, {@link
 * io.quorate.core.protocol.Event}, {@link io.quorate.core.protocol.Effects}.
 */
@NullMarked
package io.quorate.core.protocol;

import org.jspecify.annotations.NullMarked;
