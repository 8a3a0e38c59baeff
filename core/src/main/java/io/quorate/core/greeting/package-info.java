// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: The values that two replicas exchange in their handshake, as {@code Transport} passes them.
 * The logic is in {@code io.quorate.core.group.peers}.
 */
@NullMarked
package io.quorate.core.greeting;

import org.jspecify.annotations.NullMarked;
