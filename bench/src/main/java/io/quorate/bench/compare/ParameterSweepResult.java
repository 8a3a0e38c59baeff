// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

/**
 * The result of a single benchmark run within a parameter sweep.
 *
 * @param point the sweep point, such as {@code 64}, or empty if there is no sweep
 * @param options the options at this point
 * @param measured the results
 */
public record ParameterSweepResult(String point, CompareOptions options, RunResult measured) {}
