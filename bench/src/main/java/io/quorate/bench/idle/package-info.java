// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Measures the memory, threads, files and CPU time of many idle groups on three
 * processes. The results are in {@code docs/benchmarking/results.md}, "Idle groups".
 *
 * <p>Starting point: {@link io.quorate.bench.idle.IdleGroups}, a standalone program.
 */
@NullMarked
package io.quorate.bench.idle;

import org.jspecify.annotations.NullMarked;
