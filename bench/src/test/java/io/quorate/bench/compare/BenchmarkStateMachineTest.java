// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.statemachine.ApplyContext;
import io.quorate.core.log.Bytes;
import io.quorate.sim.machine.TestContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class BenchmarkStateMachineTest {
  private static final ApplyContext CONTEXT = new TestContext();

  private final BenchmarkStateMachine machine = new BenchmarkStateMachine(2, 2, 0);

  @Test
  void lateCommandIsNotDuplicate() {
    apply(1);
    apply(3);
    apply(2);
    assertThat(duplicates(machine)).isZero();
  }

  @Test
  void detectsDuplicateCommand() {
    apply(1);
    apply(3);
    apply(3);
    apply(2);
    apply(2);
    assertThat(duplicates(machine)).isEqualTo(2);
  }

  @Test
  void commandOlderThanWindowIsDuplicate() {
    apply(1);
    apply(100);
    apply(36);
    assertThat(duplicates(machine)).isEqualTo(1);
    apply(37);
    assertThat(duplicates(machine)).isEqualTo(1);
  }

  @Test
  void snapshotPreservesWindow() throws IOException {
    apply(1);
    apply(3);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    machine.capture().writeTo(out);
    BenchmarkStateMachine restored = new BenchmarkStateMachine(2, 2, 0);
    restored.restore(new ByteArrayInputStream(out.toByteArray()), 1);
    restored.apply(BenchmarkStateMachine.command(1, 0, 2, 16), CONTEXT);
    assertThat(duplicates(restored)).isZero();
    restored.apply(BenchmarkStateMachine.command(1, 0, 3, 16), CONTEXT);
    assertThat(duplicates(restored)).isEqualTo(1);
  }

  private void apply(long number) {
    machine.apply(BenchmarkStateMachine.command(1, 0, number, 16), CONTEXT);
  }

  private static long duplicates(BenchmarkStateMachine of) {
    return Bytes.getLong(of.query(BenchmarkStateMachine.clientStats()), 24 + 16);
  }
}
