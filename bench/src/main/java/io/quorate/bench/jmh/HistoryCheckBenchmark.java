// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.sim.check.History;
import io.quorate.sim.check.Linearizability;
import io.quorate.sim.check.Models;
import io.quorate.sim.check.Verdict;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures the linearizability check that the simulator and the comparison use. Results are per
 * history of 10,000 operations.
 *
 * <p>The checker uses the log indexes in the responses to narrow its search. Without them ({@code
 * -p indexed=false}), the search space grows with the number of concurrent calls on a key. The
 * check allocates about 1 KB per operation.
 */
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public class HistoryCheckBenchmark extends ComponentBenchmark {
  private static final int OPERATIONS = 10_000;

  /** The number of keys. Each operation picks a key uniformly at random. */
  @Param({"10", "1000"})
  public int keys = 10;

  /** The number of clients. Each client has one call in flight at a time. */
  @Param({"16", "64"})
  public int clients = 16;

  /** Whether each response includes the log index of its command. */
  @Param({"true"})
  public boolean indexed = true;

  private History history = new History();

  /** Generates the history. */
  @Setup
  public void make() {
    history = HistoryGenerator.of(OPERATIONS, keys, clients, indexed);
  }

  /** Searches for a linearization. */
  @Benchmark
  public Verdict check() {
    Verdict verdict = Linearizability.check(history, Models.keyValue());
    if (!verdict.passed()) {
      throw new IllegalStateException("a linearizable history was rejected: " + verdict.text());
    }
    return verdict;
  }
}
