// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.sim.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.NodeId;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.sim.trace.TraceLog;
import io.quorate.sim.world.World;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the diagnosed cause of nondeterminism is unaffected by clock ticks and thread pauses.
 */
final class DivergenceAnalyzerTest {
  /** An upper bound on the clock reads needed to analyze one command. */
  private static final int READINGS = 200;

  /** A clock that ticks every {@link #READINGS} reads, and jumps once to simulate a pause. */
  private static final class JumpingClock implements LongSupplier {
    private final int jumpAt;
    private final long jump;
    private int readings;

    JumpingClock(int jumpAt, long jump) {
      this.jumpAt = jumpAt;
      this.jump = jump;
    }

    @Override
    public long getAsLong() {
      readings++;
      return 11 + readings / READINGS + (readings > jumpAt ? jump : 0);
    }
  }

  /** A state machine that stores the latest value from an external source. */
  private static final class LastValueMachine implements StateMachine {
    private final LongSupplier source;
    private byte[] kept = {};

    LastValueMachine(LongSupplier source) {
      this.source = source;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      kept = Long.toString(source.getAsLong()).getBytes(StandardCharsets.UTF_8);
      return kept.clone();
    }

    @Override
    public byte[] query(byte[] query) {
      return kept.clone();
    }

    @Override
    public SnapshotSource capture() {
      byte[] captured = kept;
      return out -> out.write(captured);
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      kept = in.readAllBytes();
    }
  }

  /**
   * A clock jump of 9 changes the value from 12 to 21. The swapped digits must not be mistaken for
   * a change in iteration order.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 9, 5_000})
  void diagnosesClockReadDespiteClockJump(long jump) {
    for (int at = 0; at < 3 * READINGS; at++) {
      JumpingClock clock = new JumpingClock(at, jump);
      assertThat(diagnose(() -> new LastValueMachine(clock), clock))
          .as("jump at %d", at)
          .isEqualTo(DivergenceCause.CLOCK);
    }
  }

  @Test
  void diagnosesCoarseClockThatTicksBetweenReplays() {
    for (int at = 1; at <= 4; at++) {
      PrimitiveIterator.OfLong seconds =
          LongStream.concat(LongStream.generate(() -> 7).limit(at), LongStream.generate(() -> 8))
              .iterator();
      assertThat(diagnose(() -> new LastValueMachine(seconds::nextLong), new JumpingClock(0, 0)))
          .as("clock ticks after %d commands", at)
          .isEqualTo(DivergenceCause.CLOCK);
    }
  }

  @Test
  void diagnosesRandomnessDespiteClockJump() {
    for (int at = 0; at < 3 * READINGS; at++) {
      PrimitiveIterator.OfLong randomValues = LongStream.range(0, Long.MAX_VALUE).iterator();
      assertThat(
              diagnose(() -> new LastValueMachine(randomValues::nextLong), new JumpingClock(at, 9)))
          .as("jump at %d", at)
          .isEqualTo(DivergenceCause.RANDOMNESS);
    }
  }

  @Test
  void permutedRandomDigitsAreNotMistakenForHashOrder() {
    PrimitiveIterator.OfLong randomValues =
        LongStream.concat(LongStream.of(1, 2, 12, 21, 34, 43), LongStream.range(50, 1_000))
            .iterator();
    assertThat(diagnose(() -> new LastValueMachine(randomValues::nextLong), new JumpingClock(0, 0)))
        .isEqualTo(DivergenceCause.RANDOMNESS);
  }

  @Test
  void highResolutionClockGetsTimeAndRandomAdvice() {
    PrimitiveIterator.OfLong fine = LongStream.range(0, Long.MAX_VALUE).iterator();
    assertThat(diagnose(() -> new LastValueMachine(fine::nextLong), fine::nextLong).text())
        .contains("context.time()", "context.random()");
  }

  @Test
  void doesNotHangOnStoppedClock() {
    Supplier<StateMachine> deterministic = () -> new LastValueMachine(() -> 7);
    assertThat(DivergenceAnalyzer.analyze(deterministic, oneCommand(deterministic), () -> 0))
        .isNull();
  }

  private static DivergenceCause diagnose(Supplier<StateMachine> factory, LongSupplier clock) {
    return DivergenceAnalyzer.analyze(factory, oneCommand(factory), clock).cause();
  }

  private static ExecutionLog oneCommand(Supplier<StateMachine> factory) {
    byte[] command = {1};
    CommandOutcome outcome =
        new CommandOutcome(new TestContext().apply(factory.get(), command), null, List.of(), true);
    ExecutionLog log =
        new ExecutionLog(new World(1, 1, new TraceLog(false)), ValueFormatters.BYTES);
    log.onApplied(
        NodeId.of("n1"), new AppliedCommand(1, 1, 0, 1, 0, command, outcome, List.of()), null);
    return log;
  }
}
