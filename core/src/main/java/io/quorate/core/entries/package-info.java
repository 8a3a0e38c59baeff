// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * SPI: The log of one replica, for protocols that keep it on a local disk. This package performs no
 * I/O itself.
 *
 * <p>Starting point: {@link io.quorate.core.entries.EntryLog}.
 */
@NullMarked
package io.quorate.core.entries;

import org.jspecify.annotations.NullMarked;
