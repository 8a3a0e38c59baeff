// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/** Internal: Starts child JVMs for the test kit, the tests and the benchmarks. */
@NullMarked
package io.quorate.sim.jvm;

import org.jspecify.annotations.NullMarked;
