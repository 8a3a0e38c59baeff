// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** SPI: In-memory implementations of the storage interfaces, for tests and benchmarks. */
@NullMarked
package io.quorate.sim.memory;

import org.jspecify.annotations.NullMarked;
