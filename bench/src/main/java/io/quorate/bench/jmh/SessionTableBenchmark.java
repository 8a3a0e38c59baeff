// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.jmh;

import io.quorate.api.SessionOptions;
import io.quorate.core.check.Check;
import io.quorate.core.session.Nonce;
import io.quorate.core.session.OpenSessionCommand;
import io.quorate.core.session.SessionLimits;
import io.quorate.core.session.SessionTable;
import io.quorate.core.session.SessionTable.Verdict;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures the per-command cost of exactly-once execution, including when the session table exceeds
 * the CPU caches.
 *
 * <p>Each command needs one lookup by ID, and frees and fills one slot in the session's ring.
 * Nothing is allocated, because the result is kept by reference. A session with one command in
 * flight uses about 450 bytes.
 */
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class SessionTableBenchmark extends ComponentBenchmark {
  /** Number of open sessions. They are used in shuffled order to defeat prefetching. */
  @Param({"1", "1000", "100000"})
  public int sessions = 1;

  private final byte[] result = new byte[8];
  private SessionTable table = new SessionTable(SessionLimits.DEFAULT);
  private int[] order = {};
  private long[] sequences = {};
  private int turn;
  private long index;

  /** Opens the sessions and executes one command in each. */
  @Setup
  public void open() {
    table = new SessionTable(SessionLimits.DEFAULT);
    for (long id = 1; id <= sessions; id++) {
      Nonce nonce = new Nonce(id, id);
      table.open(
          new OpenSessionCommand(nonce, SessionOptions.Order.SUBMISSION, 1L << 60), id, 1, id);
    }
    order = shuffled(sessions);
    sequences = new long[sessions];
    index = sessions;
    for (int i = 0; i < sessions; i++) {
      execute();
    }
  }

  /**
   * Executes a new command, which also acknowledges the response to the session's previous command.
   */
  @Benchmark
  public long execute() {
    int at = next();
    long sequence = ++sequences[at];
    Verdict verdict = table.begin(at + 1, sequence, sequence, ++index);
    Check.that(verdict == Verdict.EXECUTE, "sequence %s: %s", sequence, verdict);
    table.recordResult(index, 1, result);
    return index;
  }

  /** Looks up the result of a duplicate command. */
  @Benchmark
  public byte[] repeat() {
    int at = next();
    long sequence = sequences[at];
    Verdict verdict = table.begin(at + 1, sequence, sequence, ++index);
    Check.that(verdict == Verdict.REPEATED_RESULT, "sequence %s: %s", sequence, verdict);
    return table.duplicateResult();
  }

  private int next() {
    turn = turn + 1 == sessions ? 0 : turn + 1;
    return order[turn];
  }

  /** Returns a fixed pseudo-random permutation of 0 to {@code count - 1}. */
  static int[] shuffled(int count) {
    SplittableRandom random = new SplittableRandom(7);
    int[] order = new int[count];
    for (int i = 0; i < count; i++) {
      int other = random.nextInt(i + 1);
      order[i] = order[other];
      order[other] = i;
    }
    return order;
  }
}
