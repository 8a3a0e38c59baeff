// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: Reports of a comparison: {@code results.json}, an HTML page, a terminal table, and the
 * changes since a baseline.
 *
 * <p>All outputs are derived from the same records, so they cannot disagree. Starting points:
 * {@link io.quorate.bench.report.Results} is the JSON, {@link io.quorate.bench.report.Metric}
 * defines the metrics, and {@link io.quorate.bench.report.ComparisonReport} is the entry point for
 * callers.
 */
@NullMarked
package io.quorate.bench.report;

import org.jspecify.annotations.NullMarked;
