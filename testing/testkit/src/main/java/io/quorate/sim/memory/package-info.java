// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** SPI: An in-memory object store, for tests and benchmarks. */
@NullMarked
package io.quorate.sim.memory;

import org.jspecify.annotations.NullMarked;
