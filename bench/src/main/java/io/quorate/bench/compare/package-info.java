// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: The side-by-side comparison. Every backend gets the same workload and fault through the
 * public client, and its history is checked.
 *
 * <p>Starting points: {@link io.quorate.bench.compare.ComparisonRunner} runs it, {@link
 * io.quorate.bench.compare.LoadGenerator} generates the load, and {@link
 * io.quorate.bench.compare.RunHistoryValidator} checks that a run is valid.
 */
@NullMarked
package io.quorate.bench.compare;

import org.jspecify.annotations.NullMarked;
