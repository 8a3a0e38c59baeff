// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.ReadConsistency;
import io.quorate.sim.check.Verdict;
import io.quorate.sim.oracle.Oracle;
import io.quorate.sim.oracle.Traits;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.workload.KvCommand.Op;
import io.quorate.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the ledger accepts correct responses, and detects each kind of wrong one. */
final class LedgerTest {
  private static final NodeId N1 = NodeId.of("n1");
  private static final ReadConsistency BOUNDED = ReadConsistency.bounded(Duration.ofMillis(50));

  private final World world = new World(1, 1_000, new TraceLog(false));
  private Ledger ledger = newLedger(Traits.REPLICATED_DISKS);

  private Ledger newLedger(Traits traits) {
    var oracle = new Oracle(world, traits, new TreeMap<>());
    oracle.inherit(List.of(), 100);
    return new Ledger(world, oracle);
  }

  /** Applies a put whose value is its index, and returns the action that acknowledges it. */
  private Runnable put(long index) {
    return apply(new KvCommand(Op.PUT, index, true, 1, index, 0, 0), new KvAnswer(true, 0, index));
  }

  private Runnable apply(KvCommand command, KvAnswer answer) {
    ClientOperation operation = ledger.onSubmit("c1", command);
    ledger.onApplied(N1, 1, command, answer, 0, false);
    return () -> ledger.onSuccess(operation, answer.index(), answer.encode());
  }

  private void read(ReadConsistency consistency, long value, long index) {
    ledger.onSuccess(
        ledger.onRead("c2", 2L << 32, 1, consistency),
        0,
        new KvAnswer(true, value, index).encode());
  }

  @Test
  void correctResponsesPass() {
    world.runUntil(1);
    put(3).run();
    Runnable concurrent = put(7);
    read(ReadConsistency.LINEARIZABLE, 3, 6);
    concurrent.run();
    read(ReadConsistency.local(0), 0, 2);
    read(ReadConsistency.local(3), 3, 3);
    read(BOUNDED, 0, 0);
    read(ReadConsistency.LEASE, 7, 9);
    ledger.checkAll();
    assertThat(world.failure()).isNull();
  }

  static Stream<ReadConsistency> freshReads() {
    return Stream.of(
        ReadConsistency.LINEARIZABLE, ReadConsistency.LEASE, BOUNDED, ReadConsistency.local(7));
  }

  @ParameterizedTest
  @MethodSource("freshReads")
  void staleReadFails(ReadConsistency consistency) {
    put(3).run();
    put(7).run();
    world.runUntil(51_000_000);
    read(consistency, 3, 6);
    assertThat(world.failure()).contains("should have seen at least index 7");
  }

  @Test
  void readThatMatchesNoPrefixFails() {
    put(3).run();
    put(7).run();
    read(ReadConsistency.local(0), 7, 6);
    assertThat(world.failure()).contains("does not match the log, which has 3 at index 6");
  }

  @Test
  void localReadBindsLaterReadsUnlessFollowersCanBeAhead() {
    for (Traits traits : List.of(Traits.SHARED_STORE, Traits.REPLICATED_DISKS)) {
      ledger = newLedger(traits);
      put(3).run();
      put(7);
      read(ReadConsistency.local(0), 7, 7);
      read(ReadConsistency.LINEARIZABLE, 3, 3);
      assertThat(world.failure() != null).isEqualTo(traits.shownIsKnown());
    }
  }

  @Test
  void decreasingIndexFails() {
    put(4).run();
    put(3).run();
    assertThat(world.failure()).contains("took effect before index 4");
  }

  @Test
  void resultThatTheModelForbidsFails() {
    put(3).run();
    apply(new KvCommand(Op.CAS, 7, true, 1, 5, 6, 0), new KvAnswer(true, 3, 7)).run();
    ledger.checkAll();
    assertThat(world.failure()).contains("not linearizable");
  }

  @Test
  void undecidedSearchFails() {
    ledger.checkVerdict(new Verdict.Undecided("linearizability", "no verdict"));
    assertThat(world.failure()).isEqualTo("no verdict");
    assertThat(ledger.undecided()).isTrue();
    assertThat(world.coverage().count("search.undecided")).isOne();
  }
}
