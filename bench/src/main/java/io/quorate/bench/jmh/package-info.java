// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

/**
 * Internal: JMH benchmarks. {@link io.quorate.bench.jmh.Benchmarks} runs them, {@link
 * io.quorate.bench.jmh.SharedBenchmark} compares the backends, and the other classes measure single
 * components. {@code docs/benchmarking/bench-command.md} describes the method.
 *
 * <p>Benchmark classes are not final because JMH generates subclasses.
 */
@NullMarked
package io.quorate.bench.jmh;

import org.jspecify.annotations.NullMarked;
