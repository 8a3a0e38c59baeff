// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.api.effect.Effect;
import io.quorate.api.statemachine.ApplyContext;
import io.quorate.api.statemachine.SnapshotSource;
import io.quorate.api.statemachine.StateMachine;
import io.quorate.sim.MachineSimulation;
import io.quorate.sim.Simulation;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs a user's state machine while the simulated operator changes and recovers the group. */
@Tag("full")
class OperatorTestKitTest {
  private static final byte ADD = 0;
  private static final byte SCHEDULE = 1;
  private static final byte EMIT = 2;
  private static final byte THROW = 3;

  /** Has a sum that depends on every earlier command, so that no two histories agree. */
  private static class Tally implements StateMachine {
    long sum;
    long lastIndex;

    @Override
    public String name() {
      return "tally";
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      sum = 31 * sum + context.index();
      lastIndex = context.index();
      switch (command[0]) {
        case SCHEDULE -> context.schedule("add", context.time().plusMillis(50), new byte[] {ADD});
        case EMIT -> context.emit(Effect.of("mail", new byte[0]));
        case THROW -> throw new IllegalArgumentException("sum " + sum);
        default -> context.publish(command);
      }
      return Long.toString(sum).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] query(byte[] query) {
      return Long.toString(sum).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public SnapshotSource capture() {
      long capturedSum = sum;
      long capturedIndex = lastIndex;
      return out -> {
        new DataOutputStream(out).writeLong(capturedSum);
        new DataOutputStream(out).writeLong(capturedIndex);
      };
    }

    @Override
    public void restore(InputStream in, int version) throws IOException {
      sum = new DataInputStream(in).readLong();
      lastIndex = new DataInputStream(in).readLong();
    }
  }

  private static final class SecondVersion extends Tally {
    @Override
    public int version() {
      return 2;
    }
  }

  private static final class OmitsTheSum extends Tally {
    @Override
    public void restore(InputStream in, int version) throws IOException {
      super.restore(in, version);
      sum = 0;
    }
  }

  /** Answers queries from a counter that snapshots omit. */
  private static final class OmitsACounter extends Tally {
    private int count;

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
      count++;
      return super.apply(command, context);
    }

    @Override
    public byte[] query(byte[] query) {
      return Integer.toString(count).getBytes(StandardCharsets.UTF_8);
    }
  }

  private static MachineSimulation<Tally, byte[], byte[]> operated(
      String backend, Supplier<Tally> factory) {
    return Simulation.of(backend)
        .machine(factory)
        .clients(2, (random, client) -> new byte[] {(byte) random.nextInt(THROW + 1)})
        .queries((random, client) -> new byte[0])
        .effect("mail", payload -> new byte[] {ADD})
        .features("operator")
        .faults("none")
        .time(Duration.ofSeconds(10))
        .onSkipped(check -> {})
        .seeds(1, 10);
  }

  @ParameterizedTest
  @MethodSource("io.quorate.sim.Backends#names")
  void discardedWritesAreNotReportedAsADefect(String backend) {
    operated(backend, SecondVersion::new)
        .features("random,operator,switch")
        .faults("swarm")
        .audit()
        .jvms(0)
        .seeds(1, 3)
        .assertPasses();
  }

  @Test
  void findsAFieldThatRestoreOmits() {
    assertThat(operated("raft", OmitsTheSum::new).run())
        .contains("produced a different", "likely cause", "snapshot", "operate");
  }

  @Test
  void findsAWrongAnswerToAQuery() {
    assertThat(operated("raft", OmitsACounter::new).time(Duration.ofSeconds(4)).run())
        .contains("a query result differs");
  }

  @Test
  void findsThatIndexesJumpInARecovery() {
    String report =
        operated("raft", Tally::new)
            .invariant("indexes fit into an int", tally -> tally.lastIndex <= Integer.MAX_VALUE)
            .run();

    assertThat(report)
        .contains("indexes fit into an int")
        .containsPattern("operate (restore|force)");
  }

  @Test
  void rejectsAnUpgrade() {
    assertThatThrownBy(operated("raft", Tally::new).upgradeTo(SecondVersion::new)::run)
        .hasMessageContaining("upgradeTo cannot be combined");
  }
}
